// Called by page.mjs. These checks replace the member's answers with the week of forty chains. They need no running member.
import { writeFileSync } from 'node:fs';
import { until } from './page-checks.mjs';
import { checkKeyboard } from './page-keyboard.mjs';

const PERIODS = 29;
const LONG = 'interchain-security-provider-rehearsal-testnet-';
const IDS = Array.from({ length: 40 }, (_, i) => (i < 36 ? `chain-${i}` : LONG + i));
/** What a browser's own bars take of the screen's height. */
const BARS = 140;
const LOSS = { from: 1, to: 5, blocks: 5, proposals: 1, not_seen: 0, time: '2026-01-07T03:12:00Z', duration_ms: 12_000 };

/** @param {{status: any}} sample answers of a real member */
function fortyChains({ status }) {
  const signing = { state: 'signing', label: 'signing', signs: true, cause: null, next: null, code: null };
  const periods = (...first) => Array.from({ length: PERIODS }, (_, at) => first[at] ?? 0);
  const chains = IDS.map(chain_id => ({
    chain_id,
    record: { state: 'current', age_ms: 3000, problem: null, next: null },
    since: '2026-01-01T00:00:00Z',
    voted: 1000 * PERIODS,
    missed: 205,
    not_seen: 7,
    periods: { voted: periods().fill(1000), missed: periods(0, 5, 200), outside: periods(), not_seen: periods(0, 0, 0, 7) },
  }));
  chains[2] = {
    ...chains[2],
    record: { state: 'unwatched', age_ms: null },
    since: null,
    missed: 0,
    periods: { voted: periods(), missed: periods(), outside: periods(), not_seen: periods() },
  };
  const incident = (ids, more, own) => ({
    time: LOSS.time,
    not_seen: 0,
    cause: 'node',
    explanation: 'the <b>node</b> accepted no signer',
    chains: ids.map(chain_id => ({ ...LOSS, chain_id, ...own })),
    ...more,
  });
  const incidents = [
    incident(IDS.filter(id => id !== 'chain-2'), { cause: 'cluster', explanation: 'a disk was slow (member b)' }),
    incident(IDS.slice(-3)),
    ...IDS.slice(10, 17).map(id => incident([id])),
    incident(['chain-8'], {}, { blocks: 999 }),
    incident(['chain-9'], {}, { ongoing: true }),
  ];
  Object.assign(incidents[0].chains[1], { cause: 'relay', explanation: 'the relay was silent' });
  return {
    status: {
      ...status,
      chains: IDS.map(chain_id => ({ ...status.chains[0], ...signing, chain_id })),
      health: { healthy: true, cause: null, next: null },
      overview: { ...status.overview, verdict: 'OK', headline: 'OK: 40 of 40 chains sign', problems: [] },
    },
    week: { since: '2026-01-01T00:00:00Z', period_ms: 21_600_000, chains, incidents, unreachable: [] },
  };
}

/**
 * @param {any} page
 * @param {{status: any, live: any}} sample answers of a real member
 * @param {(name: string, holds: () => Promise<boolean>) => Promise<void>} check
 * @param {string} screenshots a directory
 */
export async function checkWeek(page, sample, check, screenshots) {
  const { status, week } = fortyChains(sample);
  await page.route('**/api/status', route => route.fulfill({ json: status }));
  await page.route('**/api/missed', route => route.fulfill({ json: week }));
  const tile = id => page.locator(`#tiles [data-chain="${id}"]`);
  const rows = page.locator('#incidents tbody tr');
  const cells = async index => (await rows.nth(index).locator('td').allTextContents()).join('|');

  await check('one fault of many chains is one incident, and its text stays text', async () => {
    // Until the page asks again, it shows the real member's incidents.
    await rows.first().filter({ hasText: '39 chains' }).waitFor();
    return (
      (await cells(0)) === '12 s|39 chains|195|39|cluster|a disk was slow (member b)' &&
      (await cells(1)).includes('<b>node</b>')
    );
  });
  for (const [colorScheme, width, height] of [
    ['dark', 360, 800],
    ['dark', 1440, 900],
    ['light', 1366, 768],
  ]) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: height - BARS });
    await page.evaluate(() => window.scrollTo(0, 0));
    await check(`40 chains, ${colorScheme}, ${width} pixels wide: no sideways scrolling`, async () => {
      const picture = await page.screenshot({ fullPage: true, caret: 'initial' });
      writeFileSync(`${screenshots}/week-${colorScheme}-${width}.png`, picture);
      return picture.readUInt32BE(16) === width;
    });
    if (width > height) {
      await check(`40 chains and the newest incident fit on a screen of ${width} by ${height}`, async () => {
        const boxes = await Promise.all([...IDS.map(tile), rows.first()].map(one => one.boundingBox()));
        return boxes.every(box => box.y >= 0 && box.y + box.height <= height - BARS);
      });
    }
  }
  await check('the end of a long name stays visible', async () => {
    const long = tile(IDS[39]);
    const [end, whole] = await Promise.all([long.getByText(/-39$/), long].map(one => one.boundingBox()));
    return end.width > 0 && end.x + end.width <= whole.x + whole.width;
  });
  await check('a week shows how bad each period was', async () => {
    const levels = await tile('chain-0')
      .locator('[data-level]')
      .evaluateAll(all => all.map(one => one.dataset.level));
    return levels.length === PERIODS && levels.slice(0, 4).join() === 'clean,few,many,partly';
  });
  await check('older incidents are folded, except the worst and those that go on', async () => {
    status.chains[9].code = 'missed_blocks';
    await rows.filter({ hasText: 'ongoing' }).waitFor();
    const folded = (await rows.count()) === 8 && (await cells(7)).includes('ongoing');
    await page.locator('#all-incidents').click();
    return folded && (await rows.count()) === week.incidents.length;
  });
  await check('an incident ends when the status says that its chain is fine, even if the week is older', async () => {
    status.chains[9].code = null;
    await rows.filter({ hasText: 'ongoing' }).waitFor({ state: 'detached' });
    return true;
  });
  await check('a click on a chain shows only its incidents and blocks', async () => {
    await tile('chain-1').click();
    const listed = await page.locator('#chains tbody th').allTextContents();
    return listed.join() === 'chain-1' && (await rows.count()) === 1 && (await cells(0)).includes('|5|1|');
  });
  await check('the incident of a chosen chain has the cause of that chain', async () =>
    (await cells(0)).endsWith('|relay or network|the relay was silent'),
  );
  await check('the chosen chain outlasts a reload', async () => {
    await page.reload();
    await page.locator('#incidents-title', { hasText: 'Incidents of chain-1' }).waitFor();
    await page.locator('#all-chains').click();
    await page.locator('#all-incidents').click();
    return new URL(page.url()).hash === '';
  });
  await check('the week of a chain without RPC is unknown', async () => {
    await tile('chain-2').click();
    const texts = await Promise.all([tile('chain-2'), page.locator('#no-incidents')].map(one => one.innerText()));
    await tile('chain-2').click();
    return texts.every(text => text.includes('unknown')) && (await rows.count()) === week.incidents.length;
  });
  await checkKeyboard(page, { status, week }, check);
  await check('a chain at risk comes first, in the order of the member, with words and its count', async () => {
    const usual = status.chains;
    const slashing = { standing: 'active', missed: 130, allowed: 500, sentence: '130 of 500 allowed blocks missed' };
    const risky = [
      { ...usual[39], at_risk: true, slashing, upgrade: { sentence: 'v2 at block 900' } },
      { ...usual[38], at_risk: true, missed_blocks: 96, checked_blocks: 100 },
    ];
    const problem = { verdict: 'DEGRADED', chain_id: null, member: null, cause: 'few are left', next: 'wait' };
    const nth = (place, hasText) => page.locator(`#tiles > :nth-child(${place})`, { hasText }).waitFor();
    status.chains = [...risky, ...usual.slice(0, 38)];
    status.overview.problems = risky.map(chain => ({ ...problem, group: 'low', subject: { chain: chain.chain_id } }));
    try {
      await nth(1, /-39signing, at risk: 130 missed, 500 allowed/);
      await nth(2, /-38signing, at risk: 96 of 100 missed/);
      await page.locator('#problems', { hasText: /-39few are leftTo do: waitLikewise 1 more: \S+-38/ }).waitFor();
      const first = await page.locator('#chains tbody tr:nth-child(-n + 2)').allTextContents();
      return /-39signing, at risk.*Slashing: 130 of 500.*Upgrade: v2 at block 900/s.test(first.join());
    } finally {
      status.chains = usual;
      status.overview.problems = [];
    }
  });
  await check('a long state takes no room from the name, at 1280 pixels', async () => {
    await page.setViewportSize({ width: 1280, height: 800 });
    const count = tile('chain-30').getByText('1,410 missed, record catching up');
    await count.waitFor();
    const head = tile('chain-30').locator('span > span').first();
    return head.evaluate(name => name.scrollWidth <= name.clientWidth);
  });
  await check('the age of the record advances between two answers', async () => {
    const seconds = async () => Number(/at most ([\d.]+) s old/.exec(await page.locator('#record').innerText())[1]);
    // Every answer says 3 s.
    return until('higher age', 30_000, async () => (await seconds()) >= 5 || null);
  });
  await check('a stopped record comes before the weeks, with its age and the problem', async () => {
    const before = await page.locator('#record').innerText();
    Object.assign(status.chains[0], { state: 'waiting_for_node', label: 'waiting for its node', signs: false });
    week.chains[0].record = { state: 'stopped', age_ms: 20_000, problem: 'the node is down' };
    const warning = page.locator('#stopped', { hasText: /chain-0 stopped [23]\d s ago.*the node is down/ });
    week.chains[4].record = week.chains[0].record;
    const count = await tile('chain-4').filter({ hasText: '205 missed, ' }).innerText();
    const above = (await warning.boundingBox()).y < (await tile('chain-0').boundingBox()).y;
    await page.screenshot({ path: `${screenshots}/week-stopped.png`, caret: 'initial' });
    return above && /at most [\d.]+ s old/.test(before) && count.includes('later blocks unknown');
  });
  await check('the last period of a stopped record is only partly seen', async () => {
    const level = (id, at) => tile(id).locator('[data-level]').nth(at).getAttribute('data-level');
    const levels = await Promise.all([level('chain-0', PERIODS - 2), level('chain-0', -1), level('chain-1', -1)]);
    return levels.join() === 'clean,partly,clean';
  });
  await check('no chain that loses votes is folded away', async () => {
    const shown = async count => {
      const problem = { verdict: 'DOWN', group: 'dead', member: null, next: 'start it' };
      status.chains.slice(0, count).forEach(chain => Object.assign(chain, { loses_votes: true }));
      status.overview.problems = IDS.slice(0, count).map(id => ({ ...problem, chain_id: id, cause: `${id} is dead` }));
      await page.locator('#problems summary', { hasText: `Likewise ${count - 1} more` }).waitFor();
      return page.locator('#problems').innerText();
    };
    const [few, all] = [await shown(3), await shown(IDS.length)];
    return few.includes('chain-2 is dead') && IDS.every(id => all.includes(id));
  });
  await check('a week that cannot be renewed says so, and the status goes on', async () => {
    await page.route('**/api/missed', route => route.fulfill({ body: 'no JSON' }));
    status.chains[0].state = 'paused';
    await page.locator('#record', { hasText: /has not sent its record since/ }).waitFor();
    return (await page.locator('h1').innerText()).startsWith('OK');
  });
}
