// The view of the call graph: the causes, a slider for time, the picture, and the charts of one service.
import { charts, plot } from './charts.js';
import { addressOf, choiceOf, during, faultsIn, perSecond, slices } from './data.js';
import { button, html, set } from './elements.js';
import { Picture } from './picture.js';
import { amount, seconds, SIGNS, WORDS, afterName } from './words.js';
import { said } from '../text/gettext.js';

/** More causes would push the picture out of sight. */
const CAUSES = 3;

export class GraphView {
  /** @param {HTMLElement} root The page. @param {import('./data.js').Graph} graph @param {() => void} changed Called when its address has. */
  constructor(root, graph, changed) {
    this.graph = graph;
    this.changed = changed;
    this.choice = choiceOf(graph, '');
    this.isShown = false;
    this.picture = new Picture(graph, (node) => this.choose({ node }));
    this.slider = html('input', { type: 'range', min: 0, max: slices(graph) - 1, 'aria-label': WORDS.time });
    this.slider.addEventListener('input', () => this.choose({ slice: Number(this.slider.value) }));
    this.moment = html('p', { class: 'moment' });
    this.list = html('select', { 'aria-label': WORDS.service }, ...[...graph.ranking, 0].map((node) => html('option', { value: node }, graph.nodes[node].name)));
    this.list.addEventListener('change', () => this.choose({ node: Number(this.list.value) }));
    this.details = html('div');
    this.fit = button(WORDS.fit, { class: 'button plain', 'aria-pressed': 'false' }, () => this.toggleFit());
    this.element = html('section', { class: 'graph', 'aria-label': WORDS.graph }, this.causes(), this.time(),
      html('div', { class: 'graph-body' },
        html('div', { class: 'graph-left' }, this.legend(), this.picture.element),
        html('aside', {}, this.list, this.details)));
    root.append(this.element);
    new ResizeObserver(() => this.resize()).observe(this.picture.element);
  }

  get address() {
    return addressOf(this.graph, this.choice);
  }

  /** Chooses what an address asks for. @param {string} address Without the `#`. */
  open(address) {
    this.choose(choiceOf(this.graph, address));
  }

  /** @param {boolean} isShown */
  show(isShown) {
    this.isShown = isShown;
    this.element.hidden = !isShown;
    this.resize();
  }

  /** Acts on a key. Returns whether it has. @param {string} key */
  press(key) {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key];
    if (key === 'w') this.choose(choiceOf(this.graph, ''));
    else if (step) this.choose({ slice: Math.max(0, Math.min(slices(this.graph) - 1, this.choice.slice + step)) });
    else return false;
    return true;
  }

  /** @param {Partial<import('./data.js').Choice>} change */
  choose(change) {
    const { graph } = this;
    const { slice, node } = Object.assign(this.choice, change);
    const [users, service] = [graph.nodes[0], graph.nodes[node]];
    const when = WORDS.during(...during(graph, slice));
    const faults = faultsIn(graph, slice);
    const facts = [WORDS.users(users.failed[slice], users.failed[slice] + users.ok[slice]), ...(faults.length > 0 ? [WORDS.faults(faults.map((fault) => said(fault, 'faults')))] : [])];
    this.moment.replaceChildren(html('b', {}, when), ...facts.map((fact) => ` · ${fact}`));
    this.slider.value = String(slice);
    set(this.slider, { 'aria-valuetext': when });
    this.list.value = String(node);
    const errors = service.errors.filter(([, counts]) => counts[slice] > 0).map(([kind, counts]) => `${amount(counts[slice])} ${kind}`);
    const tone = service.tone[slice];
    this.details.replaceChildren(
      html('p', {}, html('span', { class: `tone ${tone}` }, SIGNS[tone] + said(service.caption[slice], 'services')), ' ', WORDS.errors(errors)),
      ...charts(graph, this.choice));
    this.picture.show(this.choice);
    if (change.node !== undefined) this.picture.reveal(node);
    this.changed();
  }

  resize() {
    if (!this.isShown) return;
    this.fit.hidden = !this.picture.resize();
    this.picture.reveal(this.choice.node);
  }

  toggleFit() {
    this.picture.fits = !this.picture.fits;
    set(this.fit, { 'aria-pressed': String(this.picture.fits) });
    this.resize();
  }

  causes() {
    const lines = this.graph.causes.slice(0, CAUSES).map(({ node, text }, place) => {
      // Each sentence begins with the name of its service.
      const { name, tone } = this.graph.nodes[node];
      const go = () => this.choose({ node, slice: tone[this.choice.slice] === 'cause' ? this.choice.slice : Math.max(0, tone.indexOf('cause')) });
      return html('p', {}, html('span', { class: 'tone cause' }, place === 0 ? WORDS.cause : WORDS.also), ' ', button(name, { class: 'linklike' }, go), afterName(text));
    });
    return html('div', { class: 'causes' }, ...(lines.length > 0 ? lines : [html('p', { class: 'muted' }, WORDS.healthy)]));
  }

  /** The slider, over the requests of users. */
  time() {
    const { graph } = this;
    const users = graph.nodes[0];
    const lines = [
      { name: WORDS.lines.failed, look: 'area', values: perSecond(graph, users.failed) },
      { name: WORDS.lines.sent, look: 'first', values: perSecond(graph, users.requests) },
    ];
    return html('div', { class: 'time' },
      html('div', { class: 'above' }, this.moment, button(WORDS.worst, { class: 'button plain', title: WORDS.worstKey }, () => this.press('w'))),
      html('div', { class: 'slider' }, plot(graph, lines), this.slider),
      html('div', { class: 'above muted small' }, ...[0, 0.5, 1].map((part) => html('span', {}, seconds(part * graph.end)))));
  }

  legend() {
    const tones = /** @type {const} */ (['cause', 'trouble', 'affected']);
    const keys = tones.map((tone) => html('span', { class: `tone ${tone}` }, SIGNS[tone] + WORDS.keys[tone]));
    return html('div', { class: 'graph-legend' }, ...keys, html('span', {}, html('i'), WORDS.failing), this.fit);
  }
}
