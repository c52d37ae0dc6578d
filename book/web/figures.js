// Makes the figures of a page live. Each waits until it is near the screen, and stays still if the simulator cannot run.
import { hideAnswer } from './figures/answer.js';
import { capView } from './figures/cap.js';
import { control } from './figures/control.js';
import { element } from './figures/dom.js';
import { runsView } from './figures/runs.js';
import { studyView } from './figures/study.js';
import { site } from './simulator/client.js';

const { groups, modules } = await site();

for (const question of document.querySelectorAll('figure:not(:has([data-live])) > .ask')) {
  question.after(element('div', { className: 'live' }, hideAnswer(/** @type {HTMLElement} */ (question.parentElement))));
}

for (const place of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('[data-live]'))) {
  /** @type {import('../generator/figures/sliders.js').Live} */
  const live = JSON.parse(place.dataset.live ?? '');
  const figure = /** @type {HTMLElement} */ (place.closest('figure'));
  const patterns = live.kind === 'cap' ? live.stores.map(({ pattern }) => pattern) : [live.pattern];
  if (!patterns.every((pattern) => modules[groups[pattern]])) continue;
  if (live.kind === 'runs') control(place, live.sliders, runsView(figure, live));
  if (live.kind === 'study') control(place, live.sliders, studyView(figure, live));
  if (live.kind === 'cap') control(place, live.sliders, capView(figure, live));
}
