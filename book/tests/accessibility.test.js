// axe-core, with all its default rules, on each kind of page in both themes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { deflateSync } from 'node:zlib';
import axe from 'axe-core';
import { browser, server } from './session.js';

const SHOP = 'title = "Shop"\npattern = "services"\nduration = "3s"\n[config.services]\nshop.calls = ["db"]\ndb.time = "2ms"\n';
const click = (page, name) => page.getByRole('button', { name, exact: true }).first().click();

/** The address of each kind of page, and what brings its parts into view. */
const PAGES = {
  'the landing page': ['index.html', async (page) => {
    await page.locator('[data-role="leader"]').click();
    await page.locator('[data-role="down"]').waitFor();
  }],
  'the playground': ['playground.html', (page) => page.locator('.cv-node').first().waitFor()],
  'the explorer': ['playground.html', async (page) => {
    await page.locator('.cv-node').first().waitFor();
    await click(page, 'Messages');
  }],
  'a page of the catalogue': ['catalogue/locks/index.html', async (page) => {
    await click(page, 'Show the answer');
    await page.getByText('The scenario', { exact: true }).first().click();
  }],
  'a lesson': ['lessons/warm-up.html', async (page) => {
    await click(page, 'Check');
    await page.locator('.lab-checks[data-state="failed"]').waitFor();
  }],
  'a guide': ['guides/playground.html', (page) => page.locator('#search-button').waitFor()],
  'a story': ['story.html#scenario=lock/stories/two_holders', (page) => click(page, 'Next')],
  'the page of an architecture': [`architecture.html#toml=${deflateSync(SHOP).toString('base64url')}`, (page) => page.waitForFunction(() => window.architecture?.analysis.ranked)],
};

/** Waits until a page has taken the system's theme. The book's pages name it in a class. */
function themed(frame, theme) {
  return frame.locator(theme === 'dark' ? 'html:is([data-theme="dark"], .navy)' : 'html:is([data-theme="light"], .light)').waitFor();
}

/** Runs in the page. */
async function seriousFindings() {
  for (const animation of document.getAnimations()) if (animation instanceof window.CSSTransition) animation.finish();
  const { violations } = await window.axe.run({ resultTypes: ['violations'], iframes: false });
  const serious = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
  return serious.flatMap(({ id, nodes }) => nodes.slice(0, 3).map(({ target, failureSummary }) => `${id} at ${target}: ${failureSummary}`));
}

for (const [name, [address, prepare]] of Object.entries(PAGES)) {
  test(`nothing serious is found in ${name}`, async (t) => {
    const page = await browser.newPage({ viewport: { width: 1360, height: 820 }, reducedMotion: 'reduce' });
    t.after(() => page.close());
    page.setDefaultTimeout(60_000);
    await page.goto(server.url + address);
    await prepare(page);
    const findings = [];
    for (const theme of ['light', 'dark']) {
      await page.emulateMedia({ colorScheme: theme });
      await themed(page, theme);
      // The playground makes the explorer's frame anew for each theme.
      if (name === 'the explorer') await page.frameLocator('iframe').locator('.overview canvas').waitFor();
      const frame = name === 'the explorer' ? page.frames().at(-1) : page.mainFrame();
      if (!await frame.evaluate(() => 'axe' in window)) await frame.evaluate(axe.source);
      findings.push(...(await frame.evaluate(seriousFindings)).map((finding) => `${theme}: ${finding}`));
    }
    assert.deepEqual(findings, []);
  });
}
