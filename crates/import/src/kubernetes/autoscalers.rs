//! HorizontalPodAutoscalers, the lower bound of KEDA, and the annotations for Knative's autoscaler.

use super::annotation;
use super::pods::{self, millicores, seconds};
use crate::declared::Component;
use crate::document::Node;
use crate::numbers::{clamped, duration};
use crate::operation::{Ramp, Scale};
use faultlab_architecture::brief::Brief;
use faultlab_architecture::profile::ScaleProfile;
use faultlab_core::engine::Share;
use std::rc::Rc;

/// Knative has no maximum by default, and a scenario needs one.
const KNATIVE_MAX: u64 = 20;

pub(super) fn horizontal(component: &mut Component, autoscaler: &Node, pod: &Node, main: &Node) {
    // It leaves a workload with 0 replicas alone.
    let Some(replicas) = component.instances.filter(|replicas| *replicas > 0) else { return };
    let min = autoscaler.number_at("spec.minReplicas").unwrap_or(1).max(1);
    component.instances = Some(replicas.max(min));
    let Some(max) = autoscaler.number_at("spec.maxReplicas").map(|max| max.max(min)) else { return };
    component.instances = Some(replicas.clamp(min, max));
    let wanted = match wanted_cpu(autoscaler, pod, main) {
        Ok(wanted) => wanted,
        Err(reason) => return autoscaler.ignore(reason),
    };
    // Kubernetes measures against the request, and a scenario against what an instance may use.
    let operation = &mut component.operation;
    operation.has_no_limit = operation.millicores.is_none();
    let cores = *operation.millicores.get_or_insert((2 * wanted).next_multiple_of(1_000));
    if wanted >= cores {
        return autoscaler.ignore("the autoscaler never adds a pod, because the CPU limit is not above its target");
    }
    let behavior = |direction: &str| ramp(autoscaler.at("spec.behavior")?.at(direction)?, min).map(Brief);
    let window = autoscaler.number_at("spec.behavior.scaleDown.stabilizationWindowSeconds");
    operation.scale = Some(Scale {
        min: Some(clamped(min)),
        max: clamped(max),
        target: Share::from_ppm((wanted * 1_000 / cores).max(1) as u32 * 1_000),
        window: window.map_or(Scale::default().window, seconds),
        up: behavior("scaleUp"),
        down: behavior("scaleDown"),
        ..Scale::default()
    });
}

pub(super) fn keda(component: &mut Component, object: &Node) {
    let min = object.number_at("spec.minReplicaCount").unwrap_or(0).max(1);
    component.instances = component.instances.max(Some(min));
    object.ignore_at("spec.triggers", "KEDA's triggers are not simulated, so the number of pods is fixed");
}

/// How many thousandths of a core the autoscaler wants a pod to use, or why there is no such number.
fn wanted_cpu(autoscaler: &Node, pod: &Node, main: &Node) -> Result<u64, &'static str> {
    // A container that has only a limit requests as much.
    let request = |container| {
        millicores(container, "resources.requests.cpu").or_else(|| millicores(container, "resources.limits.cpu"))
    };
    let part = |request: Option<u64>, percent: u64| {
        let request =
            request.ok_or("a container states no CPU request, which the autoscaler needs; a LimitRange is not read")?;
        Ok((request * percent.min(10_000) / 100).max(1))
    };
    let containers = pod.items_at("spec.containers").iter().map(|it| &**it).chain(pods::native_sidecars(pod));
    let of_containers = containers.map(request).sum::<Option<u64>>();
    let of_pod = millicores(pod, "spec.resources.requests.cpu")
        .or(of_containers)
        .or_else(|| millicores(pod, "spec.resources.limits.cpu"));
    let metrics = autoscaler.items_at("spec.metrics");
    if metrics.is_empty() {
        return part(of_pod, autoscaler.number_at("spec.targetCPUUtilizationPercentage").unwrap_or(80));
    }
    let mut targets = Vec::new();
    for metric in metrics {
        let of_main = metric.at("containerResource").filter(|it| it.text_at("container") == main.text_at("name"));
        let Some(cpu) = of_main.or(metric.at("resource")).filter(|it| it.text_at("name") == Some("cpu")) else {
            metric.ignore("the autoscaler follows only the CPU of the pod or its main container here");
            continue;
        };
        let percent = cpu.number_at("target.averageUtilization").or_else(|| cpu.number_at("targetAverageUtilization"));
        targets.push(match millicores(cpu, "target.averageValue").or_else(|| millicores(cpu, "targetAverageValue")) {
            Some(value) => value,
            None => part(if of_main.is_some() { request(main) } else { of_pod }, percent.unwrap_or(80))?,
        });
    }
    // The metric that asks for most pods decides.
    targets.into_iter().min().ok_or(
        "only an autoscaler on the CPU of the pod or its main container is simulated, so the number of pods is fixed",
    )
}

/// A scenario has one period for all limits, and the greatest counts. So this keeps the policy that decides for so many pods.
fn ramp(rules: &Node, pods: u64) -> Option<Ramp> {
    let select = rules.at("selectPolicy").and_then(|it| it.one_of(&["Max", "Min", "Disabled"]));
    if select == Some("Disabled") {
        return Some(Ramp { instances: 0, percent: 0, per: seconds(15) });
    }
    if select == Some("Min") && rules.items_at("policies").is_empty() {
        rules.ignore_at("selectPolicy", "of the default policies, the faster one decides here");
    }
    let read = |policy: &Rc<Node>| {
        let value = policy.number_at("value")?.min(1_000_000) as u32;
        let none = Ramp { instances: 0, percent: 0, per: seconds(policy.number_at("periodSeconds")?.max(1)) };
        let is_percent = policy.at("type")?.one_of(&["Pods", "Percent"])? == "Percent";
        Some(if is_percent { Ramp { percent: value, ..none } } else { Ramp { instances: value, ..none } })
    };
    let policies = rules.items_at("policies").iter().filter_map(|policy| Some((policy, read(policy)?)));
    let time_for_one = |ramp: &Ramp| {
        ramp.per / (u64::from(ramp.instances) + pods.saturating_mul(ramp.percent.into()).div_ceil(100)).max(1)
    };
    let ramps = policies.clone().map(|(_, ramp)| ramp);
    let mut chosen =
        if select == Some("Min") { ramps.max_by_key(time_for_one) } else { ramps.min_by_key(time_for_one) }?;
    for (policy, ramp) in policies {
        if ramp == chosen || ramp.per == chosen.per && select != Some("Min") {
            chosen.instances = chosen.instances.max(ramp.instances);
            chosen.percent = chosen.percent.max(ramp.percent);
        } else {
            policy.ignore("only the policy that decides at `minReplicas` is followed");
        }
    }
    Some(chosen)
}

pub(super) fn knative(component: &mut Component, pod: &Node) {
    let written =
        |names: [&str; 2]| names.iter().find_map(|name| annotation(pod, &format!("autoscaling.knative.dev/{name}")));
    let setting = |names| written(names)?.number();
    let min = setting(["min-scale", "minScale"]).unwrap_or(0);
    let max = setting(["max-scale", "maxScale"]).filter(|max| *max > 0);
    component.notes.extend(
        max.is_none().then(|| format!("Its annotations give its autoscaler no maximum. Here it is {KNATIVE_MAX}.")),
    );
    component.instances = Some(min.max(setting(["initial-scale", "initialScale"]).unwrap_or(1)).max(1));
    component.listens = true;
    component.origin = Some(format!("knative/{}", component.name));
    // With another metric, such as `rps`, the target has another unit and stays unread.
    let is_by_requests = written(["metric"; 2]).is_none_or(|metric| metric.one_of(&["concurrency"]).is_some());
    let target = is_by_requests.then(|| setting(["target"; 2])).flatten().filter(|target| *target > 0);
    let percent = setting(["target-utilization-percentage", "targetUtilizationPercentage"]);
    // Without a limit, Knative aims at 100 requests in a pod. A lower target starts pods sooner, and limits none.
    let limit = pod.number_at("spec.containerConcurrency").filter(|most| *most > 0);
    let workers = limit.unwrap_or(target.unwrap_or(0).max(100)).min(1_000_000);
    let aim = target.unwrap_or(workers).min(workers) * percent.unwrap_or(70).min(100) * 10_000 / workers;
    component.operation.workers = Some(workers);
    let usual = Scale::of(Some(ScaleProfile::Knative));
    component.operation.scale = Some(Scale {
        min: Some(clamped(min)),
        max: clamped(max.unwrap_or(KNATIVE_MAX)),
        target: Share::from_ppm(aim.max(1) as u32),
        window: written(["window"; 2]).and_then(|window| window.parsed(duration)).unwrap_or(usual.window),
        ..usual
    });
}
