import { fillList, find } from './dom.js';

/**
 * What needs attention, and what to do about it.
 *
 * @typedef {{what: string, help: string}} Warning
 */

/** @param {import('./reports.js').Status} status */
export function showWarnings(status) {
  // A member that is silent for a drill needs no help; the verdict warns of the drill.
  const silent = status.members.flatMap(member => member.facts?.place?.drill?.members ?? []);
  const warnings = [
    ...status.verdict.warnings.map(what => ({ what: sentence(what), help: '' })),
    ...status.members.filter(member => member.reachable || !silent.includes(member.name)).flatMap(ofMember),
    ...status.keys.filter(key => key.paused_from !== null && key.paused_from > key.mark.height + 1).map(ofComingPause),
  ];
  fillList(
    find('#warnings ul'),
    warnings.map(warning => [{ text: warning.what, shade: 'bad' }, warning.help]),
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
 * @param {import('./reports.js').Member} member
 * @returns {Warning[]}
 */
function ofMember(member) {
  const on = `Member ${member.name}`;
  const facts = member.facts;
  if (facts === null) {
    return [
      {
        what: `${on} does not answer.`,
        help:
          "Start the member on its host: run systemctl start raftkms, or raftkms start as the member's user." +
          ` If the member is already running, check the connection to ${member.address}.`,
      },
    ];
  }
  const file = facts.configuration ?? 'raftkms.toml';
  /** @type {Warning[]} */
  const warnings = [];
  if (facts.certificate?.warning) {
    warnings.push({
      what: `${on}: ${facts.certificate.warning}.`,
      help:
        `To renew the member's certificate, first run raftkms cluster cert request -c ${file} on its host.` +
        ' To renew the CA certificate, use raftkms cluster cert new-ca.',
    });
  }
  if (facts.disk?.warning) {
    warnings.push({ what: `${on}: ${facts.disk.warning}.`, help: 'Free up space for its data directory.' });
  }
  if (facts.place?.drained) {
    warnings.push({
      what: `${on} is drained and does not lead.`,
      help: `When maintenance is finished, run this on its host: raftkms cluster undrain -c ${file}`,
    });
  }
  for (const drift of facts.place?.drift ?? []) {
    warnings.push({ what: `${on}: ${drift}.`, help: 'Correct its raftkms.toml. Changes apply at the next start.' });
  }
  for (const line of facts.commits ?? []) {
    warnings.push({ what: sentence(line), help: '' });
  }
  for (const warning of facts.warnings ?? []) {
    warnings.push({ what: sentence(`${on}: ${warning}`), help: '' });
  }
  return warnings;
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
