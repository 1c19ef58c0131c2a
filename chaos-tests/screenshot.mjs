// Called by chaos-tests/screenshot: node chaos-tests/screenshot.mjs URL PICTURE
import { launchBrowser } from './browser.mjs';

const [url, path] = process.argv.slice(2);
const WIDTH = 1100;

const browser = await launchBrowser();
try {
  const page = await browser.newPage({ viewport: { width: WIDTH, height: 800 }, colorScheme: 'light' });
  await page.goto(url);
  await page.locator('h1', { hasText: /^(OK|DEGRADED): / }).waitFor();
  await page.locator('.strip').first().waitFor();
  // Problems can contain paths of this machine, and the picture should show a healthy cluster.
  if (await page.locator('#problems').isVisible()) {
    throw new Error(await page.locator('#problems').innerText());
  }
  // The picture ends above the latency chart, which would show how busy this machine is.
  const { y: height } = await page.locator('#latency-title').boundingBox();
  await page.screenshot({ path, fullPage: true, caret: 'initial', clip: { x: 0, y: 0, width: WIDTH, height } });
} finally {
  await browser.close();
}
