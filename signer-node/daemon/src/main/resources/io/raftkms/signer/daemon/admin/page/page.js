import { ChainTable } from './chains.js';
import { find, write } from './dom.js';
import { LatencyPlot } from './latency.js';
import { showLeaders } from './leaders.js';
import { showProblems } from './problems.js';
import { askMember, askWeek, LIMIT_MS } from './reports.js';
import { showLinks, showMembers, showTolerance } from './tables.js';
import { clock } from './text.js';
import { showRecord } from './week.js';

/** The page of the cluster: asks the member that serves it again and again, and shows what it answers. */

const PAUSE_MS = 2000;
/** A hidden page asks only for the sake of its title. */
const HIDDEN_PAUSE_MS = 10_000;
const WEEK_PAUSE_MS = 15_000;
/** The record follows the status by a few blocks, so the week is renewed faster for a while after a change. */
const CHANGED_PAUSE_MS = 3000;
const CHANGED_MS = 20_000;
const SHADES = /** @type {const} */ ({ OK: 'good', DEGRADED: 'warn', DOWN: 'bad' });

const chains = new ChainTable(showLinks);
const latency = new LatencyPlot(find('#latency'));

/** When the facts on the page were asked for; null before the first answer. */
let factsAt = /** @type {number | null} */ (null);

/** The timer for the next look; null during a look. */
let nextLook = /** @type {number | null} */ (null);

/** The last week that the member has sent, and the last question for it with the chains' states at that time. */
const past = {
  week: /** @type {import('./reports.js').Week | null} */ (null),
  failed: false,
  asking: false,
  askedAt: 0,
  states: '',
  changedAt: -Infinity,
};

/**
 * @param {import('./reports.js').Status} status
 * @param {import('./reports.js').Live} live
 */
function show(status, live) {
  const { overview, health } = status;
  document.body.toggleAttribute('data-old', false);
  say(overview.headline, overview.verdict, SHADES[overview.verdict]);
  explain(health.cause, health.next);
  write(find('#health'), overview.cluster);
  document.title = `${overview.verdict} ${status.cluster_id}`;
  write(
    find('#source'),
    `Cluster ${status.cluster_id}, reported by member ${status.self} at ${clock(0)}, Raft term ${status.term}`,
  );
  find('#facts').hidden = false;
  showProblems(status);
  chains.show(status, live);
  showMembers(status);
  showTolerance(status);
  showLeaders(status, live);
  latency.show(live);
}

/**
 * The old facts stay on the page, dimmed, below a heading that stays in view.
 *
 * @param {string} why
 */
function showOld(why) {
  say(`UNKNOWN: ${why}`, `UNKNOWN: ${why}`, 'idle');
  explain(null, null);
  write(find('#health'), factsAt === null ? '' : `Everything below is from ${clock(Date.now() - factsAt)}.`);
  document.title = 'UNKNOWN raftkms';
  document.body.toggleAttribute('data-old', true);
}

function showSilence() {
  showOld('this member does not answer. Open the web UI of another member');
  past.failed = true;
  past.states = '';
}

/**
 * A browser stops the timers of a page that is hidden, and a laptop those of all pages.
 *
 * @param {number} limitMs
 */
function expireAfter(limitMs) {
  if (factsAt !== null && Date.now() - factsAt > limitMs && !document.body.hasAttribute('data-old')) {
    showOld('waiting for this member');
  }
}

/**
 * @param {string} sentence
 * @param {string} news for screen readers, which read it whenever it changes
 * @param {import('./dom.js').Shade} shade
 */
function say(sentence, news, shade) {
  write(find('#sentence'), { text: sentence, shade });
  write(find('#news'), news);
}

/**
 * Below the heading, which stays short enough for a phone.
 *
 * @param {string | null} cause
 * @param {string | null} next
 */
function explain(cause, next) {
  write(find('#cause'), cause ?? '');
  find('#cause').hidden = cause === null;
  write(find('#next'), next === null ? '' : `To do: ${next}`);
  find('#next').hidden = next === null;
}

/**
 * The week changes slowly, so it is renewed early only after a chain's state has changed. The status never
 * waits for it.
 *
 * @param {import('./reports.js').Status} status
 */
async function lookBack(status) {
  const states = status.chains.map(chain => [chain.state, chain.code, chain.rpc_trouble === undefined]).join();
  const now = performance.now();
  const pause = now - past.changedAt < CHANGED_MS ? CHANGED_PAUSE_MS : WEEK_PAUSE_MS;
  if (past.asking || (states === past.states && now - past.askedAt < pause)) {
    return;
  }
  if (states !== past.states && past.week !== null) {
    past.changedAt = now;
  }
  Object.assign(past, { asking: true, askedAt: now, states });
  try {
    past.week = await askWeek();
    past.failed = false;
    chains.showWeek(past.week);
  } catch (failure) {
    console.warn(failure);
    past.failed = true;
  } finally {
    past.asking = false;
    showAges();
  }
}

/** The record grows older whether or not the member answers. */
function showAges() {
  if (past.week !== null || past.failed) {
    const since = past.week === null ? '' : ` since ${clock(Date.now() - past.week.askedAt)}`;
    showRecord(past.week, past.failed ? `This member has not sent its record${since}.` : '');
  }
}

async function look() {
  try {
    const askedAt = Date.now();
    const [status, live] = await askMember();
    if (status.overview.catching_up) {
      showOld(`member ${status.self} is catching up`);
      return;
    }
    factsAt = askedAt;
    show(status, live);
    if (!document.hidden) {
      lookBack(status);
    }
  } catch (failure) {
    console.warn(failure);
    showSilence();
  }
}

async function keepLooking() {
  nextLook = null;
  await look();
  nextLook = setTimeout(keepLooking, pauseMs());
}

function pauseMs() {
  return document.hidden ? HIDDEN_PAUSE_MS : PAUSE_MS;
}

document.addEventListener('visibilitychange', () => {
  if (!document.hidden) {
    expireAfter(2 * PAUSE_MS);
    if (nextLook !== null) {
      clearTimeout(nextLook);
      keepLooking();
    }
  }
});
// The browser suspends this page, which then could not correct its title.
document.addEventListener('freeze', () => expireAfter(0));
setInterval(() => expireAfter(pauseMs() + 2 * LIMIT_MS), 1000);
setInterval(showAges, 1000);
keepLooking();
