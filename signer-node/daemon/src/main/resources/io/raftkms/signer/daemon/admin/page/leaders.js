import { fillList, find, write } from './dom.js';
import { clock, duration } from './text.js';

/**
 * The time line of leaders, the newest first.
 *
 * @param {import('./reports.js').Status} status
 * @param {import('./reports.js').Live} live
 */
export function showLeaders(status, live) {
  write(
    find('#leaders .note'),
    live.leaders.length === 0
      ? `Member ${status.self} has not seen a leader since it started.`
      : `Leaders that member ${status.self} has seen since it started.`,
  );
  fillList(
    find('#leaders ol'),
    live.leaders
      .map((change, index) => {
        const until = live.leaders[index + 1]?.age_ms ?? 0;
        return [clock(change.age_ms), who(change), `for ${duration(change.age_ms - until)}`];
      })
      .reverse(),
  );
}

/**
 * @param {import('./reports.js').LeaderChange} change
 * @returns {import('./dom.js').Cell}
 */
function who(change) {
  return change.leader === null
    ? { text: 'no leader', shade: 'bad' }
    : { text: `${change.leader} leads in term ${change.term}`, shade: 'good' };
}
