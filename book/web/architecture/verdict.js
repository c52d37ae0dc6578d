// The one message above the drawing: what is being done, what is wrong, or the single points of failure.
import { button, html } from '../shell/explorer.js';
import { t } from '../shell/language.js';
import { reasons } from './dom.js';
import { counted, greatest, happening, levelOf, sentence } from './losses.js';

/**
 * @import { Architecture } from './app.js'
 * @typedef {{ tone: import('../playground/notices.js').Tone, title: string, content: (Node | string)[] }} Verdict
 */

/** @param {Architecture} app @returns {Verdict} */
export function verdictOf(app) {
  const { analysis } = app;
  const { refusal, ranked } = analysis;
  if (ranked) return ofRanking(app, ranked.summary);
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

/** @param {Architecture} app @param {import('../simulator/types.js').Ranking} ranking @returns {Verdict} */
function ofRanking(app, ranking) {
  const points = ranking.single_points_of_failure;
  const all = counted(ranking.rows, ranking);
  const singles = all.filter(({ kind }) => kind !== 'service');
  const missed = ranking.objective_missed ? reasons({ message: t`The objective is missed even without a fault: ${ranking.objective_missed}.` }) : [];
  if (points.length > 0) {
    const links = points.map((name) => {
      const row = singles.find(({ target }) => target === name);
      const isPlain = !row || row.instances === 1 || row.worst === 'crash';
      const label = isPlain ? name : t`if ${happening(row, row.worst)}`;
      const part = row && row.faults[row.worst].leading_part?.name;
      return button(part ? t`${label} (for ${part})` : label, { class: 'button' }, () => app.ranking.open(name));
    });
    return { tone: 'wrong', title: points.length === 1 ? t`1 single point of failure` : t`${points.length} single points of failure`, content: [...links, ...missed] };
  }
  if (all.some((row) => Object.values(row.faults).some(({ recovers }) => recovers === null))) {
    return { tone: 'doubt', title: t`Single points of failure: unknown`, content: [...reasons({ message: t`Some runs reached their limit of events.` }), ...missed] };
  }
  // A lost machine or a rollout may cost what no single instance does.
  const others = [...singles, ...ranking.events];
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
