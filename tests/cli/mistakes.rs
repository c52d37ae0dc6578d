//! Mistakes in scenario files: each is reported at its place, with a way out, and exits with 2.

use crate::support::{Place, code, steady};
use faultlab::patterns;
use faultlab_scenario::load;

/// The least that a scenario says.
const HEAD: &str = "title    = \"A test\"\npattern  = \"echo\"\nduration = \"20s\"\n";

/// Runs one scenario for each case and returns all that was said.
fn said(cases: &[(&str, String)]) -> String {
    let place = Place::new();
    let mut all = String::new();
    for (name, text) in cases {
        let file = format!("{}.toml", name.replace(' ', "_"));
        place.write(&file, text);
        let ran = place.run(&["run", &file]).exits(code::BAD_INPUT);
        assert_eq!(ran.out, "", "{name}: a file with mistakes has no results");
        all.push_str(&format!("──── {name}\n{}\n", ran.err));
    }
    assert!(!place.path("out").exists(), "a file with mistakes leaves no output");
    all
}

fn after_head(cases: &[(&'static str, &str)]) -> Vec<(&'static str, String)> {
    cases.iter().map(|(name, text)| (*name, format!("{HEAD}{text}\n"))).collect()
}

fn instead_of<'a>(old: &str, cases: &[(&'a str, &str)]) -> Vec<(&'a str, String)> {
    assert!(HEAD.contains(old));
    cases.iter().map(|(name, new)| (*name, HEAD.replace(old, new))).collect()
}

macro_rules! snapshot {
    ($name:literal, $said:expr) => {
        steady(|| insta::assert_snapshot!($name, $said))
    };
}

#[test]
fn files_that_are_no_scenarios() {
    let cases = [
        ("empty", String::new()),
        ("broken", "title = \"x\npattern = \"echo\"\n".into()),
        ("no pattern", "title = \"A test\"\nduration = \"20s\"\n".into()),
        ("pattern misspelt", HEAD.replace("pattern ", "patern ")),
        ("pattern no text", "title = \"A test\"\npattern = 3\n".into()),
        ("no title and no duration", "pattern = \"echo\"\n".into()),
        ("key twice", format!("{HEAD}seed = 1\nseed = 2\n")),
        ("table twice", format!("{HEAD}[config]\n[network]\n[config]\n")),
    ];
    snapshot!("files_that_are_no_scenarios", said(&cases));
}

#[test]
fn stories_that_cannot_be_told() {
    let cases = after_head(&[
        ("no step", "[story]\nstep = []"),
        ("no caption", "[[story.step]]\nevent = \"replies\""),
        ("two moments", "[[story.step]]\nsay = \"A\"\nevent = \"replies\"\nfault = \"ends\""),
        ("unit", "[[story.step]]\nsay = \"A\"\nwhen = { p99 = \"> 200\" }"),
        ("number", "[[story.step]]\nsay = \"A\"\nwhen = { queu = 1 }"),
        ("no cure", "[story]\nstep = [{ say = \"A\" }]\ncured = [{ say = \"B\" }]"),
        (
            "unknown cure",
            "[story]\ncure = \"slo\"\nstep = [{ say = \"A\" }]\n[variants]\nslow.network.latency = \"9ms\"",
        ),
        ("other faults", "[story]\ncure = \"luck\"\nstep = [{ say = \"A\" }]\n[variants]\nluck.seed = 2"),
    ]);
    snapshot!("stories_that_cannot_be_told", said(&cases));
}

#[test]
fn unknown_names_come_with_the_nearest_known_one() {
    let mut cases = instead_of("echo", &[("pattern", "ecco"), ("pattern unlike any", "zzz")]);
    cases.extend(after_head(&[
        ("table", "[netwrok]\nlatency = \"5ms\""),
        ("setting", "[config]\ntimout = \"5ms\""),
        ("value", "[config]\ndelivery = \"exactly_once\""),
        ("value unlike any", "[config]\ndelivery = \"sometimes\""),
        ("property", "[expect]\nviolates = [\"no-request-is-executed\"]"),
        ("property ignored", "[expect]\nignores = [\"no-panics\"]"),
        ("counter", "[expect]\nretrys = 0"),
        ("role", "[[fault]]\nat = \"1s\"\ncrash = { role = \"sever\" }"),
        ("selector", "[[fault]]\nat = \"1s\"\ncrash = { rol = \"server\" }"),
        ("region", "[[fault]]\nat = \"1s\"\ncrash = { region = \"eu\" }"),
        ("link", "[[network.link]]\nfrom = \"srever\"\nto = \"c1\""),
    ]));
    snapshot!("unknown_names_come_with_the_nearest_known_one", said(&cases));
}

#[test]
fn quantities_need_their_units() {
    let mut cases = instead_of(
        "\"20s\"",
        &[
            ("unit missing", "20"),
            ("unit missing after a fraction", "20.5"),
            ("unit unknown", "\"20 parsecs\""),
            ("duration negative", "\"-20s\""),
            ("duration zero", "\"0s\""),
        ],
    );
    cases.extend(after_head(&[
        ("range upside down", "[network]\nlatency = \"8ms..1ms\""),
        ("tail upside down", "[network]\nlatency = { median = \"40ms\", p99 = \"2ms\" }"),
        ("tail without p99", "[network]\nlatency = { median = \"40ms\" }"),
        ("rate without a unit", "[workload]\npace = { rate = \"200\" }"),
    ]));
    snapshot!("quantities_need_their_units", said(&cases));
}

#[test]
fn numbers_have_bounds() {
    let cases = after_head(&[
        ("loss above one", "[network]\nloss = 1.5"),
        ("loss above all", "[network]\nloss = \"120%\""),
        ("loss negative", "[network]\nloss = -0.1"),
        ("loss no number", "[network]\nloss = true"),
        ("seed negative", "seed = -4"),
        ("seed a text", "seed = \"lucky\""),
        ("seed a fraction", "seed = 1.5"),
        ("no clients", "[workload]\nclients = 0"),
        ("a billion clients", "[workload]\nclients = 1_000_000_000"),
        ("more clients than a number holds", "[workload]\nclients = 10_000_000_000"),
        ("no events", "[limits]\nevents = 0"),
    ]);
    snapshot!("numbers_have_bounds", said(&cases));
}

#[test]
fn types_are_named_as_the_file_writes_them() {
    let cases = after_head(&[
        ("text for table", "network = \"fast\""),
        ("text for list", "fault = \"crash\""),
        ("single brackets", "[fault]\nat = \"3s\"\ncrash = \"server\""),
        ("list left out", "[expect]\nviolates = \"no-panic\""),
        ("text for number", "[workload]\nclients = \"three\""),
        ("text for table within a table", "[workload]\npace = \"20ms\""),
        ("pace of nothing", "[workload]\npace = {}"),
    ]);
    snapshot!("types_are_named_as_the_file_writes_them", said(&cases));
}

#[test]
fn faults_must_have_a_target() {
    let cases = after_head(&[
        ("no node of this name", "[[fault]]\nat = \"1s\"\ncrash = \"servr\""),
        ("no such node in a group", "[[fault]]\nat = \"1s\"\npartition = [[\"server\"], [\"c1\", \"backup\"]]"),
        ("empty list", "[[fault]]\nat = \"1s\"\ncrash = []"),
        ("after the end", "[[fault]]\nat = \"30s\"\ncrash = \"server\""),
        ("for no time", "[[fault]]\nat = \"3s\"\nfor = \"0s\"\ncrash = \"server\""),
        ("again before it ends", "[[fault]]\nat = \"3s\"\nfor = \"2s\"\nevery = \"1s\"\ncrash = \"server\""),
        (
            "until before it begins",
            "[[fault]]\nat = \"3s\"\nfor = \"1s\"\nevery = \"2s\"\nuntil = \"2s\"\ncrash = \"server\"",
        ),
        ("no action", "[[fault]]\nat = \"3s\""),
        ("two actions", "[[fault]]\nat = \"3s\"\ncrash = \"server\"\npause = \"server\""),
        ("one group", "[[fault]]\nat = \"3s\"\npartition = [[\"server\"]]"),
    ]);
    snapshot!("faults_must_have_a_target", said(&cases));
}

#[test]
fn expectations_must_be_able_to_hold() {
    let cases = after_head(&[
        ("bounds of another unit", "[expect]\nlatency_p99 = \"<= 4\"\navailability = \"< 4ms\"\nretries = \"> 4%\""),
        ("no bound", "[expect]\nretries = \"about 4\""),
        ("a fraction", "[expect]\nretries = 4.5"),
        (
            "no time to settle",
            "[[fault]]\nat = \"18s\"\nfor = \"1s\"\ncrash = \"server\"\n[expect]\nsettles_within = \"5s\"",
        ),
        ("no time at all", "[expect]\nsettles_within = \"30s\""),
        ("break and ignore", "[expect]\nviolates = [\"no-panic\"]\nignores = [\"no-panic\"]"),
    ]);
    snapshot!("expectations_must_be_able_to_hold", said(&cases));
}

/// Everything that the reader of types can find, down to the last line, although the first mistake is in the third.
#[test]
fn several_mistakes_are_reported_together_in_the_order_of_the_file() {
    let cases = [(
        "several",
        r#"title    = "Several mistakes"
pattern  = "echo"
seed     = -4
duration = 20

[config]
timout = "50ms"
delivery = "twice"

[workload]
clients = "three"

[network]
latency = "8ms..1ms"
loss = 1.5

[[fault]]
att = "3s"
crash = "server"

[[fault]]
for = "3s"

[expect]
retries = "about 3"
"#
        .to_string(),
    )];
    snapshot!("several_mistakes", said(&cases));
}

/// Mistakes that show only once the whole file has been read are collected too.
#[test]
fn several_contradictions_are_reported_together() {
    let cases = [(
        "contradictions",
        r#"title    = " "
pattern  = "echo"
duration = "20s"

[workload]
clients = 0

[network]
max_in_flight = 0

[[fault]]
at = "30s"
crash = "server"

[[fault]]
at = "3s"

[expect]
retrys = 3
latency_p99 = "3%"
"#
        .to_string(),
    )];
    snapshot!("several_contradictions", said(&cases));
}

#[test]
fn a_nemesis_that_cannot_be_meant_is_refused() {
    let head = "title = \"T\"\npattern = \"raft\"\nduration = \"10s\"\n[nemesis]\n";
    let mut said = String::new();
    for nemesis in [
        "kinds = [\"crush\"]",
        "kinds = []",
        "kinds = [\"blackout\"]",
        "kinds = [\"crash\"]\ntargets = [\"majority\"]",
        "kinds = [\"crash\"]\ntargets = [{ one = \"boss\" }]",
        "kinds = [\"crash\"]\nevery = \"0s\"\nfor = \"0s\"\nat_once = 0",
        "kinds = [\"crash\"]\nfrom = \"9s\"",
        "kinds = [\"crash\"]\nevery = \"2s..1s\"",
        "kinds = [\"crash\"]\n[expect]\nsettle = { within = \"10s\" }",
    ] {
        let place = Place::with(&[("s.toml", &format!("{head}{nemesis}\n"))]);
        let ran = place.run(&["run", "s.toml", "--no-files"]).exits(code::BAD_INPUT);
        said.push_str(&format!("{nemesis}\n\n{}\n", ran.err));
    }
    steady(|| insta::assert_snapshot!("nemesis_mistakes", said));
}

/// The mistakes that people make most often, each with all that is said about it: a page to read from top to bottom.
#[test]
fn the_most_frequent_mistakes_have_a_cure() {
    let head = "title = \"A test\"\npattern = \"raft\"\nduration = \"20s\"\n";
    let fault = |line: &str| format!("{head}[[fault]]\nat = \"2s\"\n{line}\n");
    let more = |lines: &str| format!("{head}{lines}\n");
    let cases = [
        head.replace("\"20s\"", "20"),
        head.replace("\"20s\"", "20s"),
        head.replace("\"20s\"", "\"20s"),
        head.replace("\"20s\"", "“20s”"),
        head.replace("title = \"A test\"\n", ""),
        head.replace("raft", "Raft"),
        more("nodes = 5"),
        more("seed: 7"),
        more("seed = 7;"),
        more("// five servers"),
        more("[config]\nnode = 5"),
        more("[config]\nnodes = \"5\""),
        more("[config]\nseed = 7"),
        more("[[config]]\nnodes = 5"),
        more("[netwrok]\nlatency = \"5ms\""),
        more("[network]\nlatency = 5"),
        more("[network]\nlatency = \"8ms..1ms\""),
        more("[network]\nloss = 5"),
        more("[fault]\nat = \"2s\"\ncrash = \"n1\""),
        more("[[fault]]\ntime = \"2s\"\ncrash = \"n1\""),
        fault("duration = \"1s\"\ncrash = \"n1\""),
        fault("duplicate = \"20%\""),
        fault("crash = n1"),
        fault("crash = \"leader\""),
        fault("crash = \"node1\""),
        fault("crash = { role = \"follower\", count = 2 }"),
        fault("partition = [\"n1\", \"n2\"], [\"n3\"]"),
        fault("partition = [[\"n1\", \"n2\"], [\"n2\", \"n3\"]]"),
        fault("drop = { kind = \"AppendEntries\" }"),
        more("[expect]\nviolate = [\"linearizable\"]"),
        more("[expect]\nlatency_p99 = \"40\""),
    ];
    let mut page = String::new();
    for text in &cases {
        let refused = load(patterns::ALL, "x.toml", text).err().unwrap_or_else(|| panic!("accepted:\n{text}"));
        for problem in refused.problems() {
            let line = 1 + text[..problem.at.start].matches('\n').count();
            let written = text.lines().nth(line - 1).unwrap_or_default();
            let help = problem.help.as_deref().unwrap_or("(nothing)");
            page.push_str(&format!("{written}\n    line {line}: {}\n    {help}\n", problem.message));
        }
        page.push('\n');
    }
    snapshot!("the_most_frequent_mistakes", page);
}

/// Whatever a file has in it, no more is said than a page shows. The sizes are such that time growing with their square would be noticed.
#[test]
#[ignore = "long"]
fn large_files_with_many_mistakes_are_answered_on_a_page() {
    let fault = "[[fault]]\nat = \"1s\"\ncrash = \"nx\"\n";
    let several = [
        ("unknown nodes", fault.repeat(9_000)),
        ("too many faults", fault.repeat(100_000)),
        ("unknown keys", fault.replace("crash", "crush").repeat(90_000)),
        ("no TOML", "x = = 3\n".repeat(400_000)),
        ("one long line", format!("title = {}", "[".repeat(3_000_000))),
        ("deep tables", format!("[{}]", vec!["a"; 1_000_000].join("."))),
    ];
    for (name, more) in several {
        let text = format!("{HEAD}{more}");
        let refused = load(patterns::ALL, "x.toml", &text).err().unwrap_or_else(|| panic!("accepted: {name}"));
        assert!(refused.problems().count() <= 20, "{name}");
        assert!(refused.to_string().len() < 20_000, "{name}");
    }
}

#[test]
fn a_story_that_does_not_fit_its_run_is_a_warning_at_its_line() {
    let place = Place::new();
    place.write(
        "s.toml",
        format!("{HEAD}[[story.step]]\nsay = \"A\"\n\n[[story.step]]\nsay = \"B\"\nfault = \"begins\"\n"),
    );
    let ran = place.run(&["run", "s.toml"]).exits(code::PASSED);
    assert!(ran.err.contains("s.toml:7: the story is not told, because of its step 2"), "{}", ran.err);
    assert!(ran.err.contains("no fault begins"), "{}", ran.err);
}
