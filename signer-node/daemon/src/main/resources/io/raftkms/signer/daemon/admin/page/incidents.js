import { causeName } from './blocks.js';
import { fillTable, find, write } from './dom.js';
import { counted, dayAndTime, duration, number } from './text.js';

const FEW = 6;
const NAMED = 3;

/**
 * The rows of `raftkms chain missed`. If only some chains are wanted, the numbers are theirs.
 *
 * @param {import('./reports.js').Week | null} week
 * @param {Set<string>} wanted chain ids
 * @param {boolean} unfolded
 */
export function showIncidents(week, wanted, unfolded) {
  const all = week?.incidents.filter(one => one.chains.some(loss => wanted.has(loss.chain_id))) ?? [];
  // A few small incidents must not hide the bad night before them.
  const worst = all.reduce((most, one) => (one.blocks > most.blocks ? one : most), all[0]);
  const shown = all.filter((one, index) => unfolded || index < FEW || one.ongoing || one === worst);
  fillTable(
    '#incidents',
    shown.map(one => row(one, wanted)),
  );
  document.querySelectorAll('#incidents [data-head="Chains"]').forEach((cell, index) => {
    const losses = shown[index].chains.map(loss => `${loss.chain_id}: blocks ${loss.from} to ${loss.to}`);
    cell.setAttribute('title', losses.join('\n'));
  });
  find('#incidents').hidden = all.length === 0;
  find('#all-incidents').hidden = all.length <= FEW;
  write(find('#all-incidents'), unfolded ? 'Show fewer' : `Show all ${all.length} incidents`);
  find('#no-incidents').hidden = week === null || all.length > 0;
  write(
    find('#no-incidents'),
    week?.chains.some(chain => wanted.has(chain.chain_id) && chain.since !== null)
      ? 'No recorded block was missed.'
      : 'No block is recorded, so it is unknown whether any was missed.',
  );
}

/**
 * @param {import('./reports.js').Incident} incident
 * @param {Set<string>} wanted
 * @returns {import('./dom.js').Cell[]}
 */
function row(incident, wanted) {
  const losses = incident.chains.filter(loss => wanted.has(loss.chain_id));
  const sum = (/** @type {'blocks' | 'proposals' | 'not_seen'} */ kind) =>
    losses.reduce((total, loss) => total + loss[kind], 0);
  const others = incident.chains.length - losses.length;
  const names = losses.length > NAMED ? counted(losses.length, 'chain') : losses.map(loss => loss.chain_id).join(', ');
  const lasted = duration(1000 * Math.max(1, Math.round(incident.duration_ms / 1000)));
  return [
    dayAndTime(Date.parse(incident.time)),
    incident.ongoing && incident.cause !== 'takeover' ? { text: `${lasted}, ongoing`, shade: 'bad' } : lasted,
    others === 0 ? names : `${names} (also hit ${others} more)`,
    ...(incident.not_seen > 0
      ? ['?', '?', 'not seen', `no member has a record of ${counted(sum('not_seen'), 'block')}`]
      : [
          number(sum('blocks')),
          number(sum('proposals')),
          causeName(incident.cause),
          (incident.scattered ? 'scattered: ' : '') + incident.explanation,
        ]),
  ];
}
