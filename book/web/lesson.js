// Puts the exercise and the quiz on a lesson's page, and the reader's progress on the course's pages. Without the module nothing changes.
import { element } from './figures/dom.js';
import { markLinks, overview } from './lesson/marks.js';
import { t } from './shell/language.js';
import { addressOf, site } from './simulator/files.js';

const main = /** @type {HTMLElement} */ (document.querySelector('main'));

/** The heading after the section that a heading begins. @param {Element} heading */
function endOf(heading) {
  const headings = [...main.querySelectorAll(':scope > h2')];
  return headings[headings.indexOf(heading) + 1] ?? null;
}

/** Settles when the reader has come near an element, or past it. @param {Element} place */
function reached(place) {
  return new Promise((resolve) => {
    const observer = new IntersectionObserver((entries) => entries.some((entry) => entry.isIntersecting) && resolve(observer), { rootMargin: '100000px 0px 1500px' });
    observer.observe(place);
  }).then((observer) => observer.disconnect());
}

/** Keeps in its place what a reader further down is looking at. @param {Element} place @param {Element} part */
function insertBefore(place, part) {
  const { top } = place.getBoundingClientRect();
  place.before(part);
  if (top < innerHeight / 4) scrollBy(0, place.getBoundingClientRect().top - top);
}

/** The editor follows the first section, which tells the story. @param {string} name @param {Element} heading That of the exercise. */
async function addLesson(name, heading) {
  const afterStory = main.querySelectorAll(':scope > h2')[1];
  await reached(afterStory);
  const { open } = await import('./lesson/page.js');
  const { exercise, quiz } = await open(name);
  main.insertBefore(element('p', { className: 'lab-pointer' }, element('a', { href: `#${exercise.id}` }, t`Or write it in JavaScript, in the editor above.`)), endOf(heading));
  insertBefore(afterStory, exercise);
  const quizHeading = main.querySelector('#quiz');
  if (quiz && quizHeading) main.insertBefore(quiz, endOf(quizHeading));
  else if (quiz) main.querySelector('#next')?.before(element('h2', { id: 'quiz' }, t`Quiz`), quiz);
}

if ((await site()).modules.lessons) {
  const styles = element('link', { rel: 'stylesheet', href: addressOf('lesson.css').href });
  await new Promise((resolve) => document.head.appendChild(styles).addEventListener('load', resolve));
  markLinks();
  main.querySelector('#which-lesson-next')?.after(overview());
  // A lesson that is made of other lessons has no exercise, but a section that runs it.
  const heading = main.querySelector('#exercise') ?? main.querySelector('h2[id^="run-"]');
  if (heading) await addLesson(location.pathname.replace(/^.*\/|\.html$/g, ''), heading);
}
