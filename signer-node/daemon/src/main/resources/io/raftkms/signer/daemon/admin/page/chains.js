import { attendance, showBlocks, showLegend } from './blocks.js';
import { children, fillTable, find, write } from './dom.js';
import { showIncidents } from './incidents.js';
import { chainOf } from './problems.js';
import { duration, NONE, number } from './text.js';
import { showTiles } from './week.js';

/** More chains than this get a filter, and the rest of the table is folded. */
const FEW = 12;

/**
 * How a chain is doing, for its tile and its row.
 *
 * @typedef {object} Condition
 * @property {string} label says all that the shade says
 * @property {import('./dom.js').Shade} shade
 * @property {boolean} urgent whether the chain comes before the others
 * @property {string | null} count of the missed blocks that put the chain at risk
 */

/**
 * All that the filter or a chosen chain limits: the weeks, the incidents, and the table of chains with their blocks. The
 * member has sorted the chains: those that need an operator come first.
 */
export class ChainTable {
  #filter = /** @type {HTMLInputElement} */ (find('#filter'));
  #unfolded = false;
  #allIncidents = false;
  /** It is in the page's address, so that it outlasts a reload. */
  #chosen = /** @type {string | null} */ (null);
  #week = /** @type {import('./reports.js').Week | null} */ (null);
  #draw = () => {};
  #shown;

  /** @param {(chains: import('./reports.js').Chain[], total: number) => void} shown is told what the table shows */
  constructor(shown) {
    this.#shown = shown;
    this.#followAddress();
    addEventListener('hashchange', () => this.#followAddress());
    this.#filter.addEventListener('input', () => this.#draw());
    find('#all').addEventListener('click', () => {
      this.#unfolded = !this.#unfolded;
      this.#draw();
    });
    find('#all-incidents').addEventListener('click', () => {
      this.#allIncidents = !this.#allIncidents;
      this.#draw();
    });
    find('#tiles').addEventListener('click', event => {
      const id = /** @type {Element} */ (event.target).closest('button')?.dataset.chain;
      if (id === this.#chosen) {
        this.#choose(null);
      } else if (id !== undefined) {
        this.#choose(id);
        find('#incidents-title').focus({ preventScroll: true });
        find('#history').scrollIntoView({ block: 'nearest' });
      }
    });
    // Each button disappears with its click, so the focus needs a new place.
    find('#all-chains').addEventListener('click', () => {
      const tile = find('#tiles [aria-pressed="true"]');
      this.#showAll();
      tile.focus();
    });
    find('#every-chain').addEventListener('click', () => {
      this.#showAll();
      find('#chains-title').focus();
    });
  }

  #followAddress() {
    this.#chosen = new URLSearchParams(location.hash.slice(1)).get('chain');
    if (this.#chosen !== null) {
      this.#filter.value = '';
      find('#past').toggleAttribute('open', true);
    }
    this.#draw();
  }

  #showAll() {
    this.#filter.value = '';
    this.#choose(null);
  }

  /** @param {string | null} id */
  #choose(id) {
    this.#chosen = id;
    history.replaceState(null, '', id === null ? location.pathname : `#${new URLSearchParams({ chain: id })}`);
    this.#draw();
  }

  /** @param {import('./reports.js').Week} week */
  showWeek(week) {
    this.#week = week;
    this.#draw();
  }

  /**
   * @param {import('./reports.js').Status} status
   * @param {import('./reports.js').Live} live
   */
  show(status, live) {
    placeWeek(status.chains.length > FEW);
    const listed = new Set(status.overview.problems.map(problem => problem.chain_id));
    const down = new Set(status.overview.problems.filter(problem => problem.verdict === 'DOWN').map(chainOf));
    const strips = new Map(live.blocks.map(strip => [strip.chain_id, strip]));
    const condition = (/** @type {import('./reports.js').Chain} */ chain) =>
      conditionOf(chain, strips.get(chain.chain_id), listed.has(chain.chain_id), down.has(chain.chain_id));
    const troubled = new Set(status.chains.filter(chain => condition(chain).urgent).map(chain => chain.chain_id));
    this.#draw = () => {
      const wanted = this.#filter.value.trim().toLowerCase();
      const found = status.chains.filter(chain =>
        [chain.chain_id, condition(chain).label, ...chain.nodes, ...addresses(chain)].some(text =>
          text.toLowerCase().includes(wanted),
        ),
      );
      const chosen = found.find(chain => chain.chain_id === this.#chosen);
      const matching = chosen === undefined ? found : [chosen];
      showTiles(found, this.#week, this.#chosen, condition);
      showIncidents(this.#week, new Set(matching.map(chain => chain.chain_id)), troubled, this.#allIncidents);
      write(find('#incidents-title'), chosen === undefined ? 'Incidents' : `Incidents of ${chosen.chain_id}`);
      find('#all-chains').hidden = chosen === undefined;
      find('#past').hidden = status.chains.length === 0;
      find('#history').hidden = matching.length === 0;
      const unknown = status.chains.some(chain => chain.chain_id === this.#chosen) ? null : this.#chosen;
      const unmatched = found.length > 0 ? unknown : this.#filter.value.trim();
      find('#no-match').hidden = unmatched === null;
      write(find('#no-match'), unmatched === null ? '' : `No chain matches “${unmatched}”.`);
      find('#every-chain').hidden = matching.length === status.chains.length;
      // Neither a prepared chain that is a problem, nor a signing chain that misses blocks, may be folded away.
      const urgency = (/** @type {import('./reports.js').Chain} */ { chain_id: id }) =>
        troubled.has(id) ? 2 : Number(attendance(strips.get(id)).missed > 0);
      const sorted = [...matching].sort((one, other) => urgency(other) - urgency(one));
      const chains = this.#unfolded ? sorted : sorted.slice(0, FEW);
      fillTable(
        '#chains',
        chains.map(chain => row(chain, live, strips.get(chain.chain_id), condition(chain))),
        {
          explain: (cell, index) => {
            const chain = chains[index];
            const [blocks, text] = children(cell, 2, 'div');
            showBlocks(blocks, chain, strips.get(chain.chain_id));
            write(text, explanation(chain, listed.has(chain.chain_id)));
          },
        },
      );
      showLegend(chains.some(chain => strips.has(chain.chain_id)));
      this.#shown(chains, status.chains.length);
      find('#filter-row').hidden = status.chains.length <= FEW && wanted === '';
      find('#more-row').hidden = matching.length <= FEW;
      write(find('#more'), rest(sorted.slice(chains.length).map(chain => condition(chain).label)));
      write(find('#all'), this.#unfolded ? 'Show fewer' : `Show all ${matching.length}`);
      write(find('#chains-note'), note(status, live, chains));
    };
    this.#draw();
  }
}

/**
 * The week is folded below the members. But if the table cannot show all chains, their tiles come first.
 *
 * @param {boolean} first
 */
function placeWeek(first) {
  const past = find('#past');
  // Only on a change, so that a refresh does not undo the reader's click.
  if (past.hasAttribute('data-first') !== first) {
    past.toggleAttribute('data-first', first);
    past.toggleAttribute('open', first);
    find(first ? '#now' : '#technical').before(past);
  }
}

/**
 * @param {import('./reports.js').Chain} chain
 * @param {import('./reports.js').Live} live
 * @param {import('./reports.js').Strip | undefined} strip
 * @param {Condition} condition
 * @returns {import('./dom.js').Cell[]}
 */
function row(chain, live, strip, { label, shade }) {
  const counts = live.members.flatMap(member => member.chains ?? []).filter(one => one.chain_id === chain.chain_id);
  return [
    chain.chain_id,
    { text: label, shade },
    chain.last_signed_ms === null ? NONE : `${duration(chain.last_signed_ms)} ago`,
    missed(chain, strip),
    chain.position ?? NONE,
    chain.nodes.join(', ') || NONE,
    .../** @type {const} */ (['signed', 'late', 'unanswered', 'refused']).map(kind =>
      number(counts.reduce((sum, one) => sum + one[kind], 0)),
    ),
  ];
}

/**
 * @param {import('./reports.js').Chain} chain
 * @param {import('./reports.js').Strip | undefined} strip
 * @param {boolean} listed whether the chain's state is among the problems
 * @param {boolean} down whether any problem of the chain is DOWN
 * @returns {Condition}
 */
function conditionOf(chain, strip, listed, down) {
  const signs = chain.signs && !chain.code;
  if (chain.at_risk) {
    const label = `${chain.label}, ${risk(chain.slashing)}`;
    return { label, shade: signs && !down ? 'warn' : 'bad', urgent: true, count: riskyCount(chain, strip) };
  }
  const idle = chain.retired || (chain.state === 'prepared' && !listed);
  const shade = signs && !down ? 'good' : idle ? 'idle' : 'bad';
  return { label: chain.label, shade, urgent: listed || shade === 'bad', count: null };
}

/** @param {import('./reports.js').Slashing | undefined} slashing */
function risk(slashing) {
  if (slashing?.standing === 'jailed' || slashing?.standing === 'tombstoned') {
    return slashing.standing;
  }
  return slashing?.certain ? 'will be jailed' : 'at risk';
}

/**
 * The chain's own count, if its window has more missed blocks than the recent ones; else those.
 *
 * @param {import('./reports.js').Chain} chain
 * @param {import('./reports.js').Strip | undefined} strip
 */
function riskyCount(chain, strip) {
  const { slashing } = chain;
  const recent = tally(chain, strip);
  if (slashing && slashing.missed > recent.missed) {
    const about = slashing.estimated ? 'about ' : '';
    return `${about}${number(slashing.missed)} missed, ${number(slashing.allowed)} allowed`;
  }
  return recent.missed > 0 ? `${recent.missed} of ${recent.checked} missed` : null;
}

/**
 * The status counts only the blocks that the present leader has read. The strip also has those of earlier leaders.
 *
 * @param {import('./reports.js').Chain} chain
 * @param {import('./reports.js').Strip | undefined} strip
 */
function tally(chain, strip) {
  const seen = attendance(strip);
  const checked = chain.checked_blocks ?? 0;
  return seen.checked >= checked ? seen : { missed: chain.missed_blocks ?? 0, checked };
}

/**
 * @param {import('./reports.js').Chain} chain
 * @param {import('./reports.js').Strip | undefined} strip
 * @returns {import('./dom.js').Cell}
 */
function missed(chain, strip) {
  if (chain.checked_blocks === null) {
    return NONE;
  }
  const { missed: count, checked } = tally(chain, strip);
  const text = `${count} of ${checked}`;
  return count ? { text, shade: 'warn' } : text;
}

/**
 * The validator's addresses as explorers show them; none if the chain's prefix is unknown.
 *
 * @param {import('./reports.js').Chain} chain
 */
function addresses(chain) {
  return chain.addresses.flatMap(address => address.bech32 ?? []);
}

/**
 * Without a leader, all chains have the cause that stands below the heading.
 *
 * @param {import('./reports.js').Chain} chain
 * @param {boolean} listed whether the chain is among the problems, which then have its cause
 */
function explanation(chain, listed) {
  const rotation = chain.next_key
    ? `Rotation pending: the cluster switches to key ${chain.next_key} when the chain starts to use that key.`
    : '';
  const explained = chain.signs || listed || chain.state === 'no_leader';
  const trouble = explained ? '' : `${chain.cause}\nTo do: ${chain.next}`;
  const labelled = addresses(chain).map(address => `Validator address: ${address}`);
  const slashing = chain.slashing ? `Slashing: ${chain.slashing.sentence}` : '';
  const upgrade = chain.upgrade ? `Upgrade: ${chain.upgrade.sentence}` : '';
  return [slashing, upgrade, ...labelled, rotation, trouble].filter(Boolean).join('\n');
}

/**
 * "And 188 more: 2 paused; 186 signing."
 *
 * @param {string[]} labels one for each chain
 */
function rest(labels) {
  const counts = [...new Set(labels)].map(label => `${labels.filter(one => one === label).length} ${label}`);
  return labels.length === 0 ? '' : `And ${labels.length} more: ${counts.join('; ')}.`;
}

/**
 * @param {import('./reports.js').Status} status
 * @param {import('./reports.js').Live} live
 * @param {import('./reports.js').Chain[]} shown
 */
function note(status, live, shown) {
  const silent = live.members.filter(member => member.chains === null).map(member => member.name);
  const guesses = status.members.flatMap(member =>
    (member.facts?.place?.guesses ?? [])
      .filter(one => shown.some(chain => chain.chain_id === one.chain_id))
      .map(
        one =>
          ` Votes guessed by ${member.name} on ${one.chain_id}: ${number(one.right)} right,` +
          ` ${number(one.late)} late, ${number(one.wrong)} wrong.`,
      ),
  );
  return (
    `Blocks are seen only while the leader can read the chain's RPC.` +
    ` The last four columns count requests since each member started` +
    `${silent.length === 0 ? '' : `, excluding ${silent.join(', ')}`}.` +
    ` Late: signed after more than ${duration(live.late_ms)}.` +
    ` Unanswered: no response was sent, so the node retries.${guesses.join('')}`
  );
}
