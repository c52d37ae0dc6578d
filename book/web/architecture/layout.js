// Where the boxes and arrows of a graph lie, from the users at the top downwards.
import { Graph, layout } from '@dagrejs/dagre';

/**
 * @typedef {{ x: number, y: number }} Point
 * @typedef {{ from: string, to: string }} Edge
 * @typedef {{ width: number, height: number, boxes: Map<string, Point>, routes: Point[][] }} Layout A box is given by its middle.
 */

export const BOX = { width: 124, height: 56 };
const GAP = { x: 14, y: 54 };
const MARGIN = 24;
/** With more boxes and arrows, the search for few crossings would block the page. */
const MOST_FOR_SEARCH = 160;
const COLUMNS = 8;

/** @param {string[]} names @param {Edge[]} edges @returns {Layout} */
export function layOut(names, edges) {
  if (names.length + edges.length > MOST_FOR_SEARCH) return inRows(names, edges);
  const graph = new Graph();
  // Numbers, because the library keeps its nodes in plain objects, where `constructor` is taken.
  const id = (/** @type {string} */ name) => `n${names.indexOf(name)}`;
  graph.setGraph({ nodesep: GAP.x, edgesep: 12, ranksep: GAP.y, marginx: MARGIN, marginy: MARGIN });
  for (const name of names) graph.setNode(id(name), { ...BOX });
  for (const { from, to } of edges) graph.setEdge(id(from), id(to), {});
  layout(graph);
  const boxes = new Map(names.map((name) => [name, /** @type {Point} */ (graph.node(id(name)))]));
  const routes = edges.map((edge) => routeOf(boxes, edge, graph.edge(id(edge.from), id(edge.to)).points.slice(1, -1)));
  return { width: graph.graph().width ?? 0, height: graph.graph().height ?? 0, boxes, routes };
}

/** From the bottom of one box to the top of the other. An arrow that leads back takes their other sides. @param {Map<string, Point>} boxes @param {Edge} edge @param {Point[]} bends */
function routeOf(boxes, { from, to }, bends) {
  const [start, end] = [from, to].map((name) => boxes.get(name) ?? { x: 0, y: 0 });
  const isBack = end.y < start.y;
  const half = (isBack ? -BOX.height : BOX.height) / 2;
  const aside = isBack ? BOX.width / 3 : 0;
  // A single bend only marks the middle between two rows.
  const between = bends.length > 1 ? bends.filter((_, position) => position % 2 === 1) : [];
  const beside = between.flatMap(({ x, y }) => [{ x, y: y - half }, { x, y: y + half }]);
  return [{ x: start.x + aside, y: start.y + half }, ...beside, { x: end.x + aside, y: end.y - half }];
}

/** A grid in the order in which requests reach the boxes. @param {string[]} names @param {Edge[]} edges @returns {Layout} */
function inRows(names, edges) {
  const reached = new Set(names.slice(0, 1));
  for (const name of reached) edges.forEach(({ from, to }) => from === name && reached.add(to));
  const boxes = new Map([...new Set([...reached, ...names])].map((name, position) => [name, {
    x: MARGIN + BOX.width / 2 + (position % COLUMNS) * (BOX.width + GAP.x),
    y: MARGIN + BOX.height / 2 + Math.floor(position / COLUMNS) * (BOX.height + GAP.y),
  }]));
  const height = 2 * MARGIN + Math.ceil(names.length / COLUMNS) * (BOX.height + GAP.y);
  return { width: 2 * MARGIN + COLUMNS * (BOX.width + GAP.x) - GAP.x, height, boxes, routes: edges.map((edge) => routeOf(boxes, edge, [])) };
}

/** A smooth line that leaves and reaches each point vertically. @param {Point[]} points */
export function curve(points) {
  const pieces = points.slice(1).map(({ x, y }, position) => {
    const last = points[position];
    return `C${last.x} ${(last.y + y) / 2} ${x} ${(last.y + y) / 2} ${x} ${y}`;
  });
  return `M${points[0].x} ${points[0].y}${pieces.join('')}`;
}
