//! What the types cannot rule out: values that contradict each other, unknown names, faults without effect.

mod check;
mod faults;
mod machines;
mod nemesis;
mod operations;
pub(super) mod story;

use super::file::Scenario;
use super::pattern::about::About;
use super::reading::diagnostic::{Problem, help_for};
use super::running::blueprint;
use super::running::configured::AnyConfigured;
use super::running::effects::EVERY_FAULT;
use super::running::hangs::NO_HANG;
use super::tables::expect::Limit;
use super::tables::measure::Unit;
use super::tables::select::Selector;
use faultlab_check::exhaustive::replay::{FOLLOWED, LIVE};
use faultlab_check::migrate;
use faultlab_check::{NO_PANIC, PROGRESS, SETTLING};
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::sim::fault::Targets;
use faultlab_core::sim::names;
use std::ops::Range;

pub(super) type Locate<'a> = &'a dyn Fn(&[&str]) -> Range<usize>;

struct Collector<'a> {
    locate: Locate<'a>,
    problems: Vec<Problem>,
}

impl Collector<'_> {
    fn add(&mut self, path: &[&str], message: impl Into<String>, help: impl Into<String>) {
        self.problems.push(Problem::new((self.locate)(path), message, help.into()));
    }
}

/// All that is wrong with a scenario that could be read.
pub(super) fn problems(file: &Scenario, settings: &dyn AnyConfigured, locate: Locate<'_>) -> Vec<Problem> {
    let about = settings.about();
    let mut found = Collector { locate, problems: Vec::new() };
    for problem in settings.problems(file.network.latency.distribution().draw(0)) {
        let path: Vec<&str> = problem.path.iter().map(String::as_str).collect();
        found.add(&path, problem.message, problem.help);
    }
    let settings_are_sane = found.problems.is_empty();
    if file.title.trim().is_empty() {
        found.add(&["title"], "the title is empty", "say what the scenario shows, as a claim in one sentence");
    }
    if i64::try_from(file.seed).is_err() {
        found.add(&["seed"], format!("no file can say a seed above {}", i64::MAX), "choose a smaller one");
    }
    if file.duration.is_zero() {
        found.add(&["duration"], "the duration is 0s", "write such as duration = \"20s\"");
    } else if file.measure_from >= file.duration {
        let message = format!("the warm-up ends at {}, but the run is over at {}", file.measure_from, file.duration);
        found.add(&["measure_from"], message, "choose an earlier `measure_from`, or a longer `duration`");
    }
    if file.network.max_in_flight == 0 {
        found.add(&["network", "max_in_flight"], "`max_in_flight` is 0, so no message arrives", "choose at least 1");
    }
    if file.limits.events == 0 {
        found.add(&["limits", "events"], "`events` is 0, so nothing happens", "choose at least 1");
    }
    if file.limits.inbox == 0 {
        found.add(&["limits", "inbox"], "`inbox` is 0, so a busy node loses every input", "choose at least 1");
    }
    machines::settings(file, &mut found);
    story::captions(file, &mut found);
    if faults::too_many(file, &mut found) {
        return found.problems;
    }
    faults::timetables(file, &about, &mut found);
    // Whatever needs the cluster comes only after the settings from which it is built are known to be sane.
    let properties: Option<Vec<&str>> = match settings_are_sane {
        true => {
            let mut infos = settings.nodes();
            blueprint::place_in_regions(&mut infos, &file.regions);
            regions(&file.regions, &infos, &mut found);
            links(file, &infos, &mut found);
            machines::owners(file, &infos, &mut found);
            faults::victims(file, &about, &infos, &mut found);
            operations::problems(file, settings, &infos, &mut found);
            nemesis::problems(file, &about, &infos, &mut found);
            check::bounds(file, &about, &infos, &mut found);
            check::schedule(file, &infos, &mut found);
            let scheduled =
                file.schedule.iter().flat_map(|table| [Some(FOLLOWED.name), table.repeats_after.map(|_| LIVE.name)]);
            let settling = file.expect.settle.as_ref().map(|_| SETTLING.name);
            let progress = file.expect.settles_within.map(|_| PROGRESS.name);
            let own = settings.properties().into_iter().map(|property| property.name).chain(scheduled.flatten());
            Some(own.chain(settling).chain(progress).chain([NO_PANIC.name, EVERY_FAULT.name, NO_HANG.name]).collect())
        }
        false => None,
    };
    expectations(file, properties, &about, &mut found);
    found.problems
}

/// The names that a file can say. Many nodes with the same name and a number are told once, without the number.
fn node_names(infos: &[NodeInfo]) -> Vec<&str> {
    names::short(infos.iter().map(|info| info.name.as_str()))
}

fn regions(regions: &std::collections::BTreeMap<String, Vec<String>>, infos: &[NodeInfo], found: &mut Collector<'_>) {
    for (region, names) in regions {
        for (index, name) in names.iter().enumerate() {
            if !Targets::Named(vec![name.clone()]).can_match(infos.iter()) {
                let help = help_for("nodes", name, node_names(infos));
                found.add(&["regions", region, &index.to_string()], format!("no node is called `{name}`"), help);
            }
        }
    }
    let all = || infos.iter().map(|info| info.name.as_str());
    let lists: Vec<_> = regions.iter().map(|(region, names)| (region, names::meant(names, all()))).collect();
    for (index, info) in infos.iter().enumerate() {
        let mut of = lists.iter().filter(|(_, meant)| meant[index]).map(|(region, _)| region);
        if let (Some(first), Some(second)) = (of.next(), of.next()) {
            let message = format!("`{}` is in two regions, `{first}` and `{second}`", info.name);
            found.add(&["regions", second], message, "name it in one of them");
        }
    }
}

fn links(file: &Scenario, infos: &[NodeInfo], found: &mut Collector<'_>) {
    for (index, link) in file.network.link.iter().enumerate() {
        for (end, selector) in [("from", &link.from), ("to", &link.to)] {
            let place = ["network", "link", &index.to_string(), end];
            match selector.fixed_nodes(infos) {
                Some(nodes) if !nodes.is_empty() => {}
                Some(_) => no_such_node(&place, selector, infos, found),
                None => {
                    let help = "links are named before the run begins: use names, globs, a region, or \"all\"";
                    found.add(&place, format!("a link cannot end at {}", selector.0), help);
                }
            }
        }
    }
}

fn no_such_node(place: &[&str], selector: &Selector, infos: &[NodeInfo], found: &mut Collector<'_>) {
    let written = selector.0.to_string();
    let help = match &selector.0 {
        Targets::Region(region) => {
            let regions = infos.iter().filter_map(|info| info.region.as_deref());
            let mut regions: Vec<&str> = regions.flat_map(|region| region.split('/')).collect();
            regions.sort_unstable();
            regions.dedup();
            match regions.is_empty() {
                _ if region.starts_with("zone-") || region.starts_with("machine-") => {
                    "the pattern `services` has these if [config] has enough `zones` or `machines`, a service has an instance \
                     there, and the scenario has no [regions]"
                        .into()
                }
                true => "the scenario has no [regions]".into(),
                false => help_for("regions", region, regions),
            }
        }
        _ if infos.iter().any(|info| info.lies_in(&written)) => {
            format!("`{written}` is a region: write {{ region = \"{written}\" }}")
        }
        _ => help_for("nodes", &written, node_names(infos)),
    };
    let message = match &selector.0 {
        Targets::Region(region) => format!("no node lies in a region `{region}`"),
        _ => format!("no node is called `{written}`"),
    };
    found.add(place, message, help);
}

fn expectations(file: &Scenario, properties: Option<Vec<&str>>, about: &About, found: &mut Collector<'_>) {
    for (key, names) in [("violates", &file.expect.violates), ("ignores", &file.expect.ignores)] {
        for (index, name) in names.iter().enumerate() {
            let is_meant = |property: &&str| migrate::means(about.former_properties, name, property);
            if let Some(properties) = properties.as_ref().filter(|properties| !properties.iter().any(is_meant)) {
                // A real program names properties of its own while it runs, and a test in Rust adds them.
                let is_misspelt = properties.iter().any(|known| strsim::damerau_levenshtein(name, known) == 1);
                if file.is_regression || about.runs_programs && !is_misspelt {
                    continue;
                }
                let help = help_for("properties", name, properties.iter().copied());
                found.add(&["expect", key, &index.to_string()], format!("there is no property `{name}`"), help);
            }
        }
    }
    if let Some(index) = file.expect.ignores.iter().position(|name| name == NO_PANIC.name) {
        let help = "repair the handler, or name the property in `violates` to demonstrate the panic";
        found.add(&["expect", "ignores", &index.to_string()], "a panic ends the run, so it cannot be ignored", help);
    }
    for (index, name) in file.expect.ignores.iter().enumerate().filter(|(_, name)| file.expect.violates.contains(name))
    {
        let message = format!("`{name}` is both in `violates` and in `ignores`");
        found.add(&["expect", "ignores", &index.to_string()], message, "name it in one of them");
    }
    if let Some(settle) = file.expect.settle.as_ref().filter(|settle| settle.within >= file.duration) {
        let message = format!("the core has {} to settle, but the run takes {}", settle.within, file.duration);
        found.add(&["expect", "settle", "within"], message, "run longer, or give the core less time");
    }
    if let Some(bound) = file.expect.settles_within {
        let settled = blueprint::settled(file);
        if settled.as_nanos().saturating_add(bound.as_nanos()) > file.duration.as_nanos() {
            let message = match file.fault.is_empty() {
                true => format!("the run is over at {}, before {bound} have passed", file.duration),
                false => format!(
                    "the last fault ends at {settled}, and the run is over at {}, before {bound} have passed",
                    file.duration
                ),
            };
            found.add(&["expect", "settles_within"], message, "run longer, or end the faults earlier");
        }
    }
    for (name, bound) in &file.expect.bounds {
        let Some(unit) = about.quantity(name).map(|quantity| quantity.unit()) else {
            let names = Vec::from_iter(about.quantities().map(|quantity| quantity.name()));
            let known: Vec<&str> =
                names.iter().map(String::as_str).chain(["settle", "settles_within", "violates", "ignores"]).collect();
            let message = format!("unknown expectation `{name}`");
            found.add(&["expect", name], message, help_for("names", name, known));
            continue;
        };
        let fits = match bound.limit {
            Limit::Count(_) => unit == Unit::Count,
            Limit::Time(_) => unit == Unit::Time,
            Limit::Share(_) => unit == Unit::Share,
        };
        if !fits {
            let (what, example) = match unit {
                Unit::Count => ("a count", "<= 4"),
                Unit::Time => ("a length of time", "< 40ms"),
                Unit::Share => ("a share", ">= 90%"),
            };
            found.add(
                &["expect", name],
                format!("`{bound}` is no bound for `{name}`, which is {what}"),
                format!("write such as \"{example}\""),
            );
        }
    }
}
