// Every text of the page.

/** Texts, and functions that put numbers and names into them. */
export const T = Object.freeze({
  loading: 'Unpacking the history…',
  failed: (why) => `This history cannot be shown: ${why}`,
  tooOld: 'This page needs a browser with DecompressionStream: Chrome 80, Firefox 113, Safari 16.4, or newer.',
  verdict: { pass: 'pass', fail: 'violation', unknown: 'unknown' },
  facts: (model, operations, unit, processes) => `${model} · ${operations} ${unit} · ${processes} processes`,
  operations: 'operations', transactions: 'transactions',
  keysJudged: (count) => ` · ${count} keys`,
  theme: 'Light or dark', help: 'Keys and signs', close: 'Close',
  search: 'Search a value…',
  searchLabel: 'Search all operations for words, values and processes; Enter goes to the next',
  hits: (place, count) => (count === 0 ? 'nothing' : place === 0 ? `${count} found` : `${place} of ${count}`),
  diagramLabel: 'Timeline: one lane for each process, one bar for each operation. The list of the order says the same in words.',
  overviewLabel: 'The whole history. Drag to choose what the timeline shows.',
  legend: 'Colours', panelLabel: 'The chosen operation',

  process: (name) => `process ${name}`,
  key: (name) => `key ${name}`,
  failedShort: 'failed', unknownShort: 'unknown',
  outcomes: ['ok', 'failed: it did not take effect', 'unknown: it may have taken effect at any later moment, or never', 'the history ended before it did'],
  legendOutcomes: ['ok', 'failed', 'outcome unknown'],
  culprit: 'fits nowhere', nemesis: 'what the nemesis did',

  // The toolbar.
  first: 'Before the first step', back: 'Step back', forth: 'Next step', last: 'Last step',
  toCulprit: 'The contradiction',
  zoomOut: 'Further away', zoomIn: 'Closer', zoomAll: 'Whole history',
  byOrder: 'Order of events', byOrderLong: 'Show events one after the other, however long the time between them',
  onlyRelevant: 'Only what matters', onlyRelevantLong: 'Show only the operations that it takes to see the contradiction',
  allKeys: (count) => `all ${count} keys`, chooseKey: 'Key',
  reach: { whole: '', stuck: '✕ ', unknown: '? ' },
  anomalies: 'Anomaly',
  window: (from, to) => `${from} – ${to}`,
  inView: (count) => `${count} operations in view`,
  event: (place) => `event ${place}`,

  // The panel.
  tabs: { operation: 'Operation', order: 'Order', verdict: 'Verdict' },
  nothingChosen: 'Choose an operation: click on a bar, or press → to go to the first step of the legal order.',
  facts2: { process: 'Process', function: 'Function', key: 'Key', argument: 'Argument', result: 'Result', outcome: 'Outcome', invoked: 'Invoked', completed: 'Completed', took: 'Took', place: 'Place in the order' },
  noResult: 'none', never: 'never',
  at: (time, line) => (line > 0 ? `${time}, line ${line}` : time),
  line: (line) => `line ${line}`,
  placeOf: (place, count) => `${place} of ${count}`,
  notPlaced: 'not placed',
  stateBefore: 'Before it', stateAfter: 'After it',
  object: (state) => `the object ${state}`,
  same: 'unchanged', notRecorded: 'not recorded: the states before this step are too long to keep',
  conflict: 'Why it fits nowhere',
  zoomTo: 'Zoom to it', toOrder: 'Show it in the order',
  notRecordedShort: 'not recorded', orderKey: 'the order',
  orderWhole: (count) => `A legal order of ${count} operations: the object, asked one after the other, gives all recorded answers.`,
  orderStuck: (placed, count) => `The order that gets farthest has ${placed} of ${count} operations. Then one fits nowhere.`,
  orderUnknown: 'The search reached its limits before it found an order.',
  orderNone: 'There is no order to show. Either the model has none, or the history was held against something else than linearizability.',
  orderChooseKey: 'Each key has an order of its own. Choose a key in the toolbar.',
  initial: 'At first', orderLabel: 'The order, step by step. Arrow keys move the cursor.',
  keys: 'Keys', keyWhole: 'has a legal order', keyStuck: 'has none', keyUnknown: 'no order known', more: (count) => `and ${count} more`,
  says: 'In words',
  anomalyOf: (place, count) => `example ${place} of ${count}`,
  times: (count) => (count === 1 ? 'once' : `${count} times`),
  why: { ww: 'ww', wr: 'wr', rw: 'rw', realtime: 'real time', process: 'process' },
  fromFirst: 'Times count from the first event.',

  // The live region.
  chosen: (process, words) => `${process}: ${words}`,

  // The help.
  signs: 'Signs', keysTitle: 'Keys',
  sign: {
    ok: 'operation from its invocation to its completion', failed: 'failed: it did not take effect', unknown: 'outcome unknown: it may take effect at any later moment, or never',
    culprit: 'fits nowhere in the order', order: 'the order: each operation takes effect where the line meets it', cycle: 'came before, and why: ww, wr, rw, real time or process',
  },
  keyList: [
    ['← →', 'step back, next step of the order'], ['Home End', 'before the first step, last step'], ['[ ]', 'operation before, next operation of the same process'],
    ['v', 'the contradiction'], ['k  K', 'next key, key before'], ['r', 'only what matters'], ['o', 'real time or order of events'],
    ['+ −', 'closer, further away'], ['0', 'whole history'], ['z', 'zoom to the operation'], ['Shift ← →', 'move along'], ['Shift ↑ ↓', 'scroll the lanes'],
    ['/', 'search; Enter and Shift Enter go to the next and the last hit'], ['1 2 3', 'panel: operation, order, verdict'], ['l', 'light or dark'], ['?', 'this help'], ['Esc', 'close, or choose nothing'],
  ],
});
