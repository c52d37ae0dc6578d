// What lanes show of themselves: names, roles, what was wrong with the node.
import { fit, fitName, FONT, hatch } from './canvas.js';
import { drawCrowd, drawCrowdNames } from './crowds.js';
import { ceiling, eachInView, histogram } from './spans.js';
import { inkOn } from '../view/colours.js';
import { T } from '../text/strings.js';

/** How thick the band of a lane is: an even number, so that both edges lie between pixels. */
export function thickness(place) {
  if (place.family && !place.client) return 2 * Math.round(Math.min(30, place.height * 0.6) / 2);
  const share = place.height < 18 ? 0.8 : place.height < 30 ? 0.62 : 0.5;
  return 2 * Math.round(Math.min(place.client ? 12 : 16, place.height * share) / 2);
}

/** Everything about lanes but what happens on them. */
export function drawLanes(sheet) {
  const { context, colours, scale, model, layout } = sheet;
  context.textBaseline = 'middle';
  for (const place of layout.order) {
    const y = sheet.lane(place);
    if (y < sheet.top - place.height || y > sheet.bottom + place.height) continue;
    const thick = thickness(place);
    context.fillStyle = colours.lane;
    context.fillRect(scale.left, y - thick / 2, scale.width, thick);
    if (place.family) {
      drawCrowd(sheet, place, y, thick);
      continue;
    }
    const lane = model.lanes[place.node];
    if (!place.client) drawRoles(sheet, lane, y, thick);
    drawTrouble(sheet, lane, y, thick, place.height > 46);
    drawSides(sheet, place.node, y + thick / 2 + 1, place.height > 40);
  }
}

/** The names of lanes, on top of everything, because what is drawn may run below them. */
export function drawNames(sheet) {
  const { context, colours, scale, model, layout, gutter } = sheet;
  context.fillStyle = colours.ground;
  context.fillRect(0, sheet.top, gutter - 6, sheet.bottom - sheet.top);
  context.fillRect(scale.right, sheet.top, sheet.width - scale.right, sheet.bottom - sheet.top);
  context.textAlign = 'right';
  context.textBaseline = 'middle';
  let free = -Infinity;
  for (const place of layout.order) {
    const y = sheet.lane(place);
    // Of lanes that lie closer together than letters are high some go without a name.
    if (y < Math.max(sheet.top, free) || y > sheet.bottom) continue;
    free = y + 11;
    const size = Math.min(place.client ? 12 : 13, Math.max(11, place.height));
    context.font = `${place.client ? '' : '600 '}${size}px ${FONT}`;
    context.fillStyle = place.client ? colours.quiet : colours.ink;
    const name = place.family ? T.folded(place.family.name, place.family.members.length) : model.head.nodes[place.node].name;
    context.fillText(fitName(context, name, gutter - 22), gutter - 14, y + 0.5);
  }
  context.textAlign = 'left';
  context.font = `600 11px ${FONT}`;
  context.fillStyle = colours.faint;
  const [above, below] = [(y) => y < sheet.top, (y) => y > sheet.bottom].map((out) => layout.order.filter((place) => out(sheet.lane(place))).length);
  if (above > 0) context.fillText(T.lanesAbove(above), 10, sheet.top + 6);
  if (below > 0) context.fillText(T.lanesBelow(below), 10, sheet.bottom - 7);
  for (const group of layout.groups) {
    const y = sheet.top + group.y - sheet.view.scroll;
    if (y > sheet.top && y < sheet.bottom) context.fillText(fit(context, group.name, gutter - 12), 10, y);
  }
}

function drawRoles(sheet, lane, y, thick) {
  const { context, colours, scale, roles } = sheet;
  eachInView(lane.roles, scale, (left, right, span) => {
    const colour = roles.get(span.role) ?? colours.roles.node;
    context.fillStyle = colour;
    context.fillRect(left, y - thick / 2, right - left, thick);
  });
}

/** The names of roles at the beginning of their bands, on top of what happens there. */
export function drawRoleNames(sheet) {
  const { context, colours, scale, model, layout, roles } = sheet;
  context.font = `11.5px ${FONT}`;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  for (const place of layout.order) {
    const y = sheet.lane(place);
    const thick = thickness(place);
    if (place.client || thick < 11 || y < sheet.top || y > sheet.bottom) continue;
    if (place.family) {
      drawCrowdNames(sheet, place, y, thick);
      continue;
    }
    eachInView(model.lanes[place.node].roles, scale, (left, right, span) => {
      if (right - left < 44) return;
      // The mark of the chosen event must not cover the first letter.
      const from = Math.max(left, scale.left, Math.abs(sheet.cursor - left) < 10 ? sheet.cursor + 7 : 0);
      const text = fit(context, model.head.names[span.role] ?? '', right - from - 12);
      if (!text) return;
      const colour = roles.get(span.role) ?? colours.roles.node;
      context.fillStyle = colour;
      context.fillRect(from, y - thick / 2, context.measureText(text).width + 11, thick);
      context.fillStyle = inkOn(colour);
      context.fillText(text, from + 6, y + 0.5);
    });
  }
}

function drawTrouble(sheet, lane, y, thick, roomy) {
  const { context, colours, scale, model } = sheet;
  const label = (left, right, text, colour, ground) => {
    const from = Math.max(left, scale.left);
    context.font = `600 11.5px ${FONT}`;
    const shown = fit(context, text, Math.min(right, scale.right) - from - 14);
    if (!shown) return;
    context.fillStyle = ground;
    context.fillRect(from + 4, y - thick / 2 + 1.5, context.measureText(shown).width + 8, thick - 3);
    context.fillStyle = colour;
    context.textAlign = 'left';
    context.fillText(shown, from + 8, y + 0.5);
  };
  eachInView(lane.down, scale, (left, right) => {
    context.fillStyle = colours.down;
    context.fillRect(left, y - thick / 2, right - left, thick);
    hatch(context, left, y - thick / 2, right - left, thick, colours.hatch, 5);
    label(left, right, T.down, colours.ink, colours.down);
  });
  eachInView(lane.paused, scale, (left, right) => {
    context.fillStyle = colours.down;
    context.globalAlpha = 0.55;
    context.fillRect(left, y - thick / 2, right - left, thick);
    context.globalAlpha = 1;
    context.strokeStyle = colours.hatch;
    context.beginPath();
    for (let x = left + 3; x < right; x += 6) {
      context.moveTo(x, y - thick / 2);
      context.lineTo(x, y + thick / 2);
    }
    context.stroke();
    label(left, right, T.paused, colours.ink, colours.down);
  });
  for (const span of lane.impaired) {
    const [left, right] = [Math.max(scale.x(span.from), scale.left), Math.min(scale.x(span.to), scale.right)];
    if (right <= left) continue;
    context.fillStyle = colours.impaired;
    const tall = roomy ? 4 : 2;
    context.fillRect(left, y - thick / 2 - tall, right - left, tall);
    context.font = `11px ${FONT}`;
    const text = fit(context, model.head.names[span.name], right - left - 8);
    context.fillStyle = colours.quiet;
    context.textAlign = 'left';
    if (text && roomy) context.fillText(text, left + 2, y - thick / 2 - 10);
  }
  for (const step of lane.clockSteps) {
    const x = scale.x(step.time);
    if (x < scale.left || x > scale.right) continue;
    context.fillStyle = colours.impaired;
    context.fillRect(x - 2, y - thick / 2 - 5, 4, thick + 10);
    context.font = `11px ${FONT}`;
    context.fillStyle = colours.quiet;
    if (roomy) context.fillText(T.clockSet, x + 5, y - thick / 2 - 9);
  }
}

/** Which side of a partition the node is on: a strip below its band. */
function drawSides(sheet, node, top, roomy) {
  const { context, colours, scale, model } = sheet;
  for (const fault of model.faults) {
    const side = fault.groups.findIndex((group) => group.includes(node));
    const [left, right] = [Math.max(scale.x(fault.from), scale.left), Math.min(scale.x(fault.to), scale.right)];
    if (side < 0 || right <= left) continue;
    const colour = colours.sides[side % colours.sides.length];
    context.fillStyle = colour;
    context.fillRect(left, top, right - left, roomy ? 4 : 2);
    context.font = `11px ${FONT}`;
    context.fillStyle = colours.quiet;
    context.textAlign = 'left';
    const text = fit(context, T.side(String.fromCharCode(65 + side)), right - left - 4);
    if (text && right - left > 50 && roomy && !sheet.dense) context.fillText(text, left + 2, top + 11);
  }
}

/** Where single messages do not fit: how much each node does, as a strip below its band. What fades is still to be guessed. */
export function drawDensity(sheet) {
  const { scale, model, layout, activity } = sheet;
  const servers = layout.order.filter((place) => !place.client);
  const order = servers.length > 0 ? servers : layout.order;
  const cells = ({ all, vain }, node) => ({ all: histogram(all[node], scale, GRAIN), vain: histogram(vain[node], scale, GRAIN) });
  const whole = order.map((place) => cells(model.activity, place.node));
  const most = ceiling(whole.map(({ all }) => all));
  order.forEach((place, index) => {
    if (activity === model.activity) return drawStrip(sheet, place, whole[index], most, 0.5);
    drawStrip(sheet, place, whole[index], most, 0.12);
    return drawStrip(sheet, place, cells(activity, place.node), most, 0.55);
  });
}

/** How many pixels of a strip are one. */
const GRAIN = 2;

function drawStrip(sheet, place, { all, vain }, most, alpha) {
  const { context, colours, scale } = sheet;
  const y = sheet.lane(place);
  if (y < sheet.top || y > sheet.bottom || place.height < 20) return;
  const base = y + thickness(place) / 2 + 7;
  const room = Math.max(3, Math.min(16, place.height / 2 - thickness(place) / 2 - 4));
  const foot = Math.round(Math.min(base + room, y + place.height / 2 - 1));
  drawCells(context, { all, vain }, scale.left, GRAIN, foot, (count) => room * Math.sqrt(Math.min(1, count / most)), colours, alpha);
}

/** Counts as bars that stand on `foot`; the lower part of each is what was in vain. */
export function drawCells(context, { all, vain }, left, grain, foot, tall, colours, alpha) {
  context.globalAlpha = alpha;
  context.fillStyle = colours.heat;
  drawBars(context, all.map((count) => count && Math.max(1, Math.round(tall(count)))), left, grain, foot);
  context.globalAlpha = Math.min(1, 1.7 * alpha);
  context.fillStyle = colours.wrong;
  drawBars(context, vain.map((count, cell) => count && Math.max(1, Math.round((tall(all[cell]) * count) / all[cell]))), left, grain, foot);
  context.globalAlpha = 1;
}

/** Neighbours of the same height are one bar. */
function drawBars(context, heights, left, grain, foot) {
  for (let cell = 0, begin = 0; cell < heights.length; begin = cell) {
    const height = heights[cell];
    while (cell < heights.length && heights[cell] === height) cell++;
    if (height > 0) context.fillRect(left + begin * grain, foot - height, (cell - begin) * grain, height);
  }
}
