//! What a text describes: its settings after all `[[change]]` tables, and the graph of its calls.

use super::document::{Path, Step, at, joined};
use crate::Result;
use crate::changes::{self, entries, targets};
use faultlab_architecture::calls::CallSettings;
use faultlab_architecture::{Load, MessageQueue, Service, service_in};
use faultlab_core::engine::ordered::OrderedSet;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;
use toml::Value;

/// The name of the clients. No service can have it.
pub(super) const USERS: &str = "*";

pub(super) struct System {
    pub(super) text: String,
    settings: Value,
}

/// All that the drawing and its forms show.
#[derive(Serialize, JsonSchema)]
pub struct Outline {
    settings: serde_json::Value,
    /// Those of a `service`, a `queue`, the `workload` and a `call`.
    defaults: serde_json::Value,
    boxes: Vec<DrawnBox>,
    arrows: Vec<Arrow>,
}

/// The users, a service or a queue.
#[derive(Serialize, JsonSchema)]
pub(super) struct DrawnBox {
    pub(super) name: String,
    kind: BoxKind,
    path: Path,
    /// The service itself, and then its endpoints.
    routes: Vec<Route>,
    /// Whether the requests of users come to it, and whether those of batch jobs do.
    serves_users: bool,
    serves_jobs: bool,
}

#[derive(Clone, Copy, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum BoxKind {
    Users,
    Service,
    Queue,
}

/// A service or an endpoint. Each makes only its own calls.
#[derive(Clone, Serialize, JsonSchema)]
pub(super) struct Route {
    pub(super) target: String,
    pub(super) path: Path,
}

/// A call. `route` and `target` may name endpoints of `from` and `to`.
#[derive(Serialize, JsonSchema)]
pub(super) struct Arrow {
    pub(super) from: String,
    pub(super) to: String,
    route: String,
    pub(super) target: String,
    path: Path,
}

impl Arrow {
    fn new(route: &str, target: &str, path: Path) -> Self {
        let [from, to] = [route, target].map(|name| service_in(name).to_owned());
        Self { from, to, route: route.into(), target: target.into(), path }
    }
}

impl System {
    pub(super) fn read(text: String) -> Result<Self> {
        Ok(Self { settings: changes::table_of(&text, &[])?.into(), text })
    }

    pub(super) fn get(&self, path: &[Step]) -> Option<&Value> {
        at(&self.settings, path)
    }

    pub(super) fn keys(&self, path: &[Step]) -> impl Iterator<Item = &str> + use<'_> {
        entries(self.get(path)).map(|(key, _)| key.as_str())
    }

    /// The services and then the queues.
    fn parts(&self) -> impl Iterator<Item = (&str, BoxKind, Path)> {
        [("services", BoxKind::Service), ("queues", BoxKind::Queue)].into_iter().flat_map(move |(table, kind)| {
            let path = joined(&[], &["config", table]);
            self.keys(&path).map(move |name| (name, kind, joined(&path, &[name])))
        })
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.parts().any(|(own, ..)| own == name)
    }

    fn jobs(&self) -> impl Iterator<Item = &str> {
        self.parts().filter(|(.., path)| self.get(&joined(path, &["load"])).is_some()).map(|(name, ..)| name)
    }

    pub(super) fn routes(&self, service: &str) -> Vec<Route> {
        let path = joined(&[], &["config", "services", service]);
        let table = joined(&path, &["endpoints"]);
        let endpoint = |name| Route { target: format!("{service}/{name}"), path: joined(&table, &[name]) };
        [Route { target: service.into(), path }].into_iter().chain(self.keys(&table).map(endpoint)).collect()
    }

    /// Those of the users come first. Without `ask`, they ask whatever nothing else calls.
    pub(super) fn arrows(&self) -> Vec<Arrow> {
        let mut inner = Vec::new();
        for (name, _, path) in self.parts() {
            let consumer = self.get(&joined(&path, &["consumer"])).and_then(Value::as_str);
            inner.extend(consumer.map(|consumer| Arrow::new(name, consumer, path)));
            for route in self.routes(name) {
                self.add_calls(&route.target, joined(&route.path, &["calls"]), &mut inner);
            }
        }
        let ask = joined(&[], &["workload", "ask"]);
        let mut asked = Vec::from_iter(self.keys(&ask));
        if asked.is_empty() {
            let busy = OrderedSet::from_iter(inner.iter().map(|arrow| arrow.to.as_str()).chain(self.jobs()));
            asked.extend(self.parts().map(|(name, ..)| name).filter(|name| !busy.contains(name)));
        }
        asked.into_iter().map(|target| Arrow::new(USERS, target, joined(&ask, &[target]))).chain(inner).collect()
    }

    fn add_calls(&self, route: &str, path: Path, arrows: &mut Vec<Arrow>) {
        match self.get(&path) {
            Some(Value::Array(list)) => {
                (0..list.len())
                    .for_each(|index| self.add_calls(route, [&path[..], &[Step::Index(index)]].concat(), arrows));
            }
            Some(call) => {
                arrows.extend(targets(call).into_iter().map(|target| Arrow::new(route, target, path.clone())))
            }
            None => {}
        }
    }

    pub(super) fn outline(&self) -> Outline {
        let arrows = self.arrows();
        let (of_users, of_jobs) = (reached(vec![USERS], &arrows), reached(self.jobs().collect(), &arrows));
        let drawn = |(name, kind, path): (&str, BoxKind, Path)| DrawnBox {
            name: name.into(),
            kind,
            path,
            routes: self.routes(name),
            serves_users: of_users.contains(&name),
            serves_jobs: of_jobs.contains(&name),
        };
        let users = (USERS, BoxKind::Users, joined(&[], &["workload"]));
        let boxes = [users].into_iter().chain(self.parts()).map(drawn).collect();
        let defaults = json!({
            "service": Service::default(),
            "queue": MessageQueue::default(),
            "workload": Load::default(),
            "call": { "timeout": CallSettings::default().attempt_timeout(), "retries": 0 },
        });
        Outline { settings: json!(self.settings), defaults, boxes, arrows }
    }
}

/// These senders, and all services and queues that their requests come to.
fn reached<'a>(mut open: Vec<&'a str>, arrows: &'a [Arrow]) -> OrderedSet<&'a str> {
    let mut routes = OrderedSet::new();
    while let Some(route) = open.pop() {
        if routes.insert(route) {
            open.extend(arrows.iter().filter(|arrow| arrow.route == route).map(|arrow| arrow.target.as_str()));
        }
    }
    routes.into_iter().map(service_in).collect()
}
