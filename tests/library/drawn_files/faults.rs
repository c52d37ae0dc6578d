//! The faults of a drawn file, and its nemesis.
//!
//! In the texts below, `ONE` and `OTHER` stand for nodes, `ROLE` for a role, and `KIND` for a kind of message.

use super::file::{File, value};
use faultlab_core::engine::Span;
use faultlab_core::engine::random::Stream;
use toml::Table;

/// Every kind of fault that a simulated pattern can have, with each of its settings.
const FAULTS: &[&str] = &[
    "crash = 'random'",
    "crash = 'all'",
    "crash = { role = 'ROLE', random = 1 }",
    "crash = { machine = 1 }",
    "partition = [{ zone = 1 }, 'rest']",
    "pause = { one = 'ROLE' }",
    "crash = 'ONE', restart_delay = '0s..2s'",
    "crash = 'random', wipe = true",
    "crash = 'there', upon = { received = 'KIND', nth = 2, within = '5s' }",
    "crash = 'there', upon = { write = true, on = 'ONE', after = '1ms' }",
    "pause = 'random'",
    "pause = 'there', upon = { sent = 'KIND' }",
    "partition = ['minority', 'rest']",
    "partition = [['ONE'], ['OTHER']]",
    "partition_by_phase = { who = 'all', groups = 3, share = '50%', delay = '0s..2s' }",
    "one_way = { from = 'random', to = 'all' }",
    "bridge = 'random'",
    "ring = 'all'",
    "clog = { from = 'random' }",
    "clog = { from = 'ONE', to = 'OTHER', both_ways = true, release = 'random' }",
    "degrade = { from = 'random', loss = '30%' }",
    "degrade = { to = 'ONE', latency = '50ms..300ms', duplicate = '10%', reorder = '30%', reorder_delay = '0s..1s' }",
    "degrade = { from = 'ONE', both_ways = true, latency = '1s' }",
    "bandwidth = { from = 'ONE', rate = '10kB/s', queue = '4kB' }",
    "bandwidth = { to = 'ONE', both_ways = true, rate = '1kB/s' }",
    "drop = { kind = 'KIND', count = 2 }",
    "drop = { from = 'ONE', every = 2 }",
    "delay = { kind = 'KIND', nth = 2, by = '50ms..3s' }",
    "delay = { from = 'ONE', to = 'OTHER', count = 3, by = '1s' }",
    "delay = { every = 5, by = '0s..500ms' }",
    "duplicate = { share = '20%' }",
    "duplicate = { kind = 'KIND', to = 'ONE', nth = 1 }",
    "late_copy = { kind = 'KIND', share = '30%', by = '2s' }",
    "corrupt = { share = '10%' }",
    "corrupt = { from = 'ONE', to = 'OTHER', both_ways = true, share = '50%' }",
    "corrupt_silently = { share = '1%' }",
    "slow = { who = 'random', disk = 10 }",
    "slow = { who = 'ONE', work = 5 }",
    "errors = { who = 'random', share = '50%', fast = true }",
    "stall = 'random'",
    "lying_sync = 'random'",
    "disk_full = 'random'",
    "disk_error = 'random'",
    "clock_step = { who = 'ONE', by = '-2s' }",
    "clock_step = { who = 'random', by = '10m' }",
    "clock_drift = { who = 'ONE', by = '3%' }",
    "clock_drift = { who = 'random', by = '-30%' }",
    "surge = 3",
];

const NEMESIS_KINDS: &[&str] = &[
    "['crash', 'partition']",
    "['pause', 'isolate', 'restart']",
    "['blackout', 'slow-disk', 'stall', 'disk-full', 'disk-error']",
    "['deaf', 'mute', 'slow-links', 'lossy-links', 'clog']",
    "['late-message', 'late-copy', 'crash-upon']",
    "['clock-step', 'clock-drift', 'ring']",
];

const NEMESIS_SETTINGS: &[(&str, &str)] = &[
    ("every", "'100ms..5s'"),
    ("for", "'10ms..5s'"),
    ("spread", "'uniform'"),
    ("targets", "['ONE', 'random']"),
    ("at_once", "4"),
    ("keep_majority", "false"),
    ("from", "'1s'"),
    ("until", "'2500ms'"),
    ("phase", "[{ for = '1s', kinds = [] }, { for = '1s', kinds = ['crash'] }]"),
];

impl File<'_> {
    /// Kinds take turns as the first fault of a file, since some are valid for a single pattern.
    pub(super) fn draw_faults(&mut self, number: u64, duration: Span, rng: &mut Stream) {
        let mut fault = FAULTS[(number % FAULTS.len() as u64) as usize];
        for _ in 0..rng.one_of(&[0, 1, 1, 1, 2, 3]) {
            self.draw_fault(fault, duration, rng);
            fault = rng.one_of(FAULTS);
        }
    }

    fn draw_fault(&mut self, fault: &str, duration: Span, rng: &mut Stream) {
        let at = duration.times(1 + rng.below(6)) / 10;
        let lasts = duration / rng.one_of(&[100, 30, 10, 5]);
        let times = match rng.below(10) {
            0 => format!("at = '{at}'"),
            1 => format!(
                "at = '{at}', for = '{lasts}', every = '{}', until = '{}'",
                lasts.times(2),
                duration.times(7) / 10
            ),
            _ => format!("at = '{at}', for = '{lasts}'"),
        };
        let fault = self.with_names(fault, rng);
        self.try_entry("fault", &format!("{{ {times}, {fault} }}"));
    }

    pub(super) fn draw_nemesis(&mut self, rng: &mut Stream) {
        self.try_setting("nemesis", "kinds", value(rng.one_of(NEMESIS_KINDS)));
        for (setting, text) in NEMESIS_SETTINGS {
            if rng.below(4) == 0 {
                self.try_setting("nemesis", setting, value(&self.with_names(text, rng)));
            }
        }
    }

    fn with_names(&self, text: &str, rng: &mut Stream) -> String {
        let mut any = |words: &[&'static str]| if words.is_empty() { "" } else { rng.one_of(words) };
        let text = text.replace("KIND", any(&self.pattern.kinds())).replace("ROLE", any(self.pattern.roles()));
        text.replace("ONE", &self.draw_node(rng)).replace("OTHER", &self.draw_node(rng))
    }
}

/// Whether a fault of this file never ends.
pub(super) fn has_lasting_fault(file: &Table) -> bool {
    let mut faults = file.get("fault").and_then(|faults| faults.as_array()).into_iter().flatten();
    faults.any(|fault| fault.get("for").is_none())
}
