import { fillList, find } from './dom.js';

/**
 * What needs attention, and what to do about it.
 *
 * @typedef {{what: string, help: string}} Warning
 */

/** @param {import('./reports.js').Status} status */
export function showWarnings(status) {
  // The cause of a chain is below its row, and a fault of the cluster is below the heading.
  const problems = status.overview.problems.filter(one => one.chain_id === null && one.cause !== status.health.cause);
  const warnings = [
    ...problems.map(ofProblem),
    ...status.keys.filter(key => key.paused_from !== null && key.paused_from > key.mark.height + 1).map(ofComingPause),
  ];
  fillList(
    find('#warnings ul'),
    warnings.map(warning => [{ text: warning.what, shade: 'warn' }, warning.help]),
  );
  find('#warnings').hidden = warnings.length === 0;
}

/**
 * Adds a period, unless the text ends with a command, which could then not be pasted.
 *
 * @param {string} text
 */
function sentence(text) {
  return /: raftkms [^;]*$/.test(text) ? text : `${text}.`;
}

/**
 * @param {import('./reports.js').Problem} problem
 * @returns {Warning}
 */
function ofProblem(problem) {
  return {
    what: sentence(problem.member === null ? problem.cause : `Member ${problem.member}: ${problem.cause}`),
    help: problem.next === null ? '' : sentence(`To do: ${problem.next}`),
  };
}

/**
 * The chain still signs, so its row does not show this.
 *
 * @param {import('./reports.js').EnrolledKey} key
 * @returns {Warning}
 */
function ofComingPause(key) {
  return { what: `The key of chain ${key.chain_id} will be paused from height ${key.paused_from}.`, help: '' };
}
