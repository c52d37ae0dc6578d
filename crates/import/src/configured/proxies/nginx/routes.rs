//! The places in which nginx passes requests on, with the settings that they inherit.

use super::super::upstream::Upstream;
use super::super::{EXTRA_CALL, MAX_ITEMS, ROUTE, Replicas, all, component};
use super::syntax::time;
use super::{precedence, upstreams};
use crate::declared::{Backend, Component};
use crate::document::Node;
use crate::names::file_name;
use crate::numbers::clamped;
use crate::policy::Failure::{Refused, Timeout};
use crate::policy::{Brief, CallSettings, Limit, any_of, counted_by_nginx, failures_of_nginx};
use faultlab_architecture::calls::LimitKind;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

/// The modules that pass requests on. Each has its own settings, as in `grpc_read_timeout`.
const MODULES: [&str; 6] = ["proxy", "grpc", "fastcgi", "uwsgi", "scgi", "memcached"];

/// Stands for the directives with which ordinary requests go on to another location.
const ONWARD: &str = "try_files";

#[derive(Default)]
struct Reader<'n> {
    /// By their names in lower case, since nginx ignores the case.
    upstreams: OrderedMap<String, Upstream>,
    /// The directives of the blocks around the present place, the outermost first.
    scopes: Vec<OrderedMap<&'n str, Vec<&'n Node>>>,
    /// Directives with their last argument, which may be a location, as in `error_page 502 @sorry`.
    targets: OrderedSet<(&'n str, &'n str)>,
    /// Whether the present server answers before it chooses a location.
    is_answered: bool,
    listens: Vec<&'n str>,
    backends: Vec<Backend>,
    /// The zone that limits each route.
    zones: Vec<Option<&'n Node>>,
}

pub(super) fn proxy(http: &Node, stream: Option<&Node>, addresses: Replicas) -> Component {
    let mut reader = Reader::default();
    for context in [http].into_iter().chain(stream) {
        let named = all(context, "upstream").filter_map(|block| Some((block.text_at("args")?, block)));
        reader.upstreams =
            named.map(|(name, block)| (name.to_lowercase(), upstreams::read(name, block, addresses))).collect();
        reader.is_answered = false;
        reader.find_targets(context);
        reader.visit(context, addresses);
    }
    let mut proxy = component("nginx", reader.backends, &reader.listens);
    let mut by_rate = OrderedMap::new();
    for zone in reader.zones.iter().flatten() {
        if !std::ptr::eq(*by_rate.entry(zone.at("rate").and_then(Node::peek)).or_insert(*zone), *zone) {
            zone.ignore("another zone has the same rate, and equal routes to one server share one limit here");
        }
    }
    // A zone that all routes share is a limit of the proxy itself.
    let mut users: OrderedMap<Option<*const Node>, usize> = OrderedMap::new();
    reader.zones.iter().for_each(|zone| *users.entry(zone.map(std::ptr::from_ref)).or_default() += 1);
    if users.len() == 1 && proxy.backends.windows(2).all(|pair| pair[0].policy.limit == pair[1].policy.limit) {
        proxy.backends.iter_mut().for_each(|backend| proxy.operation.limit = backend.policy.limit.take());
    } else {
        let shared = reader.zones.into_iter().flatten().filter(|zone| users[&Some(std::ptr::from_ref(*zone))] > 1);
        shared.for_each(|zone| zone.ignore("each of its routes has the whole rate here"));
    }
    proxy
}

impl<'n> Reader<'n> {
    fn visit(&mut self, block: &'n Node, addresses: Replicas) {
        let mut scope: OrderedMap<&str, Vec<&Node>> = OrderedMap::new();
        block.entries().iter().for_each(|(key, node)| scope.entry(key).or_default().push(node));
        self.scopes.push(scope);
        if self.scopes.len() == 2 {
            self.is_answered = precedence::answers_all(block);
        }
        let is_reached = self.is_reached(block);
        let hidden = precedence::hidden(block);
        for (key, node) in block.entries() {
            match (&**key, key.strip_suffix("_pass").filter(|module| MODULES.contains(module))) {
                ("if", _) if is_special_route(node) => {
                    self.visit(node, addresses);
                    node.ignore_at("args", crate::configured::CONDITION);
                }
                ("server" | "location", _) if hidden.contains(&std::ptr::from_ref(&**node)) => {
                    node.ignore_at("args", "another block takes all of its requests");
                    node.entries().iter().filter(|(key, _)| &**key != "args").for_each(|(_, inner)| inner.dismiss());
                }
                ("server" | "location" | "if" | "limit_except", _) => self.visit(node, addresses),
                ("auth_request", _) if node.text() != Some("off") => node.ignore(EXTRA_CALL),
                ("error_page", _) if node.peek().is_some_and(|text| text.contains("50") && text.contains('=')) => {
                    node.ignore("this answer in place of a failure is not simulated");
                }
                (_, Some(_)) if !is_reached => node.ignore("no ordinary request seems to get here"),
                (_, Some(module)) if self.backends.len() < MAX_ITEMS => self.pass(module, node, addresses),
                _ => {}
            }
        }
        self.scopes.pop();
    }

    /// Whether ordinary requests get as far as the `_pass` of a block.
    fn is_reached(&self, block: &'n Node) -> bool {
        let path = block.text_at("args").unwrap_or_default().trim_start_matches(['=', ' ']);
        let is_internal = path.starts_with('@') || block.get("internal").is_some();
        let is_target = |key| self.targets.contains(&(key, path));
        // Which paths a regular expression matches, or a variable gives, is not worked out.
        let leads_here = |target: &str| {
            let is_open = target.split_once('$').is_some_and(|(start, _)| path.starts_with(start));
            if path.starts_with('@') || target.starts_with('@') {
                return is_open && target.starts_with('@');
            }
            // An `index` is a name in any folder.
            let is_index = !target.starts_with('/') && file_name(path) == target;
            target.starts_with(path) || is_open || is_index || path.starts_with('~') && !target.starts_with('=')
        };
        let onward = self.targets.range((ONWARD, "")..).take_while(|(key, _)| *key == ONWARD);
        let may_get_here = is_internal && onward.take(100).any(|(_, target)| leads_here(target));
        let is_aside = !is_target(ONWARD)
            && (!may_get_here || ["error_page", "mirror", "auth_request"].into_iter().any(is_target));
        let returns = precedence::returns(block) || self.is_answered;
        let has_exceptions = ["allow", "satisfy", "include"].iter().any(|key| block.get(key).is_some());
        let is_denied = all(block, "deny").any(|who| who.peek() == Some("all")) && !has_exceptions;
        let is_redirected =
            block.entries().iter().any(|(key, _)| key.ends_with("_pass")) && precedence::is_rewritten(block, path);
        !(returns || is_denied || is_redirected || is_internal && is_aside)
    }

    fn find_targets(&mut self, block: &'n Node) {
        for (key, node) in block.entries() {
            let text = node.peek().unwrap_or_default();
            // `error_page 404 = @app` is an old way to write `try_files`, unless a backend has answered before.
            let is_jump = || {
                let is_own = |code| code == "418" || matches!(code, "404" | "405") && block.get("proxy_pass").is_none();
                text.contains('=') && text.split(' ').any(is_own)
            };
            let last = text.rsplit(' ').next().unwrap_or_default();
            match &**key {
                "server" | "location" | "if" => self.find_targets(node),
                "listen" => self.listens.extend(text.split(' ').next()),
                "try_files" => _ = self.targets.insert((ONWARD, last)),
                "index" => self.targets.extend(text.split(' ').map(|name| (ONWARD, name))),
                "rewrite" if !matches!(last, "break" | "permanent" | "redirect") => {
                    self.targets.extend(text.split(' ').nth(1).map(|target| (ONWARD, target)));
                }
                "error_page" if is_jump() => _ = self.targets.insert((ONWARD, last)),
                key => _ = self.targets.insert((key, last)),
            }
        }
    }

    /// The directives with a name around the present place, the innermost first.
    fn every(&self, key: &str) -> impl Iterator<Item = &'n Node> {
        self.scopes.iter().rev().filter_map(move |scope| scope.get(key)).flatten().copied()
    }

    fn pass(&mut self, module: &str, pass: &'n Node, addresses: Replicas) {
        let target = self.substitute(pass.text().unwrap_or_default());
        let address = address(&target);
        // Variables in capitals are those of a template, which the environment of the container fills in.
        let host = address.split(':').next().unwrap_or_default();
        if host.is_empty() || host.contains('$') && host.contains(char::is_lowercase) {
            return pass.ignore("a variable chooses its server: add that call");
        }
        let mut upstream = self.upstreams.get(&address.to_lowercase()).cloned().unwrap_or_else(|| {
            let mut variables = pass.peek().unwrap_or_default().split('$').skip(1);
            let is_resolved_anew = variables.any(|it| !it.trim_start_matches('{').starts_with(char::is_uppercase));
            upstreams::of_address(pass, address, addresses, is_resolved_anew)
        });
        if upstream.servers == 0 {
            return pass.ignore("its upstream has no server that is up");
        }
        // Only in `stream` does a server pass on without a location.
        let is_stream = module == "proxy" && !target.contains("://") && self.scopes.len() == 2;
        upstream.is_tcp = is_stream;
        let (zone, limit) = self.limit().unzip();
        self.zones.push(zone);
        let mut policy = CallSettings { limit: limit.map(Brief), ..self.policy(module, is_stream, upstream.servers) };
        let retried = policy.retry_on.filter(|_| policy.retries > Some(0));
        policy.eject_on = upstream.policy.eject.map(|_| counted_by_nginx(retried));
        self.backends.extend(upstream.backends(ROUTE, policy));
    }

    /// A text with the values that `set` gives its variables.
    fn substitute(&self, text: &str) -> String {
        let mut parts = text.splitn(10, '$');
        let mut result = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let bare = part.trim_start_matches('{');
            let end = bare.find(|character: char| !character.is_alphanumeric() && character != '_');
            let (name, rest) = bare.split_at(end.unwrap_or(bare.len()));
            let start = format!("${name} ");
            let conditional = self.every("if").flat_map(|block| all(block, "set")).take(MAX_ITEMS);
            for set in conditional.filter(|set| set.peek().is_some_and(|text| text.starts_with(&start))) {
                set.ignore("the target that this condition chooses is not simulated");
            }
            // Of several in one block the last counts.
            let sets = self.scopes.iter().filter_map(|scope| scope.get("set")).flatten().rev();
            match sets.take(MAX_ITEMS).find_map(|set| set.peek()?.strip_prefix(&start)) {
                Some(value) => result.extend([value, rest.trim_start_matches('}')]),
                None => result.extend(["$", part]),
            }
        }
        result
    }

    fn policy(&self, module: &str, is_stream: bool, servers: u64) -> CallSettings {
        let setting = |name: &str| self.every(&format!("{module}_{name}")).next();
        let (name, default) = if is_stream { ("timeout", 600) } else { ("read_timeout", 60) };
        let timeout = setting(name).and_then(time).unwrap_or(Span::from_secs(default));
        let once = CallSettings { timeout: Some(timeout), ..Default::default() };
        if servers == 1 {
            setting("next_upstream").inspect(|node| node.ignore("the upstream has no second server to try"));
            return once;
        }
        let default = if is_stream { "on" } else { "error timeout" };
        let conditions = setting("next_upstream").and_then(|node| node.parsed(failures_of_nginx));
        let mut kinds = conditions.or(failures_of_nginx(default)).unwrap_or_default();
        // This bounds when the last attempt begins, and cuts none short.
        let window = setting("next_upstream_timeout").and_then(time).filter(|window| !window.is_zero());
        kinds.retain(|kind| *kind != Timeout || window.is_none_or(|window| window > timeout));
        let Some(retry_on) = any_of(&kinds) else { return CallSettings { retries: Some(0), ..once } };
        if window.is_some_and(|window| window < timeout) && kinds != [Refused] {
            setting("next_upstream_timeout")
                .inspect(|node| node.ignore("an error that comes later is still retried here"));
        }
        let tries = setting("next_upstream_tries").and_then(Node::number).filter(|tries| *tries > 0);
        CallSettings {
            total_timeout: window.map(|window| timeout.times(window.as_nanos().div_ceil(timeout.as_nanos().max(1)))),
            retries: Some(clamped(tries.unwrap_or(servers).min(servers) - 1)),
            retry_on: Some(retry_on),
            retry_elsewhere: Some(true),
            ..once
        }
    }

    /// The strictest `limit_req` that counts all requests together, with its zone.
    fn limit(&self) -> Option<(&'n Node, Limit)> {
        if self.every("limit_req_dry_run").next().and_then(Node::text) == Some("on") {
            return None;
        }
        let requests = self.scopes.iter().rev().find_map(|scope| scope.get("limit_req"))?;
        let mut limits = Vec::from_iter(requests.iter().filter_map(|request| {
            let name = request.at("zone")?.peek();
            let is_named = |zone: &&Node| zone.text_at("zone").and_then(|zone| zone.split(':').next()) == name;
            let zone = self.every("limit_req_zone").find(is_named)?;
            let rate = zone.at("rate")?.parsed(|rate| rate.replace("r/", "/").parse().ok())?;
            let key = zone.text_at("args")?;
            if key.contains('$') && !matches!(key, "$server_name" | "$host" | "$server_port" | "$server_addr") {
                request.ignore("it limits each client or key by itself, and the simulated load stands for many");
                return None;
            }
            if key == "$server_name" && self.every("server_name").next().is_none() {
                request.ignore("without a `server_name` its key is empty, and nginx limits nothing");
                return None;
            }
            let has_servers = self.scopes[0].get("server").is_some_and(|servers| servers.len() > 1);
            let names = Vec::from_iter(self.every("server_name").filter_map(Node::peek));
            let has_one_name = matches!(*names, [name] if name.contains('.') && !name.contains([' ', '*', '~']) && !name.starts_with('.'));
            if key.contains('$') && has_servers || key == "$host" && !has_one_name {
                zone.ignore("nginx has this rate for each virtual host, and here they may share it");
            }
            request.dismiss_at("zone");
            let burst = request.number_at("burst").map_or(0, clamped);
            // A burst comes on top of the one request that is always let through.
            Some(match request.flag_at("nodelay").is_none() && burst > 0 {
                true => (zone, Limit { rate, burst, kind: LimitKind::LeakyBucket }),
                false => (zone, Limit { rate, burst: burst.saturating_add(1), kind: LimitKind::TokenBucket }),
            })
        }));
        limits.order_by_key(|(_, limit)| limit.rate);
        limits.iter().skip(1).for_each(|(zone, _)| zone.ignore("only the lowest rate of a location is simulated"));
        limits.first().copied()
    }
}

/// Whether an `if` may choose a server by something other than the path, the host, the method or the port.
fn is_special_route(block: &Node) -> bool {
    let ordinary = ["$uri", "$request_uri", "$request_filename", "$host", "$http_host", "$request_method", "$server_"];
    let condition = block.text_at("args").unwrap_or_default();
    block.entries().iter().any(|(key, _)| key.ends_with("_pass"))
        && !ordinary.iter().any(|variable| condition.contains(variable))
}

/// The host and the port of a target such as `http://shop:80/cart` or `http://shop$request_uri`.
fn address(target: &str) -> &str {
    let rest = target.split_once("://").map_or(target, |(_, rest)| rest);
    // The path of the request follows that of the socket, as in `unix:/run/shop.sock:/cart`.
    if rest.starts_with("unix:") {
        return rest.match_indices(':').nth(1).map_or(rest, |(end, _)| &rest[..end]);
    }
    let end = ["/", "$request_uri", "$uri", "$1"].iter().filter_map(|path| rest.find(path)).min();
    rest[..end.unwrap_or(rest.len())].rsplit('@').next().unwrap_or_default()
}
