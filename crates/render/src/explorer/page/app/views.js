// The views of one run, and the switch between them: the cluster, the call graph if there is one, and the messages.
import { ClusterView } from '../cluster/view.js';
import { button, html, set } from '../graph/elements.js';
import { GraphView } from '../graph/view.js';
import { NONE } from '../run/kinds.js';
import { T } from '../text/strings.js';

/** @typedef {'cluster' | 'graph' | 'explorer'} Name */

export class Views {
  /** @param {HTMLElement} root @param {import('./page.js').Page} page */
  constructor(root, page) {
    const { graph } = page.model.head.summary;
    this.root = root;
    this.page = page;
    /** @type {Name} */
    this.shown = 'explorer';
    this.graph = graph ? new GraphView(root, graph, () => page.keepAddress()) : null;
    /** Made when it is first shown, since it reads all messages and states. @type {ClusterView | null} */
    this.cluster = null;
    /** @type {Name[]} */
    const names = graph ? ['cluster', 'graph', 'explorer'] : ['cluster', 'explorer'];
    this.tabs = new Map(names.map((name) => [name, button(T.views[name], { class: 'button' }, () => this.switchTo(name))]));
    root.querySelector('.tools')?.append(html('div', { class: 'views', role: 'group', 'aria-label': T.views.label }, ...this.tabs.values()));
  }

  /** The address of the view, without the `#`; empty for the messages, which have their own. */
  get address() {
    if (this.shown === 'cluster' && this.cluster?.guide.leads) return 'story';
    if (this.shown === 'cluster') return `cluster&at=${Math.round(this.cluster?.time ?? 0) / 1e9}`;
    return this.shown === 'graph' ? this.graph?.address ?? '' : '';
  }

  /** Shows what an address asks for. One that asks for nothing shows the story, or else the call graph. @param {string} address */
  open(address) {
    const asked = new URLSearchParams(address);
    const isBare = [...asked.keys()].every((key) => key === 'theme');
    const isStory = this.page.model.head.summary.story && (isBare || asked.has('story'));
    const isGraph = this.graph && !isStory && (asked.has('graph') || isBare);
    this.show(asked.has('cluster') || isStory ? 'cluster' : isGraph ? 'graph' : 'explorer');
    this.graph?.open(isGraph ? address : '');
    if (isStory) this.cluster?.guide.begin();
    else if (asked.has('cluster')) this.cluster?.seek(Math.round(Number(asked.get('at')) * 1e9) || 0);
  }

  /** What leads to the page of the story's cure, if the command has written one. @returns {import('../cluster/story/guide.js').Cure | undefined} */
  get cure() {
    const { story, variants = [] } = this.page.model.head.summary;
    const cured = variants.find((/** @type {{name: string}} */ { name }) => name === story?.cure);
    return cured && (async () => void location.assign(cured.page));
  }

  /** @param {Name} name */
  show(name) {
    this.shown = name;
    this.root.dataset.view = name;
    for (const [own, tab] of this.tabs) set(tab, { 'aria-pressed': String(own === name) });
    if (name === 'cluster' && !this.cluster) {
      this.cluster = new ClusterView(this.page.model, { dark: this.page.dark, cure: this.cure, onChange: () => this.shown === 'cluster' && this.page.keepAddress() });
      this.root.append(this.cluster.element);
      this.cluster.guide.offer();
    }
    if (this.cluster) this.cluster.element.hidden = name !== 'cluster';
    if (name !== 'cluster') this.cluster?.pause();
    this.graph?.show(name === 'graph');
    this.page.keepAddress();
  }

  /** Shows another view. The cluster and the messages hand over the chosen event. @param {Name} name */
  switchTo(name) {
    const { page, shown: before } = this;
    const { row } = /** @type {import('../view/store.js').View} */ (page.store.view);
    this.show(name);
    if (name === 'cluster' && before === 'explorer' && row !== NONE && !this.cluster?.guide.leads) this.cluster?.stopAt(row);
    if (name === 'explorer' && before === 'cluster' && this.cluster?.player.stepped) {
      page.choose(page.model.begins[this.cluster.player.moment.row]);
      page.zoomToEvent();
    }
  }

  /** Acts on a key. Returns whether it has. @param {KeyboardEvent} event */
  press(event) {
    if (event.key === 'e' && this.graph) this.switchTo(this.shown === 'graph' ? 'explorer' : 'graph');
    else if (event.key === 'a') this.switchTo(this.shown === 'cluster' ? 'explorer' : 'cluster');
    else if (this.shown === 'graph') return this.graph?.press(event.key);
    else return this.shown === 'cluster' && this.cluster?.press(event);
    return true;
  }
}
