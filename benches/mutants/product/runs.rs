//! Runs the mutants of a pattern: `mutant-runs PATTERN CONVERSATIONS LIST RESULTS VERSION SEEDS JOBS AGAIN`.
//!
//! First the original runs under every seed, and notes at which places a mutant would have made a difference. Only under these seeds is the
//! mutant run, in ascending order, until a property breaks. All mutants are tried with a few seeds before any is tried with many. The
//! results are written after each mutant, so a run that was interrupted continues where it was.
//!
//! Results of an earlier version of the product say under which seed a mutant was found then. It counts as found; with `AGAIN` that seed is
//! tried first, and others only if it finds the mutant no longer.

mod blame;
mod conversations;

use blame::Inquiry;
use faultlab_check::{Verdict};
use faultlab_search::explore::mix::{Mix};
use faultlab_search::explore::outcome::{Outcome};
use faultlab_search::explore::{scoreboard};
use faultlab::mutation::{self, ALL, ENDLESS};
use faultlab::patterns;
use faultlab_scenario::{AnyPattern, AnyScenario, Orders};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{env, fs, panic, thread};

/// How many seeds all mutants are tried with before the next stage. Harmless ones run in the first stage only.
const STAGES: &[u64] = &[30, 300];

/// What the original did under a seed.
struct Run {
    digest: String,
    /// The *sometimes* properties that were reached.
    happened: BTreeSet<String>,
    /// Whether all properties held.
    passed: bool,
    /// How many places it passed.
    places: u64,
    /// A bit for each mutant that would have made a difference.
    noted: Vec<u64>,
}

#[derive(Clone, PartialEq)]
enum Found {
    /// Not yet.
    No,
    /// By this property, under this seed.
    By(String, u64),
}

struct Mutant {
    number: u32,
    /// File, line, column and change, separated by tabs.
    name: String,
    /// How many seeds were tried.
    tried: u64,
    /// Under how many it would have made a difference.
    reached: u64,
    /// Under how many the digest was another one.
    differs: u64,
    found: Found,
    /// The *sometimes* properties that the original reaches, and the mutant has not reached so far.
    missing: BTreeSet<String>,
    /// The seed that found it in an earlier version.
    hint: Option<u64>,
    /// Why it does no harm.
    harmless: Option<String>,
    /// Whether a conversation notices it.
    pinned: bool,
}

struct Study {
    pattern: &'static dyn AnyPattern,
    scenario: Box<dyn AnyScenario>,
    original: Vec<Run>,
    inquiry: Inquiry,
}

/// Each seed has a plan of its own. That finds more mutants than repeating the plans that have reached a rare place.
fn outcome(scenario: &dyn AnyScenario, seed: u64) -> Outcome {
    Outcome::guarded(scenario, Mix::default().class(seed), Orders::default(), seed)
}

impl Run {
    fn of(scenario: &dyn AnyScenario, seed: u64) -> Self {
        mutation::activate(ALL, u64::MAX);
        let outcome = outcome(scenario, seed);
        let (places, noted) = mutation::noted();
        // Without a mutant this is a false alarm, or a bug of the product.
        if let Some(first) = &outcome.first {
            eprintln!("the original breaks `{}` under seed {seed}: {}", first.property, first.seen);
        }
        let happened = outcome.sometimes.into_iter().filter_map(|(name, happened)| happened.then_some(name)).collect();
        Self { digest: outcome.digest, happened, passed: outcome.verdict != Verdict::Fail, places, noted }
    }

    fn reaches(&self, mutant: usize) -> bool {
        is_noted(&self.noted, mutant)
    }
}

fn is_noted(noted: &[u64], mutant: usize) -> bool {
    noted.get(mutant / 64).is_some_and(|noted| noted >> (mutant % 64) & 1 == 1)
}

impl Study {
    fn new(pattern: &str, seeds: u64, jobs: usize) -> Self {
        let pattern = *patterns::ALL.iter().find(|known| known.name() == pattern).expect("a pattern");
        let scenario = scoreboard::scenario(pattern, None).expect("a scenario");
        let runs: Vec<Mutex<Option<Run>>> = (0..seeds).map(|_| Mutex::new(None)).collect();
        share(seeds as usize, jobs, &|seed| *runs[seed].lock().unwrap() = Some(Run::of(&*scenario, seed as u64)));
        let original = runs.into_iter().map(|run| run.into_inner().unwrap().expect("each seed has run")).collect();
        Self { pattern, scenario, original, inquiry: Inquiry::checked() }
    }

    /// Tries a mutant with the seeds up to this one.
    fn attempt(&self, mutant: &mut Mutant, seeds: u64) {
        if mutant.tried == 0 {
            mutant.missing = self.original.iter().flat_map(|run| run.happened.iter().cloned()).collect();
        }
        if let Some(seed) = mutant.hint.take() {
            self.try_one(mutant, seed);
        }
        while mutant.tried < seeds && mutant.found == Found::No {
            mutant.tried += 1;
            self.try_one(mutant, mutant.tried - 1);
        }
        // A sweep does not pass if none of its runs reaches a *sometimes* property.
        if mutant.found == Found::No
            && seeds == self.original.len() as u64
            && let Some(property) = mutant.missing.pop_first()
        {
            // A sweep blames nothing for that, but a single run does. A scenario remembers its blame, so this one is new.
            let file = scoreboard::scenario(self.pattern, None).expect("a scenario");
            let places = self.original.iter().map(|run| run.places).max().unwrap_or(0);
            self.ask(mutant, &*file, &property, places, "the default file");
            mutant.found = Found::By(format!("never {property}"), seeds - 1);
        }
    }

    /// Tries a mutant with this seed.
    fn try_one(&self, mutant: &mut Mutant, seed: u64) {
        let Some(original) = self.original.get(seed as usize) else { return };
        if !original.passed || !original.reaches(mutant.number as usize) {
            return mutant.missing.retain(|property| !original.happened.contains(property));
        }
        mutant.reached += 1;
        mutation::activate(mutant.number, original.places * 20 + 1_000_000);
        let outcome = outcome(&*self.scenario, seed);
        mutant.differs += u64::from(outcome.digest != original.digest);
        mutant.missing.retain(|property| outcome.sometimes.get(property) != Some(&true));
        if let Some(first) = &outcome.first {
            let plan = self.scenario.draw(Mix::default().class(seed), Orders::default(), seed);
            self.ask(mutant, &*plan, &first.property, original.places, &format!("seed {seed}"));
        }
        if let Some(property) = noticed(&outcome) {
            mutant.found = Found::By(property, seed);
        }
    }

    /// Asks whether a setting is blamed. `places` is how many a run of the original passes.
    fn ask(&self, mutant: &Mutant, scenario: &dyn AnyScenario, property: &str, places: u64, run: &str) {
        // Blame takes several replays.
        mutation::activate(mutant.number, places * 2_000 + 1_000_000);
        self.inquiry.ask(scenario, property, &format!("{run}\t{}", mutant.name));
    }
}

/// What notices that something is wrong.
fn noticed(outcome: &Outcome) -> Option<String> {
    let said = outcome.first.as_ref().map(|first| &first.seen).or(outcome.our_fault.as_ref())?;
    Some(match &outcome.first {
        _ if said.contains(ENDLESS) => "endless".to_owned(),
        Some(first) if said.starts_with("in a continuation") => format!("lookahead {}", first.property),
        Some(first) => first.property.clone(),
        None => "panic in a property".to_owned(),
    })
}

/// Gives the numbers below `count` to threads, in ascending order.
fn share(count: usize, jobs: usize, work: &(dyn Fn(usize) + Sync)) {
    let next = AtomicUsize::new(0);
    thread::scope(|scope| {
        for _ in 0..jobs {
            scope.spawn(|| {
                loop {
                    match next.fetch_add(1, Ordering::Relaxed) {
                        number if number < count => work(number),
                        _ => break,
                    }
                }
            });
        }
    });
}

impl Mutant {
    fn result(&self) -> &'static str {
        match self.found {
            Found::By(..) => "found",
            Found::No if self.reached == 0 => "not reached",
            Found::No if self.differs == 0 => "same runs",
            Found::No if self.harmless.is_some() => "harmless",
            Found::No => "survives",
        }
    }

    fn line(&self) -> String {
        let (property, seed) = match &self.found {
            Found::By(property, seed) => (&**property, seed.to_string()),
            Found::No => (self.harmless.as_deref().unwrap_or_default(), String::new()),
        };
        let Self { name, pinned, tried, reached, differs, .. } = self;
        format!("{}\t{name}\t{property}\t{seed}\t{pinned}\t{tried}\t{reached}\t{differs}\n", self.result())
    }

    /// Takes over what an earlier run found out.
    fn read(&mut self, line: &str) {
        let fields: Vec<&str> = line.split('\t').collect();
        let [_, _, _, _, _, property, seed, _, tried, reached, differs] = fields[..] else { return };
        let number = |text: &str| text.parse().expect("a number in the results");
        (self.tried, self.reached, self.differs) = (number(tried), number(reached), number(differs));
        if !seed.is_empty() {
            self.found = Found::By(property.to_owned(), number(seed));
        }
    }
}

const HEAD: &str =
    "result\tfile\tline\tcolumn\tchange\tproperty\tseed\tconversations notice\tseeds tried\treached\tdiffers\n";

struct Results {
    path: PathBuf,
    version: String,
    again: bool,
}

impl Results {
    fn read(&self, mutants: &mut [Mutex<Mutant>]) {
        let old = fs::read_to_string(&self.path).unwrap_or_default();
        let same = old.lines().next_back().is_some_and(|last| last == self.version);
        // Lines move, so mutants of another version are told by their changes and the order in the file.
        let mut known: BTreeMap<(String, usize), &str> = BTreeMap::new();
        let mut places: Vec<(&str, u32, u32, &str)> = old.lines().filter_map(place).collect();
        places.sort_unstable();
        let mut counts = BTreeMap::new();
        for (_, _, _, line) in places {
            let change = change(line.split_once('\t').map_or("", |(_, name)| name));
            known.insert((change.clone(), count(&mut counts, change)), line);
        }
        counts.clear();
        for mutant in mutants {
            let mutant = mutant.get_mut().unwrap();
            let change = change(&mutant.name);
            let Some(line) = known.get(&(change.clone(), count(&mut counts, change))) else { continue };
            // A result without a run was taken over from an earlier version.
            if same && !(self.again && line.ends_with("\t0\t0\t0")) {
                mutant.read(line);
            } else if line.starts_with("found") {
                let mut before = Mutant {
                    name: String::new(),
                    found: Found::No,
                    missing: BTreeSet::new(),
                    harmless: None,
                    ..*mutant
                };
                before.read(line);
                match (before.found, self.again) {
                    (Found::By(_, seed), true) => mutant.hint = Some(seed),
                    (found, _) => mutant.found = found,
                }
            }
        }
    }

    /// Survivors come first.
    fn write(&self, lines: &[String]) {
        let mut text = HEAD.to_owned();
        for result in ["survives", "found", "harmless", "same runs", "not reached"] {
            lines.iter().filter(|line| line.starts_with(result)).for_each(|line| text += line);
        }
        let new = self.path.with_extension("new");
        fs::write(&new, text + &self.version + "\n")
            .and_then(|()| fs::rename(&new, &self.path))
            .expect("results are written");
    }
}

/// Where a line of the results stands: file, line, column; and the line.
fn place(line: &str) -> Option<(&str, u32, u32, &str)> {
    let fields: Vec<&str> = line.split('\t').collect();
    let [_, file, row, column, ..] = fields[..] else { return None };
    Some((file, row.parse().ok()?, column.parse().ok()?, line))
}

/// File and change of a mutant, without the place.
fn change(name: &str) -> String {
    let fields: Vec<&str> = name.split('\t').collect();
    let [file, _, _, change, ..] = fields[..] else { return String::new() };
    format!("{file}\t{change}")
}

/// How often this change came before.
fn count(counts: &mut BTreeMap<String, usize>, change: String) -> usize {
    let count = counts.entry(change).or_default();
    *count += 1;
    *count - 1
}

/// The mutants that are being tried, in a file. One that overflows the stack ends the whole program, and the next start finds it there.
struct Suspects {
    path: PathBuf,
    tried: Mutex<BTreeSet<u32>>,
}

impl Suspects {
    /// Those that an earlier start left behind.
    fn read(&self) -> Vec<u32> {
        let text = fs::read_to_string(&self.path).unwrap_or_default();
        text.lines().map(|number| number.parse().expect("a number")).collect()
    }

    /// Notes a mutant while it is tried.
    fn during(&self, number: u32, work: impl FnOnce()) {
        self.change(|tried| _ = tried.insert(number));
        work();
        self.change(|tried| _ = tried.remove(&number));
    }

    fn change(&self, change: impl FnOnce(&mut BTreeSet<u32>)) {
        let mut tried = self.tried.lock().unwrap();
        change(&mut tried);
        let text: String = tried.iter().map(|number| format!("{number}\n")).collect();
        fs::write(&self.path, text).expect("suspects are written");
    }
}

fn mutants(list: &Path) -> Vec<Mutex<Mutant>> {
    let list = fs::read_to_string(list).expect("a list of mutants");
    let read = |line: &str| {
        let (number, name) = line.split_once('\t').expect("a number and a name");
        let number = number.parse().expect("a number");
        // File, line, column, change, and perhaps why that does no harm.
        let harmless = (name.matches('\t').count() > 3).then(|| name.rsplit_once('\t')).flatten();
        let name = harmless.map_or(name, |(name, _)| name).to_owned();
        let harmless = harmless.map(|(_, reason)| reason.to_owned());
        Mutex::new(Mutant {
            number,
            name,
            tried: 0,
            reached: 0,
            differs: 0,
            found: Found::No,
            missing: BTreeSet::new(),
            hint: None,
            harmless,
            pinned: false,
        })
    };
    list.lines().map(read).collect()
}

fn main() {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let [pattern, scripts, list, results, version, seeds, jobs, again] = &arguments[..] else {
        panic!("usage: mutant-runs PATTERN CONVERSATIONS LIST RESULTS VERSION SEEDS JOBS AGAIN");
    };
    let (seeds, jobs) = (seeds.parse().expect("a number of seeds"), jobs.parse().expect("a number of jobs"));
    let results = Results { path: results.into(), version: format!("# version {version}"), again: again != "0" };
    let mut mutants = mutants(list.as_ref());
    results.read(&mut mutants);
    // A mutant may well panic; the property says so.
    panic::set_hook(Box::new(|_| {}));
    let study = Study::new(pattern, seeds, jobs);
    let suspects = Suspects { path: results.path.with_extension("now"), tried: Mutex::default() };
    let left = suspects.read();
    for mutant in &mutants {
        let mut mutant = mutant.lock().unwrap();
        match left[..] {
            [only] if only == mutant.number => {
                mutant.reached += 1;
                mutant.found = Found::By("stack overflow".into(), mutant.tried);
            }
            // Several were tried at once: each by itself.
            [_, _, ..] if left.contains(&mutant.number) => {
                suspects.during(mutant.number, || study.attempt(&mut mutant, STAGES[0]));
            }
            _ => {}
        }
    }
    let all_lines = || -> Vec<String> { mutants.iter().map(|mutant| mutant.lock().unwrap().line()).collect() };
    // A conversation may overflow the stack too, and the next start must know the mutants that did so before.
    results.write(&all_lines());
    mutation::activate(ALL, u64::MAX);
    assert!(conversations::pass(pattern, scripts), "the conversations of {pattern} fail without a mutant");
    let (places, noted) = mutation::noted();
    share(mutants.len(), jobs, &|place| {
        let mut mutant = mutants[place].lock().unwrap();
        let number = mutant.number;
        let overflows = matches!(&mutant.found, Found::By(how, _) if how == "stack overflow");
        if is_noted(&noted, number as usize) && !overflows {
            mutation::activate(number, places * 20 + 1_000_000);
            suspects.during(number, || mutant.pinned = !conversations::pass(pattern, scripts));
        }
    });
    let lines = Mutex::new(all_lines());
    for stage in STAGES.iter().copied().filter(|stage| *stage < seeds).chain([seeds]) {
        share(mutants.len(), jobs, &|place| {
            let mut mutant = mutants[place].lock().unwrap();
            let settled = stage > STAGES[0] && mutant.result() == "harmless";
            if mutant.found == Found::No && !settled && mutant.tried < stage {
                suspects.during(mutant.number, || study.attempt(&mut mutant, stage));
                let mut lines = lines.lock().unwrap();
                lines[place] = mutant.line();
                results.write(&lines);
            }
        });
        let count = |result: &str| lines.lock().unwrap().iter().filter(|line| line.starts_with(result)).count();
        let (found, survivors) = (count("found"), count("survives"));
        eprintln!("{pattern}: {found} found and {survivors} not, with {stage} seeds");
    }
    eprintln!("{pattern}: {}", study.inquiry.summary());
    results.write(&lines.lock().unwrap());
    fs::remove_file(&suspects.path).ok();
}
