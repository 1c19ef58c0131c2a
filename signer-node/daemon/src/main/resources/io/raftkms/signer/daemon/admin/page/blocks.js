import { children, find, write } from './dom.js';
import { duration, number } from './text.js';

/** The strip of a chain's last blocks. Each mark has a shape of its own in page.css, so colour only repeats it. */

const LENGTH = 100;
/** An older strip says how old it is. Few chains need this long for a block. */
const OLD_MS = 30_000;
const NOT_SEEN = '?';

/** By the symbols of the Java enum BlockMark. */
const MARKS = new Map([
  ['.', { name: 'signed', style: 'signed' }],
  ['P', { name: 'proposed', style: 'proposed' }],
  ['n', { name: 'voted nil', style: 'nil' }],
  ['X', { name: 'missed', style: 'missed' }],
  [NOT_SEEN, { name: 'not seen', style: 'not-seen' }],
  ['-', { name: 'not in the validator set', style: 'outside' }],
]);

/** By the words of the Java enum MissCause. */
const CAUSES = new Map([
  ['node', 'node'],
  ['relay', 'relay or network'],
  ['cluster', 'cluster'],
  ['not_included', 'signed but not included'],
  ['takeover', 'takeover'],
]);

/** @param {string} word */
export function causeName(word) {
  return CAUSES.get(word) ?? 'unknown';
}

/**
 * "Causes: node (3), cluster (1)", or nothing.
 *
 * @param {import('./reports.js').Strip | undefined} strip
 */
function causeCounts(strip) {
  const names = Object.values(strip?.causes ?? {}).map(causeName);
  const counts = [...new Set(names)].map(name => `${name} (${names.filter(one => one === name).length})`);
  return counts.length === 0 ? '' : `Causes: ${counts.join(', ')}`;
}

/**
 * How many blocks have one of these symbols.
 *
 * @param {import('./reports.js').Strip | undefined} strip
 * @param {string} symbols
 */
function count(strip, symbols) {
  return Array.from(strip?.marks ?? '').filter(symbol => symbols.includes(symbol)).length;
}

/**
 * Of the blocks that were seen while the validator was in the set.
 *
 * @param {import('./reports.js').Strip | undefined} strip
 */
export function attendance(strip) {
  return { missed: count(strip, 'X'), checked: count(strip, '.PnX') };
}

/** @param {boolean} needed whether any strip is shown */
export function showLegend(needed) {
  const legend = find('#blocks-legend');
  const marks = [...MARKS.values()];
  children(legend, marks.length, 'li').forEach((item, index) => {
    const [shape, name] = children(item, 2, 'span');
    shape.dataset.mark = marks[index].style;
    write(name, marks[index].name);
  });
  find('#blocks-key').hidden = !needed;
}

/**
 * @param {HTMLElement} place
 * @param {import('./reports.js').Chain} chain
 * @param {import('./reports.js').Strip | undefined} strip
 */
export function showBlocks(place, chain, strip) {
  const [picture, caption] = children(place, 2, 'div');
  place.className = 'blocks';
  place.hidden = strip === undefined && (chain.retired || chain.state === 'prepared');
  picture.className = 'strip';
  picture.setAttribute('role', 'img');
  picture.hidden = strip === undefined;
  caption.className = 'note';
  const [counts, causes, range] = children(caption, 3, 'div');
  write(causes, causeCounts(strip));
  const unread = chain.rpc_trouble === undefined ? '' : ', because RPC cannot be read';
  if (strip === undefined) {
    children(picture, 0, 'span');
    write(counts, `No blocks seen${unread}`);
    write(range, '');
    return;
  }
  const first = strip.height - strip.marks.length + 1;
  const blocks = Array.from(strip.marks, symbol => MARKS.get(symbol) ?? MARKS.get(NOT_SEEN));
  // A young chain has fewer blocks; the newest one is always at the right end.
  const empty = LENGTH - blocks.length;
  children(picture, LENGTH, 'span').forEach((shape, index) => {
    const mark = blocks[index - empty];
    shape.dataset.mark = mark?.style ?? 'none';
    const height = first + index - empty;
    const cause = strip.causes?.[height];
    // A takeover is no fault, so its marks keep their shape but are not red.
    shape.style.setProperty('--bad', cause === 'takeover' ? 'var(--quiet)' : '');
    const why = cause === undefined ? '' : `. Cause: ${causeName(cause)}`;
    shape.title = mark === undefined ? '' : `Block ${number(height)}: ${mark.name}${why}`;
  });
  const summary = [...MARKS]
    .filter(([symbol]) => count(strip, symbol) > 0)
    .map(([symbol, mark]) => `${count(strip, symbol)} ${mark.name}`)
    .join(', ');
  const heights = `${number(first)} to ${number(strip.height)}`;
  picture.setAttribute('aria-label', `Blocks ${heights} of ${chain.chain_id}: ${summary}.${missedAt(strip, first)}`);
  write(counts, summary);
  const age = strip.age_ms < OLD_MS ? '' : `, last read ${duration(strip.age_ms)} ago`;
  write(range, `Up to block ${number(strip.height)}${age}`);
}

/**
 * " Missed: 17; 40 to 42."
 *
 * @param {import('./reports.js').Strip} strip
 * @param {number} first the height of its first mark
 */
function missedAt(strip, first) {
  const runs = Array.from(strip.marks.matchAll(/X+/g), ({ 0: run, index }) =>
    run.length === 1 ? number(first + index) : `${number(first + index)} to ${number(first + index + run.length - 1)}`,
  );
  return runs.length === 0 ? '' : ` Missed: ${runs.join('; ')}.`;
}
