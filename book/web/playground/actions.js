// Each gesture as a button, a key, and an entry in the menu of a node.
import { button, html } from '../shell/explorer.js';
import { leaderOf, nodeOf } from './faults.js';
import { WORDS } from './strings.js';

/** @import { ClusterView } from '../shell/explorer.js' */
/** @import { Action } from './faults.js' */

/** @type {[Action, string][]} */
const KEYS = [['crash', 'c'], ['cut', 'x'], ['pause', 'p'], ['slow', 's'], ['clock', 't'], ['heal', 'h']];
const LEADER = 'leader';

export class Actions {
  /** @param {ClusterView} view @param {(action: Action, node: number | undefined) => void} act */
  constructor(view, act) {
    const words = WORDS.actions;
    this.view = view;
    this.act = act;
    this.choice = html('select', { class: 'button', 'aria-label': words.node });
    this.choice.addEventListener('change', () => this.update());
    this.buttons = KEYS.map(([action, key]) => button(words[action], { class: 'button', 'data-action': action, title: words.key(key), 'aria-keyshortcuts': key }, () => act(action, this.chosen(action))));
    this.element = html('div', { class: 'actions', role: 'group', 'aria-label': words.label }, this.choice, ...this.buttons, html('span', {}, words.hint));
    this.menu = html('div', { class: 'node-menu', popover: 'manual' });
    this.element.append(this.menu);
    view.stage.floor.addEventListener('contextmenu', (event) => this.openMenu(event));
    document.addEventListener('click', () => this.menu.hidePopover());
    document.addEventListener('keydown', ({ key }) => key === 'Escape' && this.menu.hidePopover());
  }

  /** Lists the servers of a new run. */
  load() {
    const { nodes, servers, model } = this.view.scene;
    const before = this.choice.value;
    const hasLeader = model.roles.some((role) => ['leader', 'primary', 'coordinator'].includes(model.head.names[role]));
    const options = [...(hasLeader ? [html('option', { value: LEADER }, WORDS.actions.leader)] : []), ...servers.map((node) => html('option', { value: node }, nodes[node].name))];
    this.choice.replaceChildren(...options);
    if (options.some(({ value }) => value === before)) this.choice.value = before;
  }

  /** @param {Action} [action] */
  chosen(action) {
    if (action === 'heal') return 0;
    return this.choice.value === LEADER ? leaderOf(this.view) : Number(this.choice.value);
  }

  /** @param {Action} action @param {number | undefined} node */
  label(action, node) {
    const status = node === undefined || node >= this.view.scene.nodes.length ? null : this.view.scene.status(node, this.view.time);
    return WORDS.actions[action === 'crash' && status?.down ? 'restart' : action === 'pause' && status?.paused ? 'resume' : action];
  }

  update() {
    KEYS.forEach(([action], place) => {
      const label = this.label(action, this.chosen());
      if (this.buttons[place].textContent !== label) this.buttons[place].textContent = label;
    });
  }

  /** @param {EventTarget | null} element */
  nodeAt(element) {
    const target = this.view.stage.layout.targets.find((one) => element instanceof Node && one.element.contains(element));
    return target && nodeOf(this.view, target.members);
  }

  /** A key means the node that has the focus, or else the chosen one. Returns whether it has acted. @param {KeyboardEvent} event */
  press({ key, target }) {
    const [action] = KEYS.find((entry) => entry[1] === key) ?? [];
    if (action) this.act(action, this.nodeAt(target) ?? this.chosen(action));
    return action !== undefined;
  }

  /** @param {MouseEvent} event */
  openMenu(event) {
    const node = this.nodeAt(event.target);
    if (node === undefined) return;
    event.preventDefault();
    const entries = KEYS.map(([action, key]) => {
      const entry = button(this.label(action, node), { class: 'button quiet' }, () => this.act(action, node));
      entry.append(html('kbd', {}, key.toUpperCase()));
      return entry;
    });
    this.menu.replaceChildren(html('b', {}, this.view.scene.nodes[node].name), ...entries);
    this.menu.showPopover();
    this.menu.style.left = `${Math.min(event.clientX, innerWidth - this.menu.offsetWidth - 8)}px`;
    this.menu.style.top = `${Math.min(event.clientY, innerHeight - this.menu.offsetHeight - 8)}px`;
    entries[0].focus();
  }
}
