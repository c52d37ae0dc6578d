//! Inputs that are very large, or would grow without bounds.

use super::{imported, services_of};
use faultlab_import::{Importer, Kind};

#[test]
fn variables_that_multiply_stay_small() {
    let mut settings = "V0=xxxxxxxxxx\n".to_owned();
    (1..40).for_each(|level| settings += &format!("V{level}={}\n", format!("${{V{}}}", level - 1).repeat(10)));
    settings += &format!("DEEP={}\n", "${NONE:-".repeat(10_000));
    let mut importer = Importer::new(None);
    importer.add("compose.yml", "services:\n  web: {image: a, environment: [V39]}\n").unwrap();
    let text = importer.finish(&|_| Some(settings.clone())).unwrap();
    assert!(text.contains("too large"), "{text}");
}

#[test]
fn mistakes_have_their_line() {
    let refused = |text: &str| Importer::new(Some(Kind::Compose)).add("compose.yml", text).unwrap_err();
    let refusal = refused("services:\n  a:\n    image: b\n   c: d\n");
    assert_eq!(refusal.line, 4, "{refusal}");
    assert_eq!(refused(&"[".repeat(100_000)).line, 1);
}

#[test]
fn names_for_names_stay_small() {
    let mut text = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n".to_owned();
    for level in 1..60 {
        let name = format!("*a{}", level - 1);
        text += &format!("a{level}: &a{level} [{}]\n", vec![name; 9].join(", "));
    }
    let services = services_of(&imported("compose.yml", &format!("{text}services:\n  shop: {{image: a}}\n")));
    assert_eq!(services.lines().count(), 2, "{services}");
}

/// Each service of a chain calls the next one as often as said, and the last one rarely.
fn chain(times: u64) -> String {
    let name = |place: usize| format!("s{place:02}");
    let script = |place: usize| {
        let often = format!("  - call: {}\n", name(place + 1)).repeat(times as usize);
        format!("- name: {}\n  script:\n{often}  - call: {{service: s24, probability: 1}}\n", name(place))
    };
    imported("chain.yaml", &format!("services:\n{}- name: s24\n", (0..24).map(script).collect::<String>()))
}

#[test]
fn only_what_is_too_large_is_thinned() {
    let large = chain(2);
    // Two to the power of 24 is too much however rare the other calls are.
    assert!(large.contains("100%") && large.contains("left out"), "{large}");
    assert!(!large.contains("share"), "{large}");
    let small = chain(1);
    assert!(!small.contains("left out") && small.matches("share = \"1%\"").count() == 24, "{small}");
}
