import { createRequire } from 'node:module';
import { resolve } from 'node:path';

/** Starts the headless browser that ensure_browser in browser.sh has installed. */
export function launchBrowser() {
  const { chromium } = createRequire(`${resolve(process.env.PLAYWRIGHT)}/`)('playwright-core');
  return chromium.launch({
    executablePath: process.env.CHROMIUM,
    // Chromium's sandbox does not work for root.
    chromiumSandbox: process.getuid() !== 0,
  });
}
