// How long a reader waits from a slider to its new figure. It needs the site of `book/build`, with the modules of `book/modules/build`.
// For each live figure it prints a line of JSON with three times in milliseconds:
//
// - `step`: the reader has looked at the figure for two seconds, and moves its first slider by one value, without pointing at it before.
// - `jump`: right after that, the reader taps on the slider's farther end.
// - `run`: the first move on a page that runs nothing ahead.
import { launch } from '../generator/browser.js';
import { serve } from '../generator/server.js';
import { chapters } from '../generator/site.js';

const LOOK = 2_000;

/** Runs in the page. @param {HTMLInputElement} slider @param {boolean} isJump */
async function move(slider, isJump) {
  const figure = /** @type {HTMLElement} */ (slider.closest('figure'));
  const begun = performance.now();
  if (slider.type === 'checkbox') slider.checked = !slider.checked;
  else if (isJump) slider.value = 2 * slider.valueAsNumber > Number(slider.max) ? slider.min : slider.max;
  else slider.valueAsNumber += slider.value === slider.max ? -1 : 1;
  slider.dispatchEvent(new Event('input'));
  do await new Promise(globalThis.requestAnimationFrame);
  while (figure.ariaBusy === 'true');
  const problem = figure.querySelector('.problem')?.textContent;
  if (problem) throw new Error(problem);
  return Math.round(performance.now() - begun);
}

/** Runs in the page: no figure learns that it is near the screen. */
function runNothingAhead() {
  globalThis.IntersectionObserver.prototype.observe = () => {};
}

const server = await serve();
const browser = await launch();

/** @param {string} url @param {number} index Which live figure of the page. @param {boolean} runsAhead */
async function measure(url, index, runsAhead) {
  const page = await browser.newPage();
  if (!runsAhead) await page.addInitScript(runNothingAhead);
  await page.goto(server.url + url);
  const slider = page.locator('[data-live]').nth(index).locator('input').first();
  await slider.evaluate((input) => input.scrollIntoView({ block: 'center' }));
  // The module and the still figure's own run are there in both cases.
  if (!runsAhead) await slider.dispatchEvent('focus');
  await page.waitForTimeout(LOOK);
  const times = [await slider.evaluate(move, false)];
  if (runsAhead) times.push(await slider.evaluate(move, true));
  await page.close();
  return times;
}

try {
  for (const { url, main } of chapters()) {
    for (const index of (main.match(/ data-live=/g) ?? []).keys()) {
      const [step, jump] = await measure(url, index, true);
      const [run] = await measure(url, index, false);
      console.log(JSON.stringify({ url, index, step, jump, run }));
    }
  }
} finally {
  await browser.close();
  server.close();
}
