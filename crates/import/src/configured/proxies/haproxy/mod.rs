//! The files of HAProxy: their sections, and the backends to which frontends send requests.

mod backends;
mod conditions;
mod syntax;

use super::{MAX_ITEMS, Replicas, Source, Version, all, component};
use crate::Refusal;
use crate::declared::Component;
use crate::document::{Field, Harmless, Ledger, Node, SHADOWED};
use crate::numbers::clamped;
use crate::policy::{Balancing, CallSettings};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedMap;

const SECTIONS: &str = "global defaults frontend backend listen resolvers userlist peers mailers cache program ring http-errors \
                        log-forward fcgi-app crt-store";

/// From this version on, a backend without `balance` has `random` in place of `roundrobin`.
const RANDOM_SINCE: Version = [3, 3];

const NO_VERSION: &str = "No image tells its version, so a backend without `balance` has the default of HAProxy 3.3 and later: \
    the less loaded of two random servers. Earlier versions use round robin.";

/// The sections of each proxy, and its version.
#[derive(Debug, Default)]
pub(super) struct Files(Vec<(Vec<Field>, Option<Version>)>);

/// Settings by their keys, with those that are inherited.
#[derive(Clone, Default)]
struct Settings<'n>(OrderedMap<&'n str, &'n Node>);

/// A section with what it has from its `defaults`.
#[derive(Clone)]
struct Section<'n> {
    node: &'n Node,
    settings: Settings<'n>,
    /// The options of `default-server` at its beginning.
    server: Settings<'n>,
}

pub(super) fn is_section(word: &str) -> bool {
    SECTIONS.split(' ').any(|section| section == word)
}

impl<'n> Settings<'n> {
    /// HAProxy has fewer keywords, and each section gets a copy of them.
    const MAX_KEYS: usize = 300;

    fn with(mut self, node: &'n Node) -> Self {
        for (key, value) in node.entries() {
            if self.0.len() < Self::MAX_KEYS {
                self.0.insert(key, value);
            }
        }
        self
    }

    fn get(&self, key: &str) -> Option<&'n Node> {
        self.0.get(key).copied()
    }

    fn text(&self, key: &str) -> Option<&'n str> {
        self.get(key)?.text()
    }

    fn number(&self, key: &str) -> Option<u64> {
        self.get(key)?.number()
    }

    fn time(&self, key: &str) -> Option<Span> {
        syntax::time(self.get(key)?)
    }
}

impl Files {
    /// A file continues the one before it, as with several `-f`, unless both have a `global` section.
    pub(super) fn add(
        &mut self,
        source: &Source,
        version: Option<Version>,
        ledger: &mut Ledger,
    ) -> Result<(), Refusal> {
        let root = syntax::parse(source.text)?;
        ledger.add(source.file, "HAProxy", &root, Harmless(include_str!("harmless.txt")));
        let has_global = |sections: &[Field]| sections.iter().any(|(kind, _)| &**kind == "global");
        match self.0.last_mut().filter(|(last, _)| !has_global(last) || !has_global(root.entries())) {
            Some((last, _)) => last.extend_from_slice(root.entries()),
            None => self.0.push((root.entries().to_vec(), version)),
        }
        Ok(())
    }

    pub(super) fn proxies(self, replicas: Replicas) -> Vec<Component> {
        self.0.iter().map(|(fields, version)| proxy(&sections(fields), *version, replicas)).collect()
    }
}

/// The sections that are switched on, with their kinds. Each follows the last `defaults` before it, or that which it names.
fn sections(fields: &[Field]) -> Vec<(&str, Section<'_>)> {
    let mut sections = Vec::new();
    let mut named: OrderedMap<&str, (Settings, Settings)> = OrderedMap::new();
    let mut last = None;
    for (kind, node) in fields.iter().take(MAX_ITEMS) {
        let from = node.at("from").and_then(|from| from.parsed(|name| named.get(name)));
        let implicit = last.filter(|_| !matches!(&**kind, "defaults" | "global")).and_then(|name| named.get(name));
        let (settings, server) = from.or(implicit).cloned().unwrap_or_default();
        let settings = settings.with(node);
        if &**kind == "defaults" {
            last = node.text_at("name");
            named
                .insert(last.unwrap_or_default(), (settings, all(node, "default-server").fold(server, Settings::with)));
        } else if settings.text("disabled").is_some() && node.text_at("enabled").is_none() {
            node.dismiss();
        } else {
            sections.push((&**kind, Section { node, settings, server }));
        }
    }
    sections
}

fn proxy(sections: &[(&str, Section)], version: Option<Version>, replicas: Replicas) -> Component {
    let of_kinds =
        |kinds: &'static [&str]| sections.iter().filter(|(kind, _)| kinds.contains(kind)).map(|(_, section)| section);
    let named = of_kinds(&["backend", "listen"]).filter_map(|section| Some((section.node.text_at("name")?, section)));
    let named: OrderedMap<&str, &Section> = named.collect();
    let global = of_kinds(&["global"]).find_map(|global| global.settings.get("maxconn"));
    let mut upstreams = OrderedMap::new();
    let mut routes = Vec::new();
    let mut servers = 0;
    let is_random = version.is_none_or(|version| version >= RANDOM_SINCE);
    for frontend in of_kinds(&["frontend", "listen"]) {
        let binds =
            all(frontend.node, "bind").filter(|bind| bind.peek().is_some_and(|text| text.contains(" maxconn ")));
        binds.for_each(|bind| bind.ignore("the limit of one address is not simulated"));
        let limits = frontend.settings.get("maxconn").into_iter().chain(global);
        let limit =
            limits.filter_map(|node| Some((node.number().filter(|max| *max > 0)?, node))).min_by_key(|(max, _)| *max);
        for (rule, weight) in conditions::weigh(frontend.node, &rules(frontend)) {
            let name = rule.text().and_then(|text| text.split(' ').next()).unwrap_or_default();
            match named.get(name) {
                None if name.contains('%') => rule.ignore("an expression chooses its backend: add those calls"),
                None => rule.ignore("no imported backend that is switched on has this name"),
                Some(_) if servers >= MAX_ITEMS => rule.ignore("the proxy has too many routes or servers"),
                Some(backend) => {
                    limit.inspect(|(_, node)| {
                        node.ignore("here it holds for each route, and further requests fail at once")
                    });
                    let upstream =
                        upstreams.entry(name).or_insert_with(|| backends::read(name, backend, is_random, replicas));
                    servers += upstream.servers as usize;
                    routes.extend(upstream.backends(
                        weight,
                        CallSettings { at_once: limit.map(|(max, _)| clamped(max)), ..Default::default() },
                    ));
                }
            }
        }
    }
    for (_, unused) in
        named.iter().filter(|(name, section)| !upstreams.contains_key(*name) && section.node.get("server").is_some())
    {
        unused.node.ignore("no imported rule sends requests to it");
    }
    let binds = of_kinds(&["frontend", "listen"]).flat_map(|frontend| all(frontend.node, "bind"));
    let mut proxy =
        component("haproxy", routes, &Vec::from_iter(binds.filter_map(|bind| bind.peek()?.split(' ').next())));
    let mut random = upstreams.iter().filter(|(_, upstream)| upstream.policy.balancer == Some(Balancing::LeastOfTwo));
    let is_guess = version.is_none() && random.any(|(name, _)| named[name].settings.get("balance").is_none());
    proxy.notes.extend(is_guess.then(|| NO_VERSION.to_owned()));
    proxy
}

/// The settings of a frontend that name a backend and get requests. The first rule that matches counts.
fn rules<'n>(frontend: &Section<'n>) -> Vec<&'n Node> {
    let itself = frontend.node.at("server").and(frontend.node.at("name"));
    let default = frontend.settings.get("default_backend").or(itself);
    let mut rules: Vec<&Node> = all(frontend.node, "use_backend").chain(default).collect();
    let answers = ["redirect", "http-request-redirect", "http-request-return", "http-request-deny"];
    // A request that is allowed skips the rules after that.
    let before_allow = frontend.node.entries().iter().take_while(|(key, _)| &**key != "http-request-allow");
    let mut answers = before_allow.filter(|(key, _)| answers.contains(&&**key)).filter_map(|(_, rule)| rule.peek());
    let binds: Vec<&str> = all(frontend.node, "bind").filter_map(Node::peek).collect();
    let may_have_tls = |bind: &&str| [" ssl", "accept-proxy", "$"].iter().any(|sign| bind.contains(sign));
    let is_plain = !binds.is_empty() && !binds.iter().any(may_have_tls);
    let is_for_all = |rule: &str| {
        rule.split(' ').all(|word| !matches!(word, "if" | "unless"))
            || is_plain
                && [" if !{ ssl_fc }", " if ! { ssl_fc }", " unless { ssl_fc }"].iter().any(|end| rule.ends_with(end))
    };
    if answers.any(is_for_all) {
        rules.drain(..).for_each(|rule| rule.ignore("the frontend answers all requests itself"));
    }
    if let Some(last) = rules
        .iter()
        .position(|rule| rule.peek().is_some_and(|text| !text.trim_end_matches(" if TRUE").contains([' ', '%'])))
    {
        rules.drain(last + 1..).for_each(|rule| rule.ignore(SHADOWED));
    }
    rules
}
