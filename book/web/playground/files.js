// Files that are dropped or chosen: a scenario is opened, a history is judged, and others are imported. None leaves the browser.
import { button, html } from '../shell/explorer.js';
import { t } from '../shell/language.js';
import { showDialog } from './notices.js';
import { openIn } from './share.js';
import { WORDS } from './strings.js';

/**
 * @import { Imported } from '../simulator/types.js'
 * @typedef {Pick<import('./app.js').Playground, 'simulator' | 'notices' | 'attempt'> & { open: (text: string) => Promise<void> }} Page
 */

const MOST_BYTES = 64 * 1024 * 1024;

/**
 * Takes files from now on. Returns the button that chooses some.
 * @param {Page} app @param {(imported: Imported) => void} [onImport] Called when the page has opened an import.
 */
export function acceptFiles(app, onImport = (imported) => offerRanking(app, imported)) {
  const take = (/** @type {FileList | null | undefined} */ files) => {
    const list = [...(files ?? [])];
    if (list.length > 0) app.attempt(() => open(app, list, onImport));
  };
  const input = html('input', { type: 'file', multiple: '', hidden: '' });
  input.addEventListener('change', () => {
    take(input.files);
    input.value = '';
  });
  const cover = html('div', { class: 'drop', hidden: '' }, WORDS.files.drop);
  document.body.append(input, cover);
  document.addEventListener('dragover', (event) => {
    if (!event.dataTransfer?.types.includes('Files')) return;
    event.preventDefault();
    cover.hidden = false;
  });
  cover.addEventListener('dragleave', () => { cover.hidden = true; });
  document.addEventListener('drop', (event) => {
    cover.hidden = true;
    if (event.dataTransfer?.files.length) event.preventDefault();
    take(event.dataTransfer?.files);
  });
  return button(WORDS.files.open, { class: 'button quiet', title: WORDS.files.openLong }, () => input.click());
}

/** One run says little about an architecture, so this leads to the page that tries all its failures. @param {Page} app @param {Imported} imported */
function offerRanking(app, { text, services, notes, guesses }) {
  const news = [WORDS.files.imported(services, guesses.length), ...notes.slice(0, 2)].join(' ');
  if (app.notices.element.hidden) app.notices.show('good', news, [t`Find its weakest points`, () => openIn(app, 'architecture.html', text)]);
}

/** @param {Page} app @param {File[]} chosen @param {(imported: Imported) => void} onImport */
async function open(app, chosen, onImport) {
  const { simulator, notices } = app;
  const words = WORDS.files;
  if (chosen.reduce((sum, { size }) => sum + size, 0) > MOST_BYTES) throw new Error(words.large(chosen.map(({ name }) => name).join(', ')));
  notices.show('plain', words.reading, [WORDS.stop, () => simulator.stop()]);
  const files = await Promise.all(chosen.map(async (file) => ({ name: file.name, text: await file.text().catch(() => Promise.reject(new Error(words.unreadable(file.name)))) })));
  const kinds = await Promise.all(files.map((file) => (file.name.endsWith('.toml') ? 'scenario' : simulator.recognise(file))));
  if (kinds.every((kind) => kind === 'import')) {
    const imported = await simulator.import(files);
    await app.open(imported.text);
    onImport(imported);
  } else if (files.length > 1) {
    throw new Error(words.oneOnly);
  } else if (kinds[0] === 'scenario') {
    await app.open(files[0].text);
  } else {
    await judge(app, files[0]);
  }
}

/** If a history fits several models, the reader chooses one. @param {Page} app @param {import('../simulator/types.js').TextFile} file @param {string} [model] */
async function judge(app, file, model) {
  try {
    showHistory(file.name, await app.simulator.judge(file, { model }));
    app.notices.clear();
  } catch (error) {
    const { help = '' } = /** @type {import('../simulator/client.js').Refusal} */ (error);
    const models = /choose a model: (.*)/i.exec(help)?.[1].match(/[\w-]+/g) ?? [];
    app.notices.refuse(error, ...models.map((name) => /** @type {[string, () => void]} */ ([name, () => judge(app, file, name)])));
  }
}

/** @param {string} name @param {import('../simulator/types.js').Judged} judged */
function showHistory(name, { summary, text, page }) {
  const address = page ? URL.createObjectURL(new Blob([page], { type: 'text/html' })) : '';
  const content = address ? html('iframe', { src: address, title: summary.headline, sandbox: 'allow-scripts' }) : html('pre', {}, text);
  showDialog('history', `${name}: ${summary.headline}`, content).addEventListener('close', () => URL.revokeObjectURL(address));
}
