// Where the page begins: unpack the runs, show them.
import { Page } from './page.js';
import { Model } from '../run/model.js';
import { unpack } from '../run/load.js';
import { T } from '../text/strings.js';

/** From this many letters on, unpacking takes noticeable time. */
const LONG = 5e6;

/** Resolves when the browser shows what was drawn; at once if the page is not in view. */
function shown() {
  return document.hidden ? Promise.resolve() : new Promise((resolve) => { requestAnimationFrame(() => setTimeout(resolve)); });
}

async function start() {
  const root = /** @type {HTMLElement} */ (document.getElementById('app'));
  if (typeof DecompressionStream === 'undefined') {
    root.textContent = T.tooOld;
    return;
  }
  try {
    const blocks = [...document.querySelectorAll('script.run')];
    if (blocks.some((block) => block.textContent.length > LONG)) {
      document.getElementById('loading').textContent = T.loading;
      await shown();
    }
    const models = [];
    for (const block of blocks) {
      models.push(new Model(await unpack(block.textContent)));
      block.remove();
    }
    const page = new Page(root, models);
    performance.mark('first-picture');
    // For tests, and for who likes to ask the run questions in the console.
    Object.assign(window, { explorer: page });
    await shown();
    page.complete();
    document.documentElement.dataset.ready = 'yes';
  } catch (error) {
    root.textContent = T.failed(error instanceof Error ? error.message : String(error));
    throw error;
  }
}

if (typeof document !== 'undefined') start();
