// Counts the checks of page.mjs and page-live.mjs, and waits for them.
import { setTimeout as pause } from 'node:timers/promises';

let passed = 0;
let failed = 0;

/**
 * @param {string} name
 * @param {() => Promise<boolean>} holds
 */
export async function check(name, holds) {
  let reason = '';
  const held = await holds().catch(failure => {
    reason = `: ${failure.message}`;
    return false;
  });
  if (held) {
    passed++;
  } else {
    failed++;
  }
  console.log(`${held ? 'ok' : 'FAILED'}  ${name}${reason}`);
}

/**
 * Repeats a question until it has an answer.
 *
 * @template T
 * @param {string} what
 * @param {number} limitMs
 * @param {() => Promise<T | null>} question
 * @returns {Promise<T>}
 */
export async function until(what, limitMs, question) {
  const deadline = Date.now() + limitMs;
  while (Date.now() < deadline) {
    const answer = await question().catch(() => null);
    if (answer !== null) {
      return answer;
    }
    await pause(100);
  }
  throw new Error(`no ${what} within ${limitMs / 1000} s`);
}

/** @param {string} suite */
export function summary(suite) {
  console.log(`${suite}: ${passed} passed, ${failed} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
}
