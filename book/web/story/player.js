// Runs a scenario, and tells its story in an element of the page.
import { ClusterView, modelOf } from '../shell/explorer.js';
import { loadCatalogue } from '../shell/language.js';

/** A story is short, but a phone may be slow. In seconds. */
const PATIENCE = 30;

/**
 * @param {HTMLElement} place @param {import('../simulator/client.js').Simulator} simulator @param {string} text The scenario.
 * @returns {Promise<{view: ClusterView, loaded: import('../simulator/types.js').Loaded}>}
 */
export async function tell(place, simulator, text) {
  const run = async (/** @type {string | undefined} */ variant) => modelOf(await simulator.block({ text, variant }, { patience: PATIENCE }));
  const loaded = await simulator.load({ text });
  const [model] = await Promise.all([run(undefined), loadCatalogue(`scenarios/${loaded.pattern}`)]);
  const view = new ClusterView(model, { cure: run });
  place.replaceChildren(view.element);
  view.guide.begin();
  return { view, loaded };
}
