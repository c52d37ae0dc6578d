// The lane that all instances of a service share: how many are what, and what is wrong with some of them.
import { fit, FONT, hatch } from './canvas.js';
import { eachInView } from './spans.js';
import { DOWN, PAUSED, rolesOf } from '../run/families.js';
import { T } from '../text/strings.js';

/** What is wrong with one node of many must still be seen. */
const LEAST = 3;

/** A crowd in words: `87 ready, 3 starting`. @param {import('../run/model.js').Model} model @param {import('../run/families.js').Crowd} crowd */
export function crowdText(model, crowd) {
  const word = (role) => ({ [DOWN]: T.down, [PAUSED]: T.paused })[role] ?? model.head.names[role] ?? '';
  return rolesOf(crowd).map(([role, count]) => T.crowd(count, word(role))).join(', ');
}

/** Bands that are as high as their role is frequent, the most frequent below. */
export function drawCrowd(sheet, place, y, thick) {
  const { context, colours, scale, model, roles } = sheet;
  eachInView(model.crowd(place.node), scale, (left, right, crowd) => {
    const parts = rolesOf(crowd);
    const heights = parts.map(([role, count]) => {
      const height = (thick * count) / place.family.members.length;
      return role < 0 ? Math.max(LEAST, height) : height;
    });
    const over = heights.reduce((sum, height) => sum + height, 0) - thick;
    if (over > 0) heights[0] = Math.max(1, heights[0] - over);
    let foot = y + thick / 2;
    parts.forEach(([role], part) => {
      foot -= heights[part];
      // Clients have no roles worth a colour: their operations lie on the lane.
      if (role >= 0 && place.client) return;
      context.fillStyle = role === DOWN || role === PAUSED ? colours.down : roles.get(role) ?? colours.roles.node;
      context.fillRect(left, foot, right - left, heights[part]);
      if (role < 0) hatch(context, left, foot, right - left, heights[part], colours.hatch, role === DOWN ? 5 : 9);
    });
  });
  drawImpaired(sheet, place, y - thick / 2);
  drawSides(sheet, place, y + thick / 2 + 1);
}

/** A strip above the lane where something is wrong with the machine of a member. */
function drawImpaired(sheet, place, top) {
  const { context, colours, scale, model } = sheet;
  for (const { name, from, to, nodes } of impaired(model, place.family)) {
    const [left, right] = [Math.max(scale.x(from), scale.left), Math.min(scale.x(to), scale.right)];
    if (right <= left) continue;
    context.fillStyle = colours.impaired;
    context.fillRect(left, top - 3, right - left, 3);
    if (place.height < 44) continue;
    context.font = `11px ${FONT}`;
    context.fillStyle = colours.quiet;
    context.textAlign = 'left';
    const text = fit(context, T.some(model.head.names[name], nodes.map((node) => model.head.nodes[node].name)), right - left - 4);
    if (text) context.fillText(text, left + 2, top - 9);
  }
}

/** What was wrong with the machines of a family, once for all that it affected together. */
function impaired(model, family) {
  const found = new Map();
  for (const node of family.members) {
    for (const { name, from, to } of model.lanes[node].impaired) {
      const key = `${name} ${from} ${to}`;
      if (found.has(key)) found.get(key).nodes.push(node);
      else found.set(key, { name, from, to, nodes: [node] });
    }
  }
  return [...found.values()];
}

/** On which sides of a partition the members are. */
function drawSides(sheet, place, top) {
  const { context, colours, scale, model } = sheet;
  for (const fault of model.faults) {
    const [left, right] = [Math.max(scale.x(fault.from), scale.left), Math.min(scale.x(fault.to), scale.right)];
    if (right <= left) continue;
    const sides = fault.groups.map((group, side) => ({ side, count: place.family.members.filter((node) => group.includes(node)).length }));
    const taken = sides.filter(({ count }) => count > 0);
    taken.forEach(({ side }, at) => {
      context.fillStyle = colours.sides[side % colours.sides.length];
      context.fillRect(left, top + (4 * at) / taken.length, right - left, 4 / taken.length);
    });
  }
}

/** How many members are what, where it changes and there is room. */
export function drawCrowdNames(sheet, place, y, thick) {
  const { context, colours, scale, model } = sheet;
  context.font = `11.5px ${FONT}`;
  context.textAlign = 'left';
  context.textBaseline = 'middle';
  eachInView(model.crowd(place.node), scale, (left, right, crowd) => {
    if (right - left < 50) return;
    const from = Math.max(left, scale.left, Math.abs(sheet.cursor - left) < 10 ? sheet.cursor + 7 : 0);
    // What finds no room is left out as a whole: half a word says nothing.
    const parts = crowdText(model, crowd).split(', ');
    while (parts.length > 0 && context.measureText(parts.join(', ')).width > right - from - 14) parts.pop();
    if (parts.length === 0) return;
    const text = parts.join(', ');
    const high = Math.min(15, thick - 2);
    context.fillStyle = colours.ground;
    context.globalAlpha = 0.88;
    context.fillRect(from + 3, y - high / 2, context.measureText(text).width + 8, high);
    context.globalAlpha = 1;
    context.fillStyle = colours.ink;
    context.fillText(text, from + 7, y + 0.5);
  });
}
