import { causeName } from './blocks.js';
import { children, fillList, fillTable, find, write } from './dom.js';
import { counted, dayAndTime, duration, number } from './text.js';

const FEW = 6;
const NAMED = 3;

/**
 * The part of an incident that concerns the wanted chains.
 *
 * @typedef {{incident: import('./reports.js').Incident, losses: import('./reports.js').Loss[], key: string,
 *     beganMs: number, lastedMs: number, ongoing: boolean, blocks: number}} Part
 */

/**
 * The rows of `raftkms chain missed`. If only some chains are wanted, the times, numbers and causes are theirs.
 *
 * @param {import('./reports.js').Week | null} week
 * @param {Set<string>} wanted chain ids
 * @param {Set<string>} troubled the chains that are not fine by the status, which is newer than the week
 * @param {boolean} unfolded
 */
export function showIncidents(week, wanted, troubled, unfolded) {
  const all = parts(week?.incidents ?? [], wanted, troubled);
  // A few small incidents must not hide the bad night before them.
  const worst = all.reduce((most, one) => (one.blocks > most.blocks ? one : most), all[0]);
  const shown = all.filter((one, index) => unfolded || index < FEW || one.ongoing || one === worst);
  fillTable('#incidents', shown.map(row), { keys: shown.map(one => one.key) });
  find('#incidents').hidden = all.length === 0;
  find('#all-incidents').hidden = all.length <= FEW;
  write(find('#all-incidents'), unfolded ? 'Show fewer' : `Show all ${all.length} incidents`);
  find('#no-incidents').hidden = week === null || all.length > 0;
  write(find('#no-incidents'), withoutIncidents(week?.chains.filter(chain => wanted.has(chain.chain_id)) ?? []));
}

/** @param {import('./reports.js').ChainWeek[]} chains */
function withoutIncidents(chains) {
  const recorded = chains.filter(chain => chain.since !== null);
  if (recorded.length === 0) {
    return 'No block is recorded, so it is unknown whether any was missed.';
  }
  return recorded.some(chain => ['stopped', 'catching_up'].includes(chain.record.state))
    ? 'No recorded block was missed, but the record lacks the newest blocks.'
    : 'No recorded block was missed.';
}

/**
 * The newest first.
 *
 * @param {import('./reports.js').Incident[]} incidents
 * @param {Set<string>} wanted
 * @param {Set<string>} troubled
 * @returns {Part[]}
 */
function parts(incidents, wanted, troubled) {
  const names = incidents.map(incident => `${incident.time} ${incident.cause}`);
  return incidents
    .map((incident, index) => {
      const losses = incident.chains.filter(loss => wanted.has(loss.chain_id));
      const beganMs = Math.min(...losses.map(loss => Date.parse(loss.time)));
      return {
        incident,
        losses,
        // Incidents with the same time are neighbours.
        key: `${names[index]} ${index - names.indexOf(names[index])}`,
        beganMs,
        lastedMs: Math.max(...losses.map(loss => Date.parse(loss.time) + loss.duration_ms)) - beganMs,
        ongoing: losses.some(loss => loss.ongoing && troubled.has(loss.chain_id)),
        blocks: sum(losses, 'blocks'),
      };
    })
    .filter(part => part.losses.length > 0)
    .sort((one, other) => other.beganMs - one.beganMs);
}

/**
 * @param {import('./reports.js').Loss[]} losses
 * @param {'blocks' | 'proposals' | 'not_seen'} kind
 */
function sum(losses, kind) {
  return losses.reduce((total, loss) => total + loss[kind], 0);
}

/**
 * @param {Part} part
 * @returns {(import('./dom.js').Cell | ((cell: HTMLElement) => void))[]}
 */
function row(part) {
  const { incident, losses } = part;
  // For all of its chains, the member has summed up the causes.
  const accounts = losses.length === incident.chains.length ? [incident] : losses;
  const causes = new Set(accounts.map(one => causeName(one.cause ?? incident.cause)));
  const explanations = new Set(accounts.map(one => one.explanation ?? incident.explanation));
  const lasted = duration(1000 * Math.max(1, Math.round(part.lastedMs / 1000)));
  return [
    dayAndTime(part.beganMs),
    part.ongoing && incident.cause !== 'takeover' ? { text: `${lasted}, ongoing`, shade: 'bad' } : lasted,
    cell => showChains(cell, part),
    ...(incident.not_seen > 0
      ? ['?', '?', 'not seen', `no member has a record of ${counted(sum(losses, 'not_seen'), 'block')}`]
      : [
          number(part.blocks),
          number(sum(losses, 'proposals')),
          [...causes].join(', '),
          (incident.scattered ? 'scattered: ' : '') + few([...explanations]),
        ]),
  ];
}

/** @param {string[]} explanations those of the costliest chains first */
function few(explanations) {
  const rest = explanations.length - NAMED;
  return [...explanations.slice(0, NAMED), ...(rest > 0 ? [`and ${rest} more`] : [])].join('; ');
}

/**
 * A tap or a key unfolds every chain with its heights.
 *
 * @param {HTMLElement} cell
 * @param {Part} part
 */
function showChains(cell, { incident, losses }) {
  const details = /** @type {HTMLDetailsElement} */ (children(cell, 1, 'details')[0]);
  if (details.children.length === 0) {
    details.append(document.createElement('summary'), document.createElement('ul'));
  }
  const [summary, list] = details.children;
  const others = incident.chains.length - losses.length;
  const names = losses.length > NAMED ? counted(losses.length, 'chain') : losses.map(loss => loss.chain_id).join(', ');
  write(summary, others === 0 ? names : `${names} (also hit ${others} more)`);
  // A hundred incidents of 400 chains are too many lines to keep folded.
  const fill = () => fillList(list, details.open ? losses.map(loss => [heights(loss)]) : []);
  details.ontoggle = fill;
  fill();
}

/** @param {import('./reports.js').Loss} loss */
function heights({ chain_id, from, to }) {
  return `${chain_id}: ${from === to ? `block ${number(from)}` : `blocks ${number(from)} to ${number(to)}`}`;
}
