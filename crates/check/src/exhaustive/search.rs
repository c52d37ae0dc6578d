//! The search: rounds until no state is left, a property breaks, or the caller has had enough.

use super::bounds::{Bounds, NAMED};
use super::cycles::Graph;
use super::moves::Recent;
use super::observer::Observer;
use super::outcome::{Coverage, Ending, Explored, Options, Progress, Strategy};
use super::replay::LIVE;
use super::round::{BLOCK, Round, SHARDS};
use super::state::{self, Block, Edge, Head};
use super::subject::{Group, Subject};
use super::successors::{Rules, Worker};
use super::symmetry::Symmetry;
use super::tables::{Cache, Input, Set, Store};
use super::witness::Witness;
use crate::migrate;
use crate::{Kind, NO_PANIC, Property};
use faultlab_core::engine::ordered::OrderedMap;
use std::collections::VecDeque;
use std::sync::Mutex;

/// How many blocks a round takes: for each thread if it goes breadth-first, and in all if it goes depth-first.
const WIDE: usize = 32;
const NARROW: usize = 4;
const DEEP: usize = 8;

/// What a snapshot or the memory of the monitors is taken to need, and a transition.
const VALUE_BYTES: usize = 1_500;
const TRANSITION_BYTES: usize = 400;

/// Why a search has no result.
pub enum Refusal {
    /// This node, or else a property, treats servers differently that were said to be alike.
    NotAlike(Option<String>),
    /// No timer matches this key. These are the timers.
    NoTimer(String, Vec<String>),
}

/// Searches the states of the worlds that `subject` makes, as long as `watch` agrees.
pub fn search<'a>(
    subject: &dyn Fn() -> Box<dyn Subject + 'a>,
    bounds: &'a Bounds,
    options: &Options,
    watch: &mut dyn FnMut(&Progress) -> bool,
) -> Result<(Explored, Option<Witness>), Refusal> {
    let symmetry = Symmetry::new(bounds.names.len(), if options.reduce { &bounds.alike } else { &[] });
    let mut store = Store::new(bounds, subject(), symmetry.clone());
    let (claims, monitors) = (store.subject.claims(), store.subject.monitors(&[Group::Remembering]));
    store.memories.number(store.subject.memory(&monitors), || monitors);
    let mut groups = vec![Group::Stateless, Group::Remembering, Group::History, Group::Unknown];
    groups.retain(|group| claims.iter().any(|(claim, of)| of == group && bounds.counts(claim.name)));
    let (remembers, reduces) = (groups.contains(&Group::Remembering), options.reduce && !bounds.liveness);
    let rules = Rules {
        bounds,
        nodes: bounds.names.len(),
        memories: if remembers { symmetry.permutations.len() } else { 0 },
        order_matters: remembers || groups.contains(&Group::Unknown),
        skips_ignored: reduces,
        sleeps: reduces && options.strategy == Strategy::BreadthFirst,
    };
    let store = Mutex::new(store);
    let worker = |_| {
        let (cache, observer) = (Cache::new(&store), Observer::new(bounds, subject()));
        let (next, scratch) = Default::default();
        Worker { rules, cache, observer, symmetry: symmetry.clone(), recent: Recent::new(), next, scratch }
    };
    let mut search = Search::new(rules, (0..options.jobs.max(1)).map(worker).collect(), groups, options);
    let witness = search.run(watch)?;
    Ok((search.explored(claims, witness.is_some())?, witness))
}

struct Search<'s, 'a> {
    rules: Rules<'a>,
    options: &'s Options,
    workers: Vec<Worker<'s, 'a>>,
    groups: Vec<Group>,
    seen: Vec<Set>,
    /// The step that found each state.
    tree: Vec<Edge>,
    /// The states that were not continued yet, and their size.
    frontier: VecDeque<Block>,
    frontier_bytes: usize,
    graph: Graph,
    progress: Progress,
    too_deep: u64,
    finals: u64,
}

impl<'s, 'a> Search<'s, 'a> {
    fn new(rules: Rules<'a>, workers: Vec<Worker<'s, 'a>>, groups: Vec<Group>, options: &'s Options) -> Self {
        let (seen, (tree, frontier, graph, progress)) = (vec![Set::default(); SHARDS], Default::default());
        let (frontier_bytes, too_deep, finals) = (0, 0, 0);
        let mut search = Self {
            rules,
            options,
            workers,
            groups,
            seen,
            tree,
            frontier,
            frontier_bytes,
            graph,
            progress,
            too_deep,
            finals,
        };
        let unstarted: Vec<u32> = (0..rules.nodes as u32).chain(std::iter::repeat_n(0, rules.memories)).collect();
        let mut block = Block::default();
        block.push(Head::default(), &unstarted);
        search.add(block);
        search
    }

    fn run(&mut self, watch: &mut dyn FnMut(&Progress) -> bool) -> Result<Option<Witness>, Refusal> {
        loop {
            let broken = self.round();
            let store = self.workers[0].cache.store();
            if let Some((property, last)) = broken {
                let path = [state::path(&self.tree, last.source), vec![last]].concat();
                return Ok(Some(Witness::of(&store, property, &path, None)));
            }
            if let Some(node) = store.symmetry.broken_by {
                return Err(Refusal::NotAlike(self.rules.bounds.names.get(node).cloned()));
            }
            self.progress.bytes = self.bytes(&store) as u64;
            if self.frontier.is_empty() || store.is_full() || self.tree.len() >> 31 > 0 || !watch(&self.progress) {
                let lasso = self.rules.bounds.counts(LIVE.name).then(|| self.graph.fair_cycle(self.rules.nodes));
                return Ok(lasso.flatten().map(|(entry, cycle)| {
                    let stem = state::path(&self.tree, entry);
                    Witness::of(&store, LIVE.name, &[stem.as_slice(), &cycle].concat(), Some(stem.len()))
                }));
            }
        }
    }

    /// Continues some states. Returns the first step that broke a property.
    fn round(&mut self) -> Option<(&'static str, Edge)> {
        let all = self.frontier.len();
        // The limits are looked at between rounds, so handlers with many choices get smaller rounds.
        let cost = self.workers[0].cache.store().widest.div_ceil(8);
        // So do monitors that must see each run from its beginning.
        let wide = if self.groups.contains(&Group::Unknown) { NARROW } else { WIDE };
        let taken = match self.options.strategy {
            Strategy::BreadthFirst => 0..all.min((wide * self.workers.len()).div_ceil(cost)),
            Strategy::DepthFirst => all.saturating_sub(DEEP.div_ceil(cost))..all,
        };
        let blocks: Vec<Block> = self.frontier.drain(taken).collect();
        let most_steps = self.options.depth.map_or(u32::MAX, |depth| depth.saturating_add(self.rules.nodes as u32));
        let round = Round { tree: &self.tree, groups: &self.groups, most_steps };
        for (block, (expanded, accepted)) in blocks.iter().zip(round.run(&mut self.workers, &mut self.seen, &blocks)) {
            self.frontier_bytes -= block.bytes();
            self.progress.open -= block.len() as u64 - expanded.too_deep;
            self.progress.transitions += expanded.successors.states.len() as u64;
            self.too_deep += expanded.too_deep;
            self.finals += expanded.finals;
            self.graph.add(expanded.vertices, self.tree.len() as u32, &accepted.fingerprints);
            accepted.blocks.into_iter().for_each(|block| self.add(block));
            if accepted.broken.is_some() {
                return accepted.broken;
            }
        }
        None
    }

    /// Numbers new states. Those in which a node has yet to start do not count.
    fn add(&mut self, mut block: Block) {
        block.first = self.tree.len() as u32;
        for (head, _) in (0..block.len()).map(|place| block.get(place)) {
            self.tree.push(head.edge);
            if let Some(depth) = head.steps.checked_sub(self.rules.nodes as u32) {
                self.progress.states += 1;
                self.progress.depth = self.progress.depth.max(depth);
            }
        }
        self.progress.open += block.len() as u64;
        // Blocks would get ever smaller, so one joins the block before it if it continues its numbers and its depth.
        let fits = |last: &&mut Block| {
            let continues =
                last.first + last.len() as u32 == block.first && last.get(0).0.steps == block.get(0).0.steps;
            continues && last.len() + block.len() <= BLOCK
        };
        if let Some(last) = self.frontier.back_mut().filter(fits) {
            self.frontier_bytes -= last.bytes();
            (0..block.len()).map(|place| block.get(place)).for_each(|(head, words)| last.push(*head, words));
            self.frontier_bytes += last.bytes();
        } else {
            self.frontier_bytes += block.bytes();
            self.frontier.push_back(block);
        }
    }

    fn bytes(&self, store: &Store) -> usize {
        let values = store.locals.len() * (1 + self.workers.len()) + store.memories.values.len();
        let tables = values * VALUE_BYTES + store.transitions.len() * TRANSITION_BYTES;
        let seen: usize = self.seen.iter().map(|set| set.capacity() * (size_of::<u128>() + 1) / 7 * 8).sum();
        let caches: usize = self.workers.iter().map(|worker| worker.observer.bytes()).sum();
        tables + seen + caches + self.frontier_bytes + self.tree.capacity() * size_of::<Edge>() + self.graph.bytes
    }

    fn explored(&self, claims: Vec<(Property, Group)>, broken: bool) -> Result<Explored, Refusal> {
        let (bounds, store) = (self.rules.bounds, self.workers[0].cache.store());
        let ending = match () {
            () if broken => Ending::Violation,
            () if !self.frontier.is_empty() => Ending::Stopped,
            () if self.too_deep > 0 => Ending::Depth,
            () => Ending::Complete,
        };
        let whole_to_depth = match (self.options.strategy, ending) {
            (Strategy::BreadthFirst, Ending::Depth) => self.options.depth,
            (Strategy::BreadthFirst, Ending::Stopped) => {
                self.frontier[0].get(0).0.steps.checked_sub(self.rules.nodes as u32)
            }
            _ => None,
        };
        let timers = if broken { Vec::new() } else { timers(&store) };
        for (place, (key, _)) in bounds.named_timers.iter().enumerate().filter(|_| ending == Ending::Complete) {
            if !store.locals.iter().any(|local| local.budgets.contains(&(NAMED + place))) {
                return Err(Refusal::NoTimer(key.clone(), timers.into_iter().map(|(name, _)| name).collect()));
            }
        }
        // The search itself judges these two, in every run.
        let own = [NO_PANIC].into_iter().chain(bounds.liveness.then_some(LIVE)).map(|claim| (claim, Group::History));
        let covered = |(claim, group): (Property, Group)| (claim.clone(), self.coverage(&claim, group));
        let properties = own.chain(claims).filter(|_| !broken).map(covered).collect();
        let (progress, choices_left_out) = (self.progress, store.choices_left_out);
        Ok(Explored { ending, progress, whole_to_depth, properties, choices_left_out, timers })
    }

    fn coverage(&self, claim: &Property, group: Group) -> Coverage {
        let observers = || self.workers.iter().map(|worker| &worker.observer);
        match (claim.kind, group) {
            _ if !self.rules.bounds.counts(claim.name) => Coverage::Ignored,
            // No run of a search has a fault-free period, so these would hold vacuously.
            _ if migrate::needs_fault_free_period(claim.name) => Coverage::NotChecked,
            (Kind::Settles, _) | (_, Group::Timing) => Coverage::NotChecked,
            _ if observers().any(|observer| observer.undecided.contains(&claim.name)) => Coverage::Undecided,
            (Kind::Sometimes, _) if observers().any(|observer| observer.reached.contains(&claim.name)) => {
                Coverage::Reached
            }
            (Kind::Sometimes, _) => Coverage::NeverReached,
            (Kind::Always, Group::Unknown) => Coverage::EveryStep,
            (Kind::Always, _) | (Kind::AtEnd, Group::History) => Coverage::EveryRun,
            (Kind::AtEnd, _) if self.finals > 0 => Coverage::FinalStates,
            (Kind::AtEnd, _) => Coverage::NotChecked,
        }
    }
}

/// The names of the timers without their numbers, and whether each fired.
fn timers(store: &Store) -> Vec<(String, bool)> {
    let mut fired: OrderedMap<&str, bool> = OrderedMap::new();
    for (name, _) in store.locals.iter().flat_map(|local| &local.prospects.timers) {
        fired.insert(name, false);
    }
    for event in store.transitions.iter().filter(|step| !step.exceeds).map(|step| &step.events[0]) {
        if let Input::Timer(place) = event.input {
            fired.insert(&store.locals[event.before as usize].prospects.timers[place as usize].0, true);
        }
    }
    let mut stems: OrderedMap<String, bool> = OrderedMap::new();
    for (name, fired) in fired {
        let stem = name
            .find(char::is_numeric)
            .and_then(|digit| name[..digit].rfind(['(', '{']))
            .map_or(name, |end| name[..end].trim_end());
        *stems.entry(stem.to_owned()).or_default() |= fired;
    }
    stems.into_iter().collect()
}
