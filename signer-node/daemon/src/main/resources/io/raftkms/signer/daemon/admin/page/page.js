import { ChainTable } from './chains.js';
import { find, write } from './dom.js';
import { LatencyPlot } from './latency.js';
import { showLeaders } from './leaders.js';
import { showProblems } from './problems.js';
import { askMember, askWeek } from './reports.js';
import { showLinks, showMembers, showTolerance } from './tables.js';
import { clock } from './text.js';
import { showRecord } from './week.js';

/** The page of the cluster: asks the member that serves it again and again, and shows what it answers. */

const PAUSE_MS = 2000;
const WEEK_PAUSE_MS = 15_000;
const SHADES = /** @type {const} */ ({ OK: 'good', DEGRADED: 'warn', DOWN: 'bad' });

const chains = new ChainTable(showLinks);
const latency = new LatencyPlot(find('#latency'));

/** When the member answered last; null before its first answer. */
let answeredAt = /** @type {number | null} */ (null);

/** The last week that the member has sent and when, and the last question for it with the chains' states at that time. */
const past = {
  week: /** @type {import('./reports.js').Week | null} */ (null),
  sentAt: 0,
  asking: false,
  askedAt: 0,
  states: '',
};

/**
 * @param {import('./reports.js').Status} status
 * @param {import('./reports.js').Live} live
 */
function show(status, live) {
  const { overview, health } = status;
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

/** The old facts stay on the page, with the time at which they were true. */
function showSilence() {
  const since = answeredAt === null ? '' : ` since ${clock(Date.now() - answeredAt)}`;
  const sentence = `UNKNOWN: this member has not answered${since}. Open the web UI of another member`;
  say(sentence, sentence, 'idle');
  explain(null, null);
  write(find('#health'), '');
  document.title = 'UNKNOWN raftkms';
  showOldRecord();
  past.states = '';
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
 * The week changes slowly, so it is renewed early only if a chain's state has changed. The status never waits for it.
 *
 * @param {import('./reports.js').Status} status
 */
async function lookBack(status) {
  const states = status.chains.map(chain => chain.state).join();
  if (past.asking || (states === past.states && performance.now() - past.askedAt < WEEK_PAUSE_MS)) {
    return;
  }
  Object.assign(past, { asking: true, askedAt: performance.now(), states });
  try {
    past.week = await askWeek();
    past.sentAt = Date.now();
    chains.showWeek(past.week);
    showRecord(past.week, '');
  } catch (failure) {
    console.warn(failure);
    showOldRecord();
  } finally {
    past.asking = false;
  }
}

function showOldRecord() {
  const since = past.week === null ? '' : ` since ${clock(Date.now() - past.sentAt)}`;
  showRecord(past.week, `This member has not sent its record${since}.`);
}

async function look() {
  try {
    const [status, live] = await askMember();
    answeredAt = Date.now();
    show(status, live);
    lookBack(status);
  } catch (failure) {
    console.warn(failure);
    showSilence();
  }
}

async function keepLooking() {
  // A page that nobody sees costs the members nothing.
  if (!document.hidden) {
    await look();
  }
  setTimeout(keepLooking, PAUSE_MS);
}

keepLooking();
