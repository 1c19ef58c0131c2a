import { children, find, keyed, write } from './dom.js';
import { ageNow } from './reports.js';
import { clock, counted, dayAndTime, duration, number } from './text.js';

/** A tile for each chain, with its week. As in the strip of blocks, shapes say all that colours say. */

/** Long ids often differ only in their last characters, so those are never cut off. */
const TAIL = 7;
const NAMED = 4;

/** The states of a record that lacks the newest blocks. The words must not read as the state of the chain. */
const BEHIND = new Map([
  ['catching_up', 'record catching up'],
  ['stopped', 'later blocks unknown'],
]);

const LEVELS = new Map([
  ['clean', 'none missed to a fault'],
  ['few', 'under 1 % missed'],
  ['many', '1 % or more'],
  ['partly', 'partly seen'],
  ['unknown', 'not seen'],
]);

/**
 * Chains with a problem or at risk come first, in the member's order, and then those that have missed the most blocks.
 *
 * @param {import('./reports.js').Chain[]} found
 * @param {import('./reports.js').Week | null} week
 * @param {string | null} chosen the id of the chain that the rest of the page is limited to
 * @param {(chain: import('./reports.js').Chain) => import('./chains.js').Condition} condition
 */
export function showTiles(found, week, chosen, condition) {
  const weeks = new Map(week?.chains.map(chain => [chain.chain_id, chain]));
  const urgency = (/** @type {import('./reports.js').Chain} */ chain) =>
    condition(chain).urgent ? Number.MAX_SAFE_INTEGER : missedToFaults(weeks.get(chain.chain_id));
  const chains = [...found].sort((one, other) => urgency(other) - urgency(one));
  const ids = chains.map(chain => chain.chain_id);
  keyed(find('#tiles'), ids, () => document.createElement('button')).forEach((tile, index) => {
    const chain = chains[index];
    const past = weeks.get(chain.chain_id);
    const { label, shade, count } = condition(chain);
    const state = count === null ? label : `${label}: ${count}`;
    const [name, verdict, periods] = children(tile, 3, 'span');
    const [head, tail] = children(name, 2, 'span');
    write(head, chain.chain_id.slice(0, -TAIL));
    write(tail, chain.chain_id.slice(-TAIL));
    write(verdict, shade === 'good' ? outcome(past) : { text: state, shade });
    tile.dataset.chain = chain.chain_id;
    tile.dataset.state = shade;
    tile.toggleAttribute('data-risk', chain.at_risk === true);
    tile.title = `${chain.chain_id}: ${state}. ${totals(week, past)}`;
    tile.setAttribute('aria-label', tile.title);
    tile.setAttribute('aria-pressed', String(chain.chain_id === chosen));
    children(periods, past?.periods.voted.length ?? 0, 'span').forEach((shape, at) => {
      if (week !== null && past !== undefined) {
        const [level, text] = period(past.periods, at, past.record.state);
        shape.dataset.level = level;
        shape.title = `From ${dayAndTime(Date.parse(week.since) + at * week.period_ms)}: ${text}`;
      }
    });
  });
  children(find('#week-legend'), LEVELS.size, 'li').forEach((item, index) => {
    const [shape, name] = children(item, 2, 'span');
    const [level, text] = [...LEVELS][index];
    shape.dataset.level = level;
    write(name, text);
  });
}

/**
 * @param {import('./reports.js').ChainWeek | undefined} past
 * @returns {import('./dom.js').Cell}
 */
function outcome(past) {
  if (past?.record.state === 'unwatched') {
    return 'unknown: no RPC';
  }
  const count = past?.since ? `${number(past.missed)} missed` : 'unknown';
  const behind = BEHIND.get(past?.record.state ?? '');
  const text = behind === undefined ? count : `${count}, ${behind}`;
  return missedToFaults(past) > 0 || past?.record.state === 'stopped' ? { text, shade: 'warn' } : text;
}

/** @param {import('./reports.js').ChainWeek | undefined} past */
function missedToFaults(past) {
  return (past?.periods.takeover ?? []).reduce((rest, expected) => rest - expected, past?.missed ?? 0);
}

/**
 * Names a time instead of an age, because a screen reader repeats the label of a tile whenever it changes.
 *
 * @param {import('./reports.js').Week | null} week
 * @param {import('./reports.js').ChainWeek | undefined} past
 */
function totals(week, past) {
  if (week === null || !past?.since) {
    return 'No block is recorded, so misses are unknown.';
  }
  const unseen = past.not_seen === 0 ? '' : `, ${number(past.not_seen)} not seen`;
  return (
    `Since ${dayAndTime(Date.parse(past.since))}: ${number(past.voted)} voted, ${number(past.missed)} missed${unseen}.` +
    ` The newest recorded block is from ${clock(ageNow(week, past.record.age_ms ?? 0))}.`
  );
}

/**
 * The level and the description of one period.
 *
 * @param {import('./reports.js').Periods} periods
 * @param {number} at
 * @param {string} state of the record
 */
function period({ voted, missed, outside, not_seen, takeover }, at, state) {
  const expected = takeover?.[at] ?? 0;
  const due = voted[at] + missed[at];
  const isLast = due > 0 && [voted, missed, outside].every(counts => !counts.slice(at + 1).some(Boolean));
  const cutShort = isLast && BEHIND.has(state);
  const parts = [
    due > 0 && `${number(missed[at])} of ${counted(due, 'block')} missed`,
    expected > 0 && `${number(expected)} of them in a takeover`,
    outside[at] > 0 && `${number(outside[at])} outside the validator set`,
    not_seen[at] > 0 && `${number(not_seen[at])} not seen`,
    cutShort && (state === 'stopped' ? 'then the record stopped' : 'the record is catching up'),
  ];
  const text = parts.filter(Boolean).join(', ') || 'not seen';
  if (missed[at] > expected) {
    return [(missed[at] - expected) * 100 < due ? 'few' : 'many', text];
  }
  if (outside[at] > 0) {
    return ['outside', text];
  }
  if (due === 0) {
    return ['unknown', text];
  }
  return [not_seen[at] > 0 || cutShort ? 'partly' : 'clean', text];
}

/**
 * Says first where the record has stopped, and then how old the rest is.
 *
 * @param {import('./reports.js').Week | null} week
 * @param {string} trouble why the week is missing or outdated; else empty
 */
export function showRecord(week, trouble) {
  const inState = (/** @type {string} */ state) => week?.chains.filter(chain => chain.record.state === state) ?? [];
  const age = (/** @type {number} */ ms) => duration(week === null ? ms : ageNow(week, ms));
  const stopped = inState('stopped');
  const warnings = stopped.slice(0, stopped.length > NAMED ? 1 : NAMED).map(({ chain_id, record }) => {
    const when = record.age_ms === null ? 'has stopped' : `stopped ${age(record.age_ms)} ago`;
    const now = record.problem ?? 'RPC has shown no newer block';
    return `The record of ${chain_id} ${when}, so later misses are unknown. Now: ${now}`;
  });
  if (stopped.length > NAMED) {
    warnings.push(`The records of ${stopped.length - 1} more chains have stopped too.`);
  }
  write(find('#stopped'), { text: warnings.join('\n'), shade: 'warn' });
  find('#stopped').hidden = warnings.length === 0;
  const ages = inState('current').flatMap(chain => chain.record.age_ms ?? []);
  const unwatched = inState('unwatched').length;
  const behind = inState('catching_up').length;
  const notes = [
    behind > 0 && `The record is catching up on ${counted(behind, 'chain')}.`,
    ages.length > 0 &&
      `The ${stopped.length + behind > 0 ? 'rest of the ' : ''}record is at most ${age(Math.max(1000, ...ages))} old.`,
    unwatched > 0 && `Without RPC, misses are unknown on ${counted(unwatched, 'chain')}.`,
    ...(week?.unreachable ?? []).map(member => `The record of member ${member} could not be read.`),
  ];
  write(find('#record'), trouble === '' ? notes.filter(Boolean).join(' ') : { text: trouble, shade: 'warn' });
}
