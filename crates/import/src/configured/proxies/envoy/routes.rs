//! Which routes of a virtual host get requests, and how each calls. The fields are those of `route_components.proto`.

use super::{ROUTE, fraction};
use crate::document::{Node, SHADOWED};
use crate::numbers::clamped;
use crate::policy::{Backoff, Brief, CallProfile, CallSettings, NO_TIMEOUT, backoff_of_envoy, failures_of_envoy};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// The timeout of a route that has none of its own.
const TIMEOUT: Span = Span::from_secs(15);

const PATHS: [&str; 5] = ["prefix", "path", "~path_separated_prefix", "~safe_regex.regex", "regex"];

/// The requests that a route asks for.
#[derive(Default)]
struct Match<'n> {
    /// One of [`PATHS`], and its value.
    path: (&'static str, &'n str),
    ignores_case: bool,
    /// Whether it needs a header, a parameter or a cookie that ordinary requests lack.
    is_special: bool,
    has_condition: bool,
    fraction: Option<u64>,
}

impl<'n> Match<'n> {
    fn of(route: &'n Node) -> Self {
        let Some(node) = route.at("match") else { return Self { has_condition: true, ..Self::default() } };
        let path = PATHS.iter().find_map(|key| Some((*key, node.text_at(key)?)));
        let has = |key: &&str| node.at(key).inspect(|condition| condition.dismiss()).is_some();
        let is_ordinary =
            |name: &str| name.starts_with(':') || matches!(&*name.to_lowercase(), "host" | "content-type");
        let is_special = |header: &Rc<Node>| {
            !header.text_at("name").is_some_and(is_ordinary) && header.flag_at("~invert_match") != Some(true)
        };
        let is_special =
            ["~query_parameters", "cookies"].iter().any(has) || node.items_at("headers").iter().any(is_special);
        let is_narrowed = ["headers", "grpc"].into_iter().filter(has).count() > 0;
        // No file says how many requests meet these, so they are left to the ledger.
        let needs_state =
            ["~tls_context", "~dynamic_metadata", "~filter_state"].iter().any(|key| node.at(key).is_some());
        Self {
            path: path.unwrap_or_default(),
            ignores_case: node.flag_at("~case_sensitive") == Some(false),
            is_special,
            has_condition: is_narrowed || needs_state || is_special || path.is_none(),
            fraction: node.at("~runtime_fraction").map(fraction),
        }
    }

    fn begins_with(&self, prefix: &str) -> bool {
        let (key, path) = self.path;
        let is_literal = PATHS[..3].contains(&key) && !self.ignores_case;
        !key.is_empty() && matches!(prefix, "" | "/") || is_literal && path.starts_with(prefix)
    }
}

/// The actions of the routes that get requests, with their weights. Envoy takes the first route that matches.
pub(super) fn taken(routes: &[Rc<Node>]) -> Vec<(&Node, u64)> {
    let routes: Vec<(&Node, Match)> = routes.iter().map(|route| (&**route, Match::of(route))).collect();
    let ordinary = routes.iter().filter(|(route, wanted)| !wanted.has_condition && route.at("route").is_some());
    let ordinary: OrderedSet<_> = ordinary.map(|(_, wanted)| wanted.path).collect();
    // Envoy draws one number for a request, and each route compares its fraction with that. So what earlier routes have taken of
    // the requests for a path is the greatest of their fractions.
    let mut taken_of = OrderedMap::new();
    // The routes that take a fraction of all paths with a prefix, by their places.
    let mut prefixes: Vec<(usize, &str, u64)> = Vec::new();
    let mut weights = vec![0; routes.len()];
    for (place, (route, wanted)) in routes.iter().enumerate() {
        let covering = || prefixes.iter().filter(|(_, prefix, _)| wanted.begins_with(prefix));
        if covering().any(|(.., fraction)| *fraction == ROUTE) {
            route.ignore(SHADOWED);
            continue;
        }
        if wanted.is_special && ordinary.contains(&wanted.path) {
            route.ignore("only requests with its header, parameter or cookie take this route, and none is simulated");
            continue;
        }
        let taken = taken_of.entry(wanted.path).or_insert(0);
        for &(earlier, _, fraction) in covering() {
            weights[earlier] += fraction.saturating_sub(*taken);
            *taken = fraction.max(*taken);
        }
        let fraction = wanted.fraction.unwrap_or(ROUTE);
        weights[place] = fraction.saturating_sub(*taken);
        if weights[place] == 0 && fraction > 0 {
            route.ignore(SHADOWED);
        } else if wanted.fraction.is_some() && route.at("route").is_none() {
            route.ignore("the requests that it answers itself are left out here");
        }
        if !wanted.has_condition {
            *taken = fraction.max(*taken);
            prefixes.extend((wanted.path.0 == "prefix").then_some((place, wanted.path.1, fraction)));
        }
    }
    let used = routes.iter().zip(weights).filter(|(_, weight)| *weight > 0);
    used.filter_map(|((route, _), weight)| Some((route.at("route")?, weight))).collect()
}

pub(super) fn policy(host: &Node, action: &Node) -> CallSettings {
    // A route's own policy replaces that of its host as a whole.
    let retry = action.at("~retry_policy").or_else(|| host.at("~retry_policy"));
    let timeout = retry.and_then(|retry| retry.length_at("~per_try_timeout")).filter(|timeout| !timeout.is_zero());
    // Zero switches a timeout off.
    let total = action.length_at("timeout").map(|total| if total.is_zero() { NO_TIMEOUT } else { total });
    let stream = action.length_at("~max_stream_duration.max_stream_duration").filter(|stream| !stream.is_zero());
    let total = stream.map(|stream| stream.min(total.unwrap_or(TIMEOUT))).or(total);
    let total_timeout = total.or(timeout.map(|_| TIMEOUT));
    CallSettings {
        profile: Some(CallProfile::Envoy),
        timeout,
        total_timeout,
        ..retry.and_then(retries).unwrap_or_default()
    }
}

fn retries(retry: &Node) -> Option<CallSettings> {
    let mut conditions = Vec::from_iter(retry.text_at("~retry_on"));
    if conditions.iter().any(|names| names.contains("retriable-status-codes")) {
        let codes = retry.items_at("~retriable_status_codes").iter();
        conditions.extend(codes.filter_map(|code| code.number().and(code.text())));
    } else {
        retry.ignore_at("~retriable_status_codes", "`retry_on` does not name `retriable-status-codes`");
    }
    let Some(retry_on) = failures_of_envoy(&conditions.join(","), None) else {
        retry.ignore_at("~retry_on", "it names no failure that is simulated");
        retry.ignore_at("~num_retries", "nothing is retried without a failure in `retry_on`");
        return None;
    };
    let avoids_hosts =
        |predicate: &&Rc<Node>| predicate.text_at("name").is_some_and(|name| name.ends_with("previous_hosts"));
    let elsewhere = retry.items_at("~retry_host_predicate").iter().find(avoids_hosts);
    let backoff = retry.length_at("~retry_back_off.base_interval").map(backoff_of_envoy);
    Some(CallSettings {
        retries: Some(retry.number_at("~num_retries").map_or(1, clamped)),
        retry_on: Some(retry_on),
        retry_elsewhere: elsewhere.map(|_| true),
        backoff: backoff.map(|Brief(waits)| {
            Brief(Backoff { most: retry.length_at("~retry_back_off.max_interval").unwrap_or(waits.most), ..waits })
        }),
        ..Default::default()
    })
}
