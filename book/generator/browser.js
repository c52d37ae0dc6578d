// Chromium, for the tests and measurements of the built site.
import { chromium } from 'playwright-core';

/** The sandbox does not start as root, and containers have little shared memory. */
export function launch() {
  return chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox', '--disable-gpu', '--disable-dev-shm-usage'] });
}
