//! Which rules of a route get requests. A run has no paths and no headers, and no file says how many requests meet a condition.

use super::Object;
use super::istio::MESH;
use crate::declared::{Entry, is_path_of_probes};
use crate::document::Node;
use std::rc::Rc;

/// Which requests a rule takes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reach {
    All,
    /// Those for some paths or methods, which ordinary users ask for.
    Path,
    /// Those with a header or from some caller, as for a test, and those of probes.
    Few,
}

impl Reach {
    /// Of a list of conditions, of which one must be met.
    pub(super) fn of(conditions: &[Rc<Node>]) -> Self {
        let of_part = |key: &str, part: &Node| match key {
            "name" | "ignoreUriCase" | "statPrefix" => Self::All,
            "uri" if part.text_at("prefix") == Some("/") || matches!(part.text_at("regex"), Some(".*" | "/.*")) => {
                Self::All
            }
            "path" if part.text_at("value").is_none_or(|it| it == "/") && part.text_at("type") != Some("Exact") => {
                Self::All
            }
            "uri" | "path"
                if ["prefix", "exact", "value"].iter().filter_map(|key| part.text_at(key)).any(is_path_of_probes) =>
            {
                Self::Few
            }
            "gateways" if part.items().iter().all(|gateway| gateway.text() == Some(MESH)) => Self::All,
            "uri" | "path" | "method" | "authority" | "scheme" | "port" | "sniHosts" | "gateways" => Self::Path,
            _ => Self::Few,
        };
        let of_condition = |condition: &Rc<Node>| {
            condition.entries().iter().map(|(key, part)| of_part(key, part)).max().unwrap_or(Self::All)
        };
        conditions.iter().map(of_condition).min().unwrap_or(Self::All)
    }
}

/// A rule that some requests take, with all that it says.
pub(super) struct Rule<'n> {
    pub(super) node: &'n Rc<Node>,
    pub(super) reach: Reach,
    pub(super) entry: Entry,
}

impl Rule<'_> {
    /// Its destinations, for the case that it gets no request.
    fn standbys(&self) -> impl Iterator<Item = (String, u64)> {
        self.entry.to.iter().map(|(host, _)| (host.clone(), 0))
    }

    /// Reports it, and leaves it without requests.
    pub(super) fn pass_over(&mut self, reason: &'static str) {
        self.node.ignore(reason);
        self.entry.to = self.standbys().collect();
    }
}

/// The routes of a gateway.
pub(super) fn of_clients(rules: Vec<Rule<'_>>) -> impl Iterator<Item = Entry> {
    let has_usual = rules.iter().any(|rule| rule.reach != Reach::Few);
    rules.into_iter().map(move |mut rule| {
        if has_usual && rule.reach == Reach::Few {
            rule.pass_over("its condition is not simulated, so no request takes this rule here");
        }
        rule.entry
    })
}

/// The one rule that all calls within a mesh take: the first of those that reach furthest.
pub(super) fn of_calls<'n>(rules: &[Rule<'n>]) -> Option<Rule<'n>> {
    let usual = rules.iter().filter(|rule| rule.reach != Reach::Few).min_by_key(|rule| rule.reach);
    let others = rules.iter().filter(|rule| usual.is_none_or(|usual| usual.entry != rule.entry));
    others.for_each(|rule| {
        rule.node.ignore("its condition is not simulated, so no call between services takes this rule here")
    });
    let usual = usual?;
    let standbys = rules.iter().filter(|rule| rule.reach == Reach::Few).flat_map(Rule::standbys);
    let to = usual.entry.to.iter().cloned().chain(standbys).collect();
    Some(Rule { entry: Entry { to, policy: usual.entry.policy }, ..*usual })
}

/// Reports a `port` that limits a route to a part of a Service, because a call has no port in a run.
pub(super) fn report_port(owner: &Node, service: Option<&Object>) {
    if service.is_some_and(|service| service.node.items_at("spec.ports").len() > 1) {
        for key in ["port", "sectionName"] {
            owner.ignore_at(key, "the route applies to all ports of the Service here");
        }
    }
}
