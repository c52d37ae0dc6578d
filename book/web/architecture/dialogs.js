// What opens in front of the page: a failure that plays, the capacity, and a link to share.
import { showDialog } from '../playground/notices.js';
import { linkTo, showShared } from '../playground/share.js';
import { WORDS } from '../playground/strings.js';
import { ClusterView, html, modelOf, prefersStill, withCode } from '../shell/explorer.js';
import { said, t } from '../shell/language.js';
import { PATIENCE } from './analysis.js';
import { reasons } from './dom.js';
import { keysOf } from './system.js';

/** @import { Simulator } from '../simulator/client.js' */
/** @import { Explained, Objective, Recovery, Source } from '../simulator/types.js' */

/** A run begins to play so long before its fault, in nanoseconds. */
const LEAD = 1e9;
const USUAL_OBJECTIVE = ['expect.success_rate=>= 99.9%', 'expect.latency_p99=<= 300ms'];

/** A dialog whose work ends when it is closed. @param {string} name @param {string} title @param {(body: HTMLElement, signal: AbortSignal) => Promise<void>} work */
async function workInDialog(name, title, work) {
  const body = html('div', { class: 'body' }, html('p', { role: 'status' }, t`Simulating…`), html('progress', { 'aria-label': t`Simulating…` }));
  const closed = new AbortController();
  showDialog(name, title, body).addEventListener('close', () => closed.abort());
  await work(body, closed.signal).catch((error) => body.replaceChildren(...reasons(error)));
}

/** @param {Simulator} simulator @param {Source} source @param {string} title @param {boolean} dark */
export function replay(simulator, source, title, dark) {
  return workInDialog('replay', title, async (body, signal) => {
    const model = await modelOf(await simulator.block(source, { signal, patience: PATIENCE }));
    if (signal.aborted) return;
    const view = new ClusterView(model, { dark, speed: 1 });
    view.controls.speed.value = '1';
    body.replaceChildren(view.element);
    signal.addEventListener('abort', () => view.close());
    view.seek(Math.max(0, (model.faults[0]?.from ?? 0) - LEAD));
    if (!prefersStill()) view.play();
  });
}

/** One seed gives a first answer in a third of the time. @param {Simulator} simulator @param {import('./system.js').System} system */
export function capacity(simulator, system) {
  const set = keysOf(system.get('expect')).length > 0 ? [] : USUAL_OBJECTIVE;
  const bounds = keysOf(system.get('expect')).filter((name) => typeof system.get('expect', name) === 'string').map((name) => `\`${name} ${String(system.get('expect', name)).replace(/^\s*(?=\d)/, '= ')}\``).join(', ');
  const objective = set.length > 0 ? t`Assumed objective: 99.9% of the requests succeed, and p99 is at most 300 ms. Select the users to set your own.` : t`Objective: ${bounds}.`;
  return workInDialog('capacity', t`How much load does it take?`, async (body, signal) => {
    const head = html('p', { class: 'small' }, ...withCode(objective));
    const [status, bar] = body.children;
    body.prepend(head);
    const search = async (/** @type {number | undefined} */ seeds) => limits(await simulator.capacity({ text: system.text, set }, { seeds, signal, patience: PATIENCE }));
    status.before(...await search(1));
    status.textContent = t`This is the answer of one seed. Checking it with two more…`;
    bar.ariaLabel = status.textContent;
    body.replaceChildren(head, ...await search(undefined));
  });
}

/** @param {Explained} found */
function limits({ summary: { without_faults: healthy, with_faults: faulty, recovery, notes }, details }) {
  const ofObjective = (/** @type {Objective} */ { result, holds, limit_text: text }) => ({
    limit: holds === 'above' ? t`at least ${text}` : t`up to ${text}`, always: t`every rate that was tried`,
    never: t`the objective fails at every rate that was tried`, unknown: t`unknown`,
  })[result];
  const ofRecovery = (/** @type {Recovery} */ { result, limit_text: text }) => ({
    limit: t`the load must fall to ${text}`, always: t`it recovers by itself`, never: t`it does not recover in time`, unknown: t`unknown`,
  })[result];
  return [
    section(t`Without faults`, ofObjective(healthy), details[0]),
    ...(faulty ? [section(t`With the faults in the text`, ofObjective(faulty), details[1])] : []),
    ...(recovery ? [section(t`After an overload`, ofRecovery(recovery), details[2])] : []),
    ...notes.map((note) => html('p', { class: 'small' }, t`Assumed:`, ' ', ...withCode(note))),
  ];
}

/** A cause from the call graph, or sentences of `results/limit.rs`, in the reader's language. @param {string} text */
function explanation(text) {
  return said(text, 'narration of impact', 'services');
}

/** @param {string} title @param {string} answer @param {string[] | null} details */
function section(title, answer, details) {
  return html('section', {}, html('h3', {}, title), html('strong', {}, answer), ...(details ?? []).map((line) => html('p', {}, ...withCode(explanation(line)))));
}

/** @param {string} text @param {string} lasts Empty for the usual length of failures. */
export async function share(text, lasts) {
  const [address, playground] = await Promise.all([`architecture.html${location.search}`, 'playground.html'].map((page) => linkTo(page, text).catch(() => '')));
  const elsewhere = html('p', {}, playground && html('a', { href: playground }, t`Open it in the playground`));
  showShared({ title: t`Share this system`, address, text, command: `faultlab impact ${WORDS.file}${lasts && ` --for ${lasts}`}` }, elsewhere);
}
