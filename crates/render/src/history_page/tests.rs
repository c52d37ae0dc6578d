//! What the page of a history promises.

use super::{Shown, page};
use crate::html::unpack::{blocks, sections};
use faultlab_history::history::{Format, History};
use faultlab_history::judgement::{self, Request, Subject};
use serde_json::Value;

const HOSTILE: &str = "</script><script>alert(1)</script>";

/// The page of a history in EDN, which is held against a model.
fn shown(text: &str, model: &str, title: &str) -> String {
    let request = Request { history: true, ..Request::default() };
    let assessment = judgement::assess(text, Some(Format::Edn), Some(model), &request).expect("a sound history");
    let history: History = assessment.history.expect("the request asks for it");
    let orders = Subject::named(model).expect("a known model").orders(&history, &request);
    page(&Shown { title, history: &history, judged: &assessment.judged, orders: &orders, nemesis: &assessment.nemesis })
}

fn head(page: &str) -> Value {
    serde_json::from_slice(sections(&blocks(page)[0])[0]).expect("a head is JSON")
}

/// Two clients: one writes twice, the other reads what was overwritten.
const STALE: &str = "\
    {:type :invoke, :process 0, :f :write, :value 1}\n{:type :ok, :process 0, :f :write, :value 1}\n\
    {:type :invoke, :process 0, :f :write, :value 2}\n{:type :ok, :process 0, :f :write, :value 2}\n\
    {:type :invoke, :process 1, :f :read, :value nil}\n{:type :ok, :process 1, :f :read, :value 1}\n";

#[test]
fn a_page_has_the_order_that_gets_farthest_and_what_fits_nowhere() {
    let page = shown(STALE, "register", "stale.edn");
    let head = head(&page);
    assert_eq!((&head["verdict"], &head["operations"], &head["timed"]), (&"fail".into(), &3.into(), &false.into()));
    let order = &head["orders"][0];
    assert_eq!(
        (&order["reach"], &order["steps"], &order["initial"]),
        (&"stuck".into(), &2.into(), &"holds nil".into())
    );
    assert_eq!(order["violation"]["culprit"], 2);
}

#[test]
fn a_history_that_passes_has_its_legal_order() {
    let legal = STALE.lines().take(4).collect::<Vec<_>>().join("\n");
    let head = head(&shown(&legal, "register", "legal.edn"));
    assert_eq!((&head["verdict"], &head["orders"][0]["reach"]), (&"pass".into(), &"whole".into()));
}

#[test]
fn what_a_nemesis_did_is_in_the_page_and_is_not_judged() {
    let cut = "{:process :nemesis, :type :info, :f :start-partition, :value nil}\n";
    let head = head(&shown(&(cut.to_owned() + STALE), "register", "cut.edn"));
    assert_eq!((&head["operations"], &head["nemesis"][0]["text"]), (&3.into(), &"start-partition".into()));
    assert_eq!((&head["nemesis"][0]["from"]["event"], &head["nemesis"][0]["to"]), (&0.into(), &Value::Null));
}

#[test]
fn transactions_have_no_order_and_keep_their_anomalies() {
    let text = "{:type :invoke, :process 0, :f :txn, :value [[:append x 1] [:r x nil]]}\n\
                {:type :ok, :process 0, :f :txn, :value [[:append x 1] [:r x [7]]]}\n";
    let page = shown(text, "list-append", "transactions.edn");
    let head = head(&page);
    assert_eq!((&head["transactions"], &head["orders"]), (&true.into(), &Value::Array(Vec::new())));
    assert_eq!(head["detail"]["anomalies"][0]["examples"][0]["transactions"][0]["line"], 1);
    let block = &blocks(&page)[0];
    assert!(String::from_utf8_lossy(sections(block)[1]).contains("append :x 1 \u{b7} r :x [7]"));
}

/// Values, keys and names of processes come from outside, with the recorded history.
#[test]
fn no_text_of_a_history_becomes_part_of_the_page() {
    let text =
        STALE.replace("process 0", &format!("process {HOSTILE:?}")).replace(":value 1", &format!(":value {HOSTILE:?}"));
    let page = shown(&text, "register", HOSTILE);
    assert!(!page.contains(HOSTILE) && !page.contains("alert(1)</script>"));
    assert_eq!(head(&page)["title"], HOSTILE);
    assert!(page.is_ascii());
    for reach in ["src=\"", "@import", "url(", "XMLHttpRequest", "fetch(", "innerHTML", "eval("] {
        assert!(!page.contains(reach), "{reach}");
    }
}

#[test]
fn a_long_value_is_cut_off() {
    let long = "x".repeat(100_000);
    let page = shown(&STALE.replace(":value 2", &format!(":value {long:?}")), "register", "long");
    let block = &blocks(&page)[0];
    let texts = String::from_utf8_lossy(sections(block)[1]).into_owned();
    assert!(texts.len() < 10_000 && texts.contains("(98000 more letters)"), "{}", texts.len());
}
