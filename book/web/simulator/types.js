// What the simulator takes and gives. `crates/ops/src/api` is the other side.

/**
 * @typedef {{ version: string, groups: Record<string, string>, modules: Record<string, string> }} Site
 *   The group of each pattern, and the file of each module that was built.
 * @typedef {{ name: string, group: string, summary: string, scenarios: { name: string, title: string, variants: string[] }[],
 *   bugs: { name: string, about: string, caught_by: string, scenario: string }[] }} Pattern
 *
 * @typedef {{ text: string, variant?: string, set?: string[], seed?: number, class?: string }} Source
 *   A scenario, as in `faultlab run FILE#variant --set .. --seed .. --class ..`.
 * @typedef {{ name: string, text: string }} TextFile
 * @typedef {{ from: number, to: number, line: number, column: number, message: string, help: string }} Mistake
 *   `from` and `to` are offsets in the text.
 *
 * @typedef {{ title: string, about: string, pattern: string, seed: number, duration_ns: number, variants: string[],
 *   nodes: { name: string, client: boolean }[], text: string }} Loaded
 * @typedef {import('../../generator/numbers.js').Summary} Summary
 * @typedef {{ panicked?: false, summary: Summary, block?: string, card?: string, sketch?: import('../../generator/sketch.js').Sketch }} Finished
 * @typedef {{ panicked: true, summary: Pick<Summary, 'verdict' | 'digest' | 'properties'>, block: null, card?: undefined, sketch?: undefined }} Panicked
 * @typedef {{ seed: number, class: string, property: string, seen: string }} Failure
 * @typedef {{ summary: { verdict: string, seeds: number, failed: number, unknown: number, complete: boolean } | null,
 *   failure: Failure | null }} Swept
 * @typedef {{ faults: number, operations: number | null, settings: number }} Size
 * @typedef {{ text: string, summary: { property: string, text: string, time_ns: number, before: Size, after: Size, events_before: number,
 *   events_after: number, runs: number, finished: boolean } | null }} Shrunk
 * @typedef {{ text: string, services: number, notes: string[], guesses: string[], ignored: string[] }} Imported
 * @typedef {{ summary: { verdict: string, headline: string, model: string, operations: number }, text: string, page: string | null }} Judged
 *
 * @typedef {{ lost: number, share_ppm: number, share_of_all_ppm: number, shares_ppm: Record<string, number>, parts: { name: string, queue: boolean, share_ppm: number }[],
 *   recovers: boolean | null, recovery_ns: number | null, guessed: string[] }} Loss
 *   `recovers` is null if the run reached its limit of events.
 * @typedef {{ target: string, kind: 'instance' | 'service' | 'zone' | 'machine' | 'load', instances: number | null, role: string | null,
 *   assumed: string | null }} Target
 * @typedef {Target & { fault: string, result: Loss }} Measured
 * @typedef {{ cure: string, helps: boolean, changes: string[], manifests: string[], caveat: string | null, result: Loss,
 *   remains: { fault: string, result: Loss } | null, harm: { target: string, kind: Row['kind'], fault: string, before: Loss, result: Loss } | null }} Tried
 * @typedef {Target & { worst: string, faults: Record<string, Loss>, cures: Tried[] }} Row
 * @typedef {{ fault_ns: number, late_after_ns: number, slow: number, resolution_ppm: number, objective_missed: string | null,
 *   single_points_of_failure: string[], rows: Row[], events: Row[], notes: string[] }} Ranking
 * @typedef {{ summary: Ranking, scenarios: { rows: string[], events: string[] } }} Ranked
 *   The scenario of a row has a variant for each fault, such as `crash`, and for each cure that helps: `crash, with another instance`.
 * @typedef {{ result: 'limit' | 'always' | 'never' | 'unknown', holds: 'below' | 'above' | null, limit_text: string | null, interval: number[] | null,
 *   seeds: { limit: number | null }[], cut_short_at: number | null, refused: { value: number, reason: string } | null, causes?: string[], caveats?: string[],
 *   relief?: { at: number, changes: string[] } | null, warnings?: string[], overload?: number }} Limit
 * @typedef {{ without_faults: Limit, with_faults: Limit | null, recovery: Limit | null, notes: string[] }} Capacity
 *
 * @typedef {import('../../generator/challenges.js').Challenge} Challenge
 * @typedef {{ situation: string, name: string, about: string, wanted: string, actual?: string, met?: boolean }} Goal
 * @typedef {{ start: string, settings: { key: string, about: string }[], goals: Goal[], budget: string | null }} Brief
 * @typedef {{ spent: number, most: number, unit: string }} Cost
 * @typedef {{ solved: boolean, headline: string, cost: Cost | null, seed: number | null, goals: Goal[] }} Grade
 *
 * @typedef {{ seed: number, class: string, done: number, failed: number }} SweepProgress
 * @typedef {{ pass: string, runs: number, accepted: number, faults: number }} ShrinkProgress
 * @typedef {{ done: number, planned: number | null, failure?: Measured }} StepProgress
 */

/**
 * @template [Progress=never]
 * @typedef {{ signal?: AbortSignal, patience?: number, seconds?: number, onProgress?: (progress: Progress) => void }} Options
 *   A request is given up after `patience` seconds without progress. A search ends after `seconds` with what it has found.
 */

export {};
