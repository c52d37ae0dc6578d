//! Metrics of a service graph: who calls whom how often, how many calls fail, and how long they take.
//!
//! `series` reads the two notations of Prometheus. This file knows the metrics of Istio, of Linkerd, and of the service graph connector of
//! OpenTelemetry, which Tempo has too. `scrapes` finds what is there twice, and `periods` what is from different times.
//! `parties` names the ends of edges, `graph` makes services of them, and `work` estimates what each does by itself.

mod graph;
mod parties;
mod periods;
mod rates;
mod scrapes;
mod series;
mod work;

pub(super) use series::is_exposition;
pub(super) use work::finish;

use super::Refusal;
use super::numbers::{list, listing};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use parties::Party;
use scrapes::Scrapes;
use series::{Series, Value};

/// All edges of all files.
#[derive(Debug, Default)]
pub(super) struct Metrics {
    /// What a series means depends on those of other files, so they wait here until all are read.
    series: Vec<Series>,
    /// By caller and called service. Both ends of a call may report it, so each has an entry of its own.
    edges: OrderedMap<(Party, Party), [Edge; 2]>,
    /// The same for the messages of queues. A service may call another and send it messages too.
    messages: OrderedMap<(Party, Party), [Edge; 2]>,
    /// The pods that report at the end of the range.
    pods: OrderedMap<Party, OrderedSet<String>>,
    /// Whether any series has rates, and whether any has counts since a start.
    has_rates: bool,
    has_counts: bool,
    /// What clients ask of each service, by the second way to compute rates. Only the check of the scenario uses it.
    counted: OrderedMap<String, [Edge; 2]>,
    /// Whether some series of clients has no such second rate.
    lacks_check: bool,
    scrapes: Scrapes,
    /// Whether the series are Linkerd's, which count each attempt of a call.
    counts_attempts: bool,
    /// Whether the first series is that of a service graph, and not that of a mesh.
    is_of_connector: Option<bool>,
    /// How series without names were read, and which labels they lack.
    notes: OrderedSet<&'static str>,
    /// The services whose series are left out, because they only watch the others.
    monitoring: OrderedSet<String>,
    /// The callers of each store that the connector has named.
    stores: OrderedMap<String, OrderedSet<String>>,
    /// How many series were not used, by reason, and by their name or the host that they call.
    unused: OrderedMap<&'static str, OrderedMap<String, u64>>,
}

const NAMELESS_COUNTS: &str = "Series without names are read as counters, because they are large whole numbers.";
const NAMELESS_RANGES: &str = "Series without names are read as counters, because they are whole and never fall.";
const NAMELESS_RATES: &str =
    "Series without names are read as results of `rate(...)`. If they are counters or increases, the rate is wrong.";

const NO_REPORTER: &str = "Istio counts each request at both ends, and some series lack the label `reporter`. Unless your query chose one, \
    their rates are twice too high.";
const NO_STATUS: &str = "Some series have no label for the status, such as `response_code` or `grpc_response_status`, so their errors are not known.";

const NOT_FOUND: &str = "A service graph counts an answer such as 404 as a failure, and these series have no status. Here such \
     answers are `errors`, and may make a needed call look optional.";
const OF_SPANS: &str =
    "A service graph counts spans. If only a sample of the requests is traced, the real rate is higher.";
const IN_SIDECARS: &str = "Some calls failed at a limit, a timeout, a missing pod or an injected fault of a sidecar, or were cancelled. Here these are \
    `errors` of the called service at any load, on top of what its rules cause: lower them.";
const PARTIAL: &str = "An answer has `warnings` or `isPartial`, so series may be missing and rates too low.";

const PERIODS: &str =
    "The series are from several periods. Rates are the mean of those, and the pods are those of the last.";

const REPEATED: &str = "repeat an earlier one";

const SUMMED: &str = "Some calls have series both with and without a pod, and these are added up. If the ones are sums of the others, \
    rates are twice too high: ask for one `job`.";

const THROUGH_GATEWAY: &str = "Some services call an ingress gateway, and all that it sends on counts as requests of clients here. \
    Replace these calls by those behind the gateway, and take them out of `ask` and the rate.";

const OUTSIDE: &str = "count calls that reached no pod of the mesh";

/// The caller of what clients ask.
const CLIENTS: &str = "";

/// The caller of all that arrives from within Linkerd's mesh. Most of it is counted by its real callers too.
const MESHED: &str = "(meshed)";

/// Which end of a call reports it.
const CALLER: usize = 0;
const CALLED: usize = 1;

/// The calls of one service by another.
#[derive(Clone, Debug, Default)]
struct Edge {
    calls: f64,
    failed: f64,
    /// The failures that are answers of a rate limit.
    rejected: f64,
    /// The failures by the labels of the calls, and by a series of their own. The connector may have both.
    failures: [f64; 2],
    /// How many took at most so many nanoseconds.
    buckets: OrderedMap<u64, f64>,
    is_queued: bool,
    /// Whether no series has these calls, so that their failures are not known.
    is_guessed: bool,
    /// The Service that the caller has asked. Several workloads behind one are its versions.
    through: Option<String>,
}

/// What one series says.
struct Reading {
    from: Party,
    to: Party,
    end: usize,
    measure: Measure,
}

impl Reading {
    fn reporter(&self) -> &Party {
        if self.end == CALLER { &self.from } else { &self.to }
    }
}

enum Measure {
    Calls {
        failed: bool,
    },
    /// Calls that a rate limit has turned away.
    Rejections,
    /// Failures that another series counts as calls.
    Failures,
    /// What adds nothing to those, such as failures with a status that blames the request.
    Answers,
    /// A bucket of a histogram, with its bound in nanoseconds.
    Bucket(u64),
}

impl Edge {
    fn record(&mut self, measure: &Measure, value: f64) {
        match *measure {
            Measure::Calls { failed } => {
                self.calls += value;
                self.failures[0] += if failed { value } else { 0.0 };
            }
            Measure::Rejections => {
                self.calls += value;
                self.rejected += value;
            }
            Measure::Failures => self.failures[1] += value,
            Measure::Answers => {}
            Measure::Bucket(bound) => *self.buckets.entry(bound).or_default() += value,
        }
        self.failed = self.failures[0].max(self.failures[1]) + self.rejected;
    }
}

impl Metrics {
    /// Adds the series of a text.
    pub(super) fn read(&mut self, text: &str) -> Result<(), Refusal> {
        let mut all = Vec::new();
        let is_partial = series::read(text, &mut |series| all.push(series))?;
        if all.iter().all(|series| reading(series, false).is_none()) {
            let help = "query `istio_requests_total`, Linkerd's `response_total` or `traces_service_graph_request_total`, \
                        and keep the labels of caller and called service";
            return Err(Refusal::whole("no series says which service calls which", help));
        }
        self.notes.extend(is_partial.then_some(PARTIAL));
        self.series.append(&mut all);
        Ok(())
    }

    /// Makes edges of the series of all files.
    fn add_all(&mut self) -> Result<(), Refusal> {
        let mut all = std::mem::take(&mut self.series);
        let has_user = all.iter().any(|series| series.label(&["server"]) == Some("user"));
        let readings = Vec::from_iter(all.iter().map(|series| reading(series, has_user)));
        // Files with other metrics, callers, services or clusters may have other times, and still add up.
        let mut kinds: OrderedMap<_, Vec<&mut Series>> = OrderedMap::new();
        for (series, reading) in all.iter_mut().zip(&readings) {
            let Some(reading) = reading else { continue };
            let ends = (&reading.from, reading.reporter());
            let kind = (series.name.clone(), series.has("le"), reading.end, ends, scrapes::site(series));
            kinds.entry(kind).or_default().push(series);
        }
        self.notes.extend((kinds.into_values().map(periods::average).max() > Some(1)).then_some(PERIODS));
        for (series, reading) in all.into_iter().zip(readings) {
            let reading = reading.ok_or_else(|| match series.label(&["direction"]) {
                Some(_) if owner(&series, "").is_none() => "name no workload that serves requests, as in `deployment`",
                Some("inbound") if !series.has("tls") && !series.has("client_id") => {
                    "may be the load from outside the mesh, but lack the label `tls`"
                }
                Some("inbound") => "count probes",
                _ if series.label(&["destination_service_name"]) == Some("PassthroughCluster") => OUTSIDE,
                Some("outbound") => OUTSIDE,
                _ if series.has("server") && series.label(&["server"]).is_none() => "count calls of an unknown server",
                _ => "are not the calls or times of a service graph",
            });
            if let Err(reason) = reading.and_then(|reading| self.add(&series, &reading)) {
                let host = series.label(&["destination_service", "authority"]).filter(|_| reason == OUTSIDE);
                let name = host.unwrap_or(&series.name).to_owned();
                *self.unused.entry(reason).or_default().entry(name).or_default() += 1;
            }
        }
        if self.has_rates && self.has_counts {
            return Err(Refusal::whole("rates and counters are mixed", "query all series in the same way"));
        }
        Ok(())
    }

    /// Adds a series, or says why such series are not used.
    fn add(&mut self, series: &Series, reading: &Reading) -> Result<(), &'static str> {
        let (value, counted, if_nameless) = match series.value {
            Value::Count(count) => (count, None, NAMELESS_COUNTS),
            Value::Rate(rate) => (rate, None, NAMELESS_RATES),
            Value::Range { rate, counted } => (rate, counted, NAMELESS_RANGES),
            Value::TooFewSamples => return Err("have too few samples"),
            Value::Repeated => return Err(REPEATED),
        };
        if !value.is_finite() || value < 0.0 {
            return Err("are negative or not a number");
        }
        let is_of_connector = series.has("server") && istio(series).or_else(|| linkerd(series)).is_none();
        if *self.is_of_connector.get_or_insert(is_of_connector) != is_of_connector {
            return Err("may count the same requests as earlier ones, since a mesh and a service graph both see them");
        }
        // Two pods expose their counts under the same labels. Prometheus tells them apart, so there it is one series twice.
        let is_rate = !matches!(series.value, Value::Count(_));
        let pod = series.label(&["exported_pod", "k8s_pod_name", "pod", "kubernetes_pod_name", "instance"]);
        if is_rate && self.scrapes.repeats(series, pod, reading) {
            return Err(REPEATED);
        }
        if let Some(party) = [&reading.from, &reading.to].into_iter().find(|party| party.is_monitoring()) {
            self.monitoring.insert(party.service.clone());
            return Ok(());
        }
        // The connector writes a time of zero for these.
        let is_virtual = series.label(&["connection_type"]) == Some("virtual_node") && !reading.from.service.is_empty();
        if is_virtual && reading.end == CALLED && matches!(reading.measure, Measure::Bucket(_)) {
            return Err("time a server without spans, which only the histogram of its client can");
        }
        if series.label(&["response_code", "status_code"]) == Some("101") {
            return Err("count WebSockets, which last longer than requests");
        }
        if matches!(series.label(&["response_flags"]), Some("UAEX" | "NR")) {
            return Err("count requests that a proxy has turned away");
        }
        let measure = match reading.measure {
            Measure::Calls { .. } if is_rejected(series) => &Measure::Rejections,
            // A rejection takes no time, so it tells nothing about the work.
            Measure::Bucket(_) | Measure::Failures if is_rejected(series) => &Measure::Answers,
            _ => &reading.measure,
        };
        let flags = series.label(&["response_flags"]).unwrap_or_default();
        let is_of_sidecar = flags.split(',').any(|flag| matches!(flag, "UO" | "UH" | "UF" | "UT" | "DC" | "FI"));
        self.notes.extend((is_of_sidecar && value > 0.0).then_some(IN_SIDECARS));
        self.counts_attempts |= series.has("dst_deployment") || series.has("dst_service");
        // The series of the connector and of Istio's waypoints are scraped from other pods.
        let is_of_end =
            matches!(series.label(&["reporter"]), Some("source" | "destination")) || series.has("direction");
        if let Some(pod) = pod.filter(|_| is_of_end && !series.has_ended) {
            self.pods.entry(reading.reporter().clone()).or_default().insert(pod.to_owned());
        }
        // Requests of gateways and load generators are those of clients.
        let caller = &reading.from.service;
        let is_entrance = |name: &str| name.ends_with("ingressgateway");
        let is_outside = caller.is_empty() || is_entrance(caller) || crate::declared::is_load_generator(caller);
        if !is_outside && caller != MESHED && is_entrance(&reading.to.service) && value > 0.0 {
            self.notes.insert(THROUGH_GATEWAY);
            self.lacks_check = true;
        }
        if is_store_of_connector(series, &reading.to) {
            self.stores.entry(reading.to.service.clone()).or_default().insert(caller.clone());
        }
        let from = if is_outside { Party::default() } else { reading.from.clone() };
        let is_queued = series.label(&["connection_type"]) == Some("messaging_system");
        let edges = if is_queued { &mut self.messages } else { &mut self.edges };
        let edge = &mut edges.entry((from, reading.to.clone())).or_default()[reading.end];
        edge.record(measure, value);
        let through = series.label(&["destination_service", "destination_service_name", "dst_service"]);
        edge.through = edge.through.take().or(through.map(str::to_owned));
        edge.is_queued = is_queued;
        if is_outside {
            let ends = self.counted.entry(reading.to.service.clone()).or_default();
            ends[reading.end].record(measure, counted.unwrap_or(0.0));
            self.lacks_check |= counted.is_none();
        }
        self.scrapes.add_site(series);
        self.notes.extend(series.name.is_empty().then_some(if_nameless));
        let has_status =
            ["response_code", "classification", "status_code", "failed"].iter().any(|label| series.has(label));
        let is_grpc = series.label(&["request_protocol"]) == Some("grpc");
        let has_status = has_status && (!is_grpc || series.has("grpc_response_status"));
        // The connector has a series of its own for failures, which only its name tells apart.
        let is_told_apart = series.has("server") && !series.name.is_empty();
        if matches!(reading.measure, Measure::Calls { .. }) {
            self.notes.extend((!has_status && !is_told_apart).then_some(NO_STATUS));
            self.notes.extend((!series.has("reporter") && istio(series).is_some()).then_some(NO_REPORTER));
        }
        let is_failure = matches!(reading.measure, Measure::Failures | Measure::Calls { failed: true }) && value > 0.0;
        self.notes
            .extend((is_of_connector && is_failure && status_of_connector(series).is_none()).then_some(NOT_FOUND));
        self.notes.extend(is_of_connector.then_some(OF_SPANS));
        self.has_rates |= is_rate;
        self.has_counts |= !is_rate;
        Ok(())
    }

    /// What was assumed about the series, and which were not used.
    fn notes(&self) -> Vec<String> {
        let mut notes: Vec<String> = self.notes.iter().map(|note| (*note).to_owned()).collect();
        notes.extend(self.scrapes.several_sites());
        notes.extend(self.scrapes.have_sums_beside_parts().then(|| SUMMED.to_owned()));
        let shared = self.stores.iter().filter(|(_, callers)| callers.len() > 1).map(|(store, _)| store);
        let title = "A service graph often names a store by its product or its database. All callers of these are guessed to share one";
        notes.extend(listing(title, shared));
        notes.extend(listing("Left out, the calls of monitoring", &self.monitoring));
        for (reason, names) in &self.unused {
            let named = names.iter().map(|(name, count)| match name.as_str() {
                "" => format!("{count} without a name"),
                name => format!("{count} of {}", name.escape_debug()),
            });
            notes.push(format!("Not used: series that {reason}: {}.", list(&named.collect::<Vec<_>>())));
        }
        notes
    }
}

/// `has_user` says whether a service has the name that the connector gives to clients.
fn reading(series: &Series, has_user: bool) -> Option<Reading> {
    istio(series).or_else(|| linkerd(series)).or_else(|| connector(series, has_user))
}

/// Whether a series counts the answers of a rate limit: the status 429, `RESOURCE_EXHAUSTED` of gRPC, or Envoy's flag.
fn is_rejected(series: &Series) -> bool {
    series.label(&["response_code", "status_code"]).or(status_of_connector(series)) == Some("429")
        || series.label(&["grpc_response_status", "grpc_status"]) == Some("8")
        || series.label(&["response_flags"]) == Some("RL")
}

/// The bucket of a series whose bound has this unit in nanoseconds. `+Inf` becomes the greatest number.
fn bucket(series: &Series, unit: f64) -> Option<Measure> {
    let bound: f64 = series.label(&["le"])?.parse().ok()?;
    Some(Measure::Bucket((bound * unit) as u64))
}

/// What a series measures, by its name. The result of `rate` has none, and is a histogram if it has a bound.
fn measure(series: &Series, calls: &str, histogram: &str, failed: bool) -> Option<Measure> {
    match series.has("le") {
        true => (series.name.is_empty() || series.name == histogram).then_some(bucket(series, 1e6)?),
        false => (series.name.is_empty() || series.name == calls).then_some(Measure::Calls { failed }),
    }
}

fn istio(series: &Series) -> Option<Reading> {
    let to = ["destination_canonical_service", "destination_app", "destination_workload", "destination_service_name"];
    // The code 0 means that no answer came. Those of gRPC are the ones that blame the server.
    let failed = series.label(&["response_code"]).is_some_and(|code| code.starts_with('5') || code == "0")
        || matches!(series.label(&["grpc_response_status"]), Some("2" | "4" | "12" | "13" | "14" | "15"));
    let from = series.label(&["source_canonical_service", "source_app", "source_workload"]).unwrap_or(CLIENTS);
    let to = series.label(&to).filter(|to| !matches!(*to, "PassthroughCluster" | "BlackHoleCluster"))?;
    let namespace = ["destination_workload_namespace", "destination_service_namespace"];
    Some(Reading {
        from: Party::of(from, series, &["source_workload_namespace"], &["source_workload"]),
        to: Party::of(to, series, &namespace, &["destination_workload"]),
        end: if series.label(&["reporter"]) == Some("source") { CALLER } else { CALLED },
        measure: measure(series, "istio_requests_total", "istio_request_duration_milliseconds_bucket", failed)?,
    })
}

/// The workload of a pod, by the labels of Linkerd that begin with `end`.
fn owner(series: &Series, end: &str) -> Option<Party> {
    let label = |kind| series.label(&[&format!("{end}{kind}")]);
    // The pods of a Rollout have only their ReplicaSet, whose name ends in a hash.
    let of_rollout = || label("replicaset").map(|name| name.rsplit_once('-').map_or(name, |(name, _)| name));
    let name = ["deployment", "statefulset", "daemonset"].into_iter().find_map(label).or_else(of_rollout)?;
    // A server that takes the series of another puts its own namespace into that label.
    let namespace = label("exported_namespace").or(label("namespace"));
    Some(Party::of_workload(name, namespace.unwrap_or_default()))
}

fn linkerd(series: &Series) -> Option<Reading> {
    let own = owner(series, "")?;
    let failed =
        series.label(&["classification", "status_code"]).is_some_and(|it| it == "failure" || it.starts_with('5'));
    let measure = measure(series, "response_total", "response_latency_ms_bucket", failed)?;
    let service = || Some(Party::of(series.label(&["dst_service"])?, series, &["dst_namespace"], &[]));
    if let Some(to) = owner(series, "dst_").or_else(service) {
        return Some(Reading { from: own, to, end: CALLER, measure });
    }
    // What arrives from a caller without an identity comes from outside the mesh, unless it is a probe or a scrape.
    let is_own = series.label(&["route_name"]) == Some("probe") || series.label(&["target_port"]) == Some("4191");
    let is_meshed = series.label(&["client_id"]).is_some() || series.label(&["tls"]) == Some("true");
    let from = Party::of(if is_meshed { MESHED } else { CLIENTS }, series, &[], &[]);
    let is_inbound = series.label(&["direction"]) == Some("inbound") && (is_meshed || series.has("tls"));
    (is_inbound && !is_own).then_some(Reading { from, to: own, end: CALLED, measure })
}

/// The status of HTTP, if the connector has it among its dimensions.
fn status_of_connector(series: &Series) -> Option<&str> {
    let is_status = |label: &str| label.ends_with("http_response_status_code") || label.ends_with("http_status_code");
    series.labels.iter().find(|(label, value)| is_status(label) && !value.is_empty()).map(|(_, value)| &**value)
}

/// Whether the connector has named a server without spans after its product or its database. Many servers may have that name.
fn is_store_of_connector(series: &Series, server: &Party) -> bool {
    let is_virtual = series.label(&["connection_type"]) == Some("virtual_node");
    let is_product = crate::declared::store(&server.service).is_some() || server.service.parse::<u8>().is_ok();
    server.is_database || is_virtual && is_product
}

fn connector(series: &Series, has_user: bool) -> Option<Reading> {
    let name = series.name.strip_prefix("traces_service_graph_request_").unwrap_or(&series.name);
    let is_answer = status_of_connector(series).is_some_and(|status| status.starts_with('4'));
    let is_failure = series.label(&["failed"]) == Some("true") && !is_answer;
    let (end, measure) = match name {
        "" | "server_seconds_bucket" | "server_bucket" if series.has("le") => (CALLED, bucket(series, 1e9)?),
        "client_seconds_bucket" | "client_bucket" => (CALLER, bucket(series, 1e9)?),
        "" | "total" => (CALLED, Measure::Calls { failed: is_failure }),
        "failed_total" if is_answer => (CALLED, Measure::Answers),
        "failed_total" => (CALLED, Measure::Failures),
        _ => return None,
    };
    let is_real = has_user && series.label(&["connection_type"]) != Some("virtual_node");
    let from = series.label(&["client"]).filter(|client| *client != "user" || is_real).unwrap_or(CLIENTS);
    // A label of the caller alone would split a service only where it makes calls.
    let kinds = ["k8s_namespace_name", "service_namespace", "deployment_environment"];
    let kind = kinds.into_iter().find(|kind| series.has(&format!("server_{kind}"))).unwrap_or_default();
    let party = |name, end: &str| Party::of(name, series, &[&format!("{end}_{kind}")], &[]);
    let [from, mut to] = [party(from, "client"), party(series.label(&["server"])?, "server")];
    to.is_database = series.label(&["connection_type"]) == Some("database");
    let host = series.label(&["client_server_address", "client_net_peer_name"]);
    let host = host.filter(|host| host.starts_with(char::is_alphabetic) && *host != "localhost");
    if let Some(host) = host.filter(|_| is_store_of_connector(series, &to)) {
        host.clone_into(&mut to.service);
        to.is_database = true;
    }
    Some(Reading { from, to, end, measure })
}
