// Called by chaos-tests/suites/page: node chaos-tests/suites/page.mjs PLACE SCREENSHOTS
// PLACE contains the home directories of a running demo in demo/cluster, and its output in demo.txt.
// The checks inject no script elements, because the web UI's content security policy forbids them.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { launchBrowser } from '../browser.mjs';
import { checkBlocks } from './page-blocks.mjs';
import { check, summary, until } from './page-checks.mjs';
import { checkWeek } from './page-week.mjs';

const [place, screenshots] = process.argv.slice(2).map(path => resolve(path));

const START_MS = 60_000;
/** The demo kills the leader after a number of heights, so this wait depends on the machine. */
const KILL_MS = 180_000;
/** From the leader's death until the page shows another one: an election and two looks of the page. */
const FAILOVER_MS = 10_000;
const PHONE = 360;
/** The web UI catches an error in its own code like a failed request, and logs it only as a warning. */
const DEFECT = /^(Type|Reference|Range)Error: (?!Failed to fetch|network error)|^Error: the page has no /;

/**
 * The address of a member's page, from its configuration.
 *
 * @param {string} name
 */
function address(name) {
  const toml = readFileSync(`${place}/demo/cluster/${name}/raftkms.toml`, 'utf8');
  const listen = /^\[http\]\s+listen = "([^"]+)"/m.exec(toml);
  if (listen === null) {
    throw new Error(`member ${name} has no [http] listen`);
  }
  return `http://${listen[1]}/`;
}

/** The two members that do not lead, once the node asks through the relay. */
async function followers() {
  const status = await (await fetch(`${address('a')}api/status`)).json();
  const settled = status.leader && status.chains[0]?.links.some(link => link.state === 'admitted');
  return settled ? ['a', 'b', 'c'].filter(name => name !== status.leader) : null;
}

/** The leader that the demo has killed; null before that. */
async function victim() {
  return /killed member (\w+)/.exec(readFileSync(`${place}/demo.txt`, 'utf8'))?.[1] ?? null;
}

const [member, spareMember] = await until('signing cluster', START_MS, followers);
const browser = await launchBrowser();
/** Of every page that was opened. Null stands for a request that failed because its member had stopped. */
const complaints = /** @type {Promise<string | null>[]} */ ([]);

/**
 * Opens a member's page, and collects its errors and its requests to other addresses.
 *
 * @param {string} name
 */
async function open(name) {
  const origin = address(name);
  const page = await browser.newPage({ viewport: { width: 1100, height: 800 }, colorScheme: 'light' });
  // The demo kills one member, and stops the others after its last height, which can come before the last checks.
  const runs = () => fetch(`${origin}healthz`).then(Boolean, () => false);
  const judge = async (/** @type {string} */ text) =>
    !text.includes('net::ERR_') || (await runs()) ? `${name}: ${text}` : null;
  const complain = (/** @type {string} */ text) => complaints.push(judge(text));
  page.on('console', message => {
    if (message.type() === 'error' || DEFECT.test(message.text())) {
      complain(message.text());
    }
  });
  page.on('pageerror', error => complain(error.message));
  page.on('request', request => request.url().startsWith(origin) || complain(`asks ${request.url()}`));
  await page.goto(origin);
  return page;
}

/** @param {{ locator: (selector: string) => { click: () => Promise<void> } }} folded */
async function unfold(folded) {
  for (const fold of ['#explained', '#past', '#technical']) {
    await folded.locator(`${fold} > summary`).click();
  }
}

// On a busy machine, an election can make either follower the leader that the demo kills. So both pages are open.
let page = await open(member);
const spare = await open(spareMember);
await unfold(spare);

/**
 * Waits until an element has a text.
 *
 * @param {string} selector
 * @param {RegExp} text
 * @param {number} [timeout]
 */
async function shows(selector, text, timeout = FAILOVER_MS) {
  await page.locator(selector, { hasText: text }).first().waitFor({ timeout });
  return true;
}

/**
 * From now on, changes the member's status before the page gets it.
 *
 * @param {(status: any) => void} change
 */
async function answer(change) {
  await page.route('**/api/status', async route => {
    const status = await (await route.fetch()).json();
    change(status);
    await route.fulfill({ json: status });
  });
}

try {
  const origin = address(member);
  const sample = {
    status: await (await fetch(`${origin}api/status`)).json(),
    live: await (await fetch(`${origin}api/live`)).json(),
  };
  await check('begins with the verdict and the last position', () =>
    shows('h1', /^(OK|DEGRADED): demo-1 signs at \d+\/0\/\w+ \(1 not watched\)$/),
  );
  await check('the position rises', async () => {
    const before = await page.locator('h1').textContent();
    return until('later position', FAILOVER_MS, async () =>
      (await page.locator('h1').textContent()) === before ? null : true,
    );
  });
  await check('shows three members, their leader and the relay', async () => {
    await shows('#members tr', /leader/);
    await shows('#members tr', /relay/);
    return (await page.locator('#members tbody tr').count()) === 4;
  });
  await check('counts signed requests', () => shows('#chains td[data-head="Signed"]', /^[1-9]/));
  await check('claims no blocks for a chain without RPC', async () => {
    await shows('#chains .blocks', /^No blocks seen$/);
    return !(await page.locator('.strip').isVisible());
  });
  await check('one chain: the chains and the members come first, and the rest is folded', async () => {
    await page.setViewportSize({ width: PHONE, height: 800 });
    const titles = await page.locator('h2:visible:not(#problems-title)').allTextContents();
    const { y } = await page.locator('#now').boundingBox();
    const { height } = await page.locator('body').boundingBox();
    await page.setViewportSize({ width: 1100, height: 800 });
    return titles.join() === 'Chains now,Members' && height - y < 1200;
  });
  await unfold(page);
  await check('calls the week of a chain without RPC unknown', async () => {
    await shows('#tiles button', /demo-1.*unknown: no RPC/);
    return shows('#no-incidents', /unknown whether any was missed/);
  });
  await check('shows the link that the node asks on', () => shows('#links tr', /admitted/));
  await check('draws the latency', async () => {
    await shows('#latency-text', /Last minute: [\d,]+ requests, the slowest/);
    return page.locator('#latency canvas').isVisible();
  });

  const killed = await until('kill of the leader', KILL_MS, victim);
  const begun = Date.now();
  if (killed === member) {
    await page.close();
    page = spare;
  } else {
    await spare.close();
  }
  await check('shows that the killed leader is gone', () =>
    shows('#members tr', new RegExp(`^\\s*${killed}\\s*no answer`)),
  );
  await check('shows the next leader in the time line', () =>
    shows('#leaders li:first-child', new RegExp(`(?!${killed})\\w leads in term`)),
  );
  await check('signs again, but is not OK', () => shows('h1', /^DEGRADED: demo-1 signs /));
  console.log(`    ${Date.now() - begun} ms after the kill`);
  await check('says what to do about it', () => shows('#problems li', /no answer from.*systemctl start raftkms/));

  mkdirSync(screenshots, { recursive: true });
  for (const colorScheme of ['light', 'dark']) {
    for (const width of [1100, PHONE]) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 800 });
      // The plot follows the width a frame later.
      await pause(300);
      await check(`${colorScheme}, ${width} pixels wide: no sideways scrolling`, async () => {
        const picture = await page.screenshot({ fullPage: true, caret: 'initial' });
        writeFileSync(`${screenshots}/${colorScheme}-${width}.png`, picture);
        // A full picture is as wide as one can scroll; PNG has the width in bytes 16 to 19.
        return picture.readUInt32BE(16) === width;
      });
    }
  }
  await check('a long cause is below a short heading, also on a phone', async () => {
    const members = ['a', 'b', 'c'].map(name => `${name} (${name}.example.org:26670)`).join(', ');
    const cause = `no leader: a majority of ${members} must run`;
    await answer(status => {
      status.overview = { ...status.overview, verdict: 'DOWN', headline: 'DOWN: demo-1 does not sign' };
      status.health = { healthy: false, cause, next: 'raftkms start' };
    });
    await page.setViewportSize({ width: PHONE, height: 800 });
    await shows('h1', /^DOWN: demo-1 does not sign$/);
    await shows('#cause', /a majority of a .* must run$/);
    await shows('#next', /raftkms start$/);
    return ((await page.locator('h1').boundingBox())?.height ?? 800) < 100;
  });
  await check('of 200 chains, shows the first with their advice, and finds the others', async () => {
    await answer(status => {
      const chains = Array.from({ length: 200 }, (_, i) => ({ ...status.chains[0], chain_id: `chain-${i}` }));
      const paused = { state: 'paused', label: 'paused', signs: false, cause: 'it is paused', next: 'raftkms resume' };
      status.chains = [{ ...chains[0], ...paused }, ...chains.slice(1)];
    });
    await shows('#chains .explanation', /To do: raftkms resume$/);
    await shows('#more', /^And 188 more/);
    await page.locator('#filter').fill('chain-177');
    await shows('#links tr', /chain-177/);
    return (await page.locator('#chains tbody th').count()) === 1;
  });
  await checkBlocks(page, sample, check, screenshots);
  await checkWeek(page, sample, check, screenshots);
  await check('no errors in the console, and no requests elsewhere', async () => {
    const unexpected = (await Promise.all(complaints)).filter(text => text !== null);
    unexpected.forEach(text => console.log(`    ${text}`));
    return unexpected.length === 0;
  });
} finally {
  await browser.close();
}
summary('page');
