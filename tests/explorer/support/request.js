// A request with a retry, a hedge and late answers, as messages of the pattern `services` tell it.
import { Block } from './block.js';
import { WHAT } from '../../../crates/render/src/explorer/page/run/kinds.js';

const [SHOP, STOCK, FIRST, SECOND, CLIENT] = [0, 1, 2, 3, 4];

/** A run of 200 ms with one operation. Returns its block, and the rows of some records. */
export function requestBlock() {
  const block = new Block(4, 1, 200);
  block.head.nodes.forEach((node, at) => { node.name = ['shop', 'stock', 'prices-1', 'prices-2', 'c1'][at]; });
  for (const node of [SHOP, STOCK, FIRST, SECOND, CLIENT]) {
    block.add(0, node, WHAT.START);
    block.add(0, node, WHAT.ROLE, { name: node === CLIENT ? 'client' : 'ready' });
  }
  const texts = (attempt, left, context) => `Request { attempt: ${attempt}, asked: Asked { visit: 1, endpoint: 0, key: 7 }, left: ${left}, context: ${context} }`;
  const replies = (attempt, status, spent) => `Reply { attempt: ${attempt}, status: ${status}, spent: ${spent} }`;
  const later = [];
  const at = (time, act) => later.push([time, act]);
  const ask = (time, from, to, attempt, left, context, { done, status = 'Ok', spent }) => at(time, () => {
    const sent = block.gap().send(time, from, to, 'request', { text: texts(attempt, left, context) });
    at(time + 1, () => block.gap().deliver(time + 1, sent));
    at(done, () => {
      const answer = block.gap().send(done, to, from, 'reply', { text: replies(attempt, status, spent) });
      at(done + 1, () => block.gap().deliver(done + 1, answer));
    });
  });
  at(10, () => block.gap().add(10, CLIENT, WHAT.INVOKE, { n: 1, text: 'Visit { ask: 0, key: 7 }' }));
  ask(10, CLIENT, SHOP, 1, '500ms', 'shop call 1', { done: 76, spent: '4ms queued 5ms worked' });
  ask(20, SHOP, STOCK, 1, '40ms', 'stock for #4:1 call 1', { done: 95, spent: '20ms queued 54ms worked' });
  ask(20, SHOP, FIRST, 2, '150ms', 'prices/list for #4:1 call 2 unread', { done: 120, spent: '0s queued 99ms worked' });
  ask(40, SHOP, SECOND, 3, '150ms', 'prices/list for #4:1 call 2 hedge', { done: 50, spent: '1500us queued 7ms worked' });
  ask(60, SHOP, STOCK, 4, '40ms', 'stock for #4:1 call 1 retry', { done: 74, spent: '3ms queued 10ms worked' });
  at(77, () => block.add(77, CLIENT, WHAT.RETURN, { n: 1, text: 'Ok' }));
  while (later.length > 0) {
    later.sort(([one], [other]) => one - other);
    later.shift()[1]();
  }
  return block;
}
