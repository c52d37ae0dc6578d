// Writes blocks by hand, as the Rust side does: the format from the other end.
import { WHAT } from '../../../crates/render/src/explorer/page/run/kinds.js';

/** Bytes of numbers in base 128. */
export function column(numbers) {
  const bytes = [];
  for (let number of numbers) {
    while (number >= 128) {
      bytes.push((number % 128) + 128);
      number = Math.floor(number / 128);
    }
    bytes.push(number);
  }
  return Uint8Array.from(bytes);
}

/** A block of sections. */
export function join(sections) {
  const parts = sections.flatMap((section) => [column([section.length]), section]);
  const bytes = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}

/** A run in the making: records are added in order of time, in milliseconds. */
export class Block {
  /** @param {number} servers @param {number} clients @param {number} end In milliseconds. */
  constructor(servers, clients, end) {
    const node = (name, client) => ({ name, client, region: null });
    this.head = {
      version: 2, faultlab: '0', title: 'made by hand', about: '', pattern: 'test', seed: '7', duration: end * 1e6, end: end * 1e6, cut: null,
      nodes: [...Array.from({ length: servers }, (_, i) => node(`n${i + 1}`, false)), ...Array.from({ length: clients }, (_, i) => node(`c${i + 1}`, true))],
      names: [], parts: [], again: [], records: 0, left_out: { by_trace: 0, by_page: 0, window: null, operations: true },
      states: { from: 0, to: end * 1e6, whole: true, moments: 0, waiting: 0 }, labels: [], summary: { verdict: 'pass' },
    };
    this.rows = [];
    this.texts = [];
    this.moments = [];
    this.stateTexts = [];
    this.nextId = 1;
  }

  /** Ends the event: the next record belongs to another. */
  gap() {
    this.nextId++;
    return this;
  }

  /** Adds a record; returns its row. */
  add(millis, node, what, { peer = -1, name = '', text = null, n = 0, m = 0, cause = -1 } = {}) {
    this.rows.push({ id: this.nextId++, time: millis * 1e6, node, what, peer, name, text, n, m, cause });
    return this.rows.length - 1;
  }

  send(millis, from, to, kind, { text = kind, passage = 0, takes = 1, cause = -1 } = {}) {
    return this.add(millis, from, WHAT.SEND, { peer: to, name: kind, text, n: passage, m: takes * 1e6, cause });
  }

  deliver(millis, sent, waited = 0) {
    const { node, peer, name, text } = this.rows[sent];
    return this.add(millis, peer, WHAT.DELIVER, { peer: node, name, text, n: waited * 1e6, cause: sent });
  }

  /** A moment after a row: pairs of a label and a value, `null` for one that is gone. Labels are `[slot, name]`. */
  moment(row, node, changes) {
    this.moments.push({ row, node, changes });
  }

  number(list, value) {
    const place = list.findIndex((known) => JSON.stringify(known) === JSON.stringify(value));
    return place >= 0 ? place : list.push(value) - 1;
  }

  bytes() {
    const { rows, head } = this;
    const deltas = (values) => values.map((value, i) => value - (i === 0 ? 0 : values[i - 1]));
    const names = rows.map((row) => (row.name === '' ? 0 : 1 + this.number(head.names, row.name)));
    const textOf = [];
    const texts = rows.map((row, i) => {
      if (row.text === null) return 0;
      if (row.cause >= 0 && textOf[row.cause] === row.text) return (textOf[i] = row.text, 1);
      textOf[i] = row.text;
      const known = this.texts.length;
      const number = this.number(this.texts, row.text);
      return number === known ? 2 : 3 + number;
    });
    const states = this.states();
    head.records = rows.length;
    const { states: covered, labels, ...first } = head;
    const told = { ...covered, moments: this.moments.length, labels };
    const encode = (text) => new TextEncoder().encode(text);
    return join([
      encode(JSON.stringify(first)), encode(this.texts.join('')), column(this.texts.map((text) => text.length)),
      column(deltas(rows.map((row) => row.id))), column(deltas(rows.map((row) => row.time))),
      column(rows.map((row, i) => (row.cause < 0 ? 0 : 1 + i - row.cause))), column(rows.map((row) => row.node + 1)),
      column(rows.map((row) => row.what)), column(rows.map((row) => row.peer + 1)), column(names), column(texts),
      column(rows.map((row) => row.n)), column(rows.map((row) => row.m)), encode(JSON.stringify(told)),
      encode(this.stateTexts.join('')), column(this.stateTexts.map((text) => text.length)), ...states,
    ]);
  }

  states() {
    const labels = [];
    const values = [];
    const isText = (slot) => slot < 2;
    for (const { row, changes } of this.moments) {
      for (const [label, value] of changes) {
        labels.push(this.number(this.head.labels, label));
        if (value === null) values.push(0);
        else if (isText(label[0])) {
          const known = this.stateTexts.length;
          const number = this.number(this.stateTexts, value);
          values.push(number === known ? 1 : 2 + number);
        } else values.push(1 + value - (label[0] === 2 ? this.rows[row].time : 0));
      }
    }
    let before = 0;
    const rows = this.moments.map(({ row }) => { const delta = row - before; before = row; return delta; });
    return [column(rows), column(this.moments.map((one) => one.node)), column(this.moments.map((one) => one.changes.length)),
      column(labels), column(values)];
  }
}
