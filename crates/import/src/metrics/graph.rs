//! From the edges of metrics to services.

use super::parties::{self, AreApart, Named, Party};
use super::work::{MANY_CALLS, doubts, make_up_for_errors, work};
use super::{CALLED, CALLER, CLIENTS, Edge, MESHED, Metrics};
use crate::declared::is_gateway;
use crate::graph::{Call, Graph, Pace, Rejections, Service, Target};
use crate::names::{distinct, valid};
use crate::numbers::{count, listing};
use crate::{Recorded, Refusal, cycles};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

/// How long a message travels. The recorded times include the network.
const HOP: Span = Span::from_micros(1);

/// From this share on, failed requests change how much load reaches the services behind.
pub(super) const FREQUENT: f64 = 0.03;

const RETRIED: &str = "It got more requests than its callers sent, probably their sidecars' retries. It has only the errors that callers saw.";

const MIXED: &str = "It answers requests and consumes messages, and here both take the same time and make the same calls. \
    So its callers may seem to need what only its consumer does. Traces tell them apart.";

/// What both ends report, by the names of the caller and the called service.
type ByEnds = OrderedMap<[String; 2], [Edge; 2]>;

/// Rates and counts become whole numbers in thousandths.
pub(super) fn whole(number: f64) -> u64 {
    (number * 1e3).clamp(1.0, 1e18) as u64
}

impl Edge {
    fn add(&mut self, other: &Self) {
        self.calls += other.calls;
        self.failed += other.failed;
        self.rejected += other.rejected;
        self.is_queued |= other.is_queued;
        self.through = self.through.take().or_else(|| other.through.clone());
        other.buckets.iter().for_each(|(bound, calls)| *self.buckets.entry(*bound).or_default() += calls);
    }

    /// Takes out of the requests of a service those that its own rate limit has rejected, while clients made this number.
    fn take_rejections(&mut self, made: &[(usize, &Self)], asked: f64) -> Option<Rejections> {
        // It may only pass on the answers to its calls.
        let own = self.rejected - made.iter().map(|(_, calls)| calls.rejected).sum::<f64>();
        if own <= FREQUENT * self.rejected {
            return None;
        }
        let rejections = Rejections::of_limit(self.calls / asked, own / self.calls)?;
        self.calls -= own;
        self.failed -= own;
        Some(rejections)
    }

    pub(super) fn failing(&self) -> f64 {
        if self.calls > 0.0 { (self.failed / self.calls).min(1.0) } else { 0.0 }
    }

    /// How long calls took on average, with those of a bucket in its middle. Those above the greatest bound count as that.
    pub(super) fn mean(&self) -> f64 {
        let mut sum = 0.0;
        let mut lower = 0.0;
        let mut below = 0.0;
        for (bound, calls) in &self.buckets {
            let upper = if *bound == u64::MAX { lower } else { *bound as f64 };
            sum += (calls - below).max(0.0) * (lower + upper) / 2.0;
            lower = upper;
            below = calls.max(below);
        }
        sum / below
    }

    /// Whether more than this part of the calls took longer than the greatest bound.
    pub(super) fn outlasts_buckets(&self, part: f64) -> bool {
        let mut counts = self.buckets.values().rev();
        counts.next().zip(counts.next()).is_some_and(|(all, bounded)| *bounded < (1.0 - part) * all)
    }

    /// The time within which this part of the calls ended, in nanoseconds. Within a bucket, calls are taken to be spread evenly.
    pub(super) fn quantile(&self, part: f64) -> Option<f64> {
        if self.buckets.len() < 2 || !self.buckets.contains_key(&u64::MAX) {
            return None;
        }
        // Each bucket is extrapolated by itself, so it may seem to hold less than a lower one. The greater number counts.
        let rank = self.buckets.values().copied().reduce(f64::max).filter(|all| *all > 0.0)? * part;
        let mut lower = 0.0;
        let mut below = 0.0;
        for (bound, calls) in &self.buckets {
            if *calls >= rank {
                let upper = if *bound == u64::MAX { lower } else { *bound as f64 };
                return Some(lower + (upper - lower) * (rank - below) / (calls - below));
            }
            lower = *bound as f64;
            below = calls.max(below);
        }
        None
    }
}

/// Whether the caller's end has all calls. It has only the last attempt of each, and the other end has the earlier ones too.
fn is_whole([caller, called]: &[Edge; 2]) -> bool {
    caller.calls > 0.0 && called.calls - called.failed <= (1.0 + FREQUENT) * caller.calls
}

/// One edge from what both ends report. The caller also counts calls that never arrived; the times of the called one lack the network.
fn joined(ends @ [caller, called]: &[Edge; 2]) -> Edge {
    let counted = if is_whole(ends) { caller } else { called };
    let timed = if called.buckets.is_empty() { caller } else { called };
    Edge { buckets: timed.buckets.clone(), ..counted.clone() }
}

impl Metrics {
    /// The services of all parties, and the edges between those: first of calls, then of messages.
    fn named(&self, are_apart: AreApart) -> (OrderedMap<String, Named>, [ByEnds; 2]) {
        let mut calls: OrderedMap<&Party, f64> = OrderedMap::new();
        for ((from, to), ends) in self.edges.iter().chain(&self.messages) {
            for party in [from, to] {
                *calls.entry(party).or_default() += ends[0].calls.max(ends[1].calls);
            }
        }
        let hosts = self
            .edges
            .iter()
            .flat_map(|((_, to), ends)| ends.iter().filter_map(move |end| Some((to, end.through.as_deref()?))));
        let names = parties::name(&calls, &Vec::from_iter(hosts), are_apart);
        let edges = [&self.edges, &self.messages].map(|of_parties| {
            let mut edges: ByEnds = OrderedMap::new();
            for ((from, to), ends) in of_parties {
                let sums = edges.entry([from, to].map(|party| names[party].name.clone())).or_default();
                sums.iter_mut().zip(ends).for_each(|(sum, end)| sum.add(end));
            }
            edges
        });
        let mut services: OrderedMap<String, (Named, OrderedSet<&String>)> = OrderedMap::new();
        for (party, named) in names {
            let (_, pods) = services.entry(named.name.clone()).or_insert((named, OrderedSet::new()));
            pods.extend(self.pods.get(party).into_iter().flatten());
        }
        let named = |(name, (named, pods)): (String, (Named, OrderedSet<_>))| {
            (name, Named { pods: pods.len() as u64, ..named })
        };
        (services.into_iter().map(named).collect(), edges)
    }

    pub(crate) fn graph(mut self, are_apart: AreApart) -> Result<Graph, Refusal> {
        self.add_all()?;
        let (named, [by_ends, messages]) = self.named(are_apart);
        let is_retried =
            |ends: &[Edge; 2]| is_whole(ends) && ends[CALLED].calls > (1.0 + FREQUENT) * ends[CALLER].calls;
        let retried: OrderedSet<&str> =
            by_ends.iter().filter(|(_, ends)| is_retried(ends)).map(|([_, to], _)| &**to).collect();
        let edges = by_ends.iter().chain(&messages).map(|([from, to], ends)| (&**from, &**to, joined(ends)));
        let mut edges: Vec<(&str, &str, Edge)> = edges.filter(|(.., edge)| edge.calls > 0.0).collect();
        drop_scrapes_of_gateways(&mut edges);
        let unexplained = add_unknown_callers(&mut edges, &by_ends);
        let streams = drop_streams(&mut edges);
        if edges.is_empty() {
            return Err(Refusal::whole(
                "the series count no request",
                "query the counter of requests too, for a time with traffic",
            ));
        }
        let names: OrderedSet<&str> =
            edges.iter().flat_map(|(from, to, _)| [*from, *to]).filter(|name| *name != CLIENTS).collect();
        let places: OrderedMap<&str, usize> = names.iter().enumerate().map(|(place, name)| (*name, place)).collect();
        let cut = cut_cycles(&mut edges, &places);
        // All requests that each service gets, and the calls that it makes.
        let mut received = vec![Edge::default(); names.len()];
        let mut made: Vec<Vec<(usize, &Edge)>> = vec![Vec::new(); names.len()];
        let mut asked = Edge::default();
        let mut graph = Graph {
            hop: Some(HOP),
            counts_attempts: self.counts_attempts,
            lacks_cycles: !cut.is_empty(),
            ..Graph::default()
        };
        for (from, to, edge) in &edges {
            received[places[to]].add(edge);
            if *from == CLIENTS {
                asked.add(edge);
                *graph.asked.entry(Target::service(places[to])).or_default() += whole(edge.calls);
            } else {
                made[places[from]].push((places[to], edge));
            }
        }
        let all_names: Vec<&str> = names.iter().copied().collect();
        // If no series has the requests to a service, each of them is taken to make its most frequent call once. One to a
        // gateway makes one of its calls.
        let mut uncalled = Vec::new();
        let is_source = |(place, requests): &(usize, &mut Edge)| requests.calls == 0.0 && !made[*place].is_empty();
        for (place, requests) in received.iter_mut().enumerate().filter(is_source) {
            let calls = made[place].iter().map(|(_, edge)| edge.calls);
            requests.calls = if is_gateway(all_names[place]) { calls.sum() } else { calls.fold(0.0, f64::max) };
            requests.is_guessed = true;
            asked.calls += requests.calls;
            graph.asked.insert(Target::service(place), whole(requests.calls));
            uncalled.push(all_names[place]);
        }
        let ways: OrderedSet<(&str, bool)> = edges.iter().map(|(_, to, edge)| (*to, edge.is_queued)).collect();
        let written = distinct(names.iter().map(|name| valid(name, "service")));
        for (place, (known_as, name)) in names.iter().zip(written).enumerate() {
            // A request ends with its first failed call. The order is not recorded, so those that often fail come last.
            made[place].order_by_key(|(_, edge)| edge.failing() > FREQUENT);
            let rejections = received[place].take_rejections(&made[place], asked.calls);
            let mut work = work(&received[place], &made[place], is_gateway(known_as));
            let mut notes = doubts(&work, &received[place], &made[place], &all_names);
            notes.extend(retried.contains(known_as).then(|| RETRIED.to_owned()));
            let is_mixed = [false, true].iter().all(|is_queued| ways.contains(&(*known_as, *is_queued)));
            notes.extend(is_mixed.then(|| MIXED.to_owned()));
            notes.extend(make_up_for_errors(&mut work));
            let Named { name: known_as, namespace, workloads, note, pods } = named[*known_as].clone();
            notes.extend(note);
            graph.services.push(Service {
                name,
                known_as,
                namespace,
                workloads,
                through: made[place].iter().filter_map(|(to, edge)| Some((*to, edge.through.clone()?))).collect(),
                instances: (pods > 0).then_some(pods),
                work,
                notes,
                ..Service::default()
            });
            rejections.inspect(|rejections| graph.services[place].set_rejections(*rejections));
        }
        graph.has_times = graph.services.iter().any(|service| service.work.time.is_some());
        let times = match graph.has_times {
            true => "A service's time is that of its requests less that of its calls, as well as the buckets tell.",
            false => "No series has times, so each service works for 1 ms. Add all buckets of the durations.",
        };
        let services = count(names.len() as u64, "service");
        graph.about.push(format!(
            "Metrics of {services}. They do not say in which order calls are made, or which are retries. {times}"
        ));
        let has_rate = self.has_rates && asked.calls > 0.0;
        graph.pace = match has_rate {
            true => Pace {
                per_thousand_seconds: whole(asked.calls),
                is_guess: false,
                note: "As in the metrics.".to_owned(),
            },
            false => {
                let note = "A guess: the counters do not say since when they count. Query a range of time.".to_owned();
                Pace { per_thousand_seconds: 100_000, is_guess: true, note }
            }
        };
        let title =
            "Left out, because they would close a cycle; the calls that they cause count for the other requests";
        graph.about.extend(listing(title, cut));
        let title = "Left out, calls that outlast the requests of their callers, as streams and long polls do";
        graph.about.extend(listing(title, streams));
        let entrances = Vec::from_iter(edges.iter().filter(|(from, ..)| *from == CLIENTS).map(|(_, to, _)| *to));
        let title = "Clients ask these, as their callers are gateways or unknown. Take out of `ask` and the rate what no client asks";
        graph.about.extend(listing(title, &entrances).filter(|_| entrances.len() > 1));
        graph.about.extend(self.notes());
        let (gateways, programs): (Vec<&str>, Vec<&str>) = uncalled.iter().partition(|name| is_gateway(name));
        graph
            .about
            .extend(listing("Guessed to be gateways, so clients ask them once for each of their calls", gateways));
        let title =
            "No series has requests to these, so each is guessed to get one for each call of its busiest callee";
        graph.about.extend(listing(title, programs).map(|note| note + " If `ask` has background jobs, take them out."));
        let title = "The series lack some callers in the mesh, so their requests come from clients here";
        graph.about.extend(listing(title, &unexplained));
        let title = "These report requests without a caller, and not those that their callers report. If both are the same, \
                     take these out of `ask` and the rate";
        graph.about.extend(listing(title, without_identity(&by_ends)));
        if uncalled.is_empty() && !self.lacks_check && unexplained.is_empty() {
            graph.recorded = self.recorded(made.iter().any(|calls| !calls.is_empty()));
        }
        if graph.recorded.is_none() {
            let note = "Not checked against the metrics: that needs the counters of all requests from outside, over a range of time.";
            graph.about.push(note.to_owned());
        }
        Ok(graph)
    }

    /// What clients saw, from none of the rates that the scenario is made of.
    fn recorded(&self, has_calls: bool) -> Option<Recorded> {
        let mut asked = Edge::default();
        self.counted.values().for_each(|ends| asked.add(&joined(ends)));
        // Without calls, the scenario's times are these very quantiles, and would only confirm themselves.
        let quantile = |part| asked.quantile(part).filter(|_| has_calls).map(|nanos| Span::from_nanos(nanos as u64));
        (asked.calls > 0.0).then(|| Recorded {
            requests: None,
            rate: Some(asked.calls),
            errors: asked.failing(),
            p50: quantile(0.5),
            p99: quantile(0.99),
        })
    }
}

/// A mesh often sees only the scrapes and probes of a gateway, and not the requests that it sends on.
fn drop_scrapes_of_gateways(edges: &mut Vec<(&str, &str, Edge)>) {
    let mut sent: OrderedMap<&str, f64> = OrderedMap::new();
    edges.iter().for_each(|(from, _, edge)| *sent.entry(from).or_default() += edge.calls);
    let is_rare = |to: &str, edge: &Edge| sent.get(to).is_some_and(|sent| *sent > MANY_CALLS as f64 * edge.calls);
    edges.retain(|(from, to, edge)| !([CLIENTS, MESHED].contains(from) && is_rare(to, edge) && is_gateway(to)));
}

/// Takes out the long calls that no request of their caller has waited for, and names them.
fn drop_streams(edges: &mut Vec<(&str, &str, Edge)>) -> Vec<String> {
    /// In nanoseconds.
    const LONG: f64 = 1e9;
    let mut received: OrderedMap<&str, Edge> = OrderedMap::new();
    edges.iter().for_each(|(_, to, edge)| received.entry(to).or_default().add(edge));
    let is_stream = |(from, _, edge): &mut (&str, &str, Edge)| {
        let (Some(requests), Some(median)) = (received.get(from), edge.quantile(0.5)) else { return false };
        // One request may make many of these calls at once.
        let waiting = (edge.calls / requests.calls).min(1.0) / 100.0;
        let slowest = requests.quantile(1.0 - waiting).filter(|_| !requests.outlasts_buckets(waiting));
        !edge.is_queued && median >= LONG && slowest.is_some_and(|slowest| 4.0 * slowest < median)
    };
    edges.extract_if(.., is_stream).map(|(from, to, _)| format!("{from} calls {to}")).collect()
}

/// Takes out the rarest calls of cycles, and names them. As requests they would make the other calls seem far too frequent.
fn cut_cycles(edges: &mut Vec<(&str, &str, Edge)>, places: &OrderedMap<&str, usize>) -> Vec<String> {
    let mut outline = Graph { services: vec![Service::default(); places.len()], ..Graph::default() };
    for (from, to, edge) in edges.iter() {
        match places.get(from) {
            Some(from) => outline.services[*from].work.stages.push(vec![Call::to(places[to], whole(edge.calls))]),
            None => _ = outline.asked.insert(Target::service(places[to]), 1),
        }
    }
    let cut = cycles::cut(&mut outline);
    let is_cut = |(from, to, _): &mut (&str, &str, Edge)| *from != CLIENTS && cut.contains(&(places[from], places[to]));
    edges.extract_if(.., is_cut).map(|(from, to, _)| format!("{from} calls {to}")).collect()
}

/// Replaces what services count of all their meshed callers by the part that no known caller explains. Returns those services.
fn add_unknown_callers<'e>(edges: &mut Vec<(&'e str, &'e str, Edge)>, by_ends: &ByEnds) -> Vec<&'e str> {
    let mut sent: OrderedMap<&str, f64> = OrderedMap::new();
    by_ends.iter().for_each(|([_, to], ends)| *sent.entry(to).or_default() += ends[CALLER].calls);
    edges.retain_mut(|(from, to, edge)| {
        let part = if *from == MESHED { 1.0 - sent[*to] / edge.calls } else { 1.0 };
        [&mut edge.calls, &mut edge.failed, &mut edge.rejected]
            .into_iter()
            .chain(edge.buckets.values_mut())
            .for_each(|it| *it *= part);
        part > FREQUENT
    });
    let unknown = edges.iter_mut().filter(|(from, ..)| *from == MESHED);
    let mut services = Vec::new();
    for (from, to, _) in unknown {
        *from = CLIENTS;
        services.push(*to);
    }
    services
}

/// The services that may count calls from the mesh as those of clients, as they do without mutual TLS.
fn without_identity(by_ends: &ByEnds) -> OrderedSet<&str> {
    let count =
        |from: &str, to: &str| by_ends.get(&[from, to].map(str::to_owned)).map_or(0.0, |ends| ends[CALLED].calls);
    let is_doubtful = |([from, to], [caller, called]): &(&[String; 2], &[Edge; 2])| {
        from != CLIENTS
            && called.calls == 0.0
            && count(MESHED, to) == 0.0
            && (1.0 + FREQUENT) * count(CLIENTS, to) > caller.calls
    };
    by_ends.iter().filter(is_doubtful).map(|([_, to], _)| &**to).collect()
}
