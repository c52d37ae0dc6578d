//! The tools, as an assistant reads about them. An assistant gets this list with every question, so it is short.

mod files;
mod lookup;
mod runs;
mod what_if;

use super::Shared;
use super::answer::Answer;
use super::arguments;
use super::input::{Input, schema_of};
use super::source::limits;
use crate::{Context, Result, progress};
use faultlab_ops::{Cancellation, Control};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Instant;

/// What an assistant is told once.
pub(super) const INSTRUCTIONS: &str = "Faultlab is a deterministic simulator of distributed systems. Test an answer about retries, \
    timeouts, quorums, consensus or transactions with it before you give it. Find a shipped scenario with `search` or `diagnose`, read it \
    with `explain`, and `run` it with the user's numbers in `set`. To write your own, change the text of a shipped one; \
    `explain` with the name `scenario` or `faults`, or a pattern with `full`, lists the settings. For the user's own services, \
    `import` their files or write a `services` scenario, and call `impact`: only it shows single points of failure. A run or a sweep that \
    passes does not. `capacity` answers how much load and how many instances. For a protocol, one run is one seed, so `sweep` before \
    you call it safe. A scenario may expect a violation, and then passes when the property breaks: read the lines above the verdict. \
    Where a message names an option such as --model, use the argument of that name. \
    Results are those of a model. Give the user the command, the digest and the playground link.";

/// A call of a tool.
pub(super) struct Call {
    pub(super) input: Input,
    pub(super) shared: Arc<Shared>,
    pub(super) search_until: Instant,
    /// Stops this call, and no other.
    pub(super) cancellation: Cancellation,
}

impl Call {
    pub(super) fn cx(&self) -> &Context {
        &self.shared.cx
    }

    /// The control of an operation that has no result before its end.
    fn control(&self) -> Control<'_> {
        Control::default().with_limits(limits()).with_cancellation(self.cancellation.clone())
    }

    /// The same for a search, which ends in time to report what it has found.
    fn search_control(&self) -> Control<'_> {
        self.control().with_progress(|_| progress::stop_if(Instant::now() >= self.search_until))
    }
}

pub(super) struct Tool {
    pub(super) name: &'static str,
    about: &'static str,
    schema: fn() -> Value,
    /// Whether it may take long.
    pub(super) simulates: bool,
    pub(super) answer: fn(&Call) -> Result<Answer>,
}

impl Tool {
    /// Its entry in the list of tools.
    pub(super) fn json(&self) -> Value {
        let annotations = json!({ "readOnlyHint": true, "openWorldHint": false });
        json!({ "name": self.name, "description": self.about, "inputSchema": (self.schema)(), "annotations": annotations })
    }
}

pub(super) static TOOLS: [Tool; 11] = [
    Tool {
        name: "search",
        about: "Find the patterns, symptoms, shipped scenarios and settings that a question is about. Start here.",
        schema: schema_of::<arguments::Search>,
        simulates: false,
        answer: |call| lookup::search(call, call.input.read()?),
    },
    Tool {
        name: "explain",
        about: "Explain a pattern, product, property or fault, or show the text of a scenario. Without a name, list them.",
        schema: schema_of::<arguments::Explain>,
        simulates: false,
        answer: |call| lookup::explain(call, call.input.read()?),
    },
    Tool {
        name: "diagnose",
        about: "List the causes of a symptom in production, each with a check, a cure and a scenario.",
        schema: schema_of::<arguments::Diagnose>,
        simulates: false,
        answer: |call| lookup::diagnose(call, call.input.read()?),
    },
    Tool {
        name: "validate",
        about: "Check a scenario without running it. Each mistake has its line and its cure.",
        schema: schema_of::<arguments::Scenario>,
        simulates: false,
        answer: |call| runs::validate(call, call.input.read()?),
    },
    Tool {
        name: "run",
        about: "Simulate a scenario once: which properties break and why, success rate, latency.",
        schema: schema_of::<arguments::Run>,
        simulates: true,
        answer: |call| runs::run(call, call.input.read()?),
    },
    Tool {
        name: "sweep",
        about: "Run many seeds with random faults and settings: what breaks, how often, and under which seed.",
        schema: schema_of::<arguments::Sweep>,
        simulates: true,
        answer: |call| runs::sweep(call, call.input.read()?),
    },
    Tool {
        name: "shrink",
        about: "Reduce a failing run to the smallest scenario that breaks the same property.",
        schema: schema_of::<arguments::Shrink>,
        simulates: true,
        answer: |call| runs::shrink(call, call.input.read()?),
    },
    Tool {
        name: "import",
        about: "Make a scenario from traces, metrics, Kubernetes manifests or a compose file, and list what was guessed.",
        schema: schema_of::<arguments::Import>,
        simulates: true,
        answer: |call| files::import(call, call.input.read()?),
    },
    Tool {
        name: "impact",
        about: "Is this architecture safe? Try every single failure of a `services` scenario, rank them, and try cures.",
        schema: schema_of::<arguments::Impact>,
        simulates: true,
        answer: |call| what_if::impact(call, call.input.read()?),
    },
    Tool {
        name: "capacity",
        about: "Find the highest rate at which a scenario meets its [expect], and what saturates first.",
        schema: schema_of::<arguments::Capacity>,
        simulates: true,
        answer: |call| what_if::capacity(call, call.input.read()?),
    },
    Tool {
        name: "judge",
        about: "Check a recorded history (Jepsen's EDN, or JSON) for linearizability or an isolation level.",
        schema: schema_of::<arguments::Judge>,
        simulates: true,
        answer: |call| files::judge(call, call.input.read()?),
    },
];
