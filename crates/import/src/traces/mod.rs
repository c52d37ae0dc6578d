//! Traces: the best source, because they were measured.
//!
//! 1. `otlp`, `jaeger` and `zipkin` read their notations into the same [`Span`]s. `tags` keeps their attributes, and
//!    `meaning`, `titles` and `ends` interpret those.
//! 2. `parties`, `workloads` and `hosts` name their services. `sidecars` takes out the spans of a mesh,
//!    `unasked` those of probes and jobs, `queries` those that wrap a query, and `polls` the wait for messages.
//!    `siblings` nests two spans of one call.
//! 3. `visits` puts the others together to requests: what one service did for one caller, and which calls it made meanwhile.
//! 4. `variants` splits operations and `operations` joins them to endpoints, both by their `profile`. `peers` does that
//!    for stores. `retries` finds the attempts of a call, and `tally` counts and measures. `periods` finds when
//!    requests were recorded.
//! 5. `work` and `graph` make services of it, and `notes` and `about` say what is uncertain.

mod about;
mod ends;
mod fan_out;
mod graph;
mod hosts;
pub(super) mod jaeger;
mod meaning;
mod notes;
mod operations;
pub(super) mod otlp;
mod parties;
mod peers;
mod periods;
mod polls;
mod profile;
mod queries;
mod retries;
mod siblings;
mod sidecars;
mod tags;
mod tally;
mod titles;
mod unasked;
mod variants;
mod visits;
mod work;
mod workloads;
pub(super) mod zipkin;

pub(super) use graph::graph;

use crate::Refusal;
use crate::json::Word;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE, Engine as _};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// A name by its place in [`Names`].
type Name = u32;

#[derive(Debug, Default)]
pub(super) struct Names {
    all: Vec<Box<str>>,
    places: OrderedMap<Box<str>, Name>,
}

impl Names {
    fn of(&mut self, name: &str) -> Name {
        if let Some(place) = self.places.get(name) {
            return *place;
        }
        let place = self.all.len() as Name;
        self.all.push(name.into());
        self.places.insert(name.into(), place);
        place
    }

    /// A name that is shown as `title`. Free text, which may hold secrets, only tells it from others with that title.
    fn titled(&mut self, title: &str, hidden: &str) -> Name {
        self.of(&format!("{title}\0{hidden}"))
    }

    /// What may be shown of a name.
    fn get(&self, name: Name) -> &str {
        self.all[name as usize].split('\0').next().unwrap_or_default()
    }

    /// Numbers the names by the alphabet, and returns the new number of each.
    fn sort(&mut self) -> Vec<Name> {
        let mut numbers = vec![0; self.all.len()];
        for (new, old) in self.places.values_mut().enumerate() {
            numbers[std::mem::replace(old, new as Name) as usize] = new as Name;
        }
        self.all.sort_unstable();
        numbers
    }
}

/// Which end of a call a span is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Side {
    /// Neither: work within a service, or a tracer that does not say.
    #[default]
    Inside,
    Client,
    Server,
    Producer,
    Consumer,
}

/// What one service did for a while, in the same form for all notations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Span {
    trace: u128,
    begin: u64,
    id: u128,
    /// The span that this one is part of; 0 if there is none.
    parent: u128,
    side: Side,
    /// Until `parties` has named them, this and `peer` are the numbers of parties.
    service: Name,
    operation: Name,
    /// What a request asks for, if the name of its span does not say.
    subject: Option<Name>,
    /// The instance of the service, if the span names it.
    instance: Option<Name>,
    /// The other end of a call, if the span names it.
    peer: Option<Name>,
    /// How long it took, in nanoseconds.
    length: u64,
    failed: bool,
    /// Whether its answer says that the request is wrong.
    blames_request: bool,
    is_cancelled: bool,
    /// Whether its answer is that of a rate limit.
    is_rejected: bool,
    /// Whether it was answered, if its status tells.
    is_answered: Option<bool>,
    calls_store: bool,
    has_statement: bool,
    prepares_statement: bool,
    is_batch: bool,
    /// Whether it may only wait for messages.
    is_poll: bool,
    /// The host and the port that a client called, if the span says.
    host: Option<Name>,
    port: Option<u16>,
    /// A number for what a client asked, if the span says.
    request: Option<u32>,
    /// Whether it answers a health check or a scrape, or is a WebSocket.
    is_probe: bool,
    /// Whether it only refers to the span that caused it, which did not wait.
    follows: bool,
    /// The trace and the identifier of the span that sent its message or its request, if that is not its parent.
    link: Option<(u128, u128)>,
    file: u32,
}

/// All spans of all files.
#[derive(Debug, Default)]
pub(super) struct Recording {
    names: Names,
    parties: parties::Parties,
    /// By the names of services.
    identities: OrderedMap<String, parties::Identity>,
    spans: Vec<Span>,
    /// Whether a message goes to a queue for replies.
    has_replies: bool,
    /// How many of a million traces the samplers keep, as far as spans say.
    sampled: OrderedSet<u64>,
    /// The clusters or regions in which each party has run.
    clusters: OrderedMap<Name, OrderedSet<Name>>,
    /// What the reader should know about the spans.
    notes: Vec<String>,
    /// The traces and identifiers of spans outside of all services.
    outside: OrderedSet<(u128, u128)>,
    /// The services whose spans say that they are proxies.
    proxies: OrderedSet<Name>,
    /// How many files have been read.
    files: u32,
    /// The first time of the present file that cannot be read.
    unreadable: Option<String>,
}

/// No time is greater: it is the year 2116 in nanoseconds. Sums of a few times cannot overflow.
const LATEST: u64 = 1 << 62;

/// Among how many spans that begin at once the copy of one is searched.
const COPIES: usize = 100;

/// No span is longer: about a year.
const LONGEST: u64 = 1 << 55;

impl Recording {
    /// A time or a duration in nanoseconds, from a number in this unit. One that is not there is zero.
    fn time(&mut self, word: &Word<'_>, unit: u64) -> u64 {
        let fraction =
            || word.parse::<f64>().ok().filter(|number| *number >= 0.0).map(|number| (number * unit as f64) as u64);
        let nanos = word.parse::<u64>().ok().map(|number| number.saturating_mul(unit)).or_else(fraction);
        let nanos = nanos.filter(|nanos| *nanos < LATEST);
        if nanos.is_none() && !word.is_empty() && self.unreadable.is_none() {
            self.unreadable = Some(word.to_string());
        }
        nanos.unwrap_or(0)
    }

    /// Refuses the text that was just read if a time in it cannot be read. `unit` is that of its notation.
    fn end_file(&mut self, text: &str, unit: &str) -> Result<(), Refusal> {
        self.files += 1;
        let Some(word) = self.unreadable.take() else { return Ok(()) };
        let at = [format!("\"{word}\""), format!(":{word}"), format!(": {word}")]
            .iter()
            .find_map(|written| text.find(written));
        let line = at.map_or(0, |at| text[..at].matches('\n').count() + 1);
        let shown: String = word.chars().take(40).collect();
        let help = format!("times and durations of this notation are numbers of {unit}; export the traces again");
        Err(Refusal::at(line, format!("`{shown}` cannot be read as a time"), help))
    }

    /// Remembers where a party runs, by the attributes of its process.
    fn add_cluster(&mut self, party: Name, resource: &tags::Tags) {
        if let Some(cluster) = resource.first(tags::CLUSTERS) {
            self.clusters.entry(party).or_default().insert(self.names.of(cluster));
        }
    }

    /// Adds a span, unless it lies outside of all services, or only waits for messages.
    fn add(&mut self, span: Span, tags: &tags::Tags) {
        self.proxies.extend(tags.is_of_proxy().then_some(span.service));
        self.has_replies |= tags.is_of_reply();
        self.sampled.extend(tags.sampled());
        if tags.is_outside() {
            self.outside.insert((span.trace, span.id));
        } else if !(tags.is_of_poll() && span.parent == 0 && span.link.is_none()) {
            // The query of a URL differs from request to request.
            let operation = &self.names.get(span.operation).split('?').next().unwrap_or_default().to_owned();
            let side = tags.corrected(span.side, operation);
            let subject = tags.subject(side, operation);
            let host = tags.host().filter(|_| side == Side::Client).map(str::to_lowercase);
            let of_proxy = tags.first(&["node_id"]).filter(|_| tags.is_of_proxy() && span.instance.is_none());
            self.spans.push(Span {
                length: span.length.min(LONGEST),
                side,
                operation: self.names.titled(&tags.title(side, operation), operation),
                prepares_statement: operation.starts_with("prepare"),
                is_probe: side != Side::Client && tags.is_of_probe(operation),
                blames_request: tags.blames_request(),
                is_cancelled: tags.is_cancelled(),
                is_rejected: span.failed && tags.is_rejected(),
                file: self.files,
                is_answered: tags.is_answered(),
                peer: span.peer.filter(|_| side != Side::Consumer),
                port: tags.port(),
                calls_store: tags.calls_store(),
                has_statement: tags.first(tags::STATEMENTS).is_some(),
                is_batch: span.is_batch || tags.is_of_batch(),
                is_poll: tags.is_of_poll(),
                request: tags.request(operation).filter(|_| side == Side::Client),
                instance: of_proxy.map(|instance| self.names.of(instance)).or(span.instance),
                host: host.map(|host| self.names.of(&host)),
                subject: subject.map(|(title, path)| self.names.titled(title, &path)),
                ..span
            });
        }
    }

    /// Leaves the spans that requests are made of, under the names of their services.
    fn prepare(&mut self) {
        self.notes.extend(about::clusters(self));
        parties::remove_clients(self);
        siblings::nest_queries(&mut self.spans);
        queries::unnest(self);
        hosts::join_stores(self);
        parties::merge_rare_peers(self);
        workloads::tell_apart(self);
        parties::name(self);
        workloads::tell_workers_apart(self);
        sidecars::remove(self);
        self.sort();
        siblings::nest_servers(self);
        polls::shorten(self);
        polls::cover_work(&mut self.spans);
        retries::fail_aborted_calls(&mut self.spans);
        let tree = visits::top_down(&self.spans);
        retries::fail_cancelled_calls(&mut self.spans, &tree);
        hosts::resolve(self, &tree);
        variants::name_inner_requests(self, &tree);
        unasked::remove(self, &tree);
    }

    /// Brings the spans into an order that does not depend on that of the files, and leaves out those that are there twice.
    fn sort(&mut self) {
        let numbers = self.names.sort();
        let new = |name: Name| numbers[name as usize];
        self.proxies = self.proxies.iter().map(|proxy| new(*proxy)).collect();
        // With Zipkin's headers the other end of a call has the same identifier, and may be the parent of other spans.
        for span in &self.spans {
            self.outside.remove(&(span.trace, span.id));
        }
        for span in &mut self.spans {
            span.service = new(span.service);
            span.operation = new(span.operation);
            span.instance = span.instance.map(new);
            span.peer = span.peer.map(new);
            span.subject = span.subject.map(new);
            span.host = span.host.map(new);
            if self.outside.contains(&(span.trace, span.parent)) {
                span.parent = 0;
            }
        }
        self.spans.sort_unstable();
        // Two exporters may write one span, in nanoseconds and in microseconds.
        let key = |it: &Span| (it.id, it.parent, it.side, it.service, it.operation);
        let mut kept = 0;
        for place in 0..self.spans.len() {
            let span = self.spans[place];
            let earlier = self.spans[..kept].iter().rev().take(COPIES);
            let mut near = earlier.take_while(|it| it.trace == span.trace && span.begin - it.begin <= 1_000);
            if !near.any(|other| key(other) == key(&span)) {
                self.spans[kept] = span;
                kept += 1;
            }
        }
        self.spans.truncate(kept);
    }
}

/// The number that so many percent of the numbers do not exceed; 0 if there is none.
fn quantile(numbers: &[u64], percent: usize) -> u64 {
    let mut sorted = numbers.to_vec();
    sorted.sort_unstable();
    sorted.get((sorted.len() * percent).div_ceil(100).max(1) - 1).copied().unwrap_or(0)
}

/// An identifier, whether written in hexadecimal digits or in Base64; 0 if there is none.
fn id(text: &str) -> u128 {
    if text.len() <= 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return u128::from_str_radix(text, 16).unwrap_or(0);
    }
    // Anything else only has to differ from others.
    base64(text).unwrap_or_else(|| text.bytes().fold(1, |sum, byte| (sum * 257 + u128::from(byte)) & (u128::MAX >> 9)))
}

/// The number that Base64 stands for, if it has the 8 or 16 bytes of an identifier.
fn base64(text: &str) -> Option<u128> {
    let bytes = BASE64_STANDARD.decode(text).or_else(|_| BASE64_URL_SAFE.decode(text)).ok()?;
    matches!(bytes.len(), 8 | 16).then(|| bytes.iter().fold(0, |number, byte| number << 8 | u128::from(*byte)))
}
