//! What must be true of any answer about any architecture.
//!
//! `ARCHITECTURES=1000..3000 cargo test --release --test library architectures -- --include-ignored`
//! tries other numbers, and more of them.
#![cfg(all(feature = "ops", feature = "services"))]

mod chance;
mod draw;
mod mechanisms;

use draw::{Architecture, Pace, name};
use faultlab::ops::impact::{Fault, Ranking, Row, Scope};
use faultlab::ops::{self, Control, Limits, Loaded, Source};
use faultlab::patterns;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::End;
use faultlab_report::graph::Effect;
use faultlab_scenario::{RunOptions, RunReport};

/// Rare kinds of systems: few requests with a late one among them, a slow service behind a long queue, two at their limit, two
/// with a rollout while a service is slow, two whose numbers suggest a wrong bottleneck, retries of an optional call, a cure
/// under which the system breaks down only after minutes, and a pile that a release hides. Then two with two limits at once, a cure
/// under which the system breaks down for a while, and two in which a sidecar's retries hide the cause. In two, a partition cuts off a
/// service and the one behind it. In the next, it meets only answers. Then two services fill up because they wait for a third.
/// The next needs a warm-up. Then a pool runs out because its calls wait for a service that needs relief too. Then
/// the batch job of a service that is cut off meets the partition more often than users do. Then a relief holds under one seed by
/// chance. The last has an autoscaler that keeps more instances than the mean load needs.
const ONCE_WRONG: [u64; 25] = [
    10_361, 10_803, 1_500, 10_849, 3_969, 4_184, 398, 494, 5_464, 28_092, 31_646, 40_868, 41_877, 41_526, 41_368,
    41_711, 71_319, 71_809, 91_293, 200_138, 0, 301_068, 301_082, 300_304, 310_031,
];

/// A law holds, or says what was found.
type Outcome = Result<(), String>;

macro_rules! law {
    ($holds:expr, $($found:tt)+) => {
        let holds: bool = $holds;
        if !holds {
            return Err(format!($($found)+));
        }
    };
}

fn load(text: &str) -> Result<Loaded, String> {
    ops::load(patterns::ALL, Source::new("s.toml", text), &Limits::default()).map_err(|error| error.to_string())
}

fn control() -> Control<'static> {
    let mut limits = Limits::default();
    limits.threads = 1;
    Control::default().with_limits(limits)
}

/// A run that ends without a panic, and counts each request once.
fn run(text: &str) -> Result<RunReport, String> {
    let run = load(text)?.scenario().run_with_graph(&RunOptions::default());
    let stats = &run.stats;
    law!(run.end == End::Finished, "the run ends with {:?}", run.end);
    let users = &run.graph().ok_or("there is no call graph")?.users().total;
    let seen = [users.requests, users.ok, users.errors.sum()];
    law!(seen == [stats.invoked, stats.ok, stats.failed + stats.unknown], "the graph counts {seen:?} of {stats:?}");
    law!(stats.stuck() <= stats.open(), "{} of {} open requests are stuck", stats.stuck(), stats.open());
    Ok(run)
}

fn failures(run: &RunReport) -> u64 {
    run.stats.failed + run.stats.unknown
}

fn a_named_cause_is_one_without_which_the_failures_go_away(architecture: &Architecture) -> Outcome {
    let faulty = run(&architecture.text())?;
    let healthy = run(&architecture.without_fault().text())?;
    let (failed, usual) = (failures(&faulty), failures(&healthy));
    // A system that is overloaded anyway has many causes, and without one it has the next.
    let piles_up = healthy.stats.remarks().iter().any(|it| it.about == "Backlog");
    if failed < 3 * usual + 10 || piles_up {
        return Ok(());
    }
    let graph = faulty.graph().expect("`run` has checked it");
    let index = |cause: usize| draw::index(&graph.nodes[cause].name);
    let texts: Vec<&str> = graph.causes.iter().map(|cause| &*cause.text).collect();
    for cause in graph.causes.iter().filter(|cause| index(cause.service) == Some(architecture.fault.0)) {
        law!(!cause.text.contains("no request of users failed"), "{failed} requests fail, but: {}", cause.text);
    }
    let blamed = graph.causes.iter().filter(|cause| cause.effect >= Effect::Slowed);
    let blamed: Vec<usize> = blamed.filter_map(|cause| index(cause.service)).collect();
    law!(!texts.is_empty(), "{failed} requests fail, and no cause is named");
    // Without the fault itself they go away, as `usual` has shown.
    if !blamed.is_empty() && !blamed.contains(&architecture.fault.0) {
        let left = failures(&run(&architecture.with_perfect(&blamed).text())?);
        law!(left <= usual + failed / 2, "{left} of {failed} failures remain without these causes: {texts:?}");
    }
    Ok(())
}

/// The oracle is the file with one fault or both deleted.
fn of_two_faults_the_harmful_one_comes_first(architecture: &Architecture) -> Outcome {
    let (struck, second) = architecture.second_fault();
    let healthy = architecture.without_fault().text();
    let failed = |text: &str| run(text).map(|run| run.stats.unsuccessful());
    let usual = failed(&healthy)?;
    let mut alone = [(failed(&architecture.text())?, architecture.fault.0), (failed(&(healthy + &second))?, struck)];
    alone.sort_unstable();
    let [(least, harmless), (most, harmful)] = alone;

    let both = ops::run(&load(&(architecture.text() + &second))?, &ops::run::Options::default(), &mut control());
    let both = both.map_err(|error| error.to_string())?;
    let graph = both.graph().ok_or("there is no call graph")?;
    let together = both.stats.unsuccessful();
    if harmless == harmful || least > usual || most < 4 * usual + 20 || most.abs_diff(together) * 10 > most {
        return Ok(());
    }
    let controls = graph.controls.as_ref().ok_or(format!("no control runs with {second}"))?;
    let is_true =
        controls.without_faults == usual && controls.faults.iter().all(|it| [least, most].contains(&it.alone));
    law!(is_true, "{usual}, {least} and {most} fail, but: {} {second}", controls.text());
    let first = graph.causes.first().ok_or(format!("no cause is named with {second}"))?;
    law!(graph.nodes[first.service].name == name(harmful), "{} {} {second}", first.text, controls.text());
    Ok(())
}

fn capacity(architecture: &Architecture) -> Result<ops::capacity::Capacity, String> {
    let mut options = ops::capacity::Options::default();
    options.seeds = 1;
    ops::capacity(&load(&architecture.text())?, &options, &mut control()).map_err(|error| error.to_string())
}

/// Two services may have the same limit, so relief of the named one need not help. Then that of no other may help much.
fn the_named_bottleneck_is_the_one_to_relieve(architecture: &Architecture) -> Outcome {
    let found = capacity(&architecture.steady(10))?.healthy;
    let Some(trial) = found.median().and(found.failing()) else { return Ok(()) };
    let named = &trial.bottleneck().ok_or("no bottleneck is named")?.name;
    let bears = |relieved: &[usize], percent: u64| -> Result<bool, String> {
        let rate = (trial.value * percent).div_ceil(100_000);
        let stats = run(&architecture.steady(rate).with_perfect(relieved).text())?.stats;
        Ok(stats.success_rate() >= Some(Share::from_ppm(980_000))
            && stats.remarks().iter().all(|it| it.about != "Backlog"))
    };
    if bears(draw::index(named).as_slice(), 100)? {
        return Ok(());
    }
    for other in (0..architecture.services.len()).filter(|other| name(*other) != named) {
        law!(
            !bears(&[other], 130)?,
            "{named} is named at {}/s, but only {} is worth relief",
            trial.value / 1_000,
            name(other)
        );
    }
    Ok(())
}

fn capacity_does_not_exceed_the_bottleneck_law(architecture: &Architecture) -> Outcome {
    let found = capacity(&architecture.without_fault())?;
    let is_unbounded = matches!(found.healthy.edge(), Some(ops::capacity::Edge::Always(_)));
    law!(!is_unbounded, "the capacity has no limit");
    let limit = found.healthy.median().map_or(0.0, |(millihertz, _)| millihertz as f64 / 1e3);
    // A run has only 20 s. Its arrivals and its times of work may each be lighter than their means, by chance.
    let law = architecture.bottleneck();
    let slack = 1.02 + 4.0 * libm::sqrt(2.0 / (20.0 * law));
    law!(limit <= law * slack, "the capacity is {limit}/s, and the bottleneck law allows {law}/s");
    Ok(())
}

/// The ranking; none if the system fails by itself, or is too slow for so short a fault.
fn impact(text: &str, cures: usize) -> Result<Option<Ranking>, String> {
    let mut options = ops::impact::Options::default();
    options.lasts = Some(Span::from_secs(5));
    options.cures = cures;
    match ops::impact(&load(text)?, &options, &mut control()) {
        Err(error) if ["without any fault", "a fault of 5s"].iter().any(|end| error.message().ends_with(end)) => {
            Ok(None)
        }
        result => result.map(Some).map_err(|error| error.to_string()),
    }
}

/// The row of a service's first instance, whose name depends on how many there may be.
fn first_instance<'r>(ranking: &'r Ranking, service: &str) -> Option<&'r Row> {
    let rows = ranking.rows.iter().filter(|row| matches!(row.target.scope, Scope::Instance { .. }));
    rows.into_iter().find(|row| row.target.name.trim_end_matches("-1") == service)
}

fn impact_counts_what_a_run_shows_and_its_cures_keep_their_word(architecture: &Architecture) -> Outcome {
    let text = architecture.text();
    let Some(ranking) = impact(&text, 1)? else { return Ok(()) };
    for (index, demand) in architecture.demands().into_iter().enumerate() {
        let service = name(index);
        let first = first_instance(&ranking, service).ok_or(format!("{service} has no row"))?;
        let is_alone = architecture.services[index].instances + architecture.services[index].further == 1;
        law!(first.is_single_point() || !(is_alone && demand.is_always_needed), "{service} is no single point");
        let whole = ranking.rows.iter().find(|row| row.target.name == service).unwrap_or(first);
        let (_, loss) = whole.faults().find(|(fault, _)| *fault == Fault::Errors).expect("rows have all faults");
        let most = loss.parts.iter().map(|part| part.share).fold(loss.of_all, Share::max).as_ppm();
        // A request that needs it can only succeed by outlasting the fault, in a queue or between its retries.
        let least = if loss.p99 > Some(Span::from_secs(2)) { 1 } else { 600_000 };
        // Among ten requests, a few failures may be chance. The ranking must then say that it cannot tell.
        let is_hidden = most == 0 && ranking.resolution >= Share::from_ppm(400_000);
        law!(
            !demand.is_always_needed || most >= least || is_hidden,
            "all need {service}, but its errors cost {loss:?}"
        );
        let is_harmless = !demand.is_ever_needed && !architecture.repeats_work();
        law!(!is_harmless || loss.of_all.as_ppm() <= 200_000, "none needs {service}, but its errors cost {loss:?}");
    }
    for row in ranking.rows.iter().chain(&ranking.events).filter(|row| row.worst().1.is_harmful()).take(3) {
        let (fault, loss) = row.worst();
        let stats = run(&ranking.worst_case(row).map_err(|error| error.to_string())?.text(&[]))?.stats;
        // Each request is lost at most once, and only if it did not succeed in time.
        let successes = stats.series.bins().iter().flat_map(|bin| bin.latency.buckets());
        let in_time = successes.filter(|(latency, _)| *latency <= ranking.late_after);
        let bad = stats.invoked - in_time.map(|(_, count)| count).sum::<u64>();
        // Clients that wait also lose the requests that they did not get to make.
        law!(
            loss.late <= loss.lost && (loss.lost <= bad || architecture.pace == Pace::Closed),
            "{} {}: {loss:?}, but {bad} were bad",
            row.target.name,
            fault.verb()
        );
    }
    let instances = ranking.rows.iter().filter(|row| matches!(row.target.scope, Scope::Instance { .. }));
    for (row, tried) in instances.filter_map(|row| Some((row, row.helpful().next()?))) {
        let cured = impact(&format!("{text}{}", tried.cure.pasted()), 0)?.ok_or("the cured system fails by itself")?;
        let own = cured.rows.iter().find(|own| own.target.name == row.target.name && !own.target.is_service());
        let own = own.or_else(|| first_instance(&cured, &row.target.name)).ok_or("the cured row is gone")?;
        let (_, loss) = own.faults().find(|(fault, _)| *fault == row.worst().0).expect("rows have all faults");
        // The cured system has a healthy run of its own, with which the same failure is compared.
        let slack = 50_000 + ranking.resolution.max(cured.resolution).as_ppm();
        let is_kept = loss.share().as_ppm() <= tried.loss.share().as_ppm() + slack
            && loss.is_lasting() <= tried.loss.is_lasting();
        law!(is_kept, "for {}, {} promised {:?} and gives {loss:?}", row.target.name, tried.cure.name, tried.loss);
    }
    Ok(())
}

#[expect(clippy::disallowed_methods, reason = "the variable only chooses which cases are tried")]
fn numbers() -> Vec<u64> {
    let Ok(range) = std::env::var("ARCHITECTURES") else { return (1..12).chain(ONCE_WRONG).collect() };
    let (first, end) = range.split_once("..").expect("ARCHITECTURES is a range such as 1000..3000");
    (first.parse().unwrap()..end.parse().unwrap()).collect()
}

fn holds_for_all(law: fn(&Architecture) -> Outcome) {
    holds_for(&numbers(), law);
}

/// A ranking or a capacity takes hundreds of runs, so the quick tests try only so many architectures.
const QUICK: usize = 3;

fn first_and_further() -> (Vec<u64>, Vec<u64>) {
    let mut first = numbers();
    let further = first.split_off(QUICK.min(first.len()));
    (first, further)
}

fn holds_for(numbers: &[u64], law: fn(&Architecture) -> Outcome) {
    let check = |number| {
        let architecture = Architecture::draw(number);
        law(&architecture).err().map(|found| format!("# {number}: {found}\n{}", architecture.text()))
    };
    let broken: Vec<String> = numbers.iter().copied().filter_map(check).collect();
    assert!(broken.is_empty(), "{} architectures break the law:\n{}", broken.len(), broken.join("\n"));
}

#[test]
fn of_causes() {
    holds_for_all(a_named_cause_is_one_without_which_the_failures_go_away);
}

/// Its numbers alone blame a pool that was short before the fault began.
#[test]
fn a_run_checks_its_causes_by_default() {
    let architecture = Architecture::draw(300_739);
    let run = ops::run(&load(&architecture.text()).unwrap(), &ops::run::Options::default(), &mut control()).unwrap();
    let graph = run.graph().unwrap();
    assert_eq!(graph.nodes[graph.causes[0].service].name, name(architecture.fault.0));
}

#[test]
fn of_two_faults() {
    holds_for_all(of_two_faults_the_harmful_one_comes_first);
}

#[test]
fn of_capacity() {
    holds_for(&first_and_further().0, capacity_does_not_exceed_the_bottleneck_law);
}

#[test]
#[ignore = "long"]
fn of_capacity_in_further_architectures() {
    holds_for(&first_and_further().1, capacity_does_not_exceed_the_bottleneck_law);
}

#[test]
#[ignore = "long"]
fn of_bottlenecks() {
    holds_for_all(the_named_bottleneck_is_the_one_to_relieve);
}

#[test]
fn of_impact() {
    holds_for(&first_and_further().0, impact_counts_what_a_run_shows_and_its_cures_keep_their_word);
}

#[test]
#[ignore = "long"]
fn of_impact_in_further_architectures() {
    holds_for(&first_and_further().1, impact_counts_what_a_run_shows_and_its_cures_keep_their_word);
}
