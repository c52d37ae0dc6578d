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
 *
 * @typedef {import('../../generator/numbers.js').Summary} Summary
 * @typedef {{ panicked?: false, summary: Summary, block?: string, card?: string, sketch?: import('../../generator/sketch.js').Sketch }} Finished
 * @typedef {{ panicked: true, summary: Pick<Summary, 'verdict' | 'digest' | 'properties'>, block: null, card?: undefined, sketch?: undefined }} Panicked
 * @typedef {{ summary: { verdict: string, seeds: number, failed: number, unknown: number, complete: boolean } | null,
 *   failure: Failure | null }} Swept
 * @typedef {{ summary: Capacity, details: (string[] | null)[] }} Explained The sentences without faults, with faults, and after an overload.
 *
 * @typedef {import('../../generator/challenges.js').Challenge} Challenge
 */

/**
 * @template [Progress=never]
 * @typedef {{ signal?: AbortSignal, patience?: number, seconds?: number, onProgress?: (progress: Progress) => void }} Options
 *   A request is given up after `patience` seconds without progress. A search ends after `seconds` with what it has found.
 */

// The rest is generated: `TYPES=overwrite cargo test --test browser_types`.
/**
 * @typedef {{ from: string, path: Step[], route: string, target: string, to: string }} Arrow
 * @typedef {'users' | 'service' | 'queue'} BoxKind
 * @typedef {{ budget: string | null, goals: Goal[], settings: Setting[], start: string }} Brief
 * @typedef {{ format_version: number, notes: string[], recovery: Recovery | null, setting: string, title: string, unit: string, version: string, with_faults: Objective | null, without_faults: Objective }} Capacity
 * @typedef {{ most: number, spent: number, unit: string }} Cost
 * @typedef {{ kind: BoxKind, name: string, path: Step[], routes: Route[], serves_jobs: boolean, serves_users: boolean }} DrawnBox
 * @typedef {{ class: string, property: string, seed: number, seen: string }} Failure
 * @typedef {{ fault: string, result: Loss }} FaultCost
 * @typedef {'limit' | 'always' | 'never' | 'unknown'} Found
 * @typedef {{ about: string, name: string, situation: string, wanted: string }} Goal
 * @typedef {{ cost: Cost | null, goals: Outcome[], headline: string, seed: number | null, solved: boolean }} Grade
 * @typedef {{ assumed: string | null, before: Loss, fault: string, instances: number | null, kind: string, longer: boolean, result: Loss, role: string | null, target: string }} Harm
 * @typedef {{ guesses: string[], ignored: string[], notes: string[], services: number, text: string }} Imported
 * @typedef {{ anomaly: unknown, culprits: unknown, detail: unknown, file: string, headline: string, keys: number | null, levels: Levels, model: string, operations: number, verdict: string }} JudgeSummary
 * @typedef {{ page: string | null, summary: JudgeSummary, text: string }} Judged
 * @typedef {{ asked: string | null, ruled_out: unknown }} Levels
 * @typedef {{ about: string, duration_ns: number, nodes: Node[], pattern: string, seed: number, text: string, title: string, variants: string[] }} Loaded
 * @typedef {{ guessed: string[], late: number, latency_p99_ns: number | null, leading_part: Part | null, lost: number, parts: Part[], range_ppm: number[] | null, recovers: boolean | null, recovery_ns: number | null, share_of_all_ppm: number, share_of_all_text: string, share_ppm: number, share_text: string, shares_ppm: Record<string, number>, shares_text: Record<string, string> }} Loss
 * @typedef {{ assumed: string | null, fault: string, instances: number | null, kind: string, result: Loss, role: string | null, target: string }} Measured
 * @typedef {{ column: number, from: number, help: string, line: number, message: string, to: number }} Mistake
 * @typedef {{ client: boolean, name: string }} Node
 * @typedef {{ causes: string[], caveats: string[], cut_short_at: number | null, fails_first: string[] | null, holds: string | null, interval: number[] | null, limit: number | null, limit_text: string | null, refused: Refused | null, relief: Relief | null, result: Found, saturates: string | null, seeds: SeedLimit[], warnings: string[] }} Objective
 * @typedef {{ about: string, actual: string, met: boolean, name: string, situation: string, wanted: string }} Outcome
 * @typedef {{ arrows: Arrow[], boxes: DrawnBox[], defaults: unknown, settings: unknown }} Outline
 * @typedef {{ name: string, queue: boolean, share_ppm: number }} Part
 * @typedef {{ complete: boolean, scenarios: Scenarios, single_points: SinglePoint[], summary: Ranking }} Ranked
 * @typedef {{ events: Row[], fault_ns: number, format_version: number, late_after_ns: number, notes: string[], objective_missed: string | null, peak: number, requests_during_fault: number, resolution_ppm: number, rows: Row[], seed: number, single_points_of_failure: string[], slow: number, title: string, unconfirmed_single_points: string[], version: string, watched_ns: number }} Ranking
 * @typedef {{ cut_short_at: number | null, holds: string | null, interval: number[] | null, limit: number | null, limit_text: string | null, overload: number, overload_ns: number, refused: Refused | null, result: Found, seeds: SeedLimit[] }} Recovery
 * @typedef {{ reason: string, value: number }} Refused
 * @typedef {{ at: number, changes: string[] }} Relief
 * @typedef {{ path: Step[], target: string }} Route
 * @typedef {{ assumed: string | null, cures: Tried[], faults: Record<string, Loss>, instances: number | null, kind: string, role: string | null, scenario: string | null, target: string, worst: string }} Row
 * @typedef {{ events: string[], rows: string[] }} Scenarios
 * @typedef {{ limit: number | null, seed: number }} SeedLimit
 * @typedef {{ about: string, key: string }} Setting
 * @typedef {{ accepted: number, faults: number, pass: string, runs: number }} ShrinkProgress
 * @typedef {{ after: Size, before: Size, class: string, events_after: number, events_before: number, finished: boolean, pattern: string, property: string, runs: number, seed: number, text: string, time_ns: number }} ShrinkSummary
 * @typedef {{ summary: ShrinkSummary | null, text: string }} Shrunk
 * @typedef {{ hardest_hit: Part[], target: string, unusual_faults: string[] }} SinglePoint
 * @typedef {{ faults: number, operations: number | null, settings: number }} Size
 * @typedef {string | number} Step
 * @typedef {{ done: number, failure?: Measured | null, planned: number | null }} StepProgress
 * @typedef {{ class: string, done: number, failed: number, seed: number }} SweepProgress
 * @typedef {{ caveat: string | null, changes: string[], cure: string, harm: Harm | null, helps: boolean, manifests: string[], remains: FaultCost | null, result: Loss }} Tried
 */

export {};
