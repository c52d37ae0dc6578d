//! Folders with kustomizations and charts. The kustomizations suit the `kubectl` of Debian 12 as well as later ones.

use crate::support::{Place, code};

fn deployment(name: &str, spec: &str) -> String {
    format!("apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {spec}\n")
}

fn place() -> Place {
    let pod = "{template: {spec: {containers: [{name: main, image: acme/main, ports: [{containerPort: 80}]}]}}}";
    Place::with(&[
        ("k8s/base/kustomization.yaml", "resources:\n- web.yaml\n# - old.yaml\n"),
        ("k8s/base/web.yaml", &deployment("web", pod)),
        ("k8s/base/old.yaml", &deployment("old", pod)),
        ("k8s/dev/kustomization.yaml", "bases: [../base]\nnamespace: dev\n"),
        ("k8s/prod/kustomization.yaml", "bases: [../base]\npatchesStrategicMerge: [more.yaml]\n"),
        ("k8s/prod/more.yaml", &deployment("web", "{replicas: 10}")),
        ("k8s/dev/test/kustomization.yaml", "bases: [../../base]\nconfigMapGenerator: [{name: a, literals: [A=b]}]\n"),
        ("cycle/kustomization.yaml", "bases: [../cycle]\n"),
        ("app/chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n"),
        ("app/web.yaml", &deployment("web", pod)),
        ("app/vendor/old.yaml", &deployment("old", pod)),
    ])
}

#[test]
#[cfg(unix)]
fn what_is_not_rendered_is_named_with_its_command() {
    let place = place();
    for (arguments, exit, said) in [
        ("k8s/base", code::PASSED, "lists them: k8s/base/old.yaml"),
        ("k8s/dev", code::PASSED, "not applied without --render: namespace"),
        ("k8s/prod", code::BAD_INPUT, "`kubectl kustomize ./k8s/prod | faultlab import -`"),
        ("k8s/prod/kustomization.yaml app/web.yaml", code::BAD_INPUT, "kubectl kustomize ./k8s/prod"),
        ("k8s --render", code::BAD_INPUT, "cannot be mixed: ./k8s/dev, ./k8s/dev/test, ./k8s/prod"),
        ("k8s/dev/test", code::BAD_INPUT, "kubectl kustomize ./k8s/dev/test"),
        ("k8s/dev k8s/prod", code::BAD_INPUT, "cannot be mixed"),
        ("cycle", code::BAD_INPUT, "kubectl kustomize ./cycle"),
        ("app", code::PASSED, "helm template ./app/chart"),
        ("app", code::PASSED, "unless you name them: app/vendor"),
        ("app --render", code::BAD_INPUT, "helm cannot be started"),
    ] {
        let call: Vec<&str> = ["import", "--no-check"].into_iter().chain(arguments.split(' ')).collect();
        let ran = place.run_with(&call, &[("PATH", "nowhere")]).exits(exit);
        assert!(ran.err.split_whitespace().collect::<Vec<_>>().join(" ").contains(said), "{}", ran.err);
        assert!(!ran.out.contains("Deployment/old"), "{}", ran.out);
    }
}

#[test]
#[cfg(unix)]
fn helm_renders_a_chart_only_if_the_user_agrees() {
    use std::os::unix::fs::PermissionsExt as _;
    let place = place();
    place.write("bin/helm", "#!/bin/sh\n[ \"$*\" = 'template ./app/chart' ] && /bin/cat k8s/base/old.yaml\n");
    std::fs::set_permissions(place.path("bin/helm"), std::fs::Permissions::from_mode(0o755)).unwrap();
    let import = |more: &[&str]| place.run_with(&[&["import", "app", "--no-check"], more].concat(), &[("PATH", "bin")]);
    assert!(import(&["--render"]).exits(code::PASSED).out.contains("Deployment/old"));
    assert!(!import(&[]).exits(code::PASSED).out.contains("Deployment/old"));
}

#[test]
#[ignore = "needs kubectl"]
fn kubectl_applies_the_patches_of_an_overlay() {
    let place = place();
    std::fs::remove_dir_all(place.path("k8s/dev")).unwrap();
    let ran = place.run(&["import", "k8s", "--render", "--no-check"]).exits(code::PASSED);
    super::assert_at(&ran.out.parse().unwrap(), "config.services.web.instances", "10");
    let said = place.run(&["import", "cycle", "--render"]).exits(code::BAD_INPUT).err;
    assert!(said.contains("cycle` failed: "), "{said}");
}
