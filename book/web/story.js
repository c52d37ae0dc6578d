// The page of one story. It takes the same links as the playground.
import { BadLink, readLink } from './playground/link.js';
import { Notices } from './playground/notices.js';
import { WORDS } from './playground/strings.js';
import { modelOf, set } from './shell/explorer.js';
import { t, translated } from './shell/language.js';
import { followTheme } from './shell/theme.js';
import { Simulator, scenarioText } from './simulator/client.js';
import { storyPages } from './simulator/files.js';
import { tell } from './story/player.js';

const part = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
/** @type {import('./shell/explorer.js').ClusterView | undefined} */
let view;
let isDark = false;

async function open() {
  const link = await readLink(location.hash.slice(1));
  if (!link) throw new BadLink('damaged');
  set(part('playground'), { href: `playground.html${location.hash}` });
  const told = await tell(part('story'), new Simulator(), link.text ?? await scenarioText(link.scenario ?? ''));
  ({ view } = told);
  view.setDark(isDark);
  view.guide.next.focus({ preventScroll: true });
  part('title').textContent = translated(told.loaded.title);
  document.title = WORDS.title(translated(told.loaded.title));
  // For tests, and for the console.
  Object.assign(window, { view, modelOf });
  const page = new Map(Object.entries(await storyPages())).get(link.scenario ?? '');
  if (page) set(part('page'), { href: `catalogue/${page}/index.html` });
}

part('theme').addEventListener('click', followTheme((dark) => {
  isDark = dark;
  view?.setDark(dark);
}));
window.addEventListener('hashchange', () => location.reload());
await open().catch((error) => {
  const notices = new Notices();
  part('title').textContent = t`This story cannot be shown`;
  part('title').after(notices.element);
  if (error instanceof BadLink) notices.show('wrong', WORDS.link[error.reason]);
  else notices.refuse(error);
});
