//! Topologies of isotope, the load generator of Istio: services with a script of sleeps and calls.
//!
//! The format has the same meaning as ours, so all is taken over one to one. Only a sleep between two calls moves: our services work first and
//! call then, which takes as long in sum.

use super::Refusal;
use super::document::Node;
use super::graph::{ALWAYS, Call, Graph, Pace, Service, Takes, Target, Work};
use super::names::{distinct, valid};
use super::numbers::{count, duration};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedMap;
use std::rc::Rc;

pub(super) fn graph(root: &Node) -> Result<Graph, Refusal> {
    let services = root.get("services").map(|services| services.items()).unwrap_or_default();
    let defaults = root.get("defaults").or_else(|| root.get("default"));
    let mut places = OrderedMap::new();
    for (place, service) in services.iter().enumerate() {
        let Some(name) = service.get("name").and_then(|name| name.text()) else {
            return Err(Refusal::at(service.line, "this service has no name", "add a line such as `name: orders`"));
        };
        if places.insert(name, place).is_some() {
            return Err(Refusal::at(service.line, format!("there are two services `{name}`"), "rename one of them"));
        }
    }
    if places.is_empty() {
        return Err(Refusal::whole("the topology has no service", "add one below `services:`"));
    }
    let mut names = vec![""; places.len()];
    places.iter().for_each(|(name, place)| names[*place] = name);
    let mut graph = Graph { has_times: true, ..Graph::default() };
    for (name, service) in distinct(names.iter().map(|name| valid(name, "service"))).into_iter().zip(services) {
        let setting = |key: &str| service.get(key).or_else(|| defaults?.get(key));
        let replicas = setting("numReplicas").map(|node| whole(node, "numReplicas")).transpose()?;
        let script = setting("script").map(|script| script.items()).unwrap_or_default();
        let mut work = self::script(script, &places)?;
        work.errors = setting("errorRate").map_or(Ok(0), share)?;
        if service.get("isEntrypoint").and_then(|entry| entry.text()) == Some("true") {
            graph.asked.insert(Target::service(graph.services.len()), 1);
        }
        let known_as = names[graph.services.len()].to_owned();
        graph.services.push(Service { name, known_as, instances: replicas, work, ..Service::default() });
    }
    graph.about = vec![format!("{}, as in the topology of isotope.", count(names.len() as u64, "service"))];
    let note = "Isotope is told how often to ask when it runs: set it here.".to_owned();
    graph.pace = Pace { is_guess: true, per_thousand_seconds: 100_000, note };
    Ok(graph)
}

fn script(steps: &[Rc<Node>], places: &OrderedMap<&str, usize>) -> Result<Work, Refusal> {
    let (mut time, mut stages) = (Span::ZERO, Vec::new());
    for step in steps {
        let commands = if step.items().is_empty() { std::slice::from_ref(step) } else { step.items() };
        let (mut stage, mut longest) = (Vec::new(), Span::ZERO);
        for command in commands {
            match (command.get("sleep"), command.get("call")) {
                (Some(sleep), _) => longest = longest.max(length(sleep)?),
                (_, Some(call)) => stage.push(self::call(call, places)?),
                _ => {
                    let help = "a step is `sleep: 10ms`, `call: orders`, or a list of them";
                    return Err(Refusal::at(command.line, "this is no step of a script", help));
                }
            }
        }
        time = Span::from_nanos(time.as_nanos().saturating_add(longest.as_nanos()));
        if !stage.is_empty() {
            stages.push(stage);
        }
    }
    Ok(Work { time: (!time.is_zero()).then_some(Takes::Always(time)), errors: 0, stages })
}

fn call(call: &Node, places: &OrderedMap<&str, usize>) -> Result<Call, Refusal> {
    let name = call.text().or_else(|| call.get("service")?.text()).unwrap_or_default();
    let Some(place) = places.get(name) else {
        return Err(Refusal::at(
            call.line,
            format!("there is no service `{name}`"),
            "correct the name, or add the service",
        ));
    };
    let mut made = Call::to(*place, 1);
    if let Some(probability) = call.get("probability") {
        let percent = whole(probability, "probability")?;
        if percent > 100 {
            return Err(Refusal::at(probability.line, "a probability is at most 100", "it is a percentage"));
        }
        // As isotope has it, zero means that nothing is set.
        made.share = if percent == 0 { ALWAYS } else { percent * (ALWAYS / 100) };
    }
    Ok(made)
}

fn whole(node: &Node, what: &str) -> Result<u64, Refusal> {
    let number = node.text().and_then(|text| text.parse().ok());
    number.ok_or_else(|| {
        Refusal::at(node.line, format!("{what} is no whole number"), format!("write it as in `{what}: 3`"))
    })
}

/// A share as isotope writes it: `0.01%`, or a number up to 1.
fn share(node: &Rc<Node>) -> Result<u64, Refusal> {
    let share = node.text().and_then(|text| text.parse::<faultlab_core::engine::Share>().ok());
    let share =
        share.ok_or_else(|| Refusal::at(node.line, "this is no rate of errors", "write it as in `errorRate: 0.1%`"))?;
    Ok(u64::from(share.as_ppm()))
}

fn length(node: &Node) -> Result<Span, Refusal> {
    duration(node.text().unwrap_or_default())
        .ok_or_else(|| Refusal::at(node.line, "this is no length of time", "write it as in `sleep: 10ms`"))
}
