//! How each service was in each slice.
//!
//! Some troubles are a service's own beyond doubt, such as a crash. Others are *symptoms*: timeouts and a full pool of workers look the
//! same in a slow service and in all that wait for it. A symptom is a service's own only if nothing that it calls explains it.

use super::{CallGraph, Kind, Numbers, USERS, network};
use faultlab_core::engine::{Share, Span};

/// From this occupied share on, an instance at which requests wait is full.
pub(super) const FULL: Share = Share::from_ppm(900_000);
/// From this busy share on, a service is the reason why its caller is full. The caller's workers limit its load, so it has no queue.
pub(super) const PRESSED: Share = Share::from_ppm(800_000);
/// From this age of its oldest message on, a queue has a backlog.
const BACKLOG: Span = Span::from_secs(1);

/// How a service was in a slice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Health {
    Healthy,
    /// Its requests failed or were slow because of another service, or of an earlier trouble.
    Affected,
    /// An instance had crashed, and did not serve again yet.
    Down,
    Paused,
    /// A partition lay between it and a caller.
    CutOff,
    /// An instance refused or reset connections, because it started or stopped.
    NotReady,
    /// Its workers or cores were all in use, and requests waited.
    Saturated,
    /// Messages piled up in this queue.
    Backlog,
    /// It answered with errors of its own.
    Failing,
    /// Its work took at least twice as long as usual, or steadily three tenths longer.
    Slow,
    /// It turned requests down, by a limit or by shedding load.
    Rejecting,
    /// The network lost or delayed its requests or answers.
    Network,
    /// It took longer than its callers wait.
    TimingOut,
    /// Its callers held requests back: by a breaker or a limit, or because they knew no instance.
    HeldBack,
    /// An instance was killed because it exceeded its memory, and did not serve again yet.
    OutOfMemory,
    /// Its callers waited for the connections of their pools.
    PoolExhausted,
    /// It closed idle connections that its callers still used.
    ClosedIdle,
    /// A partition had ended, but a connection that calls share still waited for TCP's next retransmission.
    Stalled,
}

impl Health {
    /// In a word or two.
    pub fn word(self) -> &'static str {
        match self {
            Self::Healthy => "healthy",
            Self::Affected => "affected",
            Self::Down => "down",
            Self::Paused => "paused",
            Self::CutOff => "cut off",
            Self::NotReady => "not ready",
            Self::Saturated => "saturated",
            Self::Backlog => "backlog",
            Self::Failing => "failing",
            Self::Slow => "slow",
            Self::Rejecting => "rejecting",
            Self::Network => "bad network",
            Self::TimingOut => "timing out",
            Self::HeldBack => "held back",
            Self::OutOfMemory => "out of memory",
            Self::PoolExhausted => "pool exhausted",
            Self::ClosedIdle => "closed connections",
            Self::Stalled => "stalled",
        }
    }

    /// Whether the service has a trouble of its own.
    pub fn is_trouble(self) -> bool {
        !matches!(self, Self::Healthy | Self::Affected)
    }

    /// Whether callers wait in silence, so that no latency shows the trouble before they give up.
    pub(super) fn is_silent(self) -> bool {
        matches!(self, Self::Paused | Self::CutOff | Self::Stalled)
    }

    /// Whether an instance is away: down, or silent.
    pub(super) fn is_absence(self) -> bool {
        self == Self::Down || self.is_silent()
    }

    /// Whether it makes callers wait.
    pub(super) fn delays(self) -> bool {
        self.hides_the_wait() || matches!(self, Self::Saturated | Self::Slow | Self::Network | Self::TimingOut)
    }

    /// The same with the numbers of that time: while an instance is down, the others may have too much to do, be silent, or answer too late.
    pub(super) fn holds_up(self, numbers: &Numbers) -> bool {
        let is_strained = numbers.busy >= PRESSED || is_saturated(numbers) || lacks_connections(numbers);
        match self {
            Self::Down => {
                let is_silent = numbers.paused > 0 || numbers.cut > 0 || numbers.is_stalled;
                is_strained || is_silent || numbers.errors.timeout > 0 && has_costly_timeouts(numbers)
            }
            Self::TimingOut => is_strained || has_costly_timeouts(numbers),
            _ => self.delays(),
        }
    }

    /// Whether callers wait for longer than the latency of its requests shows.
    pub(super) fn hides_the_wait(self) -> bool {
        self.is_silent() || self == Self::PoolExhausted
    }
}

/// Fills in the health of all nodes.
pub(super) fn judge(graph: &mut CallGraph) {
    for node in 0..graph.nodes.len() {
        graph.nodes[node].health = own_troubles(graph, node);
    }
    // Those who are called come first, so that the deepest service with a symptom keeps it.
    for node in (USERS + 1..graph.nodes.len()).rev() {
        graph.nodes[node].health = with_symptoms(graph, node);
    }
    network::locate(graph);
}

/// The first that applies.
fn first_of(rules: &[(Health, bool)]) -> Option<Health> {
    rules.iter().find(|(_, applies)| *applies).map(|(health, _)| *health)
}

pub(super) fn is_full(numbers: &Numbers) -> bool {
    numbers.fullest >= FULL && (numbers.mean_queue > 0 || numbers.errors.overloaded > 0)
}

/// Whether an instance is full of its own work.
pub(super) fn is_saturated(numbers: &Numbers) -> bool {
    is_full(numbers) && !numbers.mostly_waits()
}

/// Whether most of its failed requests were turned down, as by a limit.
pub(super) fn mostly_rejects(numbers: &Numbers) -> bool {
    numbers.errors.overloaded * 2 > numbers.errors.sum() && !is_full(numbers)
}

/// Whether timeouts made up a third of the callers' wait. A few are the usual tail of any service, and fill no caller.
fn has_costly_timeouts(numbers: &Numbers) -> bool {
    let timeouts = numbers.errors.timeout;
    let is_costly = numbers.p99.unwrap_or_default().times(timeouts * 3) >= numbers.waited;
    is_costly && (timeouts > 1 || timeouts * 2 >= numbers.ended())
}

/// Whether most calls waited for a connection of their pool.
pub(super) fn lacks_connections(numbers: &Numbers) -> bool {
    numbers.pool_waits * 2 > numbers.requests
}

/// Whether the instances that a crash had left were saturated in most of these slices.
pub(super) fn is_rest_saturated(slices: &[Numbers]) -> bool {
    mostly(slices, |it| it.instances > 0 && (is_saturated(it) || it.busy >= PRESSED && !lacks_connections(it)))
}

/// Whether something holds in most of these slices.
pub(super) fn mostly(slices: &[Numbers], holds: impl Fn(&Numbers) -> bool) -> bool {
    slices.iter().filter(|numbers| holds(numbers)).count() * 2 > slices.len()
}

pub(super) fn has_backlog(numbers: &Numbers) -> bool {
    numbers.oldest >= BACKLOG && numbers.mean_queue > 0
}

/// Whether work took three tenths longer than usual in this slice, and in all but one of twelve around it. Chance hardly does that.
pub(super) fn is_steadily_slow(slices: &[Numbers], slice: usize) -> bool {
    const STRETCH: usize = 12;
    let is_slow = |numbers: &Numbers| numbers.worked >= 3 && numbers.work_in_percent() >= Some(130);
    let around = &slices[slice.saturating_sub(STRETCH - 1)..slices.len().min(slice + STRETCH)];
    is_slow(&slices[slice]) && around.windows(STRETCH).any(|all| all.iter().filter(|it| !is_slow(it)).count() <= 1)
}

/// The troubles that no other service can explain.
fn own_troubles(graph: &CallGraph, node: usize) -> Vec<Health> {
    let service = &graph.nodes[node];
    if node == USERS {
        let health = |slice: &Numbers| if slice.errors.sum() > 0 { Health::Affected } else { Health::Healthy };
        return service.slices.iter().map(health).collect();
    }
    let callers: Vec<usize> = graph.calls.iter().filter(|call| call.to == node).map(|call| call.from).collect();
    let usual_work = service.total.usual_work.as_nanos().checked_div(service.total.worked).map(Span::from_nanos);
    let mut all: Vec<Health> = Vec::new();
    for (slice, numbers) in service.slices.iter().enumerate() {
        let errors = &numbers.errors;
        // A breaker further up may keep all calls away, and the service is still missing then.
        let is_missed = errors.timeout + numbers.held_back > 0 || all.last() == Some(&Health::NotReady);
        let is_missing = numbers.instances == 0 && is_missed;
        let is_unready = errors.refused + errors.reset > numbers.closed_idle || is_missing;
        // The last refusals of a crashed instance arrive after it has started.
        let is_starting = all.last() == Some(&Health::Down) && is_unready;
        let was_killed = all.last() == Some(&Health::OutOfMemory) && is_unready;
        let fills = |caller: &usize| {
            let above = &graph.nodes[*caller].slices[slice];
            let called = graph.calls.iter().filter(|call| call.from == *caller);
            // The caller's workers may mostly wait for another service.
            let longest = called.map(|call| graph.nodes[call.to].slices[slice].waited).max();
            (is_full(above) || has_backlog(above)) && Some(numbers.waited.times(4)) >= longest
        };
        let is_pressed = numbers.busy >= PRESSED && callers.iter().any(fills);
        // At first no slow request is done, and the work only piles up.
        let requests = numbers.requests.max(numbers.worked) + 2;
        let piles_up =
            usual_work.is_some_and(|usual| numbers.work > usual.times(3 * requests).max(numbers.usual_work.times(3)));
        let trouble = first_of(&[
            (Health::Down, numbers.down > 0 || is_starting),
            (Health::OutOfMemory, numbers.oom_kills > 0 || was_killed),
            (Health::Paused, numbers.paused > 0),
            (Health::CutOff, numbers.cut > 0),
            (Health::Stalled, numbers.is_stalled),
            (Health::NotReady, is_unready),
            (Health::Backlog, has_backlog(numbers)),
            // Retries may saturate a service that fails, and more workers would not help it.
            (Health::Failing, numbers.own_errors > 5 && numbers.own_errors * 10 > numbers.ended() * 9),
            (Health::Saturated, is_saturated(numbers) || is_pressed),
            // A few errors must not hide a symptom, so they come after those.
            (Health::Failing, numbers.own_errors * 20 > numbers.ended()),
            (Health::Rejecting, numbers.limited * 2 > errors.sum()),
            (Health::Slow, numbers.slowdown().is_some() || piles_up || is_steadily_slow(&service.slices, slice)),
            (Health::ClosedIdle, numbers.closed_idle > 0),
        ]);
        all.push(trouble.unwrap_or(Health::Healthy));
    }
    all
}

/// Whether a service makes its callers wait: by its own trouble, or because that of another has filled it.
fn passes_on_delay(health: Health, numbers: &Numbers) -> bool {
    health.holds_up(numbers) || health == Health::Affected && is_full(numbers)
}

/// The health of a service with its symptoms, each as its own or as that of a victim.
fn with_symptoms(graph: &CallGraph, node: usize) -> Vec<Health> {
    let service = &graph.nodes[node];
    let mut below = awaited(graph, node);
    let has_calls = !below.is_empty();
    below.retain(|other| {
        let other = &graph.nodes[*other];
        other
            .health
            .iter()
            .zip(&other.slices)
            .any(|(health, numbers)| health.delays() || passes_on_delay(*health, numbers) || !numbers.backoff.is_zero())
    });
    let slow_network = network::Threshold::of(service);
    let callers: Vec<_> =
        graph.calls.iter().filter(|call| call.to == node).map(|call| &graph.nodes[call.from]).collect();
    let queues: Vec<_> = callers.iter().filter(|caller| caller.kind == Kind::Queue).collect();
    let mut all = service.health.clone();
    // A victim stays one until it has worked off what piled up.
    let mut is_victim = false;
    for (slice, numbers) in service.slices.iter().enumerate() {
        if all[slice].is_trouble() {
            is_victim = false;
            continue;
        }
        let symptom = first_of(&[
            (Health::Network, slow_network.is_far_exceeded(numbers)),
            (Health::Saturated, is_full(numbers)),
            // What waits for a consumer waits in its queue.
            (
                Health::Saturated,
                numbers.occupied >= FULL && queues.iter().any(|queue| has_backlog(&queue.slices[slice])),
            ),
            (Health::Rejecting, numbers.errors.overloaded > 0),
            (Health::Network, numbers.lost * 2 > numbers.errors.timeout),
            (Health::TimingOut, numbers.errors.timeout > 0),
            (Health::PoolExhausted, lacks_connections(numbers)),
            (Health::Network, slow_network.is_exceeded(numbers)),
        ]);
        // What ends now began up to one latency ago.
        let latency = numbers.p99.unwrap_or(Span::ZERO);
        let earliest = slice.saturating_sub(graph.slices_in(latency) + 1);
        let is_blocked = numbers.mostly_waits();
        let explains = |other: &usize| {
            let other = &graph.nodes[*other];
            (earliest..(slice + 3).min(graph.slices())).any(|slice| {
                let numbers = &other.slices[slice];
                let is_slow_enough = numbers.p99.is_none_or(|p99| p99.times(4) >= latency)
                    || lacks_connections(numbers)
                    || is_blocked && other.health[slice] == Health::Network && network::is_main_wait(numbers);
                let health = other.health[slice];
                let times_out_too = health == Health::TimingOut && symptom == Some(health);
                health.hides_the_wait()
                    || numbers.is_backoff_in(latency)
                    || (times_out_too || passes_on_delay(health, numbers)) && is_slow_enough
            })
        };
        let can_be_passed_on = symptom.is_some_and(|symptom| symptom != Health::Network);
        is_victim = can_be_passed_on && (is_victim || below.iter().any(explains));
        let is_aftermath = service.health[earliest..slice].iter().any(|own| own.delays() || *own == Health::Down);
        let was_affected = slice > 0 && all[slice - 1] == Health::Affected;
        // A caller that has spent its deadline elsewhere leaves too little of it for even a quick answer.
        let was_asked_late = numbers.out_of_time * 2 > numbers.errors.timeout
            && callers.iter().any(|caller| caller.slices[slice].p99 > Some(latency.times(4)));
        all[slice] = match symptom {
            Some(Health::TimingOut | Health::Network) if was_asked_late => Health::Affected,
            Some(_) if is_victim && !is_aftermath && slow_network.is_exceeded_by_all(numbers) => Health::Network,
            Some(_) if is_victim || is_aftermath => Health::Affected,
            Some(symptom) => symptom,
            None if numbers.own_errors > 0 => Health::Failing,
            None if numbers.errors.sum() > 0 => Health::Affected,
            None if numbers.held_back > 0 && was_affected && has_calls => Health::Affected,
            None if numbers.held_back > 0 => Health::HeldBack,
            None => Health::Healthy,
        };
    }
    all
}

/// The services that a node waits for, directly or through others.
pub(super) fn awaited(graph: &CallGraph, node: usize) -> Vec<usize> {
    let mut is_seen = vec![false; graph.nodes.len()];
    is_seen[node] = true;
    let mut open = vec![node];
    let mut found = Vec::new();
    while let Some(caller) = open.pop() {
        if graph.nodes[caller].kind == Kind::Queue {
            continue;
        }
        let first = graph.calls.partition_point(|call| call.from < caller);
        for call in graph.calls[first..].iter().take_while(|call| call.from == caller) {
            if !std::mem::replace(&mut is_seen[call.to], true) {
                open.push(call.to);
                found.push(call.to);
            }
        }
    }
    found
}
