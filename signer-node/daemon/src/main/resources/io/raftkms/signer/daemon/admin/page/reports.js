/**
 * What a member reports. Names and meanings are those of the Java records ClusterReport, ChainStatus,
 * Overview, ClusterHealth, Tolerance.Summary, MemberFacts, LedgerReport, LiveReport, BlockStrip and WeekReport.
 *
 * @typedef {{height: number, round: number, step: string}} Mark
 * @typedef {{chain_id: string, public_key: string, address: string, mark: Mark, state: string,
 *     paused_from: number | null}} EnrolledKey
 * @typedef {{holder: string, host: string, validator: string, state: string, since_seconds: number,
 *     last_asked: string | null, last_error: string | null, round_trip_ms: number | null}} Link
 * @typedef {{standing: string, missed: number, allowed: number, certain?: boolean, estimated?: boolean,
 *     sentence: string}} Slashing
 * @typedef {{chain_id: string, state: string, label: string, signs: boolean, retired: boolean, next_key?: string,
 *     addresses: {hex: string, bech32: string | null}[], rpc_trouble?: string, loses_votes: boolean,
 *     code: string | null, at_risk?: boolean, slashing?: Slashing, upgrade?: {sentence: string},
 *     position: string | null, last_signed_ms: number | null, missed_blocks: number | null,
 *     checked_blocks: number | null, nodes: string[], cause: string | null, next: string | null, links: Link[]}} Chain
 * @typedef {{version: string, configuration: string | null,
 *     place: {drained: boolean, applied_index: number, site: string | null,
 *         guesses: {chain_id: string, right: number, late: number, wrong: number}[] | null} | null}} Facts
 * @typedef {{name: string, address: string, role: string, reachable: boolean, last_heard_ms: number | null,
 *     behind: number | null, witness: boolean, facts: Facts | null}} Member
 * @typedef {{title: string, address: string, version: string | null, heard_ms: number, reachable: boolean}} Relay
 * @typedef {{healthy: boolean, cause: string | null, next: string | null}} Health
 * @typedef {{verdict: string, chain_id: string | null, state: string | null, member: string | null,
 *     cause: string, next: string | null, group: string, subject?: {chain: string | null}}} Problem
 * @typedef {{verdict: 'OK' | 'DEGRADED' | 'DOWN', headline: string, cluster: string, problems: Problem[],
 *     catching_up: boolean}} Overview
 * @typedef {{address: string, chains: string[], threshold: number, generation: number, fitting: string[],
 *     unfinished: string[]}} Shares
 * @typedef {{may_fail: number, sentence: string, needed_sites: string[], shares: Shares[]}} Tolerance
 * @typedef {{health: Health, overview: Overview, chains: Chain[], cluster_id: string,
 *     self: string, leader: string | null, term: number, members: Member[], relays: Relay[],
 *     keys: EnrolledKey[], tolerance: Tolerance}} Status
 *
 * @typedef {{chain_id: string, signed: number, late: number, unanswered: number, refused: number}} ChainCounts
 * @typedef {{name: string, chains: ChainCounts[] | null, requests: number[], slowest_ms: number[]}} LiveMember
 * @typedef {{age_ms: number, term: number, leader: string | null}} LeaderChange
 * @typedef {{chain_id: string, height: number, marks: string, age_ms: number, causes?: Record<number, string>}} Strip
 * @typedef {{period_ms: number, late_ms: number, members: LiveMember[], leaders: LeaderChange[],
 *     blocks: Strip[]}} Live
 *
 * @typedef {{state: string, age_ms: number | null, problem: string | null}} RecordState
 * @typedef {{voted: number[], missed: number[], outside: number[], not_seen: number[], takeover?: number[]}} Periods
 * @typedef {{chain_id: string, record: RecordState, since: string | null, voted: number, missed: number,
 *     not_seen: number, periods: Periods}} ChainWeek
 * @typedef {{chain_id: string, from: number, to: number, blocks: number, proposals: number, not_seen: number,
 *     time: string, duration_ms: number, ongoing: boolean, cause?: string, explanation?: string}} Loss
 * @typedef {{time: string, duration_ms: number, ongoing: boolean, scattered: boolean, not_seen: number,
 *     blocks: number, cause: string, explanation: string, chains: Loss[]}} Incident
 * @typedef {{since: string, period_ms: number, chains: ChainWeek[], incidents: Incident[], unreachable: string[],
 *     askedAt: number}} Week
 */

/** A member waits up to a second for the others before it answers. */
export const LIMIT_MS = 5000;
/** For its first answer, a member reads the files of a week. */
const WEEK_LIMIT_MS = 60_000;

/**
 * @param {string} path
 * @returns {Promise<any>}
 */
async function ask(path, limitMs = LIMIT_MS) {
  const answer = await fetch(path, { cache: 'no-store', signal: AbortSignal.timeout(limitMs) });
  if (!answer.ok) {
    throw new Error(`${path} returned status ${answer.status}`);
  }
  return answer.json();
}

/** @returns {Promise<[Status, Live]>} */
export async function askMember() {
  const [status, live] = await Promise.all([ask('api/status'), ask('api/live')]);
  // The member may have been downgraded while this page was open.
  return [status, { blocks: [], ...live }];
}

/** @returns {Promise<Week>} */
export async function askWeek() {
  const askedAt = Date.now();
  return { ...(await ask('api/missed', WEEK_LIMIT_MS)), askedAt };
}

/**
 * How old the newest block of a record is now. The week can be much older than the status.
 *
 * @param {Week} week
 * @param {number} ageMs as the week reports it
 */
export function ageNow(week, ageMs) {
  return ageMs + Math.max(0, Date.now() - week.askedAt);
}
