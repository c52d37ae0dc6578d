// Where lanes lie: servers above, by region or role and then in their order, clients below.
import { T } from '../text/strings.js';

/** @typedef {import('../run/families.js').Family} Family */
/** @typedef {{node: number, y: number, height: number, client: boolean, family?: Family}} Place `y` is the middle. */
/** @typedef {{places: (Place | null)[], order: Place[], groups: {name: string, y: number, family?: Family}[], height: number}} Layout */

/**
 * @param {{name: string, client: boolean, region?: string | null, group: string | null}[]} nodes
 * @param {Set<string>} hidden Names.
 * @param {number} room The height that there is, in pixels.
 * @param {number} [least] How high a server's lane should be for its messages to be read.
 * @param {import('../run/families.js').Folds} [folds] Which nodes share a lane.
 * @returns {Layout} Its height may exceed the room: the lanes can be scrolled then.
 */
export function layout(nodes, hidden, room, least = 26, folds) {
  const visible = nodes.map((node, number) => ({ ...node, number })).filter((node) => !hidden.has(node.name));
  const laneOf = (node) => folds?.laneOf[node] ?? node;
  const taken = new Set();
  const shown = visible.filter(({ number }) => !taken.has(laneOf(number)) && taken.add(laneOf(number)));
  const groups = grouped(shown);
  const servers = shown.filter((node) => !node.client).length;
  const opened = shown.filter(({ number }) => folds?.open.has(number)).length;
  const named = groups.filter((group) => group.name).length + opened;
  const free = room - 20 * named - 14 * Math.max(0, groups.length - 1);
  const pitch = pitches(servers, shown.length - servers, free, least);
  const places = nodes.map(() => null);
  const order = [];
  const heads = [];
  let y = 0;
  for (const [index, group] of groups.entries()) {
    if (index > 0) y += 14;
    if (group.name) {
      heads.push({ name: group.name, y: y + 10 });
      y += 20;
    }
    for (const node of group.nodes) {
      const open = folds?.open.get(node.number);
      if (open) {
        heads.push({ name: T.opened(open.name, open.members.length), y: y + 10, family: open });
        y += 20;
      }
      const family = folds?.folded.get(laneOf(node.number));
      // The states of many nodes need some room.
      const height = Math.max(node.client ? pitch.client : pitch.server, family ? CROWDED : 0);
      const place = { node: laneOf(node.number), y: y + height / 2, height, client: node.client, ...(family && { family }) };
      places[node.number] = place;
      order.push(place);
      y += height;
    }
  }
  const byLane = new Map(order.map((place) => [place.node, place]));
  for (const { number } of visible) places[number] = byLane.get(laneOf(number)) ?? null;
  return { places, order, groups: heads, height: y };
}

/** Servers by group in order of first appearance, those without one together; then clients. What a server is stands on its lane, so only regions have a name. */
function grouped(nodes) {
  const groups = new Map();
  const clients = [];
  for (const node of nodes) {
    if (node.client) clients.push(node);
    else if (groups.has(node.group)) groups.get(node.group).push(node);
    else groups.set(node.group, [node]);
  }
  const found = [...groups.values()].map((nodes) => ({ name: nodes[0].region ?? '', nodes }));
  if (clients.length > 0) found.push({ name: '', nodes: clients });
  return found;
}

/** Clients need less room than servers. */
const SLIM = 0.62;

/** The least and the greatest height of a server's lane: thinner ones could not be told apart, higher ones would only be further away. */
const TIGHT = 12;
const WIDE = 130;

/** The least height of a lane that many nodes share. */
const CROWDED = 30;

/**
 * How high lanes are: so that all are in view, if they can be told apart then. Between a few servers there must be room for arrows:
 * clients make do with less, or have to be scrolled to.
 * @returns {{server: number, client: number}}
 */
function pitches(servers, clients, free, least) {
  const even = Math.min(WIDE, Math.max(TIGHT, free / Math.max(servers + SLIM * clients, 1)));
  const roomy = 1.7 * least;
  if (servers === 0 || servers > 8 || even >= roomy) return { server: even, client: SLIM * even };
  const spare = (free - SLIM * TIGHT * clients) / servers;
  const server = spare < 0.6 * least ? roomy : Math.max(even, Math.min(roomy, spare));
  const client = clients === 0 ? 0 : Math.max(SLIM * TIGHT, Math.min(SLIM * even, (free - servers * server) / clients));
  return { server, client };
}
