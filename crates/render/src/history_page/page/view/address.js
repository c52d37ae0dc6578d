// A view as the address of the page, so that it can be kept and sent: `#line=37&from=3.2&to=3.4`.
import { NONE } from '../data/history.js';

const TABS = ['operation', 'order', 'verdict'];

/** @param {import('../data/history.js').History} history @returns {string} Without the `#`. */
export function write(view, history) {
  const parts = new URLSearchParams();
  if (view.row !== NONE) parts.set('operation', String(view.row + 1));
  if (view.key !== NONE) parts.set('key', history.head.keys[view.key]);
  if (view.step !== NONE) parts.set('step', String(view.step));
  if (view.example > 0) parts.set('example', String(view.example + 1));
  parts.set('from', String(Number(view.from.toPrecision(12))));
  parts.set('to', String(Number(view.to.toPrecision(12))));
  if (view.axis !== (history.head.timed ? 'time' : 'order')) parts.set('axis', view.axis);
  if (view.relevant) parts.set('relevant', '');
  if (view.search) parts.set('search', view.search);
  parts.set('tab', view.tab);
  if (view.theme) parts.set('theme', view.theme);
  return parts.toString();
}

/** What an address asks for. What makes no sense is passed over. @returns {Record<string, any>} */
export function read(hash, history) {
  const given = new URLSearchParams(hash);
  const view = {};
  const number = (name, least, most) => {
    const value = given.has(name) ? Number(given.get(name)) : NaN;
    return value >= least && value <= most ? value : null;
  };
  const put = (name, value) => { if (value !== null && value !== undefined) view[name] = value; };
  const place = number('operation', 1, history.count);
  put('row', place && Math.floor(place) - 1);
  const key = history.head.keys.indexOf(given.get('key'));
  put('key', key >= 0 ? key : null);
  put('step', number('step', 0, history.count));
  const example = number('example', 1, 1e6);
  put('example', example && Math.floor(example) - 1);
  const [from, to] = [number('from', -1e300, 1e300), number('to', -1e300, 1e300)];
  if (from !== null && to !== null && from < to) Object.assign(view, { from, to });
  put('axis', history.head.timed && ['time', 'order'].includes(given.get('axis')) ? given.get('axis') : null);
  put('relevant', given.has('relevant') || null);
  put('search', given.get('search'));
  put('tab', TABS.includes(given.get('tab')) ? given.get('tab') : null);
  put('theme', ['light', 'dark'].includes(given.get('theme')) ? given.get('theme') : null);
  return view;
}
