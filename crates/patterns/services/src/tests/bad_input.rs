//! Settings that cannot work get their line, the cause and a cure.

use faultlab_scenario::AnyPattern;
use faultlab_services::Services;

/// The error for a file whose fifth line is `wrong`.
fn refusal(table: &str, wrong: &str, rest: &str) -> String {
    let text = format!("title = 'A test'\npattern = 'services'\nduration = '1s'\n[{table}]\n{wrong}\n{rest}");
    Services.load("test.toml", &text).err().unwrap_or_else(|| panic!("{wrong} is accepted")).to_string()
}

#[test]
fn mistakes_are_found_at_their_line() {
    let calls = "config.calls";
    let services = "config.services";
    for (table, wrong, rest, words) in [
        (calls, "retry_on = ['refsed']", "retries = 1", "refused"),
        (calls, "retry_on = ['error']", "", "no call is ever retried"),
        (calls, "total_timeout = '1s'", "timeout = '2s'", "less than the 2s of one attempt"),
        (calls, "max_connection_age = '1s'", "", "per-connection"),
        (calls, "breaker = { slow_rate = '50%' }", "", "add `slow_call`"),
        (calls, "breaker = { failure_rate = '50%', window = 0 }", "", "is no window"),
        (
            services,
            "a.calls = [{ to = 'b', total_timeout = '1s' }]",
            "b = {}\n[config.calls]\ntimeout = '2s'",
            "one attempt",
        ),
        (services, "a.calls = [{ one_of = { b = 0 } }]", "b = {}", "all weights are 0"),
        (services, "a.calls = [{ one_of = { c = 1 } }]", "b = {}", "there is no service `c`"),
        (services, "a.calls = [{ retries = 1 }]", "", "names no service"),
        (services, "a.weights = [0]", "[config.calls]\nbalancer = 'weighted-round-robin'", "all weights are 0"),
        (services, "a.cores = 0", "", "no number of cores"),
        (services, "a.scale = { backlog = 10 }", "", "consumes no queue"),
        (services, "a.calls = ['q']", "[config.queues]\nq.consumer = 'a'", "a calls q calls a"),
        ("config.queues", "orders = {}", "", "has no consumer"),
        ("config.queues", "orders.consumer = 'servise'", "", "service"),
        ("workload", "curve = 'missing.csv'", "", "cannot read missing.csv"),
        ("workload", r#"curve = "name,city\nAnn,Rome\n""#, "", "no line with a time and a rate"),
        ("workload", r#"curve = "0,10\n5,many\n""#, "", "line 2 of the CSV"),
        // Thousands separators must not turn into delimiters.
        ("workload", r#"curve = "0;10\n5,1,200\n""#, "", "line 2 of the CSV: this row has 3 columns"),
        ("workload", r#"curve = "\"1,200\"\n\"2,400\"\n""#, "", "line 1 of the CSV: `1,200` has no rate"),
        ("workload", r#"curve = "0,10\n0,20\n""#, "", "two rates at 0s"),
        ("workload", "curve = { '0s' = '0/s' }", "", "no rate above 0"),
    ] {
        let error = refusal(table, wrong, rest);
        assert!(error.contains("test.toml:5:") && error.contains(words), "{wrong}: {error}");
    }
}

#[test]
fn a_curve_is_read_beside_its_scenario() {
    let folder = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("a_curve_is_read_beside_its_scenario");
    std::fs::create_dir_all(&folder).unwrap();
    let text = "title = 'A test'\npattern = 'services'\nduration = '4s'\n\
                [workload]\npace.arrivals = 'constant'\ncurve = 'load.csv'";
    let load = |csv: &[u8]| {
        std::fs::write(folder.join("load.csv"), csv).unwrap();
        Services.load(folder.join("test.toml").to_str().unwrap(), text)
    };
    // A name in the code page of a German spreadsheet.
    let refusal = load(b"Zeit;Auftr\xe4ge/s\r\n0;12,5\r\n").err().unwrap();
    assert!(refusal.problems().any(|it| it.message.ends_with("load.csv:1: this is not UTF-8 text")), "{refusal}");
    let scenario = load("Zeit;Aufträge/s\r\n0;12,5\r\n".as_bytes()).unwrap();
    let stats = scenario.run(&faultlab_scenario::RunOptions { seed: None, trace: false }).stats;
    assert_eq!(stats.ok, 50);
    assert_eq!(
        stats.remarks()[0].text,
        "1 rate from the column `Aufträge/s`, the last at 0s; the highest is 12.5/s at 0s"
    );
}
