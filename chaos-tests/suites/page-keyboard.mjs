// Called by page-week.mjs, with the week of forty chains on the page: what a phone or a keyboard needs, and whose numbers are shown.

/**
 * @param {any} page
 * @param {{status: any, week: any}} answers the page gets these objects, so a check can change them
 * @param {(name: string, holds: () => Promise<boolean>) => Promise<void>} check
 */
export async function checkKeyboard(page, { status, week }, check) {
  const tile = id => page.locator(`#tiles [data-chain="${id}"]`);
  const first = page.locator('#incidents tbody tr').first();
  const focusedChain = () => page.evaluate(() => document.activeElement.dataset.chain);
  // The page asks for the week early only if the state of a chain has changed.
  const renewWeek = () => (status.chains.at(-1).state += '.');

  await check('a key shows the chains and heights of an incident, and they stay when a newer one comes', async () => {
    await first.locator('summary').press('Enter');
    await first.getByText('chain-35: blocks 1 to 5').waitFor();
    const time = '2026-01-08T00:00:00Z';
    week.incidents.unshift({ ...week.incidents[1], time, chains: [{ ...week.incidents[1].chains[0], time }] });
    renewWeek();
    await page.locator('#all-incidents', { hasText: 'Show fewer' }).waitFor();
    await page.locator('#incidents tbody tr:nth-child(2) details[open] > summary:focus').press('Enter');
    week.incidents.shift();
    return !(await page.getByText('chain-35: blocks 1 to 5').isVisible());
  });
  await check('chains that missed blocks stand out and come first, and the focus stays on its chain', async () => {
    await tile('chain-30').focus();
    week.chains[30].missed = 1410;
    week.chains[3].missed = 0;
    renewWeek();
    await page.locator('#tiles > :first-child [data-shade="warn"]', { hasText: '1,410 missed' }).waitFor();
    const plain = await tile('chain-3').getByText('0 missed').getAttribute('data-shade');
    return plain === null && (await focusedChain()) === 'chain-30';
  });
  await check('a record that catches up keeps its count, and blames no RPC', async () => {
    week.chains[30].record = { state: 'catching_up', age_ms: 200_000, problem: null };
    renewWeek();
    await tile('chain-30').getByText('1,410 missed, record catching up').waitFor();
    return !(await page.locator('#stopped').isVisible());
  });
  await check('a chosen chain has its own time and length in a longer incident, with the time zone', async () => {
    Object.assign(
      week.incidents[0].chains.find(loss => loss.chain_id === 'chain-30'),
      { time: '2026-01-07T08:40:00Z', duration_ms: 1000 },
    );
    renewWeek();
    await first.getByText('5 h 28 min').waitFor();
    await page.locator('#filter').fill('chain-3');
    await tile('chain-30').press('Enter');
    return /^Wed 7 Jan, \d\d:\d0 [A-Z]+\S*\s+1 s\s/.test(await first.innerText());
  });
  await check('"Show all chains" ends the filter too, and keeps the focus', async () => {
    await page.locator('#all-chains').press('Enter');
    return (await page.locator('#tiles button').count()) === 40 && (await focusedChain()) === 'chain-30';
  });
  await check('Enter on a tile leads to its incidents, and the next Tab to the way back', async () => {
    await tile('chain-0').press('Enter');
    await page.locator('#incidents-title:focus', { hasText: 'chain-0' }).waitFor();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    return (await focusedChain()) === 'chain-0' && new URL(page.url()).hash === '';
  });
  await check('a change of the address chooses a chain, or says that there is none', async () => {
    const visit = hash => page.evaluate(value => (location.hash = value), hash);
    await visit('chain=chain-5');
    await page.locator('#incidents-title', { hasText: /^Incidents of chain-5$/ }).waitFor();
    await visit('chain=absent');
    await page.locator('#no-match', { hasText: 'absent' }).waitFor();
    await visit('');
    await page.locator('#no-match').waitFor({ state: 'hidden' });
    return (await page.locator('#incidents-title').textContent()) === 'Incidents';
  });
  await check('the way back to all chains stays when the week is folded', async () => {
    const fold = open => page.locator('#past').evaluate((past, value) => (past.open = value), open);
    await tile('chain-5').press('Enter');
    await fold(false);
    await page.locator('#every-chain').press('Enter');
    await fold(true);
    return (await page.locator('#chains tbody th').count()) === 12 && page.locator('#chains-title:focus').isVisible();
  });
  await check('a filter without a match, and a part of the links, say so', async () => {
    const links = await page.locator('#links-note').textContent();
    await page.locator('#filter').fill('nothing');
    const said = await page.locator('#no-match').isVisible();
    await page.locator('#filter').fill('');
    return said && links.includes('12 of 40');
  });
  await check('a member that is catching up gives no advice, and the old values are dimmed', async () => {
    status.overview.catching_up = true;
    await page.locator('[data-old] h1', { hasText: /^UNKNOWN: member \w is catching up$/ }).waitFor();
    status.overview.catching_up = false;
    await page.locator('body:not([data-old]) h1', { hasText: /^OK/ }).waitFor();
    return true;
  });
}
