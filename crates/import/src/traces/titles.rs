//! What a scenario may call the operation of a span.
//!
//! Users commit their scenarios, and the name or the path of a span may hold anything: a token, an e-mail address, a query with
//! its values. No rule tells these from harmless words. So a title has only words from a fixed list, and attributes that
//! OpenTelemetry's conventions define as names in the program.

use super::Side;
use super::tags::{FUNCTIONS, METHODS, ROUTES, RPC_METHODS, Tags, VERBS};
use crate::words;

/// The methods of HTTP, and the usual operations of databases, caches and brokers.
const KNOWN_VERBS: &str = "get head post put patch delete options \
    select insert update merge begin commit rollback prepare query mutation find aggregate \
    set setex mget mset del incr expire exists scan keys hget hset hgetall eval evalsha \
    publish send receive process";

impl Tags<'_> {
    /// The title of a span with this name, such as `GET /orders/{id}`, `AddItem` or `SELECT`.
    pub(super) fn title(&self, side: Side, name: &str) -> String {
        // Faultlab names its own spans after the endpoints of a scenario.
        let of_faultlab = self.first(&["faultlab.operation"]).map(|_| name);
        if let Some(method) = self.first(RPC_METHODS).or(of_faultlab) {
            return method.rsplit('/').next().unwrap_or(method).to_owned();
        }
        let mut candidates = self.first(METHODS).into_iter().chain(name.split(' '));
        let verb = candidates.find(|word| words::is(word, KNOWN_VERBS)).or(self.first(VERBS));
        // Micrometer has the route in `uri`, where other tracers have the real path.
        let of_micrometer = self.first(&["uri"]).filter(|_| side == Side::Server && self.first(&["outcome"]).is_some());
        let route = self.first(ROUTES).or(of_micrometer).and_then(|route| route.split('?').next());
        let parts = Vec::from_iter(verb.into_iter().chain(route));
        let of_side = match side {
            Side::Server => "request",
            Side::Client => "call",
            Side::Producer | Side::Consumer => "message",
            Side::Inside => "work",
        };
        if parts.is_empty() { self.first(FUNCTIONS).unwrap_or(of_side).to_owned() } else { parts.join(" ") }
    }
}
