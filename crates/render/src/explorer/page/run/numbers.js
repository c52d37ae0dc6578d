// Times and counts in words.

const UNITS = [['s', 1e9], ['ms', 1e6], ['µs', 1e3], ['ns', 1]];

/** A length of time with at most `digits` digits that matter. @param {number} nanos @param {number} [digits] */
export function span(nanos, digits = 3) {
  const [unit, size] = UNITS.find(([, size]) => nanos >= size) ?? UNITS[3];
  const value = nanos / size;
  const places = Math.max(0, digits - 1 - Math.floor(Math.log10(Math.max(value, 1))));
  return `${Number(value.toFixed(places))} ${unit}`;
}

/** A moment in seconds, to the microsecond or to what `grain` can tell apart. @param {number} nanos @param {number} [grain] */
export function moment(nanos, grain = 1e3) {
  const places = Math.max(0, Math.min(9, 9 - Math.floor(Math.log10(grain))));
  return `${(nanos / 1e9).toFixed(places)} s`;
}

/** A number with thin spaces between thousands. @param {number} number */
export function grouped(number) {
  return String(Math.round(number)).replace(/\B(?=(\d{3})+(?!\d))/g, '\u202f');
}
