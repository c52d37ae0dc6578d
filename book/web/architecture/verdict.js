// The one message above the drawing: what is being done, what is wrong, or the single points of failure.
import { button, html } from '../shell/explorer.js';
import { t } from '../shell/language.js';
import { firstFew, reasons } from './dom.js';
import { greatest, happens, levelOf, sentence, whose } from './losses.js';

/**
 * @import { Architecture } from './app.js'
 * @import { Ranked, SinglePoint } from '../simulator/types.js'
 * @typedef {{ tone: import('../playground/notices.js').Tone, title: string, content: (Node | string)[] }} Verdict
 */

/** @param {Architecture} app @returns {Verdict} */
export function verdictOf(app) {
  const { analysis } = app;
  const { refusal, ranked } = analysis;
  if (ranked) return ofRanking(app, ranked);
  const start = button(t`Rank the failures`, { class: 'button' }, () => analysis.run());
  if (refusal?.kind === 'stopped') return { tone: 'doubt', title: t`Stopped: the ranking is not complete`, content: [start] };
  if (refusal) {
    const [mistake] = refusal.mistakes ?? [];
    const undo = button(t`Undo`, { class: 'button' }, () => app.editor.undo());
    const goToMistake = () => {
      app.showText(true);
      app.editor.goTo(mistake.from);
    };
    const show = mistake ? button(t`Show line ${mistake.line}`, { class: 'button' }, goToMistake) : start;
    return { tone: 'wrong', title: t`This system cannot be ranked`, content: [...reasons(mistake ?? refusal), undo, show] };
  }
  if (!app.isLarge || analysis.isRunning) return { tone: 'plain', title: t`Trying every failure…`, content: [] };
  const advice = t`Ranking them may take many minutes here. The command \`faultlab impact\` uses all your cores.`;
  return { tone: 'doubt', title: t`${app.services} services, not ranked yet`, content: [...reasons({ message: advice }), start] };
}

/** Such as `if db-1 is slow (for shop/pay)`. @param {SinglePoint} point */
function labelOf({ target, unusual_faults: faults, hardest_hit: parts }) {
  const ways = faults.map((fault) => happens(target, fault));
  const label = ways.length > 0 ? t`if ${ways.reduce((one, other) => t`${one} or ${other}`)}` : target;
  return parts.length > 0 ? t`${label} (for ${firstFew(parts.map((part) => (part.queue ? whose(part) : part.name)))})` : label;
}

/** @param {Architecture} app @param {Ranked} ranked @returns {Verdict} */
function ofRanking(app, { summary: ranking, single_points: points, complete }) {
  const link = (/** @type {string} */ label, /** @type {string} */ target) => button(label, { class: 'button' }, () => app.ranking.open(target));
  const unconfirmed = ranking.unconfirmed_single_points.map((name) => link(name, name));
  const guessed = unconfirmed.length > 0 ? [html('p', {}, t`If the import has guessed right:`), ...unconfirmed] : [];
  const missed = ranking.objective_missed ? reasons({ message: t`The objective is missed even without a fault: ${ranking.objective_missed}.` }) : [];
  if (points.length > 0) {
    const title = points.length === 1 ? t`1 single point of failure` : t`${points.length} single points of failure`;
    return { tone: 'wrong', title, content: [...points.map((point) => link(labelOf(point), point.target)), ...guessed, ...missed] };
  }
  if (!complete || guessed.length > 0) {
    const stopped = complete ? [] : reasons({ message: t`Some runs reached their limit of events.` });
    return { tone: missed.length > 0 ? 'wrong' : 'doubt', title: t`Single points of failure: unknown`, content: [...stopped, ...guessed, ...missed] };
  }
  // A lost machine or a rollout may cost what no single instance does.
  const others = [...ranking.rows.filter(({ kind }) => kind !== 'service'), ...ranking.events];
  const loss = greatest(others);
  const costly = loss && levelOf(loss) !== 'none' ? others.flatMap((row) => Object.keys(row.faults).filter((fault) => row.faults[fault] === loss).map((fault) => sentence(row, fault))) : [];
  const isSure = costly.length === 0 && ranking.notes.length === 0 && ranking.resolution_ppm === 0 && !app.system?.get('config', 'guessed', 0);
  const tone = isSure ? 'good' : 'doubt';
  const detail = costly[0] ?? (isSure ? '' : t`Read the notes below the ranking before you rely on that.`);
  // An assumed machine or zone is no single point of failure, since the reader's instances may run elsewhere.
  const isPlaceCostly = others.some((row) => ['machine', 'zone'].includes(row.kind) && row.assumed && levelOf(row.faults[row.worst]) === 'high');
  const title = isPlaceCostly ? t`No single instance is a point of failure, but a machine or zone may be` : t`No single point of failure`;
  return { tone: missed.length > 0 ? 'wrong' : tone, title, content: [html('p', {}, detail), ...missed] };
}
