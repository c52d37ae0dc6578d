// The sliders of a figure, and when its runs are made.
//
// Results are kept. While a reader looks at one, the neighbouring values of its sliders are run, so the next step shows at once.
// Their other values follow, since a click on a track may jump to any.
import { t, translated } from '../shell/language.js';
import { Refusal, Simulator } from '../simulator/client.js';
import { hideAnswer, revealAnswer } from './answer.js';
import { element } from './dom.js';

/** @typedef {import('../../generator/figures/sliders.js').Slider} Slider */

/**
 * One kind of figure. `changes` are those from the still figure, as `KEY=VALUE`.
 * @template Result
 * @typedef {object} View
 * @property {(changes: string[], simulator: Simulator) => Promise<Result>} compute
 * @property {(result: Result, before: Result | undefined, names: { now: string, before: string }) => string} show Returns the result in words.
 * @property {(changes: string[]) => string} command
 * @property {(changes: string[]) => URL} [link] Where the playground opens this run.
 */

// A run cannot be interrupted. So the runs that are made ahead have a worker of their own, and a reader never waits behind one.
const foreground = new Simulator();
const background = new Simulator();

/** A value as the reader sees it. @param {string} value */
function inWords(value) {
  return { '': t`none`, true: t`on`, false: t`off` }[value] ?? value;
}

/** A slider, or a switch for a setting that is true or false. @param {Slider} slider */
function inputOf({ label, values, start }) {
  const isSwitch = String(values.toSorted()) === 'false,true';
  const input = element('input', isSwitch
    ? { type: 'checkbox', role: 'switch', defaultChecked: values[start] === 'true' }
    : { type: 'range', min: '0', max: String(values.length - 1), defaultValue: String(start) });
  input.ariaLabel = translated(label);
  const value = element('b', { ariaHidden: 'true' });
  const chosen = () => (isSwitch ? values.indexOf(String(input.checked)) : input.valueAsNumber);
  const showValue = () => {
    value.textContent = inWords(values[chosen()]);
    if (!isSwitch) input.ariaValueText = value.textContent;
  };
  const restore = () => Object.assign(input, isSwitch ? { checked: input.defaultChecked } : { value: input.defaultValue });
  showValue();
  return { input, chosen, showValue, restore, field: element('label', {}, element('span', {}, translated(label)), value, input) };
}

/** @template Result @param {HTMLElement} place @param {Slider[]} sliders @param {View<Result>} view */
export function control(place, sliders, view) {
  const figure = /** @type {HTMLElement} */ (place.closest('figure'));
  const inputs = sliders.map(inputOf);
  const reset = element('button', { type: 'button', disabled: true }, t`Reset`);
  const link = element('a', {}, t`Open in the playground`);
  const problem = element('p', { className: 'problem', role: 'alert' });
  const spoken = element('p', { className: 'spoken', role: 'status' });
  const command = element('code', { className: 'language-plaintext hljs' });
  const actions = element('div', { className: 'actions' }, hideAnswer(figure), reset, view.link ? link : '');
  place.append(...inputs.map(({ field }) => field), actions, problem, spoken);
  figure.querySelector(':scope > pre')?.classList.add('still');
  figure.querySelector(':scope > pre')?.after(element('pre', { className: 'changed' }, command));

  /** A choice has the place of each slider. */
  const start = sliders.map((slider) => slider.start);
  let wanted = start;
  let shown = start;
  /** The slider that has the reader's attention, or is the most likely to get it. */
  let inUse = 0;
  let isNear = false;
  /** The simulators that are working for this figure. @type {Set<Simulator>} */
  const working = new Set();
  /** @type {Map<string, Result | Refusal>} */
  const results = new Map();

  const isKnown = (/** @type {number[]} */ choice) => results.has(String(choice));
  const nameOf = (/** @type {number[]} */ choice) => sliders.map(({ label, values }, index) => `${translated(label)} ${inWords(values[choice[index]])}`).join(t`, `);
  const changesOf = (/** @type {number[]} */ choice) => sliders.flatMap(({ key, values }, index) => {
    return choice[index] === start[index] ? [] : [`${key}=${values[choice[index]]}`];
  });

  function show() {
    if (view.link) link.href = view.link(changesOf(wanted)).href;
    const result = results.get(String(wanted));
    const isBehind = String(wanted) !== String(shown);
    figure.classList.toggle('is-moved', String(wanted) !== String(start));
    figure.ariaBusy = String(isBehind && !result);
    problem.textContent = isBehind && result instanceof Refusal ? t`No result for ${nameOf(wanted)}: ${result.message} (${result.help}).` : '';
    if (!isBehind || !result || result instanceof Refusal) return;
    const before = results.get(String(shown));
    spoken.textContent = view.show(result, before instanceof Refusal ? undefined : before, { now: nameOf(wanted), before: nameOf(shown) });
    command.textContent = view.command(changesOf(wanted));
    figure.classList.add('is-changed');
    shown = wanted;
  }

  /** The run that the reader waits for. The still figure's own comes first, since it becomes the grey curve. */
  const needed = () => [start, wanted].find((choice) => !isKnown(choice));

  /** The run that the reader is the most likely to want next. */
  function likely() {
    // A finger gives no warning, as a pointer does. So all figures near the screen run ahead.
    if (!isNear || needed()) return undefined;
    const order = [inUse, ...sliders.keys()];
    const neighbours = order.flatMap((index) => [1, -1].map((step) => wanted.with(index, wanted[index] + step)));
    const jumps = order.flatMap((index) => sliders[index].values.map((_, value) => wanted.with(index, value)));
    const exists = (/** @type {number[]} */ choice) => choice.every((value, index) => sliders[index].values[value] !== undefined);
    return [...neighbours, ...jumps].find((choice) => exists(choice) && !isKnown(choice));
  }

  /** @param {Simulator} simulator @param {number[] | undefined} choice */
  async function compute(simulator, choice) {
    if (!choice || working.has(simulator)) return;
    working.add(simulator);
    const result = await view.compute(changesOf(choice), simulator).catch((error) => (error instanceof Refusal ? error : new Refusal('crash', String(error))));
    working.delete(simulator);
    // Without the simulator there is nothing to try.
    if (result instanceof Refusal && result.kind === 'unavailable') revealAnswer(figure);
    // Both workers may have made this run, and only one may have been too slow.
    if (!(result instanceof Refusal && isKnown(choice))) results.set(String(choice), result);
    show();
    work();
  }

  function work() {
    compute(foreground, needed());
    compute(background, likely());
  }

  function onChange() {
    wanted = inputs.map(({ chosen }) => chosen());
    revealAnswer(figure);
    // What could not be loaded, or took too long, may work now.
    for (const choice of [start, wanted]) if (results.get(String(choice)) instanceof Refusal) results.delete(String(choice));
    for (const { showValue } of inputs) showValue();
    reset.disabled = false;
    show();
    work();
  }

  inputs.forEach(({ input }, index) => {
    for (const event of ['pointerenter', 'focus']) {
      input.addEventListener(event, () => {
        inUse = index;
        work();
      });
    }
    input.addEventListener('input', onChange);
  });
  reset.addEventListener('click', () => {
    for (const { restore } of inputs) restore();
    shown = start;
    onChange();
    inputs[0].input.focus();
    reset.disabled = true;
    spoken.textContent = '';
    figure.classList.remove('is-changed');
  });
  show();
  const observer = new IntersectionObserver((entries) => {
    isNear = entries[entries.length - 1].isIntersecting;
    if (isNear) work();
  }, { rootMargin: '300px' });
  observer.observe(place);
}
