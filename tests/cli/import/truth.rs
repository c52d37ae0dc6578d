//! Traces with a known truth. A small program plays a shop and writes its spans; it shares no code with the simulator.

use super::traces::{Written, span, zipkin};
use crate::support::{Place, code};
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;

/// How long a message travels, in microseconds.
const HOP: u64 = 300;

struct Shop {
    random: ChaCha8Rng,
    spans: Vec<Written>,
    trace: u64,
}

impl Shop {
    fn chance(&mut self, percent: u32) -> bool {
        self.random.random_range(0..100) < percent
    }

    /// An exponential time with this mean.
    fn work(&mut self, mean: f64) -> u64 {
        (-mean * libm::log(self.random.random_range(1e-9..1.0))) as u64
    }

    /// Adds a span that has not ended yet, and returns its identifier.
    fn begin(&mut self, parent: u64, service: &'static str, kind: &'static str, at: u64) -> u64 {
        let id = self.spans.len() as u64 + 1;
        self.spans.push(Written { trace: self.trace, ..span(id, parent, service, kind, at, 0) });
        id
    }

    fn end(&mut self, id: u64, length: u64, failed: bool) {
        let span = &mut self.spans[id as usize - 1];
        span.length = length;
        span.failed = failed;
    }

    /// A call with both ends. Returns when it ends, and whether it failed.
    fn call(&mut self, parent: u64, from: &'static str, to: &'static str, at: u64) -> (u64, bool) {
        let client = self.begin(parent, from, "CLIENT", at);
        let (end, failed) = self.serve(client, to, at + HOP);
        self.end(client, end + HOP - at, failed);
        (end + HOP, failed)
    }

    fn serve(&mut self, parent: u64, service: &'static str, at: u64) -> (u64, bool) {
        let id = self.begin(parent, service, "SERVER", at);
        let (end, failed) = match service {
            "edge" => {
                let backend = if self.chance(70) { "shop" } else { "pages" };
                self.call(id, service, backend, at + 200)
            }
            "shop" => self.order(id, at),
            "pay" => (at + self.work(8_000.0), self.chance(20)),
            "adverts" => (at + self.work(3_000.0), self.chance(10)),
            _ => (at + 1_000 + self.work(2_000.0), false),
        };
        self.end(id, end - at, failed);
        (end, failed)
    }

    /// Two calls at once, six in a row, one with a retry, and a message.
    fn order(&mut self, id: u64, at: u64) -> (u64, bool) {
        let at = at + self.work(2_000.0);
        let mut at = self.call(id, "shop", "users", at).0.max(self.call(id, "shop", "adverts", at).0);
        for _ in 0..6 {
            at = self.call(id, "shop", "stock", at).0;
        }
        let mut paid = self.call(id, "shop", "pay", at);
        if paid.1 {
            paid = self.call(id, "shop", "pay", paid.0);
        }
        if !paid.1 {
            let producer = self.begin(id, "shop", "PRODUCER", paid.0);
            let consumer = self.begin(producer, "mailer", "CONSUMER", paid.0 + 5_000);
            self.end(consumer, 200_000, false);
        }
        paid
    }
}

/// Imports so many requests, a hundred in a second.
fn import(seed: u64, requests: u64) -> (toml::Table, String) {
    let mut shop = Shop { random: ChaCha8Rng::seed_from_u64(seed), spans: Vec::new(), trace: 0 };
    for trace in 1..=requests {
        shop.trace = trace;
        shop.serve(0, "edge", trace * 10_000);
    }
    let place = Place::new();
    place.write("traces.json", zipkin(&shop.spans));
    let ran = place.run(&["import", "traces.json"]).exits(code::PASSED);
    (ran.out.parse().unwrap(), ran.err)
}

#[test]
#[ignore = "long"]
fn the_scenario_does_what_the_system_did() {
    let (table, said) = import(1, 1_500);
    let stock = r#""stock","#.repeat(6);
    let calls = format!(
        r#"[[{{ to = "adverts", optional = true }}, "users"], {stock} {{ to = "pay", retries = 1 }}, "mailer-queue"]"#
    );
    super::assert_at(&table, "config.services.shop.calls", &calls);
    let weights = &table["config"]["services"]["edge"]["calls"][0]["one_of"];
    assert!((670..=730).contains(&weights["shop"].as_integer().unwrap()), "{weights}");
    assert!(said.contains("recorded") && !said.contains("differs"), "{said}");
}

/// Every tenth request is a hundred times slower, which no median and p99 describe. A stray trace comes 20 s late.
#[test]
fn a_scenario_that_differs_gets_a_warning() {
    let mut spans = Vec::new();
    for trace in 1..=100 {
        let length = if trace % 10 == 0 { 100_000 } else { 1_000 };
        let at = trace * 100_000 + if trace == 100 { 20_000_000 } else { 0 };
        spans.push(Written { trace, ..span(1, 0, "shop", "SERVER", at, 4 * length) });
        spans.extend(
            (0..4).map(|turn| Written { trace, ..span(2 + turn, 1, "stock", "SERVER", at + turn * length, length) }),
        );
    }
    let place = Place::new();
    place.write("traces.json", zipkin(&spans));
    let said = place.run(&["import", "traces.json"]).exits(code::PASSED).err;
    assert!(said.contains("note: the scenario differs from the recording in rate, p50"), "{said}");
}
