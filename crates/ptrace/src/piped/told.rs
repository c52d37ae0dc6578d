//! Told time: the program cooperates.
//!
//! Lines are JSON objects. Each input gets the key `now`, the wall clock in seconds. The program ends its output for each input with
//! `{"done": 1}`. To set a timer it sends `clock` a `wake` with `msg_id` and `after` in seconds. The answer comes when it is time.

use super::Piped;
use crate::traced::{Pinned, pin};
use crate::{Clocks, Folder, Launch, Program, Step, Trouble};
use serde_json::{Value, json};
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

const SECOND: u64 = 1_000_000_000;

/// Time must pass even for a program whose timers have no length.
const SHORTEST_TIMER: u64 = 100_000;

/// How often the limits are checked while the program is silent.
const CHECK: Duration = Duration::from_millis(20);

struct Told {
    piped: Piped,
    /// When each timer fires, and the line that says so, the earliest first.
    timers: VecDeque<(u64, String)>,
    _core: Option<Arc<Pinned>>,
}

/// Starts a program that takes its time from its input.
pub fn told(launch: &Launch, folder: &Folder) -> Result<Box<dyn Program>, Trouble> {
    Ok(Box::new(Told { _core: pin(), piped: Piped::start(launch, folder)?, timers: VecDeque::new() }))
}

impl Told {
    fn advance(&mut self, clocks: Clocks, line: Option<&str>) -> Result<Option<u64>, Trouble> {
        let due = self.timers.partition_point(|(at, _)| *at <= clocks.steady);
        let fired: Vec<String> = self.timers.drain(..due).map(|(_, line)| line).collect();
        for line in fired.iter().map(String::as_str).chain(line) {
            self.exchange(clocks.wall, line)?;
        }
        self.piped.output.step.output.retain(|line| {
            let Some((after, answer)) = timer(line) else { return true };
            let at = clocks.steady.saturating_add(after.max(SHORTEST_TIMER));
            self.timers.insert(self.timers.partition_point(|(other, _)| *other <= at), (at, answer));
            false
        });
        Ok(self.timers.front().map(|(at, _)| *at))
    }

    /// Gives the program a line, and waits until it is done.
    fn exchange(&mut self, now: u64, line: &str) -> Result<(), Trouble> {
        let fields = line.strip_prefix('{').unwrap_or(line);
        self.piped.pipes.send(format!("{{\"now\":{}.{:09},{fields}\n", now / SECOND, now % SECOND));
        let begun = Instant::now();
        while begun.elapsed() < self.piped.output.limits.time {
            let seen = self.piped.output.step.output.len();
            self.piped.receive(CHECK)?;
            let lines = &mut self.piped.output.step.output;
            if let Some(place) = lines[seen..].iter().position(|line| is_done(line)) {
                lines.remove(seen + place);
                return Ok(());
            }
        }
        Err(Trouble::Slow)
    }
}

fn is_done(line: &str) -> bool {
    line.bytes().filter(|byte| !byte.is_ascii_whitespace()).eq(*br#"{"done":1}"#)
}

/// The length of the timer that a line sets, and its answer.
fn timer(line: &str) -> Option<(u64, String)> {
    let message: Value = serde_json::from_str(line.contains("\"clock\"").then_some(line)?).ok()?;
    let body = &message["body"];
    let after = body["after"].as_f64().filter(|_| message["dest"] == "clock" && body["type"] == "wake")?;
    let body = json!({ "type": "wake_ok", "in_reply_to": body["msg_id"] });
    let answer = json!({ "src": "clock", "dest": message["src"], "body": body });
    Some(((after * SECOND as f64).round() as u64, answer.to_string()))
}

impl Program for Told {
    fn step(&mut self, clocks: Clocks, line: Option<&str>) -> Step {
        let wake = self.advance(clocks, line);
        self.piped.output.finish(wake)
    }
}
