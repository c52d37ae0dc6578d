//! The routes of Spring Cloud Gateway, and the targets of those of Zuul.

use super::clients::Peers;
use super::resilience::{self, Instance, UNBOUNDED};
use super::setting::{Setting, duration};
use crate::configured::address::{Address, UNKNOWN_HOST};
use crate::declared::Backend;
use crate::document::SHADOWED;
use crate::numbers::clamped;
use crate::policy::Failure::{Error, Overloaded, Refused, Reset, Timeout};
use crate::policy::{Backoff, Brief, CallSettings, NO_TIMEOUT, any_of, failures_of_status};
use crate::words::relaxed;
use faultlab_core::engine::ordered::{OrderedMap, Sorting};
use faultlab_core::engine::{Factor, Span};

/// The weight of a route, or of a group of weighted routes. No file says how many requests take each, so all count alike.
const ROUTE: u64 = 1_000;

/// Parts of the names of filters that change only the content of a request or an answer.
const REWRITING: [&str; 7] = ["Path", "Prefix", "Header", "Parameter", "Body", "TokenRelay", "SaveSession"];

/// Whether the gateway is the one for Spring MVC, which holds a thread for each request.
pub(super) fn is_servlet(root: &Setting) -> bool {
    root.at("spring.cloud.gateway").any(&["server.webmvc", "mvc"]).is_set()
}

fn section<'s>(root: &Setting<'s>) -> Setting<'s> {
    root.at("spring.cloud").any(&["gateway.server.webflux", "gateway.server.webmvc", "gateway.mvc", "gateway"])
}

pub(super) fn has_rate_limiter(root: &Setting) -> bool {
    let gateway = section(root);
    let of_routes = gateway.at("routes").items().into_iter().flat_map(|route| route.at("filters").items());
    of_routes
        .chain(gateway.at("default-filters").items())
        .filter_map(Step::of)
        .any(|it| it.name == "RequestRateLimiter")
}

pub(super) fn routes(root: &Setting, peers: &Peers, own_name: &str) -> Vec<Backend> {
    let gateway = section(root);
    let mut weighted = Vec::new();
    let mut totals: OrderedMap<String, u64> = OrderedMap::new();
    let mut ordered = gateway.at("routes").items();
    ordered.order_by_key(|route| route.at("order").parsed(|order| order.parse::<i32>().ok()).unwrap_or(0));
    let mut taken = Vec::new();
    for route in ordered {
        if route.at("enabled").flag() == Some(false) {
            route.dismiss();
        } else if is_shadowed(&route, &mut taken) {
            route.ignore(SHADOWED);
        } else if let Some(backend) = target(&route, &route.at("uri"), peers, own_name) {
            let (group, weight) = weight(&route).unwrap_or((route.path.clone(), 1));
            *totals.entry(group.clone()).or_default() += weight;
            weighted.push((group, Backend { weight, policy: policy(root, &gateway, &route), ..backend }));
        }
    }
    let mut routes = Vec::new();
    for (group, backend) in weighted.into_iter().filter(|(_, backend)| backend.weight > 0) {
        routes.push(Backend { weight: backend.weight * ROUTE / totals[&group], ..backend });
    }
    // The locator adds a route to each registered service. Where routes are written out, clients take those.
    let locator = gateway.at("discovery.locator");
    if routes.is_empty() && peers.applications.len() > 1 && locator.at("enabled").is_on() {
        let policy = policy(root, &gateway, &locator);
        for name in peers.applications.iter().filter(|name| *name != own_name) {
            routes.extend(peers.backend("", name, own_name).map(|backend| Backend {
                weight: ROUTE,
                policy,
                ..backend
            }));
        }
    }
    for route in root.at("zuul.routes").children() {
        let url = route.any(&["url", "service-id"]).text().unwrap_or_default();
        routes.extend(peers.backend(&url, route.name(), own_name).map(|backend| Backend { weight: ROUTE, ..backend }));
    }
    routes
}

/// Whether all paths of a route begin with what is `taken`. Adds those of which this route, or its group of weighted routes, takes
/// every request.
fn is_shadowed(route: &Setting, taken: &mut Vec<(String, Option<String>)>) -> bool {
    let predicates: Vec<Step> = route.at("predicates").items().into_iter().filter_map(Step::of).collect();
    let named = |name: &str| predicates.iter().find(|step| step.name == name);
    let paths = named("Path").map_or(&[][..], |step| &step.inline);
    let group = named("Weight").and_then(|step| step.words(0, "group").pop());
    let is_taken =
        |path: &str| taken.iter().any(|(prefix, by)| path.starts_with(prefix) && (by.is_none() || *by != group));
    let is_shadowed = is_taken("/") || !paths.is_empty() && paths.iter().all(|path| is_taken(path));
    if predicates.len() == 1 + usize::from(group.is_some()) {
        taken.extend(paths.iter().filter_map(|path| Some((format!("{}/", path.strip_suffix("/**")?), group.clone()))));
    }
    is_shadowed
}

fn target(route: &Setting, uri: &Setting, peers: &Peers, own_name: &str) -> Option<Backend> {
    let url = uri.text()?;
    if url.starts_with("forward:") || url.starts_with("no:") {
        route.ignore("the gateway answers this route itself");
        return None;
    }
    if Address::of(&url).is_variable() {
        uri.ignore(UNKNOWN_HOST);
    }
    let name = route.at("id").text().unwrap_or_else(|| format!("route-{}", route.name()));
    let backend = peers.backend(&url, &name, own_name).filter(|backend| backend.name != own_name);
    if backend.is_none() {
        route.ignore("it leads to the gateway itself, or to a registry");
    }
    backend
}

/// The group of a route, and its weight in there.
fn weight(route: &Setting) -> Option<(String, u64)> {
    let predicates = route.at("predicates").items().into_iter().filter_map(Step::of);
    let (weights, conditions): (Vec<_>, Vec<_>) = predicates.partition(|step| step.name == "Weight");
    for condition in conditions {
        match &*condition.name {
            "Path" | "Host" | "Method" => condition.setting.dismiss(),
            _ => condition.setting.ignore(crate::configured::CONDITION),
        }
    }
    let predicate = weights.first()?;
    let weight = predicate.parsed(1, "weight", |number| number.parse::<u32>().ok())?;
    Some((predicate.words(0, "group").pop()?, weight.into()))
}

fn policy(root: &Setting, gateway: &Setting, route: &Setting) -> CallSettings {
    // Here the gateway takes only a number of milliseconds, and drops `2s` in silence.
    let own = route.at("metadata.response-timeout");
    let of_all = gateway.at("httpclient.response-timeout");
    let timeout = if is_servlet(root) {
        [own, of_all].iter().for_each(|setting| setting.ignore("only the gateway for WebFlux follows it"));
        None
    } else {
        own.parsed(|text| text.parse::<i64>().ok())
            .filter(|_| !own.is_misspelt())
            .and_then(|_| own.timeout())
            .or(of_all.timeout())
    };
    let mut policy = CallSettings { timeout: timeout.or(Some(NO_TIMEOUT)), ..Default::default() };
    // The gateway numbers each list on its own, and sorts all filters by these numbers.
    let lists = [gateway.at("default-filters"), route.at("filters")];
    let mut filters: Vec<_> = lists.iter().flat_map(|list| list.items().into_iter().enumerate()).collect();
    filters.order_by_key(|(order, _)| *order);
    // The last filter is the innermost.
    for filter in filters.into_iter().rev().filter_map(|(_, filter)| Step::of(filter)) {
        match &*filter.name {
            "Retry" if takes_no_get(route) && filter.words(2, "methods").iter().all(|method| method == "GET") => {
                filter.setting.ignore("`Retry` is only for GET, which its route does not take");
            }
            "Retry" if policy.retries.is_none() => {
                let is_limited = policy.timeout < timeout.or(Some(NO_TIMEOUT));
                policy = retry(&filter, is_servlet(root), is_limited).or(&policy);
            }
            "CircuitBreaker" => add_breaker(root, route, &filter, &mut policy),
            "Retry" => filter.setting.ignore("only the innermost `Retry` of a route is simulated"),
            "RequestRateLimiter" => {
                filter.setting.ignore("`RequestRateLimiter` counts by keys that only the code knows")
            }
            name if REWRITING.iter().any(|part| name.contains(part)) => filter.setting.dismiss(),
            _ => filter.setting.ignore("this filter is not simulated"),
        }
    }
    policy
}

fn takes_no_get(route: &Setting) -> bool {
    let mut predicates = route.at("predicates").items().into_iter().filter_map(Step::of);
    predicates.any(|step| step.name == "Method" && !step.inline.is_empty() && !step.inline.contains(&"GET".to_owned()))
}

fn add_breaker(root: &Setting, route: &Setting, filter: &Step, policy: &mut CallSettings) {
    let name = filter
        .words(0, "name")
        .pop()
        .or_else(|| filter.words(0, "id").pop())
        .or_else(|| route.at("id").text())
        .unwrap_or_default();
    let mut own = CallSettings::default();
    for module in resilience::of_spring_cloud(root) {
        Instance::exactly(root, *module, &name).apply(&mut own);
    }
    policy.breaker = policy.breaker.or(own.breaker);
    // Around a retry, the time limiter bounds all attempts together.
    let bounded = if policy.retries.is_some() { &mut policy.total_timeout } else { &mut policy.timeout };
    *bounded = own.timeout.into_iter().chain(*bounded).min();
    filter
        .setting
        .ignore("the simulated `CircuitBreaker` counts every error of every attempt, is one for each route, and has no fallback");
}

/// The defaults and the order of arguments are those of `RetryGatewayFilterFactory`.
///
/// `is_limited` says that a time limiter ends an attempt, and not the gateway's own timeout.
fn retry(filter: &Step, is_servlet: bool, is_limited: bool) -> CallSettings {
    let args = filter.setting.at("args");
    let methods = filter.words(2, "methods");
    if !methods.is_empty() && !methods.iter().any(|method| method.eq_ignore_ascii_case("GET")) {
        filter.setting.ignore("this `Retry` is not for GET, which all simulated requests count as");
        return CallSettings::default();
    }
    let exceptions = args.at("exceptions");
    let mut kinds = if exceptions.is_set() { resilience::failures(&exceptions) } else { vec![Refused, Reset, Timeout] };
    // The two throw different exceptions, and only the gateway's is among the defaults.
    let thrown = if is_limited { "java.util.concurrent.TimeoutException" } else { "support.TimeoutException" };
    let is_named = exceptions.words().iter().any(|class| class.ends_with(thrown) || class.starts_with("java.lang."));
    if !is_servlet && !is_named && (is_limited || exceptions.is_set()) {
        kinds.retain(|kind| *kind != Timeout);
    }
    // Statuses add to the series, and do not replace it.
    let series = if args.at("series").is_set() { args.at("series").words() } else { vec!["SERVER_ERROR".to_owned()] };
    for status in series.iter().chain(&filter.words(1, "statuses")) {
        kinds.extend(match &*relaxed(status) {
            "servererror" => &[Overloaded, Error],
            "serviceunavailable" | "toomanyrequests" => &[Overloaded][..],
            "internalservererror" => &[Error],
            code => failures_of_status(code),
        });
    }
    let first = filter.parsed(3, "backoff.first-backoff", duration);
    let first = first.or(args.at("backoff").is_set().then_some(Span::from_millis(5)));
    let most = filter.parsed(4, "backoff.max-backoff", duration).unwrap_or(UNBOUNDED);
    let factor = filter.parsed(5, "backoff.factor", |factor| factor.parse().ok()).filter(|it| *it != Factor::whole(2));
    filter.words(6, "backoff.based-on-previous-value");
    if filter.inline.len() > 7 {
        filter.setting.ignore("the jitter and the timeout of `Retry` are not read");
    }
    let retries = filter.parsed(0, "retries", |number| number.parse::<u64>().ok()).unwrap_or(3);
    // The gateway for Spring MVC counts the first attempt too.
    let retries = retries.saturating_sub(is_servlet.into());
    CallSettings {
        retries: Some(if kinds.is_empty() { 0 } else { clamped(retries) }),
        retry_on: any_of(&kinds),
        backoff: first.map(|first| Brief(Backoff { first, most, jitter: false, factor })),
        ..Default::default()
    }
}

/// A predicate or a filter: `Retry=3,BAD_GATEWAY`, or a map with `name` and `args`.
struct Step<'s> {
    setting: Setting<'s>,
    name: String,
    inline: Vec<String>,
}

impl<'s> Step<'s> {
    fn of(setting: Setting<'s>) -> Option<Self> {
        let text = setting.text().or_else(|| setting.at("name").text())?;
        let (name, arguments) = text.split_once('=').unwrap_or((&text, ""));
        let inline = arguments.split_terminator(',').map(|argument| argument.trim().to_owned()).collect();
        Some(Self { setting, name: name.trim().to_owned(), inline })
    }

    /// An argument, by its position or its key.
    fn words(&self, position: usize, key: &str) -> Vec<String> {
        self.inline.get(position).map_or_else(|| self.setting.at("args").at(key).words(), |word| vec![word.clone()])
    }

    fn parsed<T>(&self, position: usize, key: &str, parse: impl FnOnce(&str) -> Option<T>) -> Option<T> {
        match self.inline.get(position) {
            Some(word) => self.setting.parsed(|_| parse(word)),
            None => self.setting.at("args").at(key).parsed(parse),
        }
    }
}
