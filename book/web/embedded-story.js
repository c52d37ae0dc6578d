// Plays the story of a catalogue page in place of its list of captions. The list stays if the simulator cannot run.
import { element } from './figures/dom.js';
import { Simulator, scenarioText } from './simulator/client.js';
import { addressOf } from './simulator/files.js';
import { tell } from './story/player.js';

const figure = /** @type {HTMLElement} */ (document.querySelector('[data-story]'));
const { classList } = document.documentElement;

async function play() {
  const styles = element('link', { rel: 'stylesheet', href: addressOf('embedded-story.css').href });
  await new Promise((resolve) => document.head.appendChild(styles).addEventListener('load', resolve));
  const place = element('div', { className: 'player' });
  figure.querySelector('.captions')?.after(place);
  const { view } = await tell(place, new Simulator(), await scenarioText(figure.dataset.story ?? ''));
  const follow = () => view.setDark(['navy', 'coal', 'ayu'].some((theme) => classList.contains(theme)));
  new MutationObserver(follow).observe(document.documentElement, { attributeFilter: ['class'] });
  follow();
  // The book turns its pages with the same keys.
  place.addEventListener('keydown', (event) => event.defaultPrevented && event.stopPropagation());
}

const observer = new IntersectionObserver((entries) => {
  if (!entries.some((entry) => entry.isIntersecting)) return;
  observer.disconnect();
  play().catch(() => {});
}, { rootMargin: '1200px' });
observer.observe(figure);
