// Records and times in words.
import { NONE, OUTCOME_NAMES, PASSAGE, WHAT } from './kinds.js';
import { span } from './numbers.js';
import { T } from '../text/strings.js';
import { said } from '../text/gettext.js';

/** The text with the names of nodes in place of their numbers: `#3` becomes `n4`. */
export function named(text, nodes) {
  if (!text.includes('#')) return text;
  return text.replace(/#(\d+)/g, (whole, number) => nodes[Number(number)]?.name ?? whole);
}

/** What a fault does. A list of all nodes, or of all servers, is replaced by these words. @param {string} text @param {{name: string, client: boolean}[]} nodes */
export function faultWords(text, nodes) {
  const list = (some) => some.map((node) => node.name).join(' ');
  const [all, servers] = [list(nodes), list(nodes.filter((node) => !node.client))];
  // "drop every reply on all links", but "degrade all links".
  const { links, within } = /^(?:drop|delay|duplicate) /.test(text) ? T.ofMessages : T.ofLinks;
  // `app` stands for `app-1`, `app-2` and so on.
  const names = new Set(nodes.flatMap(({ name }) => [name, name.replace(/-\d+$/, '')]));
  const [before, after = []] = text.split(' -> ').map((side) => side.split(/[ ,:]/));
  const senders = before.slice(before.findLastIndex((word) => !names.has(word)) + 1).join(' ');
  const receivers = after.slice(0, [...after, ''].findIndex((word) => !names.has(word))).join(' ');
  let words = said(text, 'faults');
  if (senders === receivers && senders.includes(' ')) words = words.replace(`${senders} -> ${senders}`, () => (senders === all ? links : within(senders)));
  if (servers.split(' ').length >= 3 && text.includes(servers)) {
    words = words.replaceAll(all, T.allNodes).replaceAll(servers, T.allServers).replace(`${T.allServers} (${T.allServers})`, T.allServers);
  }
  return words.replace(' <-> ', ' ↔ ').replace(' -> ', ' → ');
}

/** A record's text, with names. @param {import('./decode.js').Run} run @param {number} row */
export function textOf(run, row) {
  return run.text[row] === NONE ? '' : named(run.texts.get(run.text[row]), run.head.nodes);
}

/** What was seen at a violation. @param {import('./decode.js').Run} run @param {number} row */
export function seenAt(run, row) {
  return run.text[row] === NONE ? '' : named(said(run.texts.get(run.text[row]), 'violations'), run.head.nodes);
}

/** A place among the head's names as a text. */
export function nameOf(run, row) {
  return run.name[row] === NONE ? '' : named(run.head.names[run.name[row]], run.head.nodes);
}

/** @param {import('./decode.js').Run} run @param {number} node */
export function nodeName(run, node) {
  return node === NONE ? T.world : run.head.nodes[node].name;
}

/** What a record says, without when and where. @param {import('./decode.js').Run} run @param {number} row */
export function words(run, row) {
  const W = T.words;
  const peer = () => nodeName(run, run.peer[row]);
  const n = run.n[row];
  const waited = n > 0 ? W.waited(span(n)) : '';
  switch (run.what[row]) {
    case WHAT.START: return n === 0 ? W.starts : W.startsAgain(n);
    case WHAT.SEND: return W.sends(textOf(run, row), peer()) + passage(n);
    case WHAT.DELIVER: return W.gets(textOf(run, row), peer()) + waited;
    case WHAT.DROP: return W.drops(nameOf(run, row), run.peer[row] === NONE ? '' : peer(), n === 1 ? W.inboxFull : W.isDown);
    case WHAT.TIMER: return W.timer(nameOf(run, row)) + waited;
    case WHAT.INVOKE: return W.asked(textOf(run, row));
    case WHAT.RETURN: return [W.answers, W.refuses, W.givesUp][run.m[row]](textOf(run, row));
    case WHAT.WRITE: return W.writes(textOf(run, row));
    case WHAT.SYNC: return W.synced(n);
    case WHAT.ROLE: return W.becomes(nameOf(run, row));
    case WHAT.NOTE: return W.counts(nameOf(run, row), n);
    case WHAT.FAULT_BEGIN: return W.faultBegins(faultText(run, row));
    case WHAT.FAULT_END: return W.faultEnds(faultText(run, row));
    case WHAT.SETTLE: return faultWords(run.texts.get(run.text[row]), run.head.nodes);
    case WHAT.CRASH: return W.crashes(n);
    case WHAT.PAUSE: return W.paused;
    case WHAT.RESUME: return W.resumes;
    case WHAT.IMPAIRED: return W.impaired(nameOf(run, row));
    case WHAT.MENDED: return W.mended(nameOf(run, row));
    case WHAT.TORN_WRITE: return W.torn;
    case WHAT.DISK_FAILED: return W.diskFailed(nameOf(run, row));
    case WHAT.CLOCK_STEP: return W.clockStep((run.m[row] === 1 ? '−' : '+') + span(n));
    case WHAT.PANIC: return W.panics(textOf(run, row));
    case WHAT.VIOLATION: return W.violation(nameOf(run, row), seenAt(run, row));
    default: return W.unheardOf(run.what[row]);
  }
}

/** What records of a kind say besides their texts and names, for the search. @param {number} what */
export function verb(what) {
  const W = T.words;
  const verbs = {
    [WHAT.START]: W.starts, [WHAT.SEND]: W.sends('', ''), [WHAT.DELIVER]: W.gets('', ''), [WHAT.DROP]: W.drops('', '', ''), [WHAT.TIMER]: W.timer(''),
    [WHAT.INVOKE]: W.asked(''), [WHAT.RETURN]: W.answers(''), [WHAT.WRITE]: W.writes(''), [WHAT.SYNC]: W.synced(1), [WHAT.ROLE]: W.becomes(''),
    [WHAT.NOTE]: W.counts('', ''), [WHAT.FAULT_BEGIN]: W.faultBegins(''), [WHAT.FAULT_END]: W.faultEnds(''), [WHAT.CRASH]: W.crashes(0),
    [WHAT.PAUSE]: W.paused, [WHAT.RESUME]: W.resumes, [WHAT.TORN_WRITE]: W.torn, [WHAT.CLOCK_STEP]: W.clockStep(''), [WHAT.PANIC]: W.panics(''),
    [WHAT.VIOLATION]: W.violation('', ''),
  };
  return verbs[what] ?? '';
}

/** What the network does with a message, if that is worth a word. @param {number} number One of `PASSAGE`. */
export function passage(number) {
  const outcome = { [PASSAGE.LOST]: 1, [PASSAGE.CUT]: 2, [PASSAGE.DROPPED]: 5, [PASSAGE.CORRUPTED]: 6,
    [PASSAGE.OVERFLOWED]: 7, [PASSAGE.CAPPED]: 8 }[number];
  const special = { [PASSAGE.DUPLICATED]: T.duplicated, [PASSAGE.CLOGGED]: T.clogged, [PASSAGE.ALTERED]: T.altered };
  const word = outcome ? T.outcomes[OUTCOME_NAMES[outcome]] : special[number];
  return word ? ` (${word})` : '';
}

/** The text of the fault that begins or ends at a row. */
function faultText(run, row) {
  for (let at = row; at >= 0; at--) {
    if (run.what[at] === WHAT.FAULT_BEGIN && run.n[at] === run.n[row]) return faultWords(run.texts.get(run.text[at]), run.head.nodes);
  }
  return String(run.n[row] + 1);
}
