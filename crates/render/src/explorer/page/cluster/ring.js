// Servers on a ring, with the clients beside it. In a partition the sides move apart.
import { oneLine } from './scene.js';
import { between, polar, turn } from './geometry.js';
import { html, set, svg } from '../graph/elements.js';
import { inkOn } from '../view/colours.js';
import { translated } from '../text/gettext.js';
import { T } from '../text/strings.js';

/** @typedef {import('./geometry.js').Point} Point */
/** @typedef {import('./stage.js').Layout} Layout */

/** With more servers there is no room for labels, and links would make a grey disc. */
const LABELLED = 10;
const LINKED = 12;
const FEW_CLIENTS = 3;
/** If servers stand closer than this on the ring, their labels would lie under their neighbours. */
const LABEL_WIDTH = 70;
/** How wide a label may be: at the side of the ring, and at its top or bottom, where a second line would leave the stage. */
const LONGEST_LABEL = { side: 128, end: 200 };
/** In a smaller ring, long labels of neighbours would overlap. */
const CRAMPED = 105;
/** The gap between two sides, in places of servers. */
const GAP = 0.75;
/** The width of a letter of a name in its smallest size, about. */
const NARROWEST_LETTER = 6.2;
const LEADING = new Set(['leader', 'primary']);
const BADGES = {
  crown: 'M3.5 11.5 2.8 5.2l3 2.3L8 3.8l2.2 3.7 3-2.3-.7 6.3z', down: 'M5 5l6 6M11 5l-6 6', paused: 'M6 4.5v7M10 4.5v7', impaired: 'M8 4v5M8 11.7v.1',
};

/** @implements {Layout} */
export class Ring {
  /** @param {import('./scene.js').Scene} scene */
  constructor(scene) {
    this.scene = scene;
    this.shortestFlight = 1.6e8;
    this.mostFlights = 400;
    this.targets = scene.nodes.map(({ name, client }, node) => ({
      name, client, members: [node], point: /** @type {Point} */ ([0, 0]), element: button(name, client), radius: 0, shown: '',
    }));
    this.homes = new Map(scene.servers.map((node, place) => [node, (2 * Math.PI * place) / scene.servers.length]));
    this.angles = new Map(this.homes);
    this.goals = this.homes;
    /** @type {Point} */
    this.centre = [0, 0];
    this.width = 0;
    this.radius = 0;
    this.disc = 0;
    /** Whether labels have room to the left and to the right of the ring. */
    this.isWide = false;
    this.hasLabels = true;
    this.islands = [scene.servers];
    /** @type {Point[][]} */
    this.walls = [];
    /** @type {import('./scene.js').Fault[]} */
    this.faults = [];
    /** @type {Map<number, {due: number, longest: number}>} */
    this.timers = new Map();
  }

  /** @param {number} width @param {number} height @returns {Point} */
  resize(width, height) {
    const { servers, clients } = this.scene;
    this.width = width;
    const beside = width > 1.25 * height;
    const room = clients.length === 0 ? 0 : beside ? 70 : 40;
    const [across, down] = beside ? [width - room, height] : [width, height - room];
    const fit = (/** @type {number} */ side, /** @type {number} */ margin) => Math.max(40, Math.min(across / 2 - side, down / 2 - margin, 230));
    const labelled = fit(across > 640 ? 176 : 64, 72);
    this.hasLabels = servers.length <= LABELLED && (2 * Math.PI * labelled) / servers.length >= LABEL_WIDTH;
    // Without labels the margin only has to hold the largest disc.
    this.radius = this.hasLabels ? labelled : fit(38, 46);
    this.disc = Math.max(3, Math.min(17 + this.radius / 13, (2.3 * this.radius) / servers.length));
    this.centre = [width - across / 2, down / 2];
    this.isWide = across / 2 - this.radius > 175;
    for (const node of servers) this.targets[node].radius = this.disc;
    // A few clients are the actors of a story, and get more room than a crowd.
    const areFew = clients.length <= FEW_CLIENTS;
    const pitch = Math.min(areFew ? 88 : 48, ((beside ? height : width) - 40) / clients.length);
    clients.forEach((node, place) => {
      const offset = (place - (clients.length - 1) / 2) * pitch;
      this.targets[node].radius = Math.max(1.5, Math.min(areFew ? (beside ? 21 : 16) : 14, pitch / 2 - 2));
      this.targets[node].point = beside ? [Math.max(38, this.centre[0] - this.radius - 215), height / 2 + offset] : [width / 2 + offset, height - 22];
    });
    for (const { element, radius, name, client } of this.targets) {
      const short = client ? name : shortened(name, Math.floor((2 * radius) / NARROWEST_LETTER));
      element.firstElementChild?.replaceChildren(short);
      element.style.setProperty('--radius', `${radius}px`);
      element.style.setProperty('--letters', String(Math.max(3, short.length)));
      element.classList.toggle('is-tiny', radius < 9);
    }
    this.place();
    return [width, height];
  }

  /** @param {import('./scene.js').Moment} moment @param {import('./stage.js').Colours} colours */
  update(moment, colours) {
    const { scene } = this;
    const faults = scene.faults(moment.time);
    if (faults.length !== this.faults.length || faults.some((fault, place) => fault !== this.faults[place])) this.separate(scene.islands(faults));
    this.faults = faults;
    this.timers.clear();
    this.targets.forEach((target, node) => {
      const status = scene.status(node, moment.time);
      const labelled = !target.client && this.hasLabels;
      const state = labelled && !status.down ? scene.state(node, moment) : { lines: [], timer: null, inbox: 0 };
      if (state.timer) this.timers.set(node, state.timer);
      const role = status.down ? T.down : [status.trouble || translated(status.role), status.paused && T.paused, ...status.impaired].filter(Boolean).join(', ');
      // Tables say the same in plainer words, and a trouble may need two lines.
      const line = scene.narration.showsNodes || status.trouble ? '' : oneLine(state.lines, this.isWide ? 22 : this.radius < CRAMPED ? 11 : 17);
      // A name that the disc cuts stands whole in the label. It need not be followed by a role that it contains.
      const cut = target.element.firstElementChild?.textContent === target.name ? '' : target.name;
      const title = [cut, cut.startsWith(role) ? '' : role].filter(Boolean).join(': ');
      const fill = status.trouble ? colours.palette.wrong : colours.roles.get(status.role) ?? colours.palette.roles.node;
      const shown = [title, role, line, state.inbox, fill, labelled].join();
      if (shown === target.shown) return;
      target.shown = shown;
      const { element } = target;
      const badge = status.down ? 'down' : status.paused ? 'paused' : status.trouble || status.impaired.length > 0 ? 'impaired' : LEADING.has(status.role) ? 'crown' : '';
      set(element, { title: T.cluster.node(target.name, role), 'data-role': status.down ? 'down' : status.role, 'data-badge': badge });
      element.style.setProperty('--fill', fill);
      element.style.setProperty('--on-fill', inkOn(fill));
      element.querySelector('path')?.setAttribute('d', badge ? BADGES[badge] : '');
      const inbox = state.inbox > 1 ? [html('em', {}, T.cluster.waiting(state.inbox))] : [];
      element.lastElementChild?.replaceChildren(...(labelled ? [html('b', {}, title === translated(target.name) && !cut ? '' : title), html('span', {}, ...(line ? [line] : [])), ...inbox] : []));
    });
  }

  /** Gives the servers of each island places beside each other, as near to their own as possible. @param {number[][]} islands */
  separate(islands) {
    const { servers } = this.scene;
    // An island that spans the top of the ring begins after its widest gap.
    this.islands = islands.map((island) => {
      const places = island.map((node) => servers.indexOf(node));
      const gaps = places.map((place, at) => (place - (places.at(at - 1) ?? 0) + servers.length) % servers.length);
      const first = gaps.indexOf(Math.max(...gaps));
      return [...island.slice(first), ...island.slice(0, first)];
    }).sort((one, other) => one[0] - other[0]);
    if (islands.length < 2) {
      this.goals = this.homes;
      return;
    }
    const gap = GAP * Math.max(1, servers.length / 8);
    const pitch = (2 * Math.PI) / (servers.length + gap * islands.length);
    const angles = this.islands.flatMap((island, number) => island.map((node) => ({ node, gaps: number * gap })))
      .map(({ node, gaps }, place) => ({ node, angle: (place + gaps) * pitch }));
    const errors = angles.map(({ node, angle }) => (this.homes.get(node) ?? 0) - angle);
    const shift = Math.atan2(errors.reduce((sum, error) => sum + Math.sin(error), 0), errors.reduce((sum, error) => sum + Math.cos(error), 0));
    this.goals = new Map(angles.map(({ node, angle }) => [node, angle + shift]));
  }

  /** Moves the servers a share of the way to their places. Returns whether they still have to move. @param {number} share */
  move(share) {
    const turns = [...this.angles].map(([node, angle]) => ({ node, angle, left: turn(angle, this.goals.get(node) ?? 0) }));
    const moving = turns.some(({ left }) => Math.abs(left) > 0.002);
    for (const { node, angle, left } of turns) this.angles.set(node, angle + left * share);
    if (moving || (this.walls.length > 0) !== (this.islands.length > 1)) this.place();
    return moving;
  }

  place() {
    for (const [node, angle] of this.angles) {
      const target = this.targets[node];
      target.point = polar(this.centre, this.angles.size > 1 ? this.radius : 0, angle);
      const beside = this.isWide && Math.abs(Math.sin(angle)) > 0.7;
      target.element.dataset.label = beside ? (Math.sin(angle) > 0 ? 'right' : 'left') : Math.cos(angle) > 0.1 ? 'above' : 'below';
      // Above or below a node at the side, a centred label would reach its neighbour, so it leans outwards.
      const isAtEnd = Math.abs(Math.sin(angle)) < 0.3;
      const lean = beside || isAtEnd ? 0 : Math.sign(Math.sin(angle));
      const room = lean === 0 ? Infinity : (lean > 0 ? this.width - target.point[0] : target.point[0]) + this.disc / 2;
      target.element.dataset.lean = ['left', '', 'right'][lean + 1];
      target.element.style.setProperty('--room', `${Math.min(room, isAtEnd ? LONGEST_LABEL.end : LONGEST_LABEL.side)}px`);
    }
    for (const { element, point } of this.targets) element.style.translate = `${point[0].toFixed(1)}px ${point[1].toFixed(1)}px`;
    this.walls = this.islands.length < 2 ? [] : this.wallsBetween();
  }

  /** One line between two sides, or a ray from the centre into each gap. @returns {Point[][]} */
  wallsBetween() {
    const goal = (/** @type {number | undefined} */ node) => this.goals.get(node ?? 0) ?? 0;
    const ends = this.islands.map((island, number) => [goal(this.islands.at(number - 1)?.at(-1)), goal(island[0])]);
    if (ends.length > 2) return ends.map(([from, to]) => [this.centre, polar(this.centre, this.radius + this.disc, from + turn(from, to) / 2)]);
    const [one, other] = ends.map(([from, to]) => between(polar(this.centre, this.radius, from), polar(this.centre, this.radius, to), 0.5));
    const beyond = 62 / Math.max(1, Math.hypot(one[0] - other[0], one[1] - other[1]));
    // Two single servers face each other, and the wall passes through the centre.
    if (this.angles.size === 2) return [[1, -1].map((sign) => polar(this.centre, this.radius, goal(this.islands[0][0]) + (sign * Math.PI) / 2))];
    return [[between(one, other, -beyond), between(one, other, 1 + beyond)]];
  }

  /** From the edge of one node to that of another, keeping to the right. @param {number} from @param {number} to @returns {Point[] | null} */
  path(from, to) {
    const [one, other] = [this.targets[from], this.targets[to]];
    const [across, down] = [other.point[0] - one.point[0], other.point[1] - one.point[1]];
    const length = Math.hypot(across, down);
    if (length < 1) return null;
    return [(one.radius + 4) / length, 1 - (other.radius + 7) / length].map((share) => {
      const [x, y] = between(one.point, other.point, share);
      return [x - (4 * down) / length, y + (4 * across) / length];
    });
  }

  /** Whether a text at a point is clear of the servers' labels, which on a narrow screen reach into the ring. @param {Point} point */
  isClear([x, y]) {
    return this.isWide || Math.hypot(x - this.centre[0], y - this.centre[1]) < 0.6 * this.radius;
  }

  /** Draws what lies behind the nodes. @param {import('./pen.js').Pen} pen @param {number} time */
  draw(pen, time) {
    const { scene, targets } = this;
    const bySize = [...this.islands].sort((one, other) => other.length - one.length);
    if (bySize.length > 1) bySize.forEach((island, number) => pen.island(island.map((node) => targets[node].point), this.disc + 15, number));
    // A client keeps its place, and stands on the ground of the only side that it reaches.
    for (const client of bySize.length > 1 ? scene.clients : []) {
      const reached = bySize.filter(([server]) => !scene.isCut(this.faults, client, server));
      if (reached.length === 1) pen.island([targets[client].point], targets[client].radius + 9, bySize.indexOf(reached[0]));
    }
    if (scene.servers.length > LINKED) pen.arc(this.centre, this.radius, 1, pen.palette.grid, 1);
    for (const island of scene.servers.length <= LINKED ? this.islands : []) {
      island.forEach((from, place) => island.slice(place + 1).forEach((to) => {
        const cuts = [scene.isCut(this.faults, from, to), scene.isCut(this.faults, to, from)];
        const ends = [targets[from].point, targets[to].point];
        if (cuts.includes(true)) pen.cutLink(ends, cuts);
        else pen.line(ends, pen.palette.line, 1, 0.7);
      }));
    }
    this.walls.forEach((wall) => pen.wall(wall));
    for (const [node, { due, longest }] of this.timers) {
      pen.arc(targets[node].point, this.disc + 5, Math.max(0, Math.min(1, (due - time) / longest)), pen.palette.faint, 2.5);
    }
  }
}

/** A name in at most so many letters. Its number tells it from the others, and stays. @param {string} name @param {number} letters */
function shortened(name, letters) {
  if (name.length <= letters) return name;
  const number = /\d*$/.exec(name)?.[0] ?? '';
  const room = letters - number.length - 1;
  return room < 2 && number ? number : `${name.slice(0, Math.max(1, room))}…${number}`;
}

/** @param {string} name @param {boolean} client */
function button(name, client) {
  return html('button', { type: 'button', class: client ? 'cv-node is-client' : 'cv-node', 'data-node': name, title: name, tabindex: client ? -1 : 0 },
    html('span', { class: 'cv-name' }, name),
    svg('svg', { class: 'cv-badge', viewBox: '0 0 16 16', 'aria-hidden': 'true' }, svg('path')),
    html('span', { class: 'cv-label' }));
}
