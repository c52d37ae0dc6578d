// The texts of the call graph.
import { said, t } from '../text/gettext.js';

/** A number with at most three digits that matter, or a whole one. @param {number} number */
export function amount(number) {
  return number.toLocaleString('en-US', number >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 });
}

/** @param {number} nanos */
export function latency(nanos) {
  return nanos >= 1e9 ? `${amount(nanos / 1e9)} s` : `${amount(nanos / 1e6)} ms`;
}

/** @param {number} nanos */
export function seconds(nanos) {
  return `${(nanos / 1e9).toLocaleString('en-US', { maximumFractionDigits: 1 })} s`;
}

/** A cause in words, without the name of the service that it begins with. @param {string} text */
export function afterName(text) {
  return ` ${said(text, 'services').slice(text.indexOf(' ')).trimStart()}`;
}

/** The sign of each tone, for readers who cannot tell the colours apart. */
export const SIGNS = { healthy: '', affected: '△ ', trouble: '! ', cause: '✕ ' };

export const WORDS = {
  graph: t`Call graph`,
  cause: t`Cause`,
  also: t`Also`,
  healthy: t`No service was in trouble.`,
  time: t`Time`,
  worst: t`Worst moment`,
  worstKey: t`Key: w`,
  fit: t`Fit`,
  picture: t`Services and their calls. Arrow keys choose a service.`,
  service: t`Service`,
  keys: { cause: t`cause`, trouble: t`in trouble, with little harm`, affected: t`affected by another` },
  failing: t`requests fail`,
  charts: { requests: t`Requests a second`, latency: t`Latency`, busy: t`Busy share`, queue: t`Queue`, instances: t`Instances that serve` },
  lines: { sent: t`sent`, failed: t`failed`, retries: t`retries`, own: t`own work`, occupied: t`with waits for calls`, longest: t`longest`, serving: t`now` },
  /** @param {number} from @param {number} to */
  during: (from, to) => t`${seconds(from)} to ${seconds(to)}`,
  /** @param {number} failed @param {number} ended */
  users: (failed, ended) => (ended === 0 ? t`no request of users ended` : t`${amount(failed)} of ${amount(ended)} requests of users failed`),
  /** @param {string[]} faults */
  faults: (faults) => (faults.length > 3 ? t`faults: ${faults.slice(0, 3).join('; ')} and ${faults.length - 3} more` : t`faults: ${faults.join('; ')}`),
  /** @param {string[]} kinds */
  errors: (kinds) => (kinds.length > 0 ? t`Errors: ${kinds.join(', ')}` : t`No errors`),
  /** @param {string} from @param {string} to @param {number} sent @param {number} failed */
  call: (from, to, sent, failed) => t`${from} → ${to}: ${amount(sent)} sent, ${amount(failed)} failed`,
};
