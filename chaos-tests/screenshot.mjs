// Called by chaos-tests/screenshot: node chaos-tests/screenshot.mjs URL PICTURE
import { launchBrowser } from './browser.mjs';

const [url, path] = process.argv.slice(2);
const WIDTH = 1366;

const browser = await launchBrowser();
try {
  const page = await browser.newPage({ viewport: { width: WIDTH, height: 800 }, colorScheme: 'light' });
  await page.goto(url);
  await page.locator('h1', { hasText: /^(OK|DEGRADED): / }).waitFor();
  await page.locator('#incidents tbody tr').first().waitFor();
  // Problems can contain paths of this machine, and the picture should show a healthy cluster.
  if (await page.locator('#problems').isVisible()) {
    throw new Error(await page.locator('#problems').innerText());
  }
  // The picture ends below the incidents.
  const { y: height } = await page.locator('#chains-title').boundingBox();
  await page.screenshot({ path, fullPage: true, caret: 'initial', clip: { x: 0, y: 0, width: WIDTH, height } });
} finally {
  await browser.close();
}
