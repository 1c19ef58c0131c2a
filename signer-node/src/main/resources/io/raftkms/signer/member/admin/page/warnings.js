import { fillList, find } from './dom.js';
import { isConfigured } from './reports.js';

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
    ...status.verdict.warnings.map(what => ({ what: `${what}.`, help: '' })),
    ...status.members.filter(member => member.reachable || !silent.includes(member.name)).flatMap(ofMember),
    ...ofKeys(status),
    ...ofUnusedKeys(status),
  ];
  fillList(
    find('#warnings ul'),
    warnings.map(warning => [{ text: warning.what, shade: 'bad' }, warning.help]),
  );
  find('#warnings').hidden = warnings.length === 0;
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
        help: `Start it on its host (systemctl start raftkms, or raftkms start -c FILE as its user), or check the network to ${member.address}.`,
      },
    ];
  }
  /** @type {Warning[]} */
  const warnings = [];
  if (facts.certificate?.warning) {
    warnings.push({
      what: `${on}: ${facts.certificate.warning}.`,
      help:
        'Renew it, starting with raftkms cluster cert request -c FILE on that member;' +
        ' the certificate of the CA with raftkms cluster cert new-ca.',
    });
  }
  if (facts.disk?.warning) {
    warnings.push({ what: `${on}: ${facts.disk.warning}.`, help: 'Free space on the file system of its data/.' });
  }
  if (facts.place?.drained) {
    warnings.push({
      what: `${on} is drained and does not lead.`,
      help: 'When the work on its host is done: raftkms cluster undrain -c FILE there.',
    });
  }
  for (const drift of facts.place?.drift ?? []) {
    warnings.push({ what: `${on}: ${drift}.`, help: 'Correct its raftkms.toml; it counts from the next start on.' });
  }
  for (const line of facts.commits ?? []) {
    warnings.push({
      what: `${line}.`,
      help: line.startsWith('ALARM')
        ? 'Stop the other signer for good. Until it is found, raftkms pause -c FILE stops the key here.'
        : 'See whether the node and its rpc port work.',
    });
  }
  for (const sentence of facts.warnings ?? []) {
    warnings.push({ what: `${on}: ${sentence}.`, help: '' });
  }
  for (const key of facts.keys.filter(one => !one.usable)) {
    warnings.push({
      what: `${on} cannot sign with its key of chain ${key.chain_id}.`,
      help: 'Its log has the reason. Import the key again, then raftkms reload -c FILE.',
    });
  }
  return warnings;
}

/**
 * A sealed key that no member has any more is done with.
 *
 * @param {import('./reports.js').Status} status
 */
function ofKeys(status) {
  return status.keys.filter(key => isConfigured(key, status)).flatMap(ofKey);
}

/**
 * @param {import('./reports.js').EnrolledKey} key
 * @returns {Warning[]}
 */
function ofKey(key) {
  if (key.state === 'paused') {
    const from = key.paused_from === null ? '' : ` from height ${key.paused_from} on`;
    return [
      {
        what: `The key of chain ${key.chain_id} is paused${from}.`,
        help: `Find out who paused it and why, then: raftkms resume -c FILE --chain-id ${key.chain_id}`,
      },
    ];
  }
  if (key.state === 'sealed') {
    return [
      {
        what: `Key ${key.address} of chain ${key.chain_id} is sealed: it was handed to another signer.`,
        help: 'Take its chain out of raftkms.toml. Never sign with it in two places.',
      },
    ];
  }
  return [];
}

/**
 * @param {import('./reports.js').Status} status
 * @returns {Warning[]}
 */
function ofUnusedKeys(status) {
  return status.unused_keys.map(key => ({
    what: `Key ${key.address} is enrolled on chain ${key.chain_id}, and no member that answers has it.`,
    help: 'If the chain has ended or has a new id, retire the key; raftkms cluster status -c FILE shows the command.',
  }));
}
