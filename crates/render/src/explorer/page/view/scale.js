// From time to pixels, and marks on the axis.

/** A stretch of time over a stretch of pixels. */
export class Scale {
  /** @param {number} from @param {number} to @param {number} left @param {number} right */
  constructor(from, to, left, right) {
    this.from = from;
    this.to = to;
    this.left = left;
    this.right = right;
    this.perNano = (right - left) / (to - from);
  }

  /** @param {number} time @returns {number} */
  x(time) {
    return this.left + (time - this.from) * this.perNano;
  }

  /** @param {number} x @returns {number} */
  time(x) {
    return this.from + (x - this.left) / this.perNano;
  }

  get width() {
    return this.right - this.left;
  }
}

/**
 * Round times, at most one each `room` pixels.
 * @param {Scale} scale @param {number} [room]
 * @returns {{times: number[], step: number}}
 */
export function ticks(scale, room = 110) {
  const least = room / scale.perNano;
  const power = 10 ** Math.floor(Math.log10(least));
  const step = [1, 2, 5, 10].map((digit) => digit * power).find((step) => step >= least) ?? 10 * power;
  const times = [];
  for (let at = Math.ceil(Math.max(scale.from, 0) / step) * step; at <= scale.to; at += step) times.push(at);
  return { times, step };
}

/** The label of a tick, with as many digits as the step needs. */
export function tickLabel(time, step) {
  const places = Math.max(0, -Math.floor(Math.log10(step / 1e9) + 1e-9));
  return `${(time / 1e9).toFixed(places)} s`;
}
