// Links in and out: the dialog that makes one, and the opening of one.
import { button, html } from '../shell/explorer.js';
import { scenarioText, site } from '../simulator/client.js';
import { BadLink, readLink, writeLink } from './link.js';
import { showDialog } from './notices.js';
import { WORDS } from './strings.js';

/** @import { Playground } from './app.js' */

/** The address of a page of the site that opens a scenario. @param {string} page @param {string} text @param {{digest?: string, at?: number}} [run] */
export async function linkTo(page, text, { digest = '', at = 0 } = {}) {
  return new URL(`${page}#${await writeLink({ text, digest, version: (await site()).version, at })}`, location.href).href;
}

/** @param {{title: string, address: string, text: string, command: string}} shared `address` is empty if the text is too large for one. @param {Node} last */
export function showShared({ title, address, text, command }, last) {
  const words = WORDS.share;
  const link = html('input', { readonly: '', value: address, 'aria-label': words.linkLabel });
  const copy = button(words.copy, { class: 'button primary', autofocus: '' }, async () => {
    link.select();
    // Where the browser refuses, the link stays selected.
    if (await navigator.clipboard?.writeText(address).then(() => true, () => false)) copy.textContent = words.copied;
  });
  const file = URL.createObjectURL(new Blob([text], { type: 'application/toml' }));
  showDialog('share', title,
    ...(address ? [html('p', {}, words.link), html('div', { class: 'row' }, link, copy)] : [html('p', {}, words.large)]),
    html('p', {}, words.repeat),
    html('div', { class: 'row' }, html('pre', {}, command), html('a', { class: 'button', href: file, download: WORDS.file }, words.download)),
    last,
  ).addEventListener('close', () => URL.revokeObjectURL(file));
}

/** @param {Playground} app */
export async function share(app) {
  const words = WORDS.share;
  await app.running;
  const { text } = app.editor;
  const digest = app.result?.text === text ? app.result.summary.digest : '';
  const address = await linkTo('', text, { digest, at: app.view?.time }).catch(() => '');
  showShared({ title: words.title, address, text, command: words.command }, html('p', { class: 'small' }, digest && words.digest(digest)));
}

/** Goes to another page that takes the same links. @param {Pick<Playground, 'notices'> & Partial<Pick<Playground, 'linked'>>} app @param {string} page @param {string} text */
export async function openIn(app, page, text) {
  try {
    location.assign(app.linked?.text === text ? `${page}#${app.linked.fragment}` : await linkTo(page, text));
  } catch (error) {
    if (error instanceof BadLink) app.notices.show('doubt', WORDS.share.large);
    else app.notices.refuse(error);
  }
}

/** Opens what the address names, or says why it cannot. Returns whether the address has a link. @param {Playground} app */
export async function openLink(app) {
  try {
    if (location.href.endsWith('#')) throw new BadLink('damaged');
    const fragment = location.hash.slice(1);
    const link = await readLink(fragment);
    if (!link) return false;
    const { variant, set, seed, digest, version, at } = link;
    const given = link.text ?? await scenarioText(link.scenario ?? '');
    const isChanged = variant || set.length > 0 || seed !== undefined || link.class;
    const text = isChanged ? (await app.simulator.load({ text: given, variant, set, seed, class: link.class })).text : given;
    app.linked = isChanged ? null : { text, fragment };
    await app.open(text, { at, origin: 'link' });
    const ours = (await site()).version;
    const ran = app.result?.text === app.editor.text ? app.result.summary.digest : '';
    const isSame = ran.startsWith(digest);
    const news = [version && version !== ours && WORDS.link.version(version, ours), digest && ran && WORDS.link[isSame ? 'same' : 'differs']].filter(Boolean);
    // Why a run was refused must stay to be read.
    if (!app.notices.element.hidden) news.push(app.notices.text.textContent ?? '');
    if (news.length > 0 && (ran || news.length > 1 || app.notices.element.hidden)) app.notices.show(digest && ran && isSame ? 'good' : 'doubt', news.join(' '));
  } catch (error) {
    app.showNoRun();
    /** @type {[string, () => void]} */
    const goOn = [WORDS.link.without, () => {
      history.replaceState(null, '', location.pathname + location.search);
      app.notices.clear();
      app.start();
    }];
    if (error instanceof BadLink) app.notices.show('wrong', WORDS.link[error.reason], goOn);
    else app.notices.refuse(error, goOn);
  }
  return true;
}
