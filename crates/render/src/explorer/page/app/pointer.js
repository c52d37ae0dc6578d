// The diagram by mouse and touch: drag to move along, wheel or two fingers to zoom, click to choose, rest to read.
import { fill, h } from '../panel/dom.js';

/**
 * @param {{store: import('../view/stretch.js').Stretch, diagram: any, chooseAt: Function, tipAt: Function, scrollTo: Function, scrollBy: Function}} page
 * @param {HTMLElement} parent
 */
export function listenToPointer(page, parent) {
  const { store, diagram } = page;
  const { element } = diagram.canvas;
  const tip = h('div.tip', { hidden: true, role: 'tooltip' });
  parent.append(tip);
  /** @type {null | {x: number, y: number, from: number, to: number, scroll: number, moved: boolean}} */
  let drag = null;
  const pinch = new Pinch(store, diagram);

  element.addEventListener('pointerdown', (event) => {
    if (event.button !== 0) return;
    element.setPointerCapture(event.pointerId);
    if (pinch.down(event)) {
      drag = null;
      return;
    }
    const { from, to, scroll } = store.view;
    drag = { x: event.offsetX, y: event.offsetY, from, to, scroll, moved: false };
  });
  element.addEventListener('pointermove', (event) => {
    if (pinch.move(event)) return undefined;
    if (!drag) return hover(event);
    const [dx, dy] = [event.offsetX - drag.x, event.offsetY - drag.y];
    if (!drag.moved && Math.hypot(dx, dy) < 4) return undefined;
    drag.moved = true;
    tip.hidden = true;
    element.classList.add('moving');
    const time = dx / diagram.scale().perNano;
    store.zoomTo(drag.from - time, drag.to - time);
    page.scrollTo(drag.scroll - dy);
    return undefined;
  });
  element.addEventListener('pointerup', (event) => {
    pinch.up(event);
    element.classList.remove('moving');
    tip.hidden = true;
    if (drag && !drag.moved) page.chooseAt(event.offsetX, event.offsetY);
    drag = null;
  });
  element.addEventListener('pointercancel', (event) => {
    pinch.up(event);
    drag = null;
  });
  element.addEventListener('pointerleave', () => { tip.hidden = true; });
  element.addEventListener('dblclick', (event) => store.zoomBy(0.25, diagram.scale().time(event.offsetX)));
  element.addEventListener('wheel', (event) => {
    event.preventDefault();
    tip.hidden = true;
    const unit = event.deltaMode === 1 ? 20 : 1;
    if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
      store.panBy(((event.deltaX || event.deltaY) * unit) / diagram.canvas.width);
    } else if (event.offsetX < diagram.scale().left - 8) page.scrollBy(event.deltaY * unit);
    else store.zoomBy(Math.exp(event.deltaY * unit * 0.0018), diagram.scale().time(event.offsetX));
  }, { passive: false });

  function hover(event) {
    const found = page.tipAt(event.offsetX, event.offsetY);
    tip.hidden = !found;
    if (!found) return;
    fill(tip, h('div', {}, found.text), h('div.when', {}, found.when));
    const left = Math.min(event.offsetX + 14, diagram.canvas.width - tip.offsetWidth - 6);
    const below = event.offsetY + 18 + tip.offsetHeight < diagram.canvas.height;
    tip.style.left = `${Math.max(4, left)}px`;
    tip.style.top = `${Math.max(0, below ? event.offsetY + 18 : event.offsetY - 12 - tip.offsetHeight)}px`;
  }
}

/** Two fingers on the diagram: it stretches with them. */
class Pinch {
  constructor(store, diagram) {
    Object.assign(this, { store, diagram, begun: null });
    /** @type {Map<number, number>} Where each finger is, from left to right. */
    this.fingers = new Map();
  }

  get apart() {
    const [one, other] = this.fingers.values();
    return Math.max(24, Math.abs(one - other));
  }

  /** Tells whether this is the second finger. */
  down(event) {
    this.fingers.set(event.pointerId, event.offsetX);
    if (this.fingers.size !== 2) return false;
    const [one, other] = this.fingers.values();
    const { from, to } = this.store.view;
    this.begun = { apart: this.apart, from, to, about: this.diagram.scale().time((one + other) / 2) };
    return true;
  }

  /** Tells whether two fingers moved. */
  move(event) {
    if (!this.fingers.has(event.pointerId)) return false;
    this.fingers.set(event.pointerId, event.offsetX);
    if (!this.begun) return false;
    const { apart, from, to, about } = this.begun;
    const factor = apart / this.apart;
    this.store.zoomTo(about - (about - from) * factor, about + (to - about) * factor);
    return true;
  }

  up(event) {
    this.fingers.delete(event.pointerId);
    this.begun = null;
  }
}
