//! Traces are often a sample, and metrics count every request. So a graph of traces gets its totals from the metrics.

use crate::declared::is_alike;
use crate::graph::{Graph, Pace, Rejections, Service, Target, Way};
use crate::numbers::{length, listing, rate};
use crate::sizing::{loads, loads_of_works, part};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// Shares of failed requests that differ by more than this contradict each other.
const ERRORS_APART: f64 = 0.02;

/// So do the loads of a service if one is so many times the other.
const LOADS_APART: f64 = 1.25;

/// The same for times, which buckets tell only roughly.
const TIMES_APART: u64 = 3;

/// Gives a graph the requests of another's clients, and the instances of its services.
pub(super) fn take(graph: &mut Graph, counted: Graph) {
    let loads = loads(&counted);
    let mut places = Vec::from_iter(counted.services.iter().map(|service| place_of(service, graph, &counted)));
    graph.about.extend(keep_one_namespace(&mut places, &counted, &loads));
    let arrived = arrivals(graph, &counted, &loads, &places);
    let mut untraced = Vec::new();
    for (service, place) in counted.services.iter().zip(&places) {
        match place {
            Some(place) => graph.services[*place].instances = graph.services[*place].instances.max(service.instances),
            None => untraced.push(&service.known_as),
        }
    }
    let title =
        "Left out, because the metrics have them and no trace does. Clients make their calls of traced services";
    graph.about.extend(listing(title, untraced).filter(|_| !arrived.is_empty()));
    let all = counted.pace.per_thousand_seconds as f64 / 1e3;
    let mut sums: OrderedMap<usize, f64> = OrderedMap::new();
    for (place, load) in places.iter().zip(loads) {
        place.inspect(|place| *sums.entry(*place).or_default() += load);
    }
    let by_loads = pace_by_loads(graph, &sums);
    let pace = by_loads.unwrap_or(if arrived.is_empty() { all } else { arrived.values().sum() });
    graph.about.extend(guessed_endpoints(graph, &arrived));
    graph.about.extend(untraced_calls(graph, &counted, &places));
    graph.about.extend(other_times(graph, &counted));
    share_requests(graph, &arrived);
    // What a sidecar rejects leaves no span.
    for (service, place) in counted.services.iter().zip(&places) {
        let traced = place.map(|place| &mut graph.services[place]).filter(|traced| traced.rejections.is_none());
        if let Some((traced, rejections)) = traced.zip(service.rejections) {
            traced.set_rejections(Rejections { requests: rejections.requests * all / pace, ..rejections });
        }
    }
    graph.pace = Pace { per_thousand_seconds: (pace * 1e3).round() as u64, ..counted.pace.clone() };
    let recorded = counted.recorded.filter(|_| by_loads.is_none()).and_then(|it| Some(it.rate? * pace / all));
    graph.recorded.iter_mut().for_each(|own| own.rate = recorded);
    graph.about.extend(other_errors(graph, &counted));
    let cycles = if counted.lacks_cycles {
        " Calls in cycles may explain it: the numbers of the metrics lack them."
    } else {
        ""
    };
    graph.about.extend(other_loads(graph, sums).map(|note| note + cycles));
    // Their first note is about their calls, and the others are about what their rate rests on.
    graph.about.extend(counted.about.iter().skip(1).map(|note| format!("About the metrics alone: {note}")));
}

/// The traced service that a counted one is. Namesakes in a namespace that the traces do not have are other systems.
fn place_of(service: &Service, traced: &Graph, counted: &Graph) -> Option<usize> {
    let is_elsewhere = |own: &Service| {
        !service.namespace.is_empty()
            && !own.namespace.is_empty()
            && own.namespace != service.namespace
            && counted.services.iter().any(|other| other.namespace == own.namespace)
    };
    let find =
        |fits: &dyn Fn(&str) -> bool| traced.services.iter().position(|own| fits(&own.known_as) && !is_elsewhere(own));
    find(&|name| name == service.known_as).or_else(|| find(&|name| is_alike(name, &service.known_as)))
}

/// If the spans name no namespace, services of several may fit. Those of the busiest are kept, and a note names them.
fn keep_one_namespace(places: &mut [Option<usize>], counted: &Graph, loads: &[f64]) -> Option<String> {
    let mut totals: OrderedMap<&str, f64> = OrderedMap::new();
    let mut homes: OrderedMap<usize, OrderedSet<&str>> = OrderedMap::new();
    for ((place, service), load) in places.iter().zip(&counted.services).zip(loads) {
        if let Some(place) = place.filter(|_| !service.namespace.is_empty()) {
            *totals.entry(&service.namespace).or_default() += load;
            homes.entry(place).or_default().insert(&service.namespace);
        }
    }
    let mut guessed = Vec::new();
    for (place, service) in places.iter_mut().zip(&counted.services) {
        let Some(homes) = place.and_then(|place| homes.get(&place)).filter(|homes| homes.len() > 1) else { continue };
        if homes.iter().max_by(|one, other| totals[*one].total_cmp(&totals[*other])) == Some(&&*service.namespace) {
            guessed.push(&service.known_as);
        } else {
            *place = None;
        }
    }
    let note = listing("The traces name no namespace, and are guessed to be of the busiest", guessed)?;
    Some(note + " If they are not, ask for the series of their namespace.")
}

/// The rate that gives the services their `counted` loads in sum, if the metrics lack a service that clients ask in the traces.
fn pace_by_loads(traced: &mut Graph, counted: &OrderedMap<usize, f64>) -> Option<f64> {
    let asked: OrderedSet<usize> = traced.asked.keys().map(|target| target.service).collect();
    let lacking = asked.iter().filter(|place| !counted.contains_key(place)).map(|place| &traced.services[*place].name);
    let title = "The metrics lack these or have another name for them, so the rate follows from the load of the others";
    let note = listing(title, lacking)?;
    let own = loads(traced);
    let own = Some(counted.keys().map(|place| own[*place]).sum::<f64>()).filter(|load| *load > 0.0)?;
    traced.about.push(note);
    Some(traced.pace.per_thousand_seconds as f64 / 1e3 * counted.values().sum::<f64>() / own)
}

/// The requests in a second that reach the traced services from clients, or from services without spans. `places` has the traced
/// service of each counted one.
fn arrivals(traced: &Graph, counted: &Graph, loads: &[f64], places: &[Option<usize>]) -> OrderedMap<usize, f64> {
    let queued = traced.services.iter().flat_map(Service::calls).filter(|call| call.way == Way::Queued);
    let mut consumers: OrderedSet<usize> = queued.map(|call| call.to.service).collect();
    traced.asked.keys().for_each(|target| _ = consumers.remove(&target.service));
    let with_spans = |service: usize| places[service].filter(|place| traced.services[*place].has_spans);
    let mut arrived: OrderedMap<usize, f64> = OrderedMap::new();
    let weights: f64 = counted.asked.values().map(|weight| *weight as f64).sum();
    for (target, weight) in &counted.asked {
        // A mesh does not see what feeds a consumer.
        if let Some(place) = with_spans(target.service).filter(|place| !consumers.contains(place)) {
            *arrived.entry(place).or_default() +=
                counted.pace.per_thousand_seconds as f64 / 1e3 * *weight as f64 / weights;
        }
    }
    for (from, load) in loads.iter().enumerate().filter(|(from, _)| with_spans(*from).is_none()) {
        for call in counted.services[from].calls().filter(|call| call.way != Way::Queued) {
            if let Some(place) = with_spans(call.to.service) {
                *arrived.entry(place).or_default() += load * part(call) * call.times as f64;
            }
        }
    }
    arrived
}

/// Names the services with endpoints that have a far greater share of these rates than of the traced requests.
fn guessed_endpoints(traced: &Graph, rates: &OrderedMap<usize, f64>) -> Option<String> {
    let all: f64 = rates.values().sum();
    let requests: u64 = traced.asked.values().sum();
    let has_grown = |(service, rate): &(&usize, &f64)| {
        let own = traced.asked.iter().filter(|(target, _)| target.service == **service).map(|(_, count)| count);
        **rate / all > LOADS_APART * own.sum::<u64>() as f64 / requests as f64
    };
    let grown = rates.iter().filter(has_grown).map(|(service, _)| &traced.services[*service]);
    let title = "The metrics have requests to these that the traces lack, so their endpoints are a guess. Check `ask`";
    listing(title, grown.filter(|service| !service.endpoints.is_empty()).map(|service| &service.name))
}

/// Gives the services these rates. The traces still say how the requests of one service are shared among its endpoints.
fn share_requests(graph: &mut Graph, rates: &OrderedMap<usize, f64>) {
    let traced: OrderedSet<usize> = graph.asked.keys().map(|target| target.service).collect();
    if traced.iter().any(|service| !rates.contains_key(service)) {
        let note =
            "Clients ask other services in the metrics than in the traces, so `ask` has the shares of the traces.";
        graph.about.extend((traced.len() > 1 || rates.len() > 1).then(|| note.to_owned()));
        return;
    }
    if rates.len() == 1 {
        return;
    }
    let all: f64 = rates.values().sum();
    let loads = loads_of_works(graph);
    let mut asked = OrderedMap::new();
    for (service, rate) in rates {
        let own = graph.asked.iter().filter(|(target, _)| target.service == *service);
        let mut own = Vec::from_iter(own.map(|(target, count)| (*target, *count as f64)));
        if own.is_empty() {
            let endpoints = std::iter::once(None).chain((0..).map(Some));
            let targets = endpoints.map(|endpoint| Target { service: *service, endpoint });
            own.extend(targets.zip(loads[*service].iter().copied()).filter(|(_, load)| *load > 0.0));
        }
        // Only a call in a cycle leads to it.
        let endpoint = (!graph.services[*service].endpoints.is_empty()).then_some(0);
        own.extend(own.is_empty().then_some((Target { service: *service, endpoint }, 1.0)));
        let seen: f64 = own.iter().map(|(_, count)| count).sum();
        let weight = |count: f64| (10_000.0 * rate / all * count / seen).round().max(1.0) as u64;
        asked.extend(own.into_iter().map(|(target, count)| (target, weight(count))));
    }
    graph.asked = asked;
    // The traces' times are those of another mix of requests.
    graph.recorded.iter_mut().for_each(|recorded| (recorded.p50, recorded.p99) = (None, None));
}

/// Names the calls between traced services that only the metrics have.
fn untraced_calls(traced: &Graph, counted: &Graph, places: &[Option<usize>]) -> Option<String> {
    let mut lacking = OrderedSet::new();
    for (service, from) in counted.services.iter().zip(places) {
        let Some(caller) = from.map(|from| &traced.services[from]) else { continue };
        let called: OrderedSet<usize> = caller.calls().map(|call| call.to.service).collect();
        let others = service.calls().filter_map(|call| places[call.to.service]).filter(|to| !called.contains(to));
        lacking.extend(others.map(|to| format!("{} calls {}", caller.name, traced.services[to].name)));
    }
    let cure = " Add those that requests need. If the caller has no spans, take its calls out of `ask` and the rate.";
    Some(listing("Left out, calls that the metrics have and no trace does", lacking)? + cure)
}

fn other_times(traced: &Graph, counted: &Graph) -> Option<String> {
    let [own, other] = [traced.recorded?.p50?, counted.recorded?.p50?];
    (own.max(other) > own.min(other).times(TIMES_APART)).then(|| {
        let [own, other] = [own, other].map(|time| length(time.as_nanos()));
        format!(
            "The median request takes {own} in the traces, and {other} in the metrics. The scenario follows the traces."
        )
    })
}

fn other_errors(traced: &Graph, counted: &Graph) -> Option<String> {
    let shares = [traced.recorded?.errors, counted.recorded?.errors];
    let [own, other] = shares.map(|share| format!("{:.1}%", share * 100.0));
    ((shares[0] - shares[1]).abs() > ERRORS_APART).then(|| {
        format!(
            "In the traces {own} of the requests fail, and in the metrics {other}. The scenario follows the traces: if they \
             were sampled by their errors, correct `errors` and the times."
        )
    })
}

/// Names the services to which the calls of the traces bring another load than the metrics have counted.
fn other_loads(traced: &Graph, sums: OrderedMap<usize, f64>) -> Option<String> {
    let own = loads(traced);
    let shown = |load: f64| rate((load * 1e3) as u64);
    let differs = |(place, load): &(usize, f64)| own[*place].max(*load) > LOADS_APART * own[*place].min(*load);
    let others = sums.into_iter().filter(differs).map(|(place, load)| {
        format!("{} ({} there, {} here)", traced.services[place].name, shown(load), shown(own[place]))
    });
    listing("These have another load in the metrics, so check their callers", others)
}
