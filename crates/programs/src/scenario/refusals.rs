//! What other scenarios may say and one of programs may not.

use super::file::File;
use crate::application::{IN_PLACE_OF_NODES, conflict};
use crate::settings::Timing;
use crate::workload::Op;
use faultlab_scenario::Problem;
use std::ops::Range;
use toml::Value;
use toml::de::DeTable;

/// Something that cannot be simulated: its section, its faults as `[[fault]]` names them, why not, and what to do.
struct Unsupported {
    section: &'static str,
    faults: &'static [&'static str],
    message: &'static str,
    help: &'static str,
}

const DISKS: Unsupported = Unsupported {
    section: "disk",
    faults: &["stall", "lying_sync", "disk_full", "disk_error", "slow_disk", "corrupt_file"],
    message: "this program has real files, and its disk is not simulated",
    help: "add simulate_disk = true to [config], or leave this out: a crash then keeps all that the program wrote",
};

const CLOCKS: Unsupported = Unsupported {
    section: "clock",
    faults: &["clock_step", "clock_drift"],
    message: "a program in real time reads the real clock, which cannot go wrong",
    help: "leave this out, or choose time = \"simulated\" or \"told\"",
};

const PROCESSES: Unsupported = Unsupported {
    section: "",
    faults: &["terminate", "kill", "kill_upon", "suspend", "reset", "sync_crash", "unlink_crash", "pause_upon"],
    message: "this fault needs simulated time",
    help: "use `crash`, which kills the program and keeps its folder, or choose time = \"simulated\"",
};

impl Unsupported {
    /// Where the file first asks for it.
    fn place(&self, file: &File, text: &str) -> Option<Range<usize>> {
        let document = &file.document.0;
        let fault = |(place, fault): (usize, &Value)| {
            let key = self.faults.iter().find(|key| fault.get(key).is_some())?;
            Some(locate(text, &["fault", &place.to_string(), key]))
        };
        let list = |path @ [section, key]: [&str; 2]| {
            self.is_in(document.get(section)?.get(key)?).then(|| locate(text, &path))
        };
        (document.contains_key(self.section).then(|| locate(text, &[self.section])))
            .or_else(|| file.list("fault").iter().enumerate().find_map(fault))
            .or_else(|| {
                [["nemesis", "kinds"], ["nemesis", "phase"], ["config", "tolerates"]].into_iter().find_map(list)
            })
    }

    /// Whether it is among kinds of random faults.
    fn is_in(&self, kinds: &Value) -> bool {
        match kinds {
            Value::String(kind) => self.faults.contains(&kind.replace('-', "_").as_str()),
            Value::Array(list) => list.iter().any(|kinds| self.is_in(kinds)),
            phase => phase.get("kinds").is_some_and(|kinds| self.is_in(kinds)),
        }
    }
}

pub(super) fn problems(file: &File, text: &str) -> Vec<Problem> {
    let unsupported = (!file.config.has_disk())
        .then_some(DISKS)
        .into_iter()
        .chain((file.config.time == Timing::Real).then_some(CLOCKS))
        .chain((file.config.time != Timing::Simulated).then_some(PROCESSES));
    let refuse = |what: Unsupported| Some(Problem::new(what.place(file, text)?, what.message, what.help.to_owned()));
    let mut problems: Vec<Problem> = unsupported.filter_map(refuse).collect();
    if file.config.guided && file.document.0.contains_key("nemesis") {
        let message = "a guided sweep chooses its own faults, and cannot keep to a [nemesis]";
        let help = "remove the [nemesis], and name its kinds in `tolerates` in [config]";
        problems.push(Problem::new(locate(text, &["nemesis"]), message, help.to_owned()));
    }
    let needed = file.until() + file.load.quiet();
    if file.config.is_application() {
        problems.extend(usual_nodes_problem(text).or_else(|| timetable_problem(file, text)));
    } else if needed >= file.duration {
        let message = format!("the run ends at {}, but the workload needs more than {needed}", file.duration);
        let help = "run longer, or choose a shorter `until` or `finish` in [workload]";
        problems.push(Problem::new(locate(text, &["duration"]), message, help.to_owned()));
    }
    problems.extend(file.list("operation").iter().enumerate().find_map(|(place, operation)| {
        let ask = operation.get("ask")?.as_str()?;
        let cure = ask.parse::<Op>().ok()?.cure(file.load.kind)?;
        let at = locate(text, &["operation", &place.to_string(), "ask"]);
        Some(Problem::new(at, format!("`{ask}` is no operation of this workload"), cure))
    }));
    problems
}

/// An application has no `nodes`. Its settings cannot tell that they were given with their default value, but the text can.
fn usual_nodes_problem(text: &str) -> Option<Problem> {
    let at = DeTable::parse(text).ok()?.get_ref().get("config")?.get_ref().get("nodes")?.span();
    Some(Problem::new(at, conflict("nodes"), IN_PLACE_OF_NODES.to_owned()))
}

/// Why the test and its final check do not fit into the run.
fn timetable_problem(file: &File, text: &str) -> Option<Problem> {
    let message = match file.finally_at() {
        _ if file.until().is_zero() => {
            format!("`until` and `settle` leave the test no time in a run of {}", file.duration)
        }
        _ if file.faults_from() >= Some(file.until()) => {
            let message = format!("`from` leaves no time for random faults, which end at {}", file.until());
            let help = "choose a time before `until`".to_owned();
            return Some(Problem::new(locate(text, &["config", "test", "from"]), message, help));
        }
        Some(at) if at >= file.duration => {
            format!("the run ends at {}, but `finally` would begin at {at}", file.duration)
        }
        None if file.until() > file.duration => format!("the run ends at {}, before `until`", file.duration),
        _ => return None,
    };
    let help = "run longer, end the faults earlier, or change `until` or `settle` in [config.test]";
    Some(Problem::new(locate(text, &["duration"]), message, help.to_owned()))
}

/// Where a value stands in the text, or the nearest table around it.
pub(super) fn locate(text: &str, path: &[&str]) -> Range<usize> {
    DeTable::parse(text).map_or(0..0, |table| faultlab_scenario::locate(table.get_ref(), path))
}
