import { fillTable, find, write } from './dom.js';
import { duration, NONE, number } from './text.js';

/** The tables of members and links. */

/** When each member answered last, as far as this page has seen. */
const answered = /** @type {Map<string, number>} */ (new Map());

/** @param {import('./reports.js').Status} status */
export function showMembers(status) {
  const newest = Math.max(0, ...status.members.map(member => member.facts?.place?.applied_index ?? 0));
  fillTable('#members', [
    ...status.members.map(member => [
      member.name,
      role(member),
      member.address + (member.facts?.place?.site ? ` (${member.facts.place.site})` : ''),
      lag(member, newest),
      contact(member, status.self),
      member.facts?.version ?? NONE,
    ]),
    ...status.relays.map(relay => [
      relay.title,
      relayRole(relay),
      relay.address,
      NONE,
      `${duration(relay.heard_ms)} ago`,
      relay.version ?? NONE,
    ]),
  ]);
}

/**
 * @param {import('./reports.js').Relay} relay
 * @returns {import('./dom.js').Cell}
 */
function relayRole(relay) {
  return relay.reachable ? { text: 'relay', shade: 'idle' } : { text: 'no answer', shade: 'bad' };
}

/**
 * @param {import('./reports.js').Member} member
 * @returns {import('./dom.js').Cell}
 */
function role(member) {
  const witness = member.witness ? ', witness' : '';
  if (!member.reachable) {
    return { text: 'no answer' + witness, shade: 'bad' };
  }
  const drained = member.facts?.place?.drained ? ', drained' : '';
  return { text: member.role + witness + drained, shade: member.role === 'leader' ? 'good' : 'idle' };
}

/**
 * Only the leader knows what the others have in their logs. On other members, what each one has applied tells it.
 *
 * @param {import('./reports.js').Member} member
 * @param {number} newest the highest index that any member has applied
 */
function lag(member, newest) {
  const place = member.facts?.place;
  const entries = member.behind ?? (place ? newest - place.applied_index : null);
  return entries === null ? NONE : entries === 1 ? '1 entry' : `${number(entries)} entries`;
}

/**
 * @param {import('./reports.js').Member} member
 * @param {string} self
 */
function contact(member, self) {
  if (member.reachable) {
    answered.set(member.name, Date.now());
  }
  if (member.name === self) {
    return 'this member';
  }
  if (member.last_heard_ms !== null) {
    return `${duration(member.last_heard_ms)} ago`;
  }
  const last = answered.get(member.name);
  return last === undefined ? NONE : member.reachable ? 'now' : `${duration(Date.now() - last)} ago`;
}

/**
 * @param {import('./reports.js').Chain[]} chains those whose links are shown, in their order
 * @param {number} total how many chains the cluster has
 */
export function showLinks(chains, total) {
  write(find('#links-note'), `Only the ${chains.length} of ${total} chains that “Chains now” shows.`);
  find('#links-note').hidden = chains.length === total;
  fillTable(
    '#links',
    chains.flatMap(chain =>
      chain.links.map(link => [
        chain.chain_id,
        link.holder,
        link.host,
        link.validator,
        linkState(link),
        link.round_trip_ms === null ? NONE : duration(link.round_trip_ms),
        link.last_asked ?? NONE,
        link.last_error ?? NONE,
      ]),
    ),
  );
}

/**
 * @param {import('./reports.js').Link} link
 * @returns {import('./dom.js').Cell}
 */
function linkState(link) {
  const shade = link.state === 'admitted' ? 'good' : link.state === 'parked' ? 'idle' : 'bad';
  return { text: `${link.state} for ${duration(link.since_seconds * 1000)}`, shade };
}

/**
 * How many members may fail, and the threshold keys.
 *
 * @param {import('./reports.js').Status} status
 */
export function showTolerance({ tolerance }) {
  const sites = tolerance.needed_sites.map(site => ` Signing stops if site ${site} fails.`).join('');
  const text = `Tolerance: ${tolerance.sentence}.${sites}`;
  write(find('#tolerance'), tolerance.may_fail > 0 ? text : { text, shade: 'bad' });
  fillTable(
    '#shares',
    tolerance.shares.map(key => [
      key.chains.join(', ') || key.address,
      String(key.threshold),
      { text: key.fitting.join(', ') || 'none', shade: key.fitting.length > key.threshold ? 'good' : 'bad' },
      `${key.generation}${key.unfinished.length > 0 ? ', resharing unfinished' : ''}`,
    ]),
  );
}
