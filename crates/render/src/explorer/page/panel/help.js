// Keys and signs, in an overlay.
import { arrowHead, cross, hatch } from '../draw/canvas.js';
import { h } from './dom.js';
import { T } from '../text/strings.js';

/** The overlay, not yet open. @param {import('../app/page.js').Page} page */
export function helpDialog(page) {
  const keys = T.keyList.map(([names, text]) => [
    h('dt', {}, names.split(' ').filter(Boolean).map((name) => h('kbd', {}, name))), h('dd', {}, text)]);
  const dialog = h('dialog', { 'aria-label': T.help },
    h('h2', {}, T.help, h('button.button', { onclick: () => dialog.close(), 'aria-label': T.close }, '✕')),
    h('div.columns', {}, h('div', {}, h('h3', {}, T.keys), h('dl.keys', {}, keys)),
      h('div', {}, h('h3', {}, T.signs), h('ul.signs', {}, signs(page)))));
  dialog.addEventListener('click', (event) => event.target === dialog && dialog.close());
  return dialog;
}

function signs(page) {
  return Object.entries(DRAWINGS).map(([name, draw]) => {
    const canvas = h('canvas', { width: 92, height: 36, 'aria-hidden': 'true' });
    const context = canvas.getContext('2d');
    context.scale(2, 2);
    draw(context, page.colours);
    return h('li', {}, canvas, h('span', {}, T.sign[name]));
  });
}

function line(context, colour, x, y, endX, endY, dashes = []) {
  context.strokeStyle = colour;
  context.lineWidth = 1.5;
  context.setLineDash(dashes);
  context.beginPath();
  context.moveTo(x, y);
  context.lineTo(endX, endY);
  context.stroke();
  context.setLineDash([]);
}

function bar(context, colour) {
  context.fillStyle = colour;
  context.fillRect(2, 4, 42, 10);
}

/** One small picture a sign. */
const DRAWINGS = {
  arrow: (context, colours) => {
    line(context, colours.kinds[0], 3, 3, 42, 15);
    context.fillStyle = colours.kinds[0];
    context.beginPath();
    arrowHead(context, 3, 3, 42, 15, 7);
    context.fill();
  },
  lost: (context, colours) => {
    line(context, colours.kinds[0], 3, 3, 28, 11);
    context.strokeStyle = colours.wrong;
    context.beginPath();
    cross(context, 28, 11, 4);
    context.stroke();
  },
  cut: (context, colours) => {
    line(context, colours.kinds[0], 3, 3, 28, 11);
    line(context, colours.wrong, 26, 16, 30, 6);
  },
  full: (context, colours) => {
    line(context, colours.kinds[0], 3, 3, 38, 13);
    context.strokeStyle = colours.wrong;
    context.strokeRect(36, 10, 7, 7);
  },
  twice: (context, colours) => line(context, colours.kinds[0], 3, 3, 42, 15, [3, 3]),
  ok: (context, colours) => bar(context, colours.results[0]),
  failed: (context, colours) => bar(context, colours.results[1]),
  unknown: (context, colours) => bar(context, colours.results[2]),
  down: (context, colours) => {
    bar(context, colours.down);
    hatch(context, 2, 4, 42, 10, colours.hatch, 5);
  },
  paused: (context, colours) => {
    bar(context, colours.down);
    for (let x = 5; x < 44; x += 6) line(context, colours.hatch, x, 4, x, 14);
  },
  impaired: (context, colours) => {
    context.fillStyle = colours.impaired;
    context.fillRect(2, 7, 42, 4);
  },
  sides: (context, colours) => {
    colours.sides.slice(0, 2).forEach((colour, side) => {
      context.fillStyle = colour;
      context.fillRect(2, 4 + 7 * side, 42, 4);
    });
  },
  elected: (context, colours) => {
    context.fillStyle = colours.ink;
    context.beginPath();
    context.moveTo(23, 14);
    context.lineTo(18, 5);
    context.lineTo(28, 5);
    context.fill();
  },
  violation: (context, colours) => {
    line(context, colours.wrong, 23, 1, 23, 17);
    context.fillStyle = colours.wrong;
    context.fillRect(23, 2, 18, 8);
  },
  density: (context, colours) => {
    context.fillStyle = colours.heat;
    context.globalAlpha = 0.55;
    [3, 6, 9, 12, 8, 5, 7, 11, 13, 10, 6, 4, 3, 5].forEach((tall, cell) => context.fillRect(2 + 3 * cell, 16 - tall, 3, tall));
    context.globalAlpha = 1;
    context.fillStyle = colours.wrong;
    [2, 5, 6, 3].forEach((tall, cell) => context.fillRect(20 + 3 * cell, 16 - tall, 3, tall));
  },
};
