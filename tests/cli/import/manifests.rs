//! What an import of manifests leads to: a scenario that runs, and trials of its guesses.

use crate::support::{Place, code};

fn object(kind: &str, name: &str, spec: &str) -> String {
    format!("---\n{{apiVersion: v1, kind: {kind}, metadata: {{name: {name}}}, spec: {{{spec}}}}}\n")
}

/// A Deployment and its Service, in four lines.
fn workload(name: &str, container: &str) -> String {
    let pod =
        format!("metadata: {{labels: {{app: {name}}}}}, spec: {{containers: [{{name: it, image: a, {container}}}]}}");
    object("Deployment", name, &format!("replicas: 2, template: {{{pod}}}"))
        + &object("Service", name, &format!("selector: {{app: {name}}}, ports: [{{port: 80}}]"))
}

/// `web` calls `stock`, which calls `next`.
fn shop(others: &str) -> String {
    workload("web", "args: ['http://stock']")
        + &workload("stock", "args: ['http://next']")
        + &workload("next", "")
        + others
}

#[test]
fn a_budget_without_a_floor_runs() {
    let spec = "routes: [{isRetryable: true}], retryBudget: {retryRatio: 0.1, minRetriesPerSecond: 0}";
    let place = Place::new();
    place.write("a.yaml", shop(&object("ServiceProfile", "stock.default.svc.cluster.local", spec)));
    let scenario = place.run(&["import", "a.yaml", "--no-check"]).out;
    assert!(scenario.contains(r#"budget = { share = "10%", burst = 10 }"#), "{scenario}");
    place.write("a.toml", scenario);
    place.run(&["run", "a.toml", "--no-files", "--set", "duration=1s"]).exits(code::PASSED);
}

#[test]
fn the_timeout_of_a_program_in_a_mesh_is_a_guess() {
    let mut importer = faultlab_import::Importer::new(None);
    let rule = object("DestinationRule", "it", "host: orders");
    importer.add("file", &(workload("web", "args: ['http://orders']") + &workload("orders", "") + &rule)).unwrap();
    let guesses = importer.import(&|_| None).unwrap().guesses();
    assert!(
        guesses.iter().any(|guess| guess.assumed.contains("no timeout") && guess.trial.contains(r#"timeout = "1s""#))
    );
}
