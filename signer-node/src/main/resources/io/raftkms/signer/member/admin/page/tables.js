import { fillTable, find, write } from './dom.js';
import { isConfigured } from './reports.js';
import { duration, number, position } from './text.js';

/** The tables of members, chains and links. */

const NONE = '–';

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
      `relay:${relay.name}`,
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
 * @param {import('./reports.js').Status} status
 * @param {import('./reports.js').Live} live
 */
export function showChains(status, live) {
  fillTable(
    '#chains',
    status.keys.map(key => {
      const counts = isConfigured(key, status) ? count(key.chain_id, live) : null;
      return [
        key.chain_id,
        key.address,
        keyState(key),
        position(key.mark),
        ...(counts === null ? [NONE, NONE, NONE, NONE] : counts.map(number)),
      ];
    }),
  );
  const silent = live.members.filter(member => member.chains === null).map(member => member.name);
  write(
    find('#chains-note'),
    `Requests since each member's start${silent.length === 0 ? '' : `, without those of ${silent.join(', ')}`}.` +
      ` Late: signed after more than ${duration(live.late_ms)}. Unanswered: the node asks again.` +
      status.members.flatMap(guesses).join(''),
  );
}

/** @param {import('./reports.js').Member} member */
function guesses(member) {
  return (member.facts?.place?.guesses ?? []).map(
    one =>
      ` Votes of ${one.chain_id} that ${member.name} guessed: ${number(one.right)} right, ${number(one.late)} late,` +
      ` ${number(one.wrong)} wrong.`,
  );
}

/**
 * The signed, late, unanswered and refused requests of all members.
 *
 * @param {string} chainId
 * @param {import('./reports.js').Live} live
 */
function count(chainId, live) {
  const counts = live.members.flatMap(member => member.chains ?? []).filter(chain => chain.chain_id === chainId);
  return [
    counts.reduce((sum, chain) => sum + chain.signed, 0),
    counts.reduce((sum, chain) => sum + chain.late, 0),
    counts.reduce((sum, chain) => sum + chain.unanswered, 0),
    counts.reduce((sum, chain) => sum + chain.refused, 0),
  ];
}

/**
 * @param {import('./reports.js').EnrolledKey} key
 * @returns {import('./dom.js').Cell}
 */
function keyState(key) {
  const from = key.paused_from === null ? '' : ` from height ${key.paused_from} on`;
  return { text: key.state + from, shade: key.state === 'enrolled' ? 'good' : 'bad' };
}

/** @param {import('./reports.js').Status} status */
export function showLinks(status) {
  const holders = [
    ...status.members.map(member => ({ name: member.name, links: member.facts?.links ?? [] })),
    ...status.relays.filter(relay => relay.reachable).map(relay => ({ name: `relay:${relay.name}`, links: relay.links })),
  ];
  fillTable(
    '#links',
    holders.flatMap(holder =>
      holder.links.map(link => [
        holder.name,
        link.validator,
        link.chain_id,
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
