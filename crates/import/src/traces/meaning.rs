//! What the attributes of a span say about it: which end of a call it is, whether it failed, and whether a client asked for it.

use super::Side;
use super::tags::{
    ADDRESSES, AGENTS, CAUSES, CLIENT, DESTINATIONS, GRAPHQL, GRPC_STATUS, MESSAGING, PATHS, STATEMENTS, STATUS,
    STORES, TRACE_STATE, Tags,
};
use crate::declared::{is_embedded, is_path_of_probes};
use crate::words;
use faultlab_core::engine::digest::Digest;

/// The codes of gRPC that blame the request, by their numbers and their names.
const GRPC_ANSWERS: &str = "3 invalidargument 5 notfound 6 alreadyexists 7 permissiondenied 9 failedprecondition \
    10 aborted 11 outofrange 16 unauthenticated";

/// The errors by which a store answers that it lacks something, or has it already.
const ANSWERS: &[&str] = &[
    "redis: nil",
    "no rows in result",
    "record not found",
    "no documents in result",
    "cache miss",
    "noscript",
    "duplicate key",
    "duplicated key",
    "duplicate entry",
    "unique constraint",
    "conditionalcheckfailed",
    "conditional request failed",
];

/// The errors of a connection.
const BROKEN: &[&str] = &[
    "econnre",
    "connection re",
    "connectexception",
    "connecttimeout",
    "connect timeout",
    "connect timed out",
    "dial tcp",
    "socket hang up",
];

/// The error by which a driver for Go asks for a prepared statement. It has sent nothing.
const SKIPPED: &str = "skip fast-path";

/// Steps of a call for which the tracers of Go and Node.js write spans of their own.
const STEPS: &[&str] = &[
    "http.getconn",
    "http.dns",
    "http.connect",
    "http.tls",
    "http.headers",
    "http.send",
    "http.receive",
    "dns.lookup",
    "tcp.connect",
    "tls.connect",
    "pg.connect",
    "pg-pool.connect",
    "redis.dial",
    "sql.connector.connect",
    "sql.conn.reset_session",
    "sql.rows",
    "prisma:engine:connection",
    "pool.acquire",
    "connect",
    "result-set",
    "generated-keys",
];

/// How the programs that check health or scrape metrics begin their names.
const PROBERS: [&str; 6] = ["kube-probe", "ELB-HealthChecker", "GoogleHC", "Consul Health", "Envoy/HC", "Prometheus/"];

impl Tags<'_> {
    fn status(&self) -> Option<u16> {
        self.first(STATUS)?.parse().ok()
    }

    /// Whether the error has one of these texts, which are in lower case.
    fn has_cause(&self, texts: &[&str]) -> bool {
        let mut causes = CAUSES.iter().filter_map(|name| self.first(&[name])).map(str::to_lowercase);
        causes.any(|cause| texts.iter().any(|text| cause.contains(text)))
    }

    /// Whether its code of gRPC is one of these, which are numbers or names in lower case.
    fn has_grpc_code(&self, codes: &str) -> bool {
        // Some tracers have it only in a message: `NOT_FOUND: no cart`, or `rpc error: code = NotFound desc = …`.
        let cause = self.first(CAUSES).unwrap_or_default();
        let in_message = cause.trim_start_matches("rpc error: code = ").split([':', ' ']).next();
        // Node.js calls a broken connection `aborted`.
        let code = self.first(GRPC_STATUS).or(in_message.filter(|code| code.starts_with(char::is_uppercase)));
        code.is_some_and(|code| words::is(&code.replace('_', "").to_lowercase(), codes))
    }

    /// Whether the answer says that the request is wrong, as "not found" does. Tracers mark that as an error too.
    pub(super) fn blames_request(&self) -> bool {
        self.status().is_some_and(|status| (400..500).contains(&status) && ![408, 429, 499].contains(&status))
            || self.has_grpc_code(GRPC_ANSWERS)
            || self.has_cause(ANSWERS)
    }

    pub(super) fn is_rejected(&self) -> bool {
        self.status() == Some(429) || self.has_grpc_code("8 resourceexhausted")
    }

    /// Whether the work ended because nobody waited for it any more. That is no failure of the service that did it.
    pub(super) fn is_cancelled(&self) -> bool {
        self.status() == Some(499)
            || self.first(GRPC_STATUS).is_some_and(|code| words::is(code, "1 cancelled canceled"))
            || self.has_cause(&["context canceled"])
    }

    /// Whether a request over HTTP or gRPC was answered, if its status tells. A proxy writes 504 or 0 in place of an answer.
    /// A connection that fails counts as one, because its caller has not given up on the request.
    pub(super) fn is_answered(&self) -> Option<bool> {
        if self.has_cause(BROKEN) {
            return Some(true);
        }
        if let Some(code) = self.first(GRPC_STATUS) {
            return Some(!words::is(&code.replace('_', ""), "4 deadlineexceeded"));
        }
        let is_http = self.first(ADDRESSES).is_some_and(|url| url.starts_with("http")) && !self.calls_store();
        match self.status() {
            Some(0 | 504) => None,
            Some(_) => Some(true),
            None => is_http.then_some(false),
        }
    }

    /// Whether the work failed. `is_marked` tells whether its span has the status of an error.
    pub(super) fn failed(&self, is_marked: bool) -> bool {
        let is_marked = is_marked
            || self.first(&["error"]).is_some_and(|error| error != "false")
            || self.first(&["otel.status_code"]) == Some("ERROR")
            || matches!(self.first(GRPC_STATUS), Some("2" | "4" | "8" | "13" | "14" | "15"));
        // Tracers do not mark the span of a server for a status below 500.
        is_marked && !self.blames_request() && !self.is_cancelled() || matches!(self.status(), Some(408 | 429 | 500..))
    }

    fn path(&self) -> Option<&str> {
        let of_url = self.first(ADDRESSES).and_then(|url| url.split('?').next()?.splitn(4, '/').nth(3));
        of_url.or_else(|| self.first(PATHS)?.split('?').next())
    }

    /// A number for the path or the statement of a call, which its retries have too.
    pub(super) fn request(&self, operation: &str) -> Option<u32> {
        let text = self.first(STATEMENTS).or_else(|| self.path()).or(self.calls_store().then_some(operation))?;
        Some(Digest::of(&text) as u32)
    }

    /// What a request asks for beyond its name: an operation of GraphQL, which is a title, or else the words of its path.
    pub(super) fn subject(&self, side: Side, operation: &str) -> Option<(&str, String)> {
        if let Some(name) = self.first(&[GRAPHQL]).filter(|_| side != Side::Client) {
            return Some((name, String::new()));
        }
        let has_route = operation.split('/').skip(1).any(|part| part.contains(char::is_alphabetic));
        let path = self.path().filter(|_| side == Side::Server && !has_route)?;
        // Requests for different identifiers are of one kind.
        let words = path.split('/').filter(|part| !part.is_empty() && !part.contains(char::is_numeric));
        Some(("", Vec::from_iter(words.take(3)).join("/")))
    }

    pub(super) fn calls_store(&self) -> bool {
        self.first(STORES).or(self.first(STATEMENTS)).is_some()
    }

    /// Whether it calls a store other than a broker.
    pub(super) fn is_query(&self) -> bool {
        self.calls_store() && self.first(&["messaging.system"]).is_none()
    }

    /// Which end of a call a span with this name really is. Tracers mark steps of a call as clients, and some calls as nothing.
    pub(super) fn corrected(&self, side: Side, operation: &str) -> Side {
        if !matches!(side, Side::Client | Side::Inside) {
            return side;
        }
        let is_local = self.host().is_none() && self.first(STORES).is_some_and(is_embedded);
        let is_step = STEPS.contains(&operation) || self.first(CAUSES).is_some_and(|cause| cause.contains(SKIPPED));
        if is_local || is_step {
            Side::Inside
        } else if self.is_query() || self.first(&["peer.service"]).is_some() && self.first(ADDRESSES).is_some() {
            Side::Client
        } else {
            side
        }
    }

    /// Whether a consumer only waits for messages.
    pub(super) fn is_of_poll(&self) -> bool {
        self.first(MESSAGING) == Some("receive")
    }

    pub(super) fn is_of_batch(&self) -> bool {
        self.first(&["messaging.batch.message_count"]).is_some_and(|count| !matches!(count, "0" | "1"))
    }

    pub(super) fn is_of_reply(&self) -> bool {
        self.first(DESTINATIONS).is_some_and(|queue| words::has(queue, "reply replies"))
    }

    /// Whether a simulated client did the work. Its requests come from outside.
    pub(super) fn is_outside(&self) -> bool {
        self.first(&[CLIENT]) == Some("true")
    }

    /// How many of a million traces its sampler keeps, if the span says.
    pub(super) fn sampled(&self) -> Option<u64> {
        // OpenTelemetry writes the part that is dropped, as the digits of a hexadecimal fraction: `ot=th:c` is three quarters.
        let of_state = || {
            let entry = self.first(&[TRACE_STATE])?.split(',').find_map(|entry| entry.trim().strip_prefix("ot="))?;
            let digits = entry.split(';').find_map(|part| part.strip_prefix("th:"))?;
            Some(1.0 - u64::from_str_radix(&format!("{digits:0<14}"), 16).ok()? as f64 / (1_u64 << 56) as f64)
        };
        let of_honeycomb = || Some(1.0 / self.first(&["SampleRate"])?.parse::<f64>().ok()?);
        let of_jaeger =
            self.first(&["sampler.param"]).filter(|_| self.first(&["sampler.type"]) == Some("probabilistic"));
        let part = of_jaeger.and_then(|part| part.parse::<f64>().ok()).or_else(of_state).or_else(of_honeycomb)?;
        (part > 0.0 && part <= 1.0).then(|| (part * 1e6).round().max(1.0) as u64)
    }

    pub(super) fn is_of_proxy(&self) -> bool {
        self.first(&["component"]) == Some("proxy")
    }

    pub(super) fn side(&self) -> Side {
        side(self.first(&["span.kind"]).unwrap_or_default())
    }

    /// Whether a request with this name is a health check, a scrape or a WebSocket.
    pub(super) fn is_of_probe(&self, operation: &str) -> bool {
        let is_prober = self.first(AGENTS).is_some_and(|agent| PROBERS.iter().any(|name| agent.starts_with(name)));
        let path = self.first(PATHS).or(self.first(ADDRESSES)).unwrap_or(operation);
        is_prober
            || self.status() == Some(101)
            || path.contains('/') && is_path_of_probes(path.split('?').next().unwrap_or_default())
    }
}

/// The side of a call by its name or OTLP's number.
pub(super) fn side(kind: &str) -> Side {
    let kind = kind.strip_prefix("SPAN_KIND_").unwrap_or(kind);
    match kind.to_ascii_lowercase().as_str() {
        "server" | "2" => Side::Server,
        "client" | "3" => Side::Client,
        "producer" | "4" => Side::Producer,
        "consumer" | "5" => Side::Consumer,
        _ => Side::Inside,
    }
}
