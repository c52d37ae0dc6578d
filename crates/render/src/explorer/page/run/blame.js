// The settings that are to blame for a violation, in the reader's language.
import { said, t } from '../text/gettext.js';

/** @typedef {{setting: string, reason: string, cure: string, replay?: string}} WeakSetting */

/** What stands between backticks is code. @param {WeakSetting} weak */
export function blameWords({ setting, reason, cure, replay = '' }) {
  const words = (/** @type {string} */ text) => said(text, 'cures');
  return [t`The setting ${words(setting)} gives this up: ${words(reason)}.`, cure && t`Cure: ${words(cure)}.`, words(replay)].filter(Boolean).join(' ');
}
