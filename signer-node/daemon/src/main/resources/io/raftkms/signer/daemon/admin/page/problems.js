import { children, find, keyed, write } from './dom.js';

/**
 * What needs attention, the worst first, each with what to do. As in `raftkms status`, problems that differ only in
 * their subject form a group. Its first problem is shown and the others are folded, so that forty chains with one
 * fault hide no other fault. Chains that lose votes now are all named, and a few of them are shown in full.
 *
 * @typedef {object} Entry
 * @property {string} kind equal within a group
 * @property {string | null} name of its chain
 * @property {string} title
 * @property {import('./dom.js').Shade} shade
 * @property {string} cause empty if the title says it
 * @property {string} help
 * @property {boolean} losesVotes
 */

/** How many chains of a folded group are named. */
const NAMED = 4;

/** @param {import('./reports.js').Status} status */
export function showProblems(status) {
  const entries = [
    // A fault of the cluster is below the heading.
    ...status.overview.problems
      .filter(one => one.chain_id !== null || one.cause !== status.health.cause)
      .map(one => ofProblem(one, status)),
    ...status.keys.filter(key => key.paused_from !== null && key.paused_from > key.mark.height + 1).map(ofComingPause),
  ];
  const kinds = [...new Set(entries.map(entry => entry.kind))];
  const groups = kinds.map(kind => entries.filter(one => one.kind === kind));
  const items = keyed(find('#problems ul'), kinds, () => document.createElement('li'));
  items.forEach((item, index) => showGroup(item, groups[index]));
  find('#problems').hidden = entries.length === 0;
}

/**
 * @param {HTMLElement} item
 * @param {Entry[]} group
 */
function showGroup(item, [first, ...others]) {
  if (item.children.length === 0) {
    item.append(document.createElement('div'), document.createElement('details'));
    item.children[1].append(document.createElement('summary'), document.createElement('ul'));
  }
  const [shown, folded] = item.children;
  const [summary, list] = folded.children;
  item.dataset.severity = first.shade;
  showEntry(shown, first);
  folded.toggleAttribute('hidden', others.length === 0);
  const open = first.losesVotes && others.length <= NAMED;
  // Only on a change, so that a refresh does not undo the reader's click.
  if (item.dataset.open !== String(open)) {
    item.dataset.open = String(open);
    folded.toggleAttribute('open', open);
  }
  const names = [...new Set(others.flatMap(other => other.name ?? []))];
  const named = names.length > NAMED && !first.losesVotes ? [...names.slice(0, NAMED), '…'] : names;
  write(summary, `Likewise ${others.length} more${named.length === 0 ? '' : `: ${named.join(', ')}`}`);
  children(list, others.length, 'li').forEach((other, index) => showEntry(other, others[index]));
}

/**
 * @param {Element} place
 * @param {Entry} entry
 */
function showEntry(place, entry) {
  const [title, cause, help] = children(place, 3, 'p');
  write(title, { text: entry.title, shade: entry.shade });
  write(cause, entry.cause);
  write(help, entry.help);
}

/**
 * Adds a period, unless the text ends with a command, which could then not be pasted.
 *
 * @param {string} text
 */
function sentence(text) {
  return /(: |\bsudo )raftkms [^;]*$|\.$/.test(text) ? text : `${text}.`;
}

/**
 * @param {import('./reports.js').Problem} problem
 * @param {import('./reports.js').Status} status
 * @returns {Entry}
 */
function ofProblem(problem, status) {
  const chain = status.chains.find(one => one.chain_id === problem.chain_id);
  const general = problem.member === null ? problem.cause : `Member ${problem.member}: ${problem.cause}`;
  const name = chainOf(problem);
  return {
    kind: problem.group,
    name,
    // The state of a chain says nothing about a problem that has the chain only as its subject.
    title: chain === undefined ? (name ?? sentence(general)) : `${chain.chain_id}: ${chain.label}`,
    shade: problem.verdict === 'DOWN' ? 'bad' : 'warn',
    cause: name === null ? '' : chain === undefined ? general : problem.cause,
    help: problem.next === null ? '' : `To do: ${problem.next}`,
    losesVotes: chain?.loses_votes ?? problem.verdict === 'DOWN',
  };
}

/**
 * The chain that a problem is about, whether or not the chain signs.
 *
 * @param {import('./reports.js').Problem} problem
 */
export function chainOf(problem) {
  return problem.chain_id ?? problem.subject?.chain ?? null;
}

/**
 * The chain still signs, so the status does not list this.
 *
 * @param {import('./reports.js').EnrolledKey} key
 * @returns {Entry}
 */
function ofComingPause(key) {
  return {
    kind: 'coming pause',
    name: key.chain_id,
    title: `The key of chain ${key.chain_id} will be paused from height ${key.paused_from}.`,
    shade: 'warn',
    cause: '',
    help: '',
    losesVotes: false,
  };
}
