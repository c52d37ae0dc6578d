// Where the page begins: unpack the history, show it.
import { Page } from './page.js';
import { unpack } from '../../../explorer/page/run/load.js';
import { History } from '../data/history.js';
import { T } from '../text/strings.js';

async function start() {
  const root = /** @type {HTMLElement} */ (document.getElementById('app'));
  if (typeof DecompressionStream === 'undefined') {
    root.textContent = T.tooOld;
    return;
  }
  try {
    const block = document.querySelector('script.run');
    document.getElementById('loading').textContent = T.loading;
    const history = new History(await unpack(block.textContent));
    block.remove();
    // For tests, and for who likes to ask the history questions in the console.
    Object.assign(window, { page: new Page(root, history) });
    document.documentElement.dataset.ready = 'yes';
  } catch (error) {
    root.textContent = T.failed(error instanceof Error ? error.message : String(error));
    throw error;
  }
}

if (typeof document !== 'undefined') start();
