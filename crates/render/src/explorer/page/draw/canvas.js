// A canvas that is sharp on every screen.

/** A canvas within an element; it follows the element's size. */
export class Canvas {
  /** @param {HTMLElement} parent @param {string} label What it shows, for who cannot see it. @param {() => void} draw */
  constructor(parent, label, draw) {
    this.element = document.createElement('canvas');
    this.element.setAttribute('role', 'img');
    this.element.setAttribute('aria-label', label);
    parent.append(this.element);
    // What lies below never shows through, so the browser need not mix it in.
    this.context = /** @type {CanvasRenderingContext2D} */ (this.element.getContext('2d', { alpha: false }));
    this.width = 0;
    this.height = 0;
    // The browser tells of a new size when everything has its place and nothing is painted yet.
    new ResizeObserver(() => this.fit() && draw()).observe(parent);
    this.parent = parent;
  }

  /** Takes the parent's size; tells whether that is another one. */
  fit() {
    const ratio = window.devicePixelRatio || 1;
    const { clientWidth: width, clientHeight: height } = this.parent;
    if (width === this.width && height === this.height && ratio === this.ratio) return false;
    Object.assign(this, { width, height, ratio });
    this.element.width = Math.round(width * ratio);
    this.element.height = Math.round(height * ratio);
    return true;
  }

  /** A clean sheet in units of the page. @param {string} ground */
  begin(ground) {
    // No observer tells when the page moves to another screen.
    if (window.devicePixelRatio !== this.ratio) this.fit();
    this.context.setTransform(this.ratio, 0, 0, this.ratio, 0, 0);
    this.context.fillStyle = ground;
    this.context.fillRect(0, 0, this.width, this.height);
    return this.context;
  }
}

export const FONT = 'system-ui, -apple-system, "Segoe UI", "Noto Sans", "Liberation Sans", sans-serif';

/** The text, shortened until it fits; empty if not even three letters do. */
export function fit(context, text, room) {
  if (room < 18) return '';
  if (context.measureText(text).width <= room) return text;
  let [low, high] = [0, text.length];
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (context.measureText(`${text.slice(0, middle)}…`).width <= room) low = middle;
    else high = middle - 1;
  }
  return low < 3 ? '' : `${text.slice(0, low)}…`;
}

/** A name, shortened in its middle: what tells `coordinator1` from `coordinator2` stands at the end. */
export function fitName(context, name, room) {
  if (context.measureText(name).width <= room) return name;
  let kept = name.length - 1;
  const shortened = () => `${name.slice(0, kept - (kept >> 1))}…${name.slice(name.length - (kept >> 1))}`;
  while (kept > 2 && context.measureText(shortened()).width > room) kept--;
  return shortened();
}

/** Hatches a rectangle. */
export function hatch(context, x, y, width, height, colour, gap = 6) {
  context.save();
  context.beginPath();
  context.rect(x, y, width, height);
  context.clip();
  context.beginPath();
  for (let at = x - height - ((x - height) % gap); at < x + width; at += gap) {
    context.moveTo(at, y + height);
    context.lineTo(at + height, y);
  }
  context.strokeStyle = colour;
  context.lineWidth = 1;
  context.stroke();
  context.restore();
}

/** A cross about a point. */
export function cross(context, x, y, size) {
  context.moveTo(x - size, y - size);
  context.lineTo(x + size, y + size);
  context.moveTo(x - size, y + size);
  context.lineTo(x + size, y - size);
}

/** The head of an arrow that points from one point to another, whose tip is the second. */
export function arrowHead(context, fromX, fromY, x, y, size) {
  const length = Math.hypot(x - fromX, y - fromY) || 1;
  const [dx, dy] = [(x - fromX) / length, (y - fromY) / length];
  context.moveTo(x, y);
  context.lineTo(x - size * dx + 0.45 * size * dy, y - size * dy - 0.45 * size * dx);
  context.lineTo(x - size * dx - 0.45 * size * dy, y - size * dy + 0.45 * size * dx);
  context.closePath();
}
