//! What a report says beyond the journal. It takes the scenario, whose plans are drawn again.

use crate::{Context, text};
use faultlab_core::engine::ordered::Sorting;
use faultlab_programs::Scenario;
use faultlab_scenario::{AnyScenario, Orders, RunOptions, WeakSetting};
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::tally::{Example, Tally};
use faultlab_search::explore::varied;
use std::collections::BTreeMap;
use std::path::Path;

/// What the plans changed, and how properties broke under them.
#[derive(Default)]
pub(crate) struct Explanation {
    /// The property that broke first most often comes first.
    pub(super) cards: Vec<Card>,
    /// The settings that plans changed, as in `config.nodes`; `None` if that is not known.
    pub(super) varied: Option<Vec<String>>,
    /// For each property that was unknown: why it was so in the first such seed, and the options of that seed.
    pub(super) doubts: BTreeMap<String, String>,
    /// The guarantees that held in all seeds although the file gives them up, each with the settings that do.
    pub(super) unpromised: Vec<(&'static str, String)>,
    /// That the scenario's profiles are models, and where they differ under the faults of the sweep.
    pub(super) profile: String,
    /// Whether its nodes are programs in simulated time, which can have the faults of processes.
    pub(super) has_processes: bool,
    /// Why a sweep of programs has met other faults than its file suggests.
    pub(super) note: Option<&'static str>,
}

/// How one property broke, in the seed with the fewest events under which it was the first.
pub(super) struct Card {
    pub(super) property: String,
    pub(super) text: String,
    /// The settings of that plan that are to blame.
    pub(super) weak: Vec<WeakSetting>,
    /// Those that are to blame only under other seeds.
    pub(super) others: Vec<OtherCause>,
    /// For real programs: under which file system it broke.
    pub(super) disk: Option<String>,
}

/// A setting that is to blame under some of the first failing seeds.
pub(super) struct OtherCause {
    pub(super) weak: WeakSetting,
    pub(super) seeds: usize,
    pub(super) tried: usize,
}

const IGNORED_TOLERATES: &str = "`tolerates` in [config] has no effect beside a [nemesis], whose own kinds are drawn";

/// Each seed takes several replays, so no more are examined once their runs have this many events.
const MOST_EVENTS: u64 = 300_000;

impl Card {
    /// The settings that are to blame under any seed that was examined.
    pub(super) fn all_weak(&self) -> impl Iterator<Item = &WeakSetting> {
        self.weak.iter().chain(self.others.iter().map(|other| &other.weak))
    }
}

impl Explanation {
    /// For a sweep whose seeds begin at `from`.
    pub(crate) fn of(
        cx: &Context,
        file: &Path,
        scenario: &dyn AnyScenario,
        (mix, orders): (Mix, Orders),
        from: u64,
        tally: &Tally,
    ) -> Self {
        let seeds = from..from + tally.verdicts().seeds;
        // A plan that stopped Faultlab could do so again when it is drawn.
        let mut varied = tally.our_fault().is_none().then(|| varied::settings(scenario, mix, orders, seeds));
        // These say how plans are found, and no plan has them.
        varied.iter_mut().for_each(|all| all.retain(|it| !matches!(&**it, "config.guided" | "config.crash_points")));
        let programs = Scenario::of(scenario);
        Self {
            note: programs.is_some_and(Scenario::ignores_tolerates).then_some(IGNORED_TOLERATES),
            cards: cards(cx, file, scenario, orders, tally),
            varied,
            doubts: doubts(scenario, orders, tally),
            unpromised: text::unpromised_by_sweep(cx, scenario, tally),
            profile: text::profiles::in_words(cx, scenario, |kind| tally.has_injected(kind)),
            has_processes: programs.is_some_and(Scenario::is_in_simulated_time),
        }
    }

    /// The card of a property that broke first under some seed.
    pub(super) fn card(&self, property: &str) -> Option<&Card> {
        self.cards.iter().find(|card| card.property == property)
    }

    /// The varied settings for people, table by table, for a sweep of so many seeds.
    pub(super) fn varied_in_words(&self, seeds: u64) -> String {
        let Some(varied) = &self.varied else { return String::new() };
        let mut parts: Vec<String> = Vec::new();
        for group in varied.chunk_by(|one, other| one.split('.').next() == other.split('.').next()) {
            let keys: Vec<&str> = group.iter().filter_map(|name| Some(name.split_once('.')?.1)).collect();
            parts.push(match group[0].split_once('.') {
                Some((table, _)) => format!("[{table}] {}", keys.join(", ")),
                None => "clocks".to_owned(),
            });
        }
        let list = if parts.is_empty() { "no setting".to_owned() } else { parts.join("; ") };
        if seeds > varied::PLANS { format!("{list} (in the first {} plans)", varied::PLANS) } else { list }
    }
}

fn cards(cx: &Context, file: &Path, scenario: &dyn AnyScenario, orders: Orders, tally: &Tally) -> Vec<Card> {
    let mut properties: Vec<_> = tally.properties().iter().collect();
    properties.order_by_key(|(_, property)| std::cmp::Reverse(property.broken_first));
    let order = orders.to_string();
    let card = |name: &str, example: &Example| {
        let plan = scenario.draw(example.class, orders, example.seed);
        let report = plan.run(&RunOptions { trace: true, ..RunOptions::default() });
        let failure = report.failures.iter().find(|failure| failure.property == name)?;
        let replay = text::replay(cx, file, &text::plan_options(example, &order));
        let weak = plan.blamed_settings(name);
        let disk = Scenario::of(&*plan).and_then(Scenario::disk).map(String::from);
        let others = other_causes(scenario, orders, name, tally.samples(name), &weak);
        Some(Card {
            property: name.to_owned(),
            text: text::card(cx, &*plan, &report, failure, &replay),
            weak,
            others,
            disk,
        })
    };
    properties.retain(|(_, property)| !property.is_bound);
    properties.into_iter().filter_map(|(name, property)| card(name, property.fewest_events.as_ref()?)).collect()
}

/// Different seeds can violate a property for different reasons, and the shortest run need not have the usual one.
fn other_causes(
    scenario: &dyn AnyScenario,
    orders: Orders,
    property: &str,
    samples: &[Example],
    known: &[WeakSetting],
) -> Vec<OtherCause> {
    // Real programs take too long.
    if Scenario::of(scenario).is_some() {
        return Vec::new();
    }
    let mut events = 0;
    let affordable = samples.iter().take_while(|sample| {
        events += sample.events;
        events <= MOST_EVENTS
    });
    let blame = |sample: &Example| scenario.draw(sample.class, orders, sample.seed).blamed_settings(property);
    let blamed = Vec::from_iter(affordable.map(blame));
    let mut others: Vec<OtherCause> = Vec::new();
    for weak in blamed.iter().flatten().filter(|weak| known.iter().all(|it| it.reason != weak.reason)) {
        match others.iter_mut().find(|other| other.weak.reason == weak.reason) {
            Some(other) => other.seeds += 1,
            None => others.push(OtherCause { weak: weak.clone(), seeds: 1, tried: blamed.len() }),
        }
    }
    others.order_by_key(|other| std::cmp::Reverse(other.seeds));
    others
}

fn doubts(scenario: &dyn AnyScenario, orders: Orders, tally: &Tally) -> BTreeMap<String, String> {
    let mut by_seed: BTreeMap<_, Vec<&String>> = BTreeMap::new();
    for name in tally.properties().keys() {
        tally.first_unknown(name).into_iter().for_each(|seed| by_seed.entry(seed).or_default().push(name));
    }
    let mut doubts = BTreeMap::new();
    for ((seed, class), names) in by_seed {
        let report = scenario.draw(class, orders, seed).run(&RunOptions::default());
        let options = format!("--seed {seed} --class {class}{}", text::order_option(&orders.to_string()));
        let doubt = |name: &String| Some((name.clone(), format!("{} ({options})", report.why_unknown(name)?)));
        doubts.extend(names.into_iter().filter_map(doubt));
    }
    doubts
}
