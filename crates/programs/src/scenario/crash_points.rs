//! `crash_points`: the seeds of a sweep become the points of one healthy run at which a fault can come.
//!
//! Each change and each sync of a server's disk is such a point, and is tried with a kill and with several power failures. Until that
//! point the run is the healthy one, because it has the same seed.

use super::Scenario;
use super::file::{self, File};
use faultlab_core::engine::Time;
use faultlab_ptrace::DiskRequest;
use faultlab_scenario::{AnyScenario, RunOptions};
use toml::{Value, toml};

/// The fault, what it leaves of changes that were not durable, and the file system.
const WAYS: [(&str, &str, &str); 5] = [
    ("kill", "lose", "ext4"),
    ("crash", "lose", "ext4"),
    ("crash", "torn", "ext4"),
    ("crash", "lose", "posix"),
    ("crash", "subset", "posix"),
];

/// The file without faults.
fn healthy(file: &File) -> File {
    let mut file = file.clone();
    file.document.0.retain(|name, _| !["fault", "nemesis"].contains(&name));
    file.set("crash_points", false.into());
    file
}

/// The run with this number.
pub(super) fn draw(scenario: &Scenario, number: u64) -> Scenario {
    let mut plan = healthy(&scenario.file);
    let (kind, on_crash, file_system) = WAYS[(number % WAYS.len() as u64) as usize];
    let nth = (number / WAYS.len() as u64 + 1) as i64;
    let within = plan.until().to_string();
    let mut fault = toml! {
        at = "0s"
        for = "100ms"
        upon = { file = "*", nth = nth, within = within }
    };
    fault.insert(kind.into(), "there".into());
    plan.document.0.insert("fault".into(), vec![Value::from(fault)].into());
    file::section(&mut plan.document, "disk").entry("on_crash").or_insert(on_crash.into());
    if plan.config.file_system.is_none() {
        plan.set("file_system", file_system.into());
    }
    let point = Scenario::new(plan, Some(scenario.seed())).expect("a fault that waits fits every run");
    Scenario { point: Some(number), ..point }
}

impl Scenario {
    /// The run whose points `crash_points` tries.
    pub fn healthy(&self) -> Self {
        Self::new(healthy(&self.file), Some(self.seed())).expect("the file was read before")
    }

    /// How many runs try all points, if `crash_points` is set. It makes the healthy run to find out.
    pub fn runs_of_crash_points(&self) -> Option<u64> {
        let healthy = self.file.config.crash_points.then(|| self.healthy())?;
        healthy.run(&RunOptions::default());
        let (points, ways) = healthy.crash_points();
        Some(points * ways)
    }

    /// For a healthy run that is over: how many points it has, and how many runs try each of them.
    pub fn crash_points(&self) -> (u64, u64) {
        let until = Time::ZERO + self.file.until();
        let is_point = |request: &DiskRequest| matches!(request, DiskRequest::Change(_) | DiskRequest::SyncOf(..));
        let entries =
            self.tape.timed().into_iter().filter(|(time, it)| *time <= until && it.node < self.file.config.servers());
        (entries.filter(|(_, entry)| entry.step.disk.iter().any(is_point)).count() as u64, WAYS.len() as u64)
    }
}
