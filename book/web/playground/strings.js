// Every text of the playground, and what the landing page says while it runs. The cluster view has its own.
import { t } from '../shell/language.js';

const seedCount = (/** @type {number} */ count) => (count === 1 ? t`1 seed` : t`${count.toLocaleString('en-US')} seeds`);
const faultCount = (/** @type {number} */ count) => (count === 1 ? t`1 fault` : t`${count.toLocaleString('en-US')} faults`);

export const WORDS = {
  brand: 'Faultlab',
  title: (/** @type {string} */ scenario) => t`${scenario} - Faultlab playground`,
  editor: t`The scenario file`,
  file: 'scenario.toml',
  theme: t`Light or dark`,
  guide: t`Guide`,
  close: t`Close`,
  undo: t`Undo`,
  redo: t`Redo`,
  reset: t`Reset`,
  resetLong: t`Go back to the five Raft servers`,
  stop: t`Stop`,
  more: t`More`,
  story: t`Story`,
  storyLong: t`See this failure step by step`,
  tabs: { label: t`View`, challenge: t`Challenge`, scenario: t`Scenario`, cluster: t`Cluster`, messages: t`Messages`, verdict: t`Verdict` },
  notSaved: t`This browser does not keep your edits. Use Share to save them.`,

  menu: {
    scenarios: t`Scenarios`,
    search: t`Search scenarios and bugs`,
    none: t`No scenario matches.`,
    plant: t`Plant a bug`,
    noBug: t`No bug`,
    variant: t`Variant`,
    planted: (/** @type {string} */ name, /** @type {string} */ about) => t`${name}: ${about}`,
    itsScenario: t`Open its scenario`,
  },

  actions: {
    label: t`Faults`,
    node: t`The node for the fault`,
    leader: t`Leader`,
    hint: t`Click a node to crash it. Drag a line to split the network.`,
    crash: t`Crash`, restart: t`Restart`, cut: t`Cut off`, pause: t`Pause node`, resume: t`Resume`, slow: t`Slow`, clock: t`Clock +2 s`, heal: t`Heal all`,
    key: (/** @type {string} */ key) => t`Key: ${key.toUpperCase()}`,
  },
  refused: {
    over: t`The run is over here. Move the playhead back, or raise \`duration\`.`,
    fixed: t`This comes from a fault that repeats or is random, or from the node itself. Change it in the file.`,
    nothing: t`No fault is in force at this moment.`,
    leaderless: t`There is no leader at this moment. Wait for one, or choose a node.`,
    stale: t`The picture shows an earlier text. Correct the file, or undo.`,
  },

  verdict: {
    loading: t`Loading the simulator…`,
    running: t`Running…`,
    mistake: (/** @type {number} */ line, /** @type {string} */ message) => t`Line ${line}: ${message}`,
    notRun: t`Not run`,
    longer: t`Allow two minutes`,
    breaks: (/** @type {string} */ name, /** @type {number} */ others) => (others > 0 ? t`✕ ${name} and ${others} more are violated` : t`✕ ${name} is violated`),
    holds: (/** @type {number} */ count) => (count === 1 ? t`✓ 1 guarantee holds` : t`✓ ${count} guarantees hold`),
    passes: t`✓ The run passes`,
    unmet: t`✕ Not as the file expects`,
    unknown: t`? Not decided`,
    unfinished: t`The run was stopped at its limit of events. Shorten \`duration\`, or use the command line.`,
    expected: t`as the file expects`,
    at: (/** @type {string} */ time) => t`at ${time}`,
    show: t`Show the moment`,
    was: (/** @type {unknown} */ actual) => t`was ${actual}`,
    about: t`What happens here`,
    guarantees: t`Properties`,
    expectations: t`Expectations`,
    card: t`What led to it`,
    digest: t`Digest`,
  },

  find: {
    button: t`Find a failure`,
    sweeping: (/** @type {number} */ done) => t`Trying random faults: ${seedCount(done)} so far.`,
    shrinking: (/** @type {number} */ seed, /** @type {string} */ property, /** @type {number | undefined} */ faults) => (
      faults === undefined ? t`Seed ${seed} violates ${property}. Shrinking the run.` : t`Seed ${seed} violates ${property}. Shrinking the run: ${faultCount(faults)} left.`),
    found: (/** @type {number} */ seed, /** @type {string} */ property, /** @type {boolean} */ healed) => (
      healed ? t`Seed ${seed} violates ${property} if the faults that never end are left out.` : t`Seed ${seed} violates ${property}.`),
    shrunk: (/** @type {number} */ before, /** @type {number} */ after) => t`Shrinking left ${after} of ${faultCount(before)}.`,
    reseeded: (/** @type {number} */ seed) => t`It also changed the seed, to ${seed}.`,
    unfinished: t`\`faultlab shrink\` may make it smaller.`,
    none: (/** @type {number} */ seeds, /** @type {number} */ unknown) => (unknown > 0
      ? t`No failure in ${seedCount(seeds)}, of which ${unknown} could not be decided. A rarer one may still exist.`
      : t`No failure in ${seedCount(seeds)}. A rarer one may still exist.`),
    unranked: t`This search looks only for violated guarantees. It does not rank single failures, so losing one service may still take down all others.`,
    rank: t`Rank single failures`,
    more: t`Try more seeds`,
    changed: t`The file has changed since the search began.`,
    open: t`Open the failure`,
  },

  share: {
    button: t`Share`,
    title: t`Share this run`,
    link: t`The link contains the scenario. Nothing is uploaded.`,
    linkLabel: t`Link`,
    copy: t`Copy`,
    copied: t`Copied`,
    repeat: t`Repeat it on the command line:`,
    download: t`Download scenario.toml`,
    command: 'faultlab run scenario.toml',
    digest: (/** @type {string} */ digest) => t`The run’s summary.json will have the digest ${digest}.`,
    large: t`The scenario is too large for a link. Share the file.`,
  },

  link: {
    damaged: t`This link is damaged, or was cut short. Ask for it again.`,
    large: t`This link unpacks to more than 256 KiB, so it was not opened.`,
    notOpened: t`The link was not opened`,
    without: t`Go on without the link`,
    same: t`This run has the digest that the link names: it is the same run.`,
    differs: t`This run has another digest than the link names, so it may not be the same run.`,
    version: (/** @type {string} */ theirs, /** @type {string} */ ours) => t`The link was made with Faultlab ${theirs}, and this is ${ours}.`,
  },

  files: {
    open: t`Open a file`,
    openLong: t`A scenario, a compose file, manifests, traces or a history. Files stay in this browser.`,
    drop: t`Drop a scenario, a compose file, manifests, traces or a history. Files stay in this browser.`,
    reading: t`Reading…`,
    large: (/** @type {string} */ name) => t`${name} is too large for the browser. Use \`faultlab import\` or \`faultlab judge\`.`,
    unreadable: (/** @type {string} */ name) => t`${name} cannot be read. Choose files, not a folder.`,
    oneOnly: t`Open a scenario or a history alone. Only files for an import can be opened together.`,
    imported: (/** @type {number} */ services, /** @type {number} */ guesses) => {
      const imported = services === 1 ? t`Imported 1 service.` : t`Imported ${services} services.`;
      return guesses > 0 ? t`${imported} The comments in the file say which numbers are guesses.` : imported;
    },
  },

  landing: {
    crash: t`Click the leader to crash it.`,
    waiting: t`Loading the simulator…`,
    election: t`No leader. The first server whose timer runs out starts an election.`,
    noMajority: t`Without a majority nothing is committed. Click a crashed server to restart it.`,
    split: (/** @type {string} */ leader) => t`${leader} leads now. Drag a line between the servers to split the network.`,
    apart: t`Only a side with three running servers can commit entries.`,
    free: t`Click a server to crash or restart it. Drag a line to split the network.`,
    recorded: t`This is a recorded run: the simulator cannot be loaded here.`,
  },
};
