// The results of `impact` as the page's translated sentences and colours. Their numbers arrive as text.
import { t } from '../shell/language.js';

/**
 * @import { Loss, Part, Ranking, Row, Tried } from '../simulator/types.js'
 * @typedef {'none' | 'low' | 'some' | 'high' | 'unknown'} Level
 */

/** The faults that each instance, service, machine and zone gets. @type {Record<string, string>} */
export const FAULTS = { slow: t`slow`, errors: t`errors`, crash: t`crash`, 'cut off': t`cut off` };

/** The events that count like the fault of a row. */
const LONG_ABSENCES = ['failover', 'silent failover', 'long crash'];

/** The loss of all requests together, or of one endpoint or queue. @param {Loss} loss @param {string} [name] @returns {Loss} */
export function lossOf(loss, name) {
  if (name === undefined) return { ...loss, share_ppm: loss.share_of_all_ppm, share_text: loss.share_of_all_text };
  if (!Object.hasOwn(loss.shares_ppm, name)) return { ...loss, share_ppm: 0, share_text: loss.recovers === null ? loss.share_text : '0' };
  return { ...loss, share_ppm: loss.shares_ppm[name], share_text: loss.shares_text[name] };
}

/** The limits are where a share begins to read 50% and 5.0%. @param {Loss} loss @returns {Level} */
export function levelOf({ share_ppm: share, recovers }) {
  if (recovers === false || share > 494_000) return 'high';
  if (recovers === null) return 'unknown';
  if (share > 49_000) return 'some';
  return share > 0 ? 'low' : 'none';
}

/** The greatest loss of some rows. One that is unknown may be greater than any. Of equal shares, that of all requests is greater. @param {Row[]} rows @returns {Loss | undefined} */
export function greatest(rows) {
  const weight = (/** @type {Loss} */ loss) => loss.share_ppm + loss.share_of_all_ppm / 1e7 + (loss.recovers ? 0 : 1e6) + (levelOf(loss) === 'high' && !loss.recovers ? 1e6 : 0);
  return rows.flatMap((row) => Object.values(row.faults)).sort((one, other) => weight(other) - weight(one))[0];
}

/** The rows and events that decide whether something is a single point of failure. @param {Row[]} rows @param {Ranking} [ranking] */
export const counted = (rows, ranking) => [...rows, ...ranking?.events.filter(({ worst }) => LONG_ABSENCES.includes(worst)) ?? []];

/** The service or queue of a row. An instance has a number, unless it is the only one. @param {Row} row @param {Map<string, unknown>} parts */
export function partOf({ target, kind, instances }, parts) {
  if (kind !== 'instance') return kind === 'service' ? target : '';
  return instances === 1 && parts.has(target) ? target : target.replace(/-\d+$/, '');
}

/** @param {Row} row */
export function scopeOf({ kind, instances, role }) {
  if (role) return role === 'primary' ? t`primary` : t`replica`;
  if (kind === 'instance') return instances === 1 ? t`only instance` : t`1 of ${instances}`;
  return kind === 'service' ? t`whole service` : '';
}

/** @param {Part} part */
export const whose = ({ name, queue }) => (queue ? t`messages in ${name}` : t`requests to ${name}`);

/** @param {string} who @param {string} fault */
export function happens(who, fault) {
  return {
    slow: t`${who} is slow`, errors: t`${who} returns errors`, crash: t`${who} crashes`, 'cut off': t`${who} is cut off`,
    rollout: t`${who} is rolled out`, failover: t`${who} crashes and fails over`, 'silent failover': t`${who} is cut off and fails over`,
    'long crash': t`${who} stays down`, peak: t`the load doubles`, 'long peak': t`the load doubles for minutes`, growth: t`the load doubles slowly`,
  }[fault] ?? `${who}: ${fault}`;
}

/** Such as `all of shop is slow`. @param {Pick<Row, 'target' | 'kind'> & Partial<Row>} row @param {string} fault */
export function happening({ target, kind, assumed }, fault) {
  if (assumed && kind === 'machine') return t`a machine is lost`;
  if (assumed && kind === 'zone') return t`a zone is lost`;
  return happens(kind === 'service' && fault !== 'rollout' ? t`all of ${target}` : target, fault);
}

/** Such as `37% of the requests are lost`. @param {Loss} loss */
export function outcome(loss) {
  if (loss.recovers === null) return t`the loss is unknown`;
  const part = loss.leading_part;
  let lost = loss.share_ppm > 0 ? t`${loss.share_text} of the requests are lost` : t`nothing is lost`;
  if (part) lost = part.queue ? t`${loss.share_text} of the messages in ${part.name} are lost` : t`${loss.share_text} of the requests to ${part.name} are lost (${loss.share_of_all_text} of all)`;
  return loss.recovers ? lost : t`${lost}, and the system does not recover`;
}

/** @param {Row} row @param {string} fault */
export const sentence = (row, fault) => t`If ${happening(row, fault)}, ${outcome(row.faults[fault])}.`;

/** What a cure achieves, what it leaves, and what it makes worse. @param {Row} row @param {Tried} tried */
export function effects(row, { result, remains, harm }) {
  const uncured = row.faults[row.worst];
  const lines = [t`With it, ${outcome(result)}.`];
  if (result.lost > 0) lines.push(t`That is ${result.lost} requests in place of ${uncured.lost}.`);
  if (remains) lines.push(t`But if ${happening(row, remains.fault)}, ${outcome(remains.result)}.`);
  if (!harm) return lines;
  const { before, result: after } = harm;
  const earlier = after.leading_part ? lossOf(before, after.leading_part.name) : before;
  const change = harm.longer ? t`That is ${after.lost} requests in place of ${before.lost}.` : t`It was ${earlier.share_text} before.`;
  // It need not be the assumed machine or the fault that the table shows.
  const place = harm.assumed && { machine: t`one machine`, zone: t`one zone` }[harm.kind];
  return [...lines, t`It has a price: if ${place ? happens(place, harm.fault) : happening(harm, harm.fault)}, ${outcome(after)}.`, change];
}
