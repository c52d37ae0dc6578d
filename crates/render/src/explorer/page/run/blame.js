// The settings that are to blame for a violation, in the reader's language.
import { recognised, t } from '../text/gettext.js';

/** @typedef {{setting: string, reason: string, cure: string, replay?: string}} WeakSetting */

/** What stands between backticks is code. @param {WeakSetting} weak */
export function blameWords({ setting, reason, cure, replay = '' }) {
  const words = (/** @type {string} */ text) => recognised('cures', text);
  return [t`The setting ${words(setting)} gives this up: ${words(reason)}.`, cure && t`Cure: ${words(cure)}.`, ...replay.split(/(?<=\.) (?=[A-Z])/).map(words)].filter(Boolean).join(' ');
}
