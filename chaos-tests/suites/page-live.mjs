// Called by chaos-tests/suites/page, in namespaces of its own: node page-live.mjs LAUNCHER COMETBFT
// The working directory has the homes of three members in m, and of two nodes in net. Node 0 is ours, with a tenth of the power.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, rmSync } from 'node:fs';
import { launchBrowser } from '../browser.mjs';
import { check, summary, until } from './page-checks.mjs';

const [launcher, cometbft] = process.argv.slice(2);
const PORTS = { a: 28002, b: 28012, c: 28022 };
const CHAIN = 'page-1';
const LIMIT_MS = 120_000;
/** The pause of a hidden page, its wait for an answer, and some room. */
const HIDDEN_MS = 25_000;

/** @type {Record<string, import('node:child_process').ChildProcess>} */
const running = {};

function launch(name, program, ...words) {
  const log = openSync(`log/${name}`, 'a');
  running[name] = spawn(program, words, { stdio: ['ignore', log, log] });
}

async function kill(name) {
  running[name].kill('SIGKILL');
  await once(running[name], 'exit');
}

const startMember = name => launch(name, launcher, 'start', '-c', `m/${name}/raftkms.toml`);
const command = (...words) => execFileSync(launcher, [...words, '-c', 'm/a/raftkms.toml'], { stdio: 'pipe' });
const ask = async (member, path) => (await fetch(`http://127.0.0.1:${PORTS[member]}/api/${path}`)).json();
const holds = (what, condition) => until(what, LIMIT_MS, async () => (await condition()) || null);
const missed = async member => (await ask(member, 'missed')).chains[0].missed;

function startNode(number) {
  const peer = execFileSync(cometbft, ['show-node-id', '--home', 'net/node1']).toString().trim();
  const peers = number === 0 ? `${peer}@127.0.0.1:27112` : '';
  const ports = ['--rpc.laddr', `tcp://127.0.0.1:271${number}1`, '--p2p.laddr', `tcp://127.0.0.1:271${number}2`];
  const options = ['--home', `net/node${number}`, '--proxy_app', 'kvstore', '--p2p.persistent_peers', peers];
  launch(`node${number}`, cometbft, 'start', ...options, ...ports);
}

/** Returns every overview that a member gives until it says OK. Our node exits if no signer connects within 3 s. */
async function overviewsUntilOk(member) {
  const seen = [];
  await holds(`OK from ${member}`, async () => {
    if (running.node0.exitCode !== null || running.node0.signalCode !== null) {
      startNode(0);
    }
    seen.push((await ask(member, 'status')).overview);
    return seen.at(-1).verdict === 'OK';
  });
  return seen;
}

/** Fails with the first overview that has the fault. */
function none(overviews, hasFault) {
  const wrong = overviews.find(hasFault);
  if (wrong !== undefined) {
    throw new Error(JSON.stringify(wrong));
  }
  return true;
}

const browser = await launchBrowser();
try {
  Object.keys(PORTS).forEach(startMember);
  await holds('cluster', async () => (await ask('a', 'status')).tolerance.may_fail === 1);
  const node = ['--validator', 'tcp://127.0.0.1:27100', '--rpc', 'http://127.0.0.1:27111'];
  command('chain', 'add', CHAIN, '--key', 'key.json', '--yes', ...node);
  command('chain', 'take-over', CHAIN, '--new-chain', '--no-wait', '--yes');
  startNode(0);
  startNode(1);
  await overviewsUntilOk('a');
  const { leader: firstLeader } = await ask('a', 'status');
  const member = Object.keys(PORTS).find(name => name !== firstLeader);

  const page = await browser.newPage({ viewport: { width: 360, height: 500 } });
  page.setDefaultTimeout(LIMIT_MS);
  const heading = text => page.locator('h1', { hasText: text }).waitFor();
  /** A headless browser hides no tab. Returns the title right after the event, for which the clock is so much ahead. */
  const setHidden = (hidden, aheadMs = 0) =>
    page.evaluate(
      ([value, ahead]) => {
        const now = Date.now;
        Object.defineProperty(document, 'hidden', { value, configurable: true });
        Date.now = () => now() + ahead;
        document.dispatchEvent(new Event('visibilitychange'));
        Date.now = now;
        return document.title;
      },
      [hidden, aheadMs],
    );
  await page.goto(`http://127.0.0.1:${PORTS[member]}/`);
  await heading(/^OK/);

  await check('a tab that returns marks its old facts at once, and then renews them', async () => {
    await setHidden(true);
    const title = await setHidden(false, 60_000);
    await heading(/^OK/);
    return title.startsWith('UNKNOWN');
  });
  await check('the title of a hidden tab says UNKNOWN when its member is frozen', async () => {
    await setHidden(true);
    running[member].kill('SIGSTOP');
    return until('UNKNOWN title', HIDDEN_MS, async () => (await page.title()).startsWith('UNKNOWN') || null);
  });
  await check('at the end of a phone screen, the warning is in view, and the old values have no colour', async () => {
    await setHidden(false);
    const scrolled = await page.evaluate(() => (window.scrollTo(0, 10_000), window.scrollY));
    const { y } = await page.locator('h1', { hasText: /^UNKNOWN/ }).boundingBox();
    const filter = await page.locator('main').evaluate(main => getComputedStyle(main).filter);
    return scrolled > 0 && y >= 0 && filter === 'grayscale(1)';
  });
  await check('a member that continues advises starting no other member', async () => {
    running[member].kill('SIGCONT');
    const steps = overview => overview.problems.flatMap(problem => problem.remedies.map(step => step.action));
    none(await overviewsUntilOk(member), overview => steps(overview).includes('start_member'));
    await heading(/^OK/);
    return true;
  });
  await check('a resumed chain is not DOWN while it waits for its next block', async () => {
    const before = await missed(member);
    command('pause', '--chain-id', CHAIN);
    await holds('missed blocks', async () => (await missed(member)) >= before + 3);
    command('resume', '--chain-id', CHAIN);
    return none(await overviewsUntilOk(member), overview => overview.verdict === 'DOWN');
  });

  await page.locator('#past > summary').click();
  const { leader } = await ask(member, 'status');
  const survivor = leader === member ? firstLeader : member;
  await page.goto(`http://127.0.0.1:${PORTS[survivor]}/#chain=${CHAIN}`);
  await check('a node that stops is DOWN, and its incident goes on', async () => {
    await kill('node0');
    await heading(/^DOWN/);
    await page.locator('#incidents tr', { hasText: /ongoing/ }).waitFor();
    return true;
  });
  await check('the record keeps every miss that it has shown when the leader is killed', async () => {
    const counts = [await missed(survivor)];
    await kill(leader);
    await holds('further misses', async () => counts.push(await missed(survivor)) && counts.at(-1) >= counts[0] + 5);
    return none(counts, (count, index) => count < counts[index - 1]);
  });
  await check('the node returns, and a restarted member never says that no chain is set up', async () => {
    rmSync(`m/${leader}/data/missed`, { recursive: true });
    startMember(leader);
    none(await overviewsUntilOk(leader), overview => overview.headline.includes('no chain is set up'));
    await heading(/^OK/);
    await page.locator('#incidents tr', { hasText: /ongoing/ }).waitFor({ state: 'detached' });
    return true;
  });
  await check('a member without files of its own shows the same week as the others', () =>
    holds('equal weeks', async () => {
      const weeks = await Promise.all(Object.keys(PORTS).map(name => ask(name, 'missed')));
      const sums = weeks.map(({ chains: [chain], unreachable }) => [chain.missed, chain.not_seen, unreachable].join());
      return new Set(sums).size === 1 && weeks[0].chains[0].not_seen === 0;
    }),
  );
} finally {
  await browser.close();
  Object.values(running).forEach(child => child.kill('SIGKILL'));
}
summary('page, with real nodes');
