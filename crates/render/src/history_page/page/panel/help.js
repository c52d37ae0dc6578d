// Keys and signs, in an overlay.
import { arrowHead, hatch } from '../../../explorer/page/draw/canvas.js';
import { h } from '../../../explorer/page/panel/dom.js';
import { T } from '../text/strings.js';

/** The overlay, not yet open. @param {import('../app/page.js').Page} page */
export function helpDialog(page) {
  const keys = T.keyList.map(([names, text]) => [
    h('dt', {}, names.split(' ').filter(Boolean).map((name) => h('kbd', {}, name))), h('dd', {}, text)]);
  const dialog = h('dialog', { 'aria-label': T.help },
    h('h2', {}, T.help, h('button.button', { onclick: () => dialog.close(), 'aria-label': T.close }, '✕')),
    h('div.columns', {}, h('div', {}, h('h3', {}, T.keysTitle), h('dl.keys', {}, keys)),
      h('div', {}, h('h3', {}, T.signs), h('ul.signs', {}, signs(page)))));
  dialog.addEventListener('click', (event) => event.target === dialog && dialog.close());
  return dialog;
}

function signs({ colours }) {
  return Object.entries(DRAWINGS).map(([name, draw]) => {
    const canvas = h('canvas', { width: 92, height: 36, 'aria-hidden': 'true' });
    const context = canvas.getContext('2d');
    context.scale(2, 2);
    draw(context, colours);
    return h('li', {}, canvas, h('span', {}, T.sign[name]));
  });
}

function line(context, colour, points, dashes = []) {
  context.strokeStyle = colour;
  context.lineWidth = 1.8;
  context.setLineDash(dashes);
  context.beginPath();
  points.forEach(([x, y], place) => (place === 0 ? context.moveTo(x, y) : context.lineTo(x, y)));
  context.stroke();
  context.setLineDash([]);
}

function bar(context, colour, width = 42) {
  context.fillStyle = colour;
  context.fillRect(2, 4, width, 10);
}

/** One small picture a sign. */
const DRAWINGS = {
  ok: (context, colours) => bar(context, colours.results[0]),
  failed: (context, colours) => bar(context, colours.results[1]),
  unknown: (context, colours) => {
    bar(context, colours.results[2], 18);
    line(context, colours.results[2], [[21, 9], [45, 9]], [5, 3]);
  },
  culprit: (context, colours) => {
    bar(context, colours.wrongSoft);
    hatch(context, 2, 4, 42, 10, colours.wrong);
    line(context, colours.wrong, [[2, 4], [44, 4], [44, 14], [2, 14], [2, 4]]);
  },
  order: (context, colours) => line(context, colours.accent, [[3, 4], [16, 14], [30, 4], [43, 14]]),
  cycle: (context, colours) => {
    line(context, colours.wrong, [[3, 14], [38, 5]]);
    context.fillStyle = colours.wrong;
    context.beginPath();
    arrowHead(context, 3, 14, 43, 4, 8);
    context.fill();
  },
};
