// Colours that colour-blind people tell apart (after Okabe and Ito 2008), for light and dark grounds. Nothing is told by
// colour alone: lost messages end in a cross, nodes that are down are hatched, bands carry their role's name.

const LIGHT = {
  ground: '#ffffff', ink: '#1c2026', quiet: '#5c636e', faint: '#69707b', grid: '#eceef1', line: '#d3d7dd', lane: '#f4f5f6', base: '#c9ced6',
  accent: '#0b4f8a', wrong: '#b2182b', wrongSoft: 'rgba(178,24,43,.10)', mark: 'rgba(255,214,74,.35)', down: '#ececea', hatch: '#777c84',
  fault: '#dde2ea', faultInk: '#39424f', shade: 'rgba(70,84,110,.07)', impaired: '#d9b46a', sides: ['#39424f', '#c3c9d4', '#7d8797', '#e1e4ea'],
  heat: '#34506e', brush: 'rgba(11,79,138,.12)', settle: '#d8ece4',
  results: ['#63bf98', '#d55e00', '#4b3576'], running: '#d9cfe8',
  kinds: ['#0072b2', '#c77700', '#00866a', '#b8508c', '#3a94cf', '#6a51a3', '#8a6d1b', '#56606e', '#7a9a1e', '#9c5b3c'],
  roles: { leader: '#0b4f8a', primary: '#0b4f8a', coordinator: '#0b4f8a', candidate: '#e08600', 'pre-candidate': '#f0b464', follower: '#cfe0f1', backup: '#cfe0f1', participant: '#cfe0f1', client: '#e9eaed', node: '#d6dde5', server: '#d6dde5',
    replica: '#cfe0f1', member: '#cfe0f1', ready: '#cfe0f1', starting: '#f0b464', draining: '#e08600', absent: '#e9eaed' },
  otherRoles: ['#5b2a86', '#e8b8d8', '#008c66', '#e3d64a', '#cd5200', '#56b4e9'],
  median: '#0b4f8a', high: '#be6800', compare: ['#0072b2', '#c77700'],
};

const DARK = {
  ground: '#1a1e23', ink: '#e6e8eb', quiet: '#a2abb6', faint: '#8b95a1', grid: '#252a31', line: '#39414b', lane: '#20252b', base: '#414a55',
  accent: '#6db5f0', wrong: '#ff6b74', wrongSoft: 'rgba(255,107,116,.14)', mark: 'rgba(255,214,74,.22)', down: '#2b3037', hatch: '#8b949f',
  fault: '#38414e', faultInk: '#d6dce4', shade: 'rgba(160,180,215,.08)', impaired: '#b98f3d', sides: ['#aeb8c6', '#4a5362', '#76818f', '#343b46'],
  heat: '#9db8d6', brush: 'rgba(109,181,240,.16)', settle: '#213c33',
  results: ['#3f9d77', '#ff8a3c', '#d3c2fb'], running: '#4f4663',
  kinds: ['#5fb4ef', '#f0ae45', '#3fcda5', '#e898c8', '#a5dbf8', '#b9a4ec', '#d9c26e', '#aab4c0', '#b7d36a', '#d6a084'],
  roles: { leader: '#4c9be0', primary: '#4c9be0', coordinator: '#4c9be0', candidate: '#f0a03c', 'pre-candidate': '#a9773a', follower: '#2f4760', backup: '#2f4760', participant: '#2f4760', client: '#2b3037', node: '#37424e', server: '#37424e',
    replica: '#2f4760', member: '#2f4760', ready: '#2f4760', starting: '#a9773a', draining: '#f0a03c', absent: '#2b3037' },
  otherRoles: ['#b08be0', '#8a5a7c', '#2fae88', '#a59a2c', '#f0803c', '#4f9fd0'],
  median: '#6db5f0', high: '#f0ae45', compare: ['#5fb4ef', '#f0ae45'],
};

/** @param {boolean} dark */
export function palette(dark) {
  return dark ? DARK : LIGHT;
}

/**
 * The colours of roles, by their place among the head's names: known words have their own, others take one in turn.
 * @param {import('../run/model.js').Model} model
 * @returns {Map<number, string>}
 */
export function roleColours(model, colours) {
  let next = 0;
  const colour = (role) => colours.roles[role] ?? colours.otherRoles[next++ % colours.otherRoles.length];
  return new Map(model.roles.map((name) => [name, colour(model.head.names[name])]));
}

/** The colours of kinds of messages by word, the same for all runs of the page. @returns {Map<string, string>} */
export function kindColours(models, colours) {
  const found = new Map();
  for (const model of models) {
    for (const { word } of model.kinds) {
      if (!found.has(word)) found.set(word, colours.kinds[found.size % colours.kinds.length]);
    }
  }
  return found;
}

/** Black or white, whichever stands out more on a colour. @param {string} colour As `#rrggbb`. */
export function inkOn(colour) {
  return luminance(colour) > 0.179 ? '#000000' : '#ffffff';
}

/** How light a colour is to the eye, from 0 to 1 (WCAG 2). */
function luminance(colour) {
  const linear = (/** @type {number} */ value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
  const [red, green, blue] = [1, 3, 5].map((at) => linear(parseInt(colour.slice(at, at + 2), 16) / 255));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}
