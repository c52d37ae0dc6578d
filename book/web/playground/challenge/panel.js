// The story of a challenge, its terms, its hints, and the result of the last check.
import { button, html, set } from '../../shell/explorer.js';
import { said, t, translated } from '../../shell/language.js';
import { WORDS } from './strings.js';

/** @import { Brief, Challenge, Goal, Grade, Outcome } from '../../simulator/types.js' */

export class Panel {
  /**
   * @param {Challenge} challenge @param {Brief} brief
   * @param {{check: () => void, watch: (situation: string, seed?: number) => void, next: () => void}} owner
   */
  constructor(challenge, brief, owner) {
    this.challenge = challenge;
    this.brief = brief;
    this.owner = owner;
    this.check = button(WORDS.check, { class: 'button primary' }, owner.check);
    this.hint = button(WORDS.hint, { class: 'button' }, () => this.showHint());
    this.hints = html('ol', { class: 'hints', 'aria-label': WORDS.hints, 'aria-live': 'polite' });
    this.outcome = html('div', { class: 'outcome', role: 'status', hidden: '' });
    this.goals = html('div');
    const settings = brief.settings.map(({ key, about }) => html('p', {}, html('code', {}, key), t`: ${translated(about)}`));
    const page = html('a', { class: 'button quiet', href: `catalogue/${challenge.page}/index.html` }, WORDS.read);
    this.element = html('div', { class: 'pane', 'data-pane': 'challenge' },
      html('p', { class: 'story' }, translated(challenge.story)), html('h2', {}, WORDS.settings), ...settings,
      html('div', { class: 'buttons' }, this.check, this.hint, page), this.hints, this.outcome, this.goals);
    this.showGoals(null);
  }

  /** One more hint, and after the last one a solution. */
  showHint() {
    const { hints, solution } = this.challenge;
    const shown = this.hints.children.length;
    if (shown < hints.length) this.hints.append(html('li', {}, translated(hints[shown])));
    else this.hints.append(html('li', {}, WORDS.solution, ' ', html('code', {}, solution.map((change) => change.replace('=', ' = ')).join(', '))));
    this.hint.textContent = shown + 1 < hints.length ? WORDS.hint : WORDS.showSolution;
    this.hint.disabled = shown === hints.length;
  }

  /** Says something in the place of a grade. @param {import('../notices.js').Tone} tone @param {...string} sentences */
  say(tone, ...sentences) {
    set(this.outcome, { 'data-verdict': tone }).hidden = false;
    this.outcome.replaceChildren(...sentences.map((sentence) => html('p', {}, sentence)));
  }

  /** @param {Grade} grade */
  showGrade(grade) {
    this.say(grade.solved ? 'good' : 'wrong', said(grade.headline, 'grades'), ...(grade.solved ? [translated(this.challenge.lesson)] : []));
    if (grade.solved) this.outcome.append(button(WORDS.next, { class: 'button' }, this.owner.next));
    this.showGoals(grade);
  }

  /** The budget and the goals, with their results if there are any. @param {Grade | null} grade */
  showGoals(grade) {
    const { budget } = this.brief;
    const cost = grade?.cost;
    const goals = grade?.goals.length ? grade.goals : this.brief.goals;
    const sections = [...new Set(goals.map(({ situation }) => situation))].flatMap((situation) => {
      const watch = button(WORDS.watch, { class: 'button' }, () => this.owner.watch(situation, grade?.seed ?? undefined));
      const title = html('h2', {}, situation ? t`${WORDS.goals}: ${translated(situation)}` : WORDS.goals, watch);
      return [title, ...goals.filter((goal) => goal.situation === situation).map(goalRow)];
    });
    const money = budget ? [html('h2', {}, WORDS.budget), row(cost ? cost.spent <= cost.most : undefined, said(budget, 'grades'), cost ? WORDS.spent(cost) : '')] : [];
    this.goals.replaceChildren(...money, ...sections);
  }
}

/** @param {Goal & Partial<Outcome>} goal */
function goalRow({ about, wanted, actual, met }) {
  return row(met, translated(about), actual && wanted ? t`${actual} (${WORDS.wanted(wanted)})` : said(actual || wanted, 'grades', 'violations', 'cures'));
}

/** @param {boolean | undefined} met @param {string} about @param {string} result */
function row(met, about, result) {
  const [tone, mark] = met === undefined ? ['plain', '·'] : met ? ['good', '✓'] : ['wrong', '✕'];
  return html('div', { class: 'property' }, html('i', { 'data-verdict': tone }, mark), html('span', {}, about), html('div', {}, result));
}
