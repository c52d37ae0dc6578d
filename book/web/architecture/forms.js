// The form of what is selected in the drawing. A field changes its own setting only.
import { button, html } from '../shell/explorer.js';
import { t } from '../shell/language.js';
import { nameOf } from './drawing.js';
import { USERS, keysOf } from './system.js';

/**
 * @import { Architecture } from './app.js'
 * @import { Path, System } from './system.js'
 */

/** @param {string} legend @param {...Node} fields */
const group = (legend, ...fields) => html('fieldset', {}, html('legend', {}, legend), ...fields);

/** @param {string} text @param {string} unit */
const withUnit = (text, unit) => (/^[\d.]+$/.test(text) ? text + unit : text);

export class Form {
  /** @param {Architecture} app @param {System} system */
  constructor(app, system) {
    this.app = app;
    this.system = system;
  }

  /** @param {import('./drawing.js').Selection} selection */
  contents({ from, to }) {
    const title = to ? `${nameOf(from)} → ${to}` : nameOf(from);
    const close = button('×', { class: 'button quiet', name: 'close', 'aria-label': t`Close` }, () => this.app.deselect());
    return [html('header', {}, html('h2', { tabindex: -1, name: 'title' }, title), close), ...(to ? this.#ofCalls(from, to) : this.#ofPart(from))];
  }

  /** @param {string} name */
  #ofPart(name) {
    const { system } = this;
    if (name === USERS) return this.#ofUsers();
    const { kind, path = [], routes = [] } = system.parts.get(name) ?? {};
    const ofEndpoints = routes.slice(1).map((route) => group(route.target, ...this.#times(route.path, '')));
    const hasAutoscaler = Boolean(system.get(...path, 'scale'));
    const fields = kind === 'queue' ? [group(t`Queue`, this.#count(t`Capacity`, [...path, 'capacity'], system.usual('queue', 'capacity')))] : [
      group(t`Service`, this.#count(hasAutoscaler ? t`Minimum instances` : t`Instances`, [...path, 'instances'], system.usual('service', 'instances')), this.#count(t`Workers each`, [...path, 'workers'], this.#unlessProfile(path, 'workers')),
        ...this.#times(path, system.usual('service', 'time')), this.#count(t`Queue length`, [...path, 'queue'], this.#unlessProfile(path, 'queue'), 0)),
      ...ofEndpoints,
    ];
    fields[0].children[0].after(this.#name(name));
    if (hasAutoscaler) fields[0].append(html('p', { class: 'wide' }, t`It has an autoscaler in the text, which decides how many instances run.`));
    const asked = routes.filter(({ target }) => system.calls.some((call) => call.target === target));
    if (asked.length > 0 && asked.every((route) => route.target !== name && system.get(...route.path, 'time') !== undefined)) {
      fields[0].append(html('p', { class: 'wide' }, t`All its requests go to endpoints that have a time of their own. Change the time there.`));
    }
    // Without any service in the text, the simulator would rank one of its own.
    const isLast = kind === 'service' && keysOf(system.get('config', 'services')).length === 1;
    return [...fields, this.#callees(name), ...(isLast ? [] : [this.#remover(t`Delete ${name}`, (now) => now.delete(name))])];
  }

  #ofUsers() {
    const { system } = this;
    const pace = system.get('workload', 'pace', 'think') ? this.#text(t`Pause of a client`, ['workload', 'pace', 'think'], '') : this.#text(t`Rate`, ['workload', 'pace', 'rate'], system.usual('workload', 'pace', 'rate'), '/s');
    const others = keysOf(system.get('expect')).filter((key) => !['success_rate', 'latency_p99'].includes(key)).map((key) => `${key} ${system.get('expect', key)}`);
    const more = others.length > 0 ? [html('p', { class: 'wide' }, t`The text also asks for: ${others.join(', ')}.`)] : [];
    return [
      group(t`Load`, system.get('workload', 'curve') ? html('p', {}, t`The load follows the curve in the text.`) : pace, this.#count(t`Clients`, ['workload', 'clients'], system.usual('workload', 'clients'))),
      group(t`Objective`, this.#bound(t`Success rate`, 'success_rate', '>=', t`such as >= 99%`), this.#bound(t`Latency (p99)`, 'latency_p99', '<=', t`such as <= 300ms`), ...more),
      group(t`Defaults of all calls`, ...this.#patience(['config', 'calls'])),
      this.#callees(USERS),
    ];
  }

  /** @param {string} from @param {string} to */
  #ofCalls(from, to) {
    const { app, system } = this;
    const calls = system.calls.filter((call) => call.from === from && call.to === to);
    const back = button(t`Edit ${nameOf(from)}`, { class: 'button', name: 'back' }, () => app.select({ from }));
    const remover = this.#remover(calls.length > 1 ? t`Remove all these calls` : t`Remove this call`, (now) => now.disconnect(from, to));
    if (system.parts.get(from)?.kind === 'queue') return [html('p', {}, t`${to} gets each message of ${from}.`), back];
    if (from === USERS) {
      const weights = calls.map(({ target, path }) => this.#field(target, path, { type: 'number', min: 1, placeholder: 1 }, (now, input) => now.set(path, input.valueAsNumber || 1)));
      const hasOthers = system.calls.some((call) => call.from === USERS && call.to !== to);
      return [group(t`Weight among the users’ requests`, ...weights), group(t`All calls of the users`, ...this.#patience(['workload', 'call'])), back, ...(hasOthers ? [remover] : [])];
    }
    // A call that chooses among several endpoints of one service gets one group.
    const distinct = calls.filter(({ path }, index) => calls.findIndex((other) => String(other.path) === String(path)) === index);
    const groups = distinct.map(({ route, target, path }) => group(route === from ? t`Call of ${target}` : `${route} → ${target}`, ...this.#choices(path), ...this.#patience(path),
      this.#switch(t`Optional: the request goes on without it`, [...path, 'optional'], true), this.#switch(t`Circuit breaker`, [...path, 'breaker'], 5)));
    return [...groups, back, remover];
  }

  /** What else the settings of a call hold for. @param {Path} path */
  #choices(path) {
    const choices = keysOf(this.system.get(...path, 'one_of')).map((target) => `${target} (${this.system.get(...path, 'one_of', target)})`);
    return choices.length > 1 ? [html('p', { class: 'wide' }, t`This call chooses by weight among ${choices.join(', ')}. Its settings hold for all of them.`)] : [];
  }

  /** The calls of a part, and a way to add one without a drag. @param {string} name */
  #callees(name) {
    const { app, system } = this;
    const called = new Set(system.calls.filter(({ from }) => from === name).map(({ to }) => to));
    const others = [...system.parts.keys()].filter((other) => ![USERS, name].includes(other) && !called.has(other));
    const choice = html('select', { name: 'callee', 'aria-label': t`Service to call` }, html('option', { value: '' }, t`a new service`), ...others.map((other) => html('option', { value: other }, other)));
    const links = [...called].map((to) => button(`→ ${to}`, { class: 'button', name: `call ${to}` }, () => app.select({ from: name, to })));
    return group(t`Calls`, html('div', { class: 'wide' }, ...links),
      html('div', { class: 'wide' }, choice, button(t`Add call`, { class: 'button', name: 'connect' }, () => app.connect(name, choice.value || undefined))));
  }

  /** @param {string} name */
  #name(name) {
    const input = html('input', { name: 'name', value: name, autocapitalize: 'off', spellcheck: 'false' });
    input.addEventListener('input', () => input.setCustomValidity(''));
    input.addEventListener('change', () => {
      const wanted = input.value.trim();
      if (wanted === name) return;
      if (!/^[\w.-]+$/.test(wanted)) input.setCustomValidity(t`Use letters, digits, “-”, “_” and “.”.`);
      else if (this.system.parts.has(wanted)) input.setCustomValidity(t`This name is taken.`);
      if (input.reportValidity()) this.app.rename(name, wanted);
    });
    return html('label', { class: 'wide' }, t`Name`, input);
  }

  /** @param {string} label @param {(system: System) => string} change */
  #remover(label, change) {
    return button(label, { class: 'button danger', name: 'remove' }, () => this.app.remove(change));
  }

  /** A product's profile has other defaults, which only the simulator knows. @param {Path} path @param {string} key */
  #unlessProfile(path, key) {
    return this.system.get(...path, 'profile') ? '' : this.system.usual('service', key);
  }

  /** @param {Path} path Of a call, or of the defaults of calls. */
  #patience(path) {
    const { system } = this;
    const isSpecial = system.get('config', 'mesh') || [path, ['config', 'calls']].some((at) => system.get(...at, 'profile') || system.get(...at, 'total_timeout'));
    const inherited = (/** @type {string} */ key) => String((path[1] === 'calls' ? undefined : system.get('config', 'calls', key)) ?? (isSpecial ? '' : system.usual('call', key)));
    return [this.#text(t`Timeout`, [...path, 'timeout'], inherited('timeout')), this.#count(t`Retries`, [...path, 'retries'], inherited('retries'), 0)];
  }

  /** With `cores`, the time is that of the CPU alone, and a measured latency does not belong there. @param {Path} route @param {string} usual */
  #times(route, usual) {
    const hasCores = this.system.get(...route.slice(0, 3), 'cores') !== undefined;
    const hasWait = hasCores || this.system.get(...route, 'wait') !== undefined;
    return [
      ...this.#time(hasCores ? t`CPU time` : t`Time per request`, [...route, 'time'], usual),
      ...(hasWait ? this.#time(t`Waiting time`, [...route, 'wait'], '') : []),
    ];
  }

  /** A distribution gets a field for each of its numbers. @param {string} label @param {Path} path @param {string} usual */
  #time(label, path, usual) {
    const keys = keysOf(this.system.get(...path));
    const isPlain = keys.length > 0 && keys.every((key) => typeof this.system.get(...path, key) === 'string');
    return isPlain ? keys.map((key) => this.#text(`${label} (${key})`, [...path, key], '')) : [this.#text(label, path, usual)];
  }

  /** @param {string} label @param {Path} path @param {string} placeholder @param {string} unit It is added to a bare number. */
  #text(label, path, placeholder, unit = '') {
    return this.#field(label, path, { placeholder, autocapitalize: 'off', spellcheck: 'false' }, (now, input) => now.set(path, withUnit(input.value.trim(), unit) || undefined));
  }

  /** In the text a number alone means "exactly", which no objective does. @param {string} label @param {string} key @param {string} sign @param {string} placeholder */
  #bound(label, key, sign, placeholder) {
    const path = ['expect', key];
    return this.#field(label, path, { placeholder, spellcheck: 'false' }, (now, input) => {
      const bound = input.value.trim().replace(/^(?=\d)/, `${sign} `);
      // 0.99 may mean 99 %, so the simulator gets it as it is, and asks.
      const isPercent = key === 'success_rate' && Number(/[\d.]+$/.exec(bound)?.[0]) > 1;
      return now.set(path, (isPercent ? `${bound}%` : bound) || undefined);
    });
  }

  /** @param {string} label @param {Path} path @param {string | number} placeholder */
  #count(label, path, placeholder, min = 1) {
    return this.#field(label, path, { type: 'number', min, max: 1e9, placeholder }, (now, input) => now.set(path, input.value ? input.valueAsNumber : undefined));
  }

  /** @param {string} label @param {Path} path @param {unknown} on */
  #switch(label, path, on) {
    // A call cannot switch off what the defaults have switched on.
    const isInherited = Boolean(this.system.get('config', 'calls', path[path.length - 1]));
    const attributes = { type: 'checkbox', ...((isInherited || this.system.get(...path)) ? { checked: '' } : {}), ...(isInherited && { disabled: '' }) };
    return this.#field(isInherited ? t`${label} (on for all calls, in the text)` : label, path, attributes, (now, input) => now.set(path, input.checked ? on : undefined));
  }

  /** @param {string} label @param {Path} path @param {Record<string, string | number>} attributes @param {(system: System, input: HTMLInputElement) => string} change */
  #field(label, path, attributes, change) {
    // The field keeps its name, and so the focus, when its service is renamed.
    const name = (path[1] === 'services' ? path.slice(3) : path).join('.');
    const value = this.system.get(...path) ?? '';
    // A field cannot hold a table, and typing into it would replace all of that table's settings.
    const isTable = typeof value === 'object' && attributes.type !== 'checkbox';
    const input = html('input', { name, value: isTable ? '' : String(value), ...attributes, ...(isTable && { placeholder: t`set in the text`, disabled: '' }) });
    // A field that is replaced after a rename reports what was typed into it, and would bring the old name back.
    const isCurrent = () => path[1] !== 'services' || this.app.system?.parts.has(String(path[2]));
    input.addEventListener('change', () => isCurrent() && input.reportValidity() && this.app.editByField((now) => change(now, input)));
    return html('label', {}, label, input);
  }
}
