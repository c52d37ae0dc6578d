//! The tools, as an assistant reads about them. An assistant gets this list with every question, so it is short.

mod files;
mod lookup;
mod runs;
mod what_if;

use super::Shared;
use super::answer::Answer;
use super::input::{Input, Kind, Parameter};
use super::source::limits;
use crate::{Context, Result, progress};
use faultlab_ops::{Cancellation, Control};
use serde_json::{Map, Value, json};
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
    parameters: &'static [&'static [Parameter]],
    /// Whether it may take long.
    pub(super) simulates: bool,
    answer: fn(&Call) -> Result<Answer>,
}

impl Tool {
    fn parameters(&self) -> Vec<&Parameter> {
        self.parameters.iter().copied().flatten().collect()
    }

    pub(super) fn call(&self, call: &Call) -> Result<Answer> {
        call.input.check(&self.parameters())?;
        (self.answer)(call)
    }

    /// Its entry in the list of tools.
    pub(super) fn json(&self) -> Value {
        let parameters = self.parameters();
        let properties: Map<_, _> = parameters.iter().map(|one| (one.name.to_owned(), one.schema())).collect();
        let mut schema = json!({ "type": "object", "properties": properties });
        if let Some(required) = parameters.iter().find(|one| one.kind == Kind::Required) {
            schema["required"] = json!([required.name]);
        }
        let annotations = json!({ "readOnlyHint": true, "openWorldHint": false });
        json!({ "name": self.name, "description": self.about, "inputSchema": schema, "annotations": annotations })
    }
}

const fn takes(name: &'static str, kind: Kind, about: &'static str) -> Parameter {
    Parameter { name, kind, about }
}

const SCENARIO: &[Parameter] = &[
    takes("scenario", Kind::Word, "A name such as raft/leader_isolated, or a path"),
    takes("text", Kind::Text, "Or the scenario as TOML"),
    takes("variant", Kind::Word, "One of its variants"),
    takes("set", Kind::Words, "Changes, such as network.loss=1%"),
];

const PLAN: &[Parameter] = &[
    takes("seed", Kind::Number, "Default: the scenario's"),
    takes("class", Kind::Word, "The seed's class, as a sweep gave it"),
];

pub(super) static TOOLS: [Tool; 11] = [
    Tool {
        name: "search",
        about: "Find the patterns, symptoms, shipped scenarios and settings that a question is about. Start here.",
        parameters: &[&[takes("query", Kind::Required, "A whole question or some words, in English or Chinese")]],
        simulates: false,
        answer: lookup::search,
    },
    Tool {
        name: "explain",
        about: "Explain a pattern, product, property or fault, or show the text of a scenario. Without a name, list them.",
        parameters: &[&[
            takes(
                "name",
                Kind::Word,
                "Such as raft, kafka, 熔断, faults, scenario (the file format) or services/retry_storm",
            ),
            takes("full", Kind::Flag, "All settings and properties of a pattern"),
            takes("page", Kind::Number, "Of a long text, from 1"),
        ]],
        simulates: false,
        answer: lookup::explain,
    },
    Tool {
        name: "diagnose",
        about: "List the causes of a symptom in production, each with a check, a cure and a scenario.",
        parameters: &[&[takes("symptom", Kind::Required, "What is seen, in English or Chinese")]],
        simulates: false,
        answer: lookup::diagnose,
    },
    Tool {
        name: "validate",
        about: "Check a scenario without running it. Each mistake has its line and its cure.",
        parameters: &[SCENARIO],
        simulates: false,
        answer: runs::validate,
    },
    Tool {
        name: "run",
        about: "Simulate a scenario once: which properties break and why, success rate, latency.",
        parameters: &[SCENARIO, PLAN, &[takes("card", Kind::Flag, "Add the events that led to a violation")]],
        simulates: true,
        answer: runs::run,
    },
    Tool {
        name: "sweep",
        about: "Run many seeds with random faults and settings: what breaks, how often, and under which seed.",
        parameters: &[
            SCENARIO,
            &[
                takes("seeds", Kind::Number, "Default 200"),
                takes("from", Kind::Number, "The first seed"),
                takes("fail_fast", Kind::Flag, "Stop at the first failure"),
            ],
        ],
        simulates: true,
        answer: runs::sweep,
    },
    Tool {
        name: "shrink",
        about: "Reduce a failing run to the smallest scenario that breaks the same property.",
        parameters: &[SCENARIO, PLAN, &[takes("property", Kind::Word, "Default: the first that breaks")]],
        simulates: true,
        answer: runs::shrink,
    },
    Tool {
        name: "import",
        about: "Make a scenario from traces, metrics, Kubernetes manifests or a compose file, and list what was guessed.",
        parameters: &[&[
            takes("files", Kind::Words, "Paths of files or folders"),
            takes("text", Kind::Text, "Or the text of one file"),
            takes("no_check", Kind::Flag, "Skip the simulations that test the guesses"),
        ]],
        simulates: true,
        answer: files::import,
    },
    Tool {
        name: "impact",
        about: "Is this architecture safe? Try every single failure of a `services` scenario, rank them, and try cures.",
        parameters: &[
            SCENARIO,
            &[
                takes("for", Kind::Word, "Length of each fault, default 10s"),
                takes("cures", Kind::Number, "For how many failures, default 3"),
            ],
        ],
        simulates: true,
        answer: what_if::impact,
    },
    Tool {
        name: "capacity",
        about: "Find the highest rate at which a scenario meets its [expect], and what saturates first.",
        parameters: &[
            SCENARIO,
            &[
                takes("vary", Kind::Word, "A setting to search in place of the rate, such as shop.instances"),
                takes("rate", Kind::Word, "Such as 2000/s"),
                takes("lose", Kind::Word, "zone, machine or an instance"),
                takes("seeds", Kind::Number, "Default 3"),
            ],
        ],
        simulates: true,
        answer: what_if::capacity,
    },
    Tool {
        name: "judge",
        about: "Check a recorded history (Jepsen's EDN, or JSON) for linearizability or an isolation level.",
        parameters: &[&[
            takes("file", Kind::Word, "Path of a history, or of a run's folder"),
            takes("text", Kind::Text, "Or the history itself"),
            takes("model", Kind::Word, "Such as cas-register or list-append"),
            takes("consistency", Kind::Word, "Default linearizable"),
            takes("isolation", Kind::Word, "Default strict-serializable"),
            takes("initial", Kind::Word, "The first value"),
        ]],
        simulates: true,
        answer: files::judge,
    },
];
