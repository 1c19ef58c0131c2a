// Called by page.mjs. The demo's node has no RPC, so these checks replace the member's answers: twenty chains with
// blocks of every kind, and several problems. They need no running member.
import { writeFileSync } from 'node:fs';

const NEWEST = 28_000_100;
const USUAL = '.'.repeat(24).concat('P').repeat(4);
/** Its first block is 28,000,001. */
const MIXED = '?????-----...P..n..XXX..X'.padEnd(100, '.');
const CAUSES = { 28_000_020: 'relay', 28_000_021: 'relay', 28_000_022: 'relay', 28_000_025: 'node' };
const HALTED = ['chain-3', 'chain-4', 'chain-5', 'chain-6', 'chain-7', 'chain-8'];
/** Text from a member stays text. */
const WARNING = 'relay <b>node</b> does not answer';
const SCREEN = 800;

/**
 * @param {{status: any, live: any}} sample answers of a real member
 */
function twentyChains({ status, live }) {
  const signing = { ...status.chains[0], state: 'signing', label: 'signing', signs: true, cause: null, next: null };
  const chains = Array.from({ length: 20 }, (_, i) => `chain-${i}`).map(id => ({
    ...signing,
    chain_id: id,
    // As after a change of leader.
    missed_blocks: 0,
    checked_blocks: 5,
    slashing: id === 'chain-19' ? { sentence: '31 of 500 allowed blocks missed' } : undefined,
    ...(HALTED.includes(id) ? { state: 'halted', label: 'halted', signs: false } : {}),
  }));
  const problem = { verdict: 'DEGRADED', chain_id: null, state: null, member: null };
  const problems = [
    ...HALTED.map(id => ({
      ...problem,
      verdict: 'DOWN',
      chain_id: id,
      state: 'halted',
      group: 'halts',
      cause: `${id} has no block after ${NEWEST + 1}`,
      next: `check the node of ${id}`,
    })),
    { ...problem, group: 'relays', cause: WARNING, next: 'start the relay' },
  ];
  const blocks = chains.map(({ chain_id }) => ({
    chain_id,
    height: chain_id === 'chain-1' ? 7 : NEWEST,
    marks: { 'chain-1': '...P...', 'chain-19': MIXED }[chain_id] ?? USUAL,
    causes: chain_id === 'chain-19' ? CAUSES : undefined,
    age_ms: HALTED.includes(chain_id) ? 120_000 : 500,
  }));
  return {
    status: {
      ...status,
      chains,
      health: { healthy: true, cause: null, next: null },
      overview: { ...status.overview, verdict: 'DOWN', headline: 'DOWN: 14 of 20 chains sign', problems },
    },
    live: { ...live, blocks },
  };
}

/**
 * @param {any} page
 * @param {{status: any, live: any}} sample answers of a real member
 * @param {(name: string, holds: () => Promise<boolean>) => Promise<void>} check
 * @param {string} screenshots a directory
 */
export async function checkBlocks(page, sample, check, screenshots) {
  const { status, live } = twentyChains(sample);
  await page.route('**/api/status', route => route.fulfill({ json: status }));
  await page.route('**/api/live', route => route.fulfill({ json: live }));
  const week = { chains: [], incidents: [], unreachable: [] };
  await page.route('**/api/missed', route => route.fulfill({ json: week }));
  await page.setViewportSize({ width: 1100, height: SCREEN });
  await page.emulateMedia({ colorScheme: 'light' });
  const strip = id => page.getByRole('img', { name: ` of ${id}: ` });
  const problems = page.locator('#problems');

  await check('a signing chain with missed blocks is not folded away', async () => {
    await page.locator('#filter').fill('');
    await strip('chain-19').waitFor();
    const shown = await page.locator('#chains tbody th').allTextContents();
    return shown.length === 12 && shown.slice(0, 7).join() === [...HALTED, 'chain-19'].join();
  });
  await check('with 20 chains, the problems come first, and fit on the first screen', async () => {
    const [heading, list, table] = await Promise.all(
      ['h1', '#problems', '#chains'].map(selector => page.locator(selector).boundingBox()),
    );
    const text = await problems.innerText();
    return (
      heading.y < list.y &&
      list.y + list.height < Math.min(table.y, heading.y + SCREEN) &&
      /chain-3: halted.*To do: check the node of chain-3.*5 more.*To do: start the relay/s.test(text) &&
      text.includes(WARNING)
    );
  });
  await check('each folded problem has its own advice', async () => {
    await problems.locator('summary').first().click();
    const text = await problems.innerText();
    await problems.locator('summary').first().click();
    return HALTED.every(id => text.includes(`To do: check the node of ${id}`));
  });
  await check('a strip has 100 blocks, each with its height', async () => {
    const marks = strip('chain-19').locator('span');
    const titles = await Promise.all([0, 5, 13, 16, 19, 99].map(index => marks.nth(index).getAttribute('title')));
    const expected = [
      'Block 28,000,001: not seen',
      'Block 28,000,006: not in the validator set',
      'Block 28,000,014: proposed',
      'Block 28,000,017: voted nil',
      'Block 28,000,020: missed. Cause: relay or network',
      'Block 28,000,100: signed',
    ];
    return (await marks.count()) === 100 && titles.join() === expected.join();
  });
  await check('a screen reader gets the counts and the missed heights', async () =>
    /84 signed, 1 proposed, 1 voted nil, 4 missed, 5 not seen, 5 not in .* 28,000,020 to 28,000,022; 28,000,025\.$/.test(
      await strip('chain-19').getAttribute('aria-label'),
    ),
  );
  await check('the count of missed blocks agrees with the strip', async () => {
    const row = page.locator('#chains tr', { has: page.locator('th', { hasText: 'chain-19' }) });
    return (await row.locator('[data-head="Missed blocks"]').textContent()) === '4 of 90';
  });
  await check('the causes of missed blocks stand beside the strip', async () =>
    (await page.locator('.blocks', { has: strip('chain-19') }).innerText()).includes('relay or network (3), node (1)'),
  );
  await check('a chain shows its distance to jail', () =>
    page.locator('#chains .explanation', { hasText: 'Slashing: 31 of 500' }).isVisible(),
  );
  await check('a young chain has no blocks below the first', async () =>
    (await strip('chain-1').locator('span[title^="Block"]').count()) === 7,
  );
  await check('a halted chain says how old its blocks are', async () =>
    /last read 2 min/.test(await page.locator('.blocks', { has: strip('chain-3') }).innerText()),
  );
  await check('the legend has six marks, which differ without colour', async () => {
    // With one colour for all marks, only their shapes can differ.
    const black = ['signed', 'series-0', 'warn', 'bad', 'quiet'].map(name => `--${name}:#000`).join(';');
    await page.locator('#blocks-legend').evaluate((legend, style) => (legend.style.cssText = style), black);
    const shapes = new Set();
    for (const mark of await page.locator('#blocks-legend [data-mark]').all()) {
      shapes.add((await mark.screenshot({ caret: 'initial' })).toString('hex'));
    }
    await page.locator('#blocks-legend').evaluate(legend => (legend.style.cssText = ''));
    return shapes.size === 6;
  });
  for (const [colorScheme, width] of [
    ['light', 1100],
    ['dark', 360],
  ]) {
    await check(`20 chains, ${colorScheme}, ${width} pixels wide: no sideways scrolling`, async () => {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: SCREEN });
      const picture = await page.screenshot({ fullPage: true, caret: 'initial' });
      writeFileSync(`${screenshots}/chains-${colorScheme}-${width}.png`, picture);
      return picture.readUInt32BE(16) === width;
    });
  }
}
