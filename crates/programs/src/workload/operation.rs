//! Operations: as a file says them, as a request, and what their answers mean.

use super::consumer::{self, Consumer};
use super::{Audience, Kind};
use crate::message::{code, excerpt, surplus};
use faultlab_core::engine::trace::Outcome;
use faultlab_history::history::Datum;
use serde_json::{Value, json};
use std::fmt;
use std::str::FromStr;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Function {
    Echo,
    Generate,
    Broadcast,
    Add,
    Read,
    Write,
    Cas,
    Txn,
    Send,
    Poll,
    /// The client polls other keys from now on.
    Assign,
    /// The client forgets its offsets.
    Crash,
    Commit,
    Acquire,
    Release,
    Enqueue,
    /// The client takes a job, and then acknowledges it by itself.
    Take,
    /// The client takes a job and forgets it, as a worker does that dies.
    Abandon,
    Acknowledge,
    /// A `take` among the last reads.
    Drain,
}

/// Each function in the order of the enum, with an example.
const EXAMPLES: [(Function, &str); 20] = [
    (Function::Echo, "echo \"text\""),
    (Function::Generate, "generate"),
    (Function::Broadcast, "broadcast 7"),
    (Function::Add, "add 7"),
    (Function::Read, "read"),
    (Function::Write, "write 0 3"),
    (Function::Cas, "cas 0 3 4"),
    (Function::Txn, "txn [\"r\",0,null] [\"append\",0,1]"),
    (Function::Send, "send \"0\" 7"),
    (Function::Poll, "poll"),
    (Function::Assign, "assign \"0\" \"1\""),
    (Function::Crash, "crash"),
    (Function::Commit, "commit_offsets {\"0\":7}"),
    (Function::Acquire, "acquire 7"),
    (Function::Release, "release 7"),
    (Function::Enqueue, "enqueue 7"),
    (Function::Take, "take"),
    (Function::Abandon, "abandon"),
    (Function::Acknowledge, "acknowledge 7"),
    (Function::Drain, "drain"),
];

impl Function {
    pub(crate) fn name(self) -> &'static str {
        EXAMPLES[self as usize].1.split(' ').next().unwrap_or_default()
    }

    /// The type of its request.
    fn request(self) -> &'static str {
        match self {
            Self::Assign => "list_committed_offsets",
            Self::Abandon | Self::Drain => "take",
            _ => self.name(),
        }
    }

    /// Whether the errors 20 and 22 are answers to it: the value or the owner is another one.
    pub(crate) fn is_conditional(name: &str) -> bool {
        [Self::Cas, Self::Acquire, Self::Release].iter().any(|function| function.name() == name)
    }

    /// Whether a request without an answer counts as not done.
    fn only_reads(self) -> bool {
        matches!(self, Self::Read | Self::Poll | Self::Assign)
    }
}

/// A function and its arguments, written as JSON values: `cas 0 3 4`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Op {
    pub(crate) function: Function,
    pub(super) arguments: Vec<Datum>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Answer {
    /// With the value that a history records.
    Ok(Datum),
    /// An error or a timeout, and whether the operation certainly had no effect.
    Error { text: String, is_definite: bool },
    /// The error of a `cas` that found another value or none, or of a lock that has another owner.
    Mismatch(String),
    /// The protocol allows no such answer, for this reason.
    Misfit(String),
}

impl Op {
    pub(super) fn new(function: Function, arguments: impl IntoIterator<Item = Datum>) -> Self {
        Self { function, arguments: arguments.into_iter().collect() }
    }

    /// The fields that its request makes of its arguments; `None` if it takes any number as one list.
    fn fields(&self, kind: Kind) -> Option<&'static [&'static str]> {
        Some(match (self.function, kind) {
            (Function::Txn | Function::Assign, _) => return None,
            (Function::Echo, _) => &["echo"],
            (Function::Broadcast, _) => &["message"],
            (Function::Add, Kind::GSet) => &["element"],
            (Function::Add, _) => &["delta"],
            (Function::Read, Kind::LinKv) => &["key"],
            (Function::Write, _) => &["key", "value"],
            (Function::Cas, _) => &["key", "from", "to"],
            (Function::Send, _) => &["key", "msg"],
            (Function::Commit, _) => &["offsets"],
            (Function::Acquire | Function::Release, _) => &["owner"],
            (Function::Enqueue | Function::Acknowledge, _) => &["job"],
            (Function::Take | Function::Abandon | Function::Drain, _) => &[],
            (Function::Generate | Function::Read | Function::Poll | Function::Crash, _) => &[],
        })
    }

    /// What to write in its place, if it does not belong to this workload.
    pub(crate) fn cure(&self, kind: Kind) -> Option<String> {
        if !kind.functions().contains(&self.function) {
            let examples: Vec<_> = kind.functions().iter().map(|function| EXAMPLES[*function as usize].1).collect();
            return Some(format!("write such as: {}", examples.join(", ")));
        }
        if self.function == Function::Enqueue && self.arguments == [Datum::Nil] {
            return Some("name the job, as in `enqueue 7`: null means that the queue is empty".into());
        }
        let fields = self.fields(kind).filter(|fields| fields.len() != self.arguments.len())?;
        Some(format!("write: {} {}", self.function.name(), fields.join(" ").to_uppercase()))
    }

    pub(super) fn request(&self, kind: Kind, id: i64, consumer: &Consumer) -> Value {
        let mut body = json!({ "type": self.function.request(), "msg_id": id });
        match self.function {
            Function::Txn => body["txn"] = json!(self.arguments),
            Function::Assign => body["keys"] = json!(self.arguments),
            Function::Poll => body["offsets"] = json!(consumer.offsets()),
            _ => {}
        }
        for (field, argument) in self.fields(kind).unwrap_or_default().iter().zip(&self.arguments) {
            body[field] = json!(argument);
        }
        body
    }

    /// Its key and its input as the judges read them.
    pub(crate) fn recorded(&self) -> (Option<Datum>, Datum) {
        let one = |values: &[Datum]| values.first().cloned().unwrap_or_default();
        match (self.function, &self.arguments[..]) {
            (Function::Read | Function::Write, [key, value @ ..]) => (Some(key.clone()), one(value)),
            (Function::Cas, [key, values @ ..]) => (Some(key.clone()), Datum::List(values.into())),
            (Function::Txn | Function::Assign, all) => (None, Datum::List(all.into())),
            (Function::Send, both) => {
                (None, Datum::map(["key", "msg"].map(Datum::text).into_iter().zip(both.to_vec())))
            }
            (_, value) => (None, one(value)),
        }
    }

    pub(super) fn timed_out(&self) -> Answer {
        Answer::Error { text: "timed out".into(), is_definite: self.function.only_reads() }
    }

    /// What the body of an answer says.
    pub(super) fn answer(&self, kind: Kind, body: &Datum, audience: Audience) -> Answer {
        let (request, word) =
            (self.function.request(), |name| body.get(name).and_then(Datum::word).unwrap_or_default());
        let value = match (word("type"), body.get("code").and_then(Datum::int)) {
            ("error", Some(code::NO_SUCH_KEY)) if (self.function, kind) == (Function::Read, Kind::LinKv) => {
                Ok(Datum::Nil)
            }
            // Go's library leaves the code out if it is 0.
            ("error", code) => {
                let code = code.unwrap_or(0);
                let text = excerpt(format!("error {code} {}", word("text")).trim_end());
                if Function::is_conditional(request) && matches!(code, code::NO_SUCH_KEY | code::OTHER_VALUE) {
                    return Answer::Mismatch(text);
                }
                let is_definite = code::DEFINITE.contains(&code) || self.function.only_reads();
                return Answer::Error { text, is_definite };
            }
            (other, _) if other.strip_suffix("_ok") != Some(request) => Err(format!("needs the type `{request}_ok`")),
            _ => self.value(kind, body, audience),
        };
        let misfit = |wrong| format!("the answer to `{request}` {wrong}, and is {}", excerpt(&json!(body).to_string()));
        value.map_err(misfit).map_or_else(Answer::Misfit, Answer::Ok)
    }

    /// The value of a successful answer, or what is wrong with it.
    fn value(&self, kind: Kind, body: &Datum, audience: Audience) -> Result<Datum, String> {
        type Shape = (&'static str, fn(&Datum) -> Option<Datum>);
        const ANY: Shape = ("a value", |value| Some(value.clone()));
        const NUMBER: Shape = ("a whole number", |value| value.int().map(Datum::Int));
        const TOKEN: Shape =
            ("a whole number or null", |value| matches!(value, Datum::Int(_) | Datum::Nil).then(|| value.clone()));
        const LIST: Shape = ("a list", list);
        let own: Option<(&str, Shape)> = match (self.function, kind) {
            (Function::Echo, _) => Some(("echo", ANY)),
            (Function::Generate, _) => Some(("id", ANY)),
            (Function::Read, Kind::Broadcast) => Some(("messages", LIST)),
            (Function::Read, Kind::GSet) => Some(("value", LIST)),
            (Function::Read, Kind::LinKv) => Some(("value", ANY)),
            (Function::Read, _) => Some(("value", NUMBER)),
            (Function::Txn, _) => Some(("txn", LIST)),
            (Function::Send, _) => Some(("offset", NUMBER)),
            (Function::Poll, _) => Some(("msgs", ("a list of [offset, message] for each key", consumer::batches))),
            (Function::Assign, _) => Some(("offsets", ("an offset for each key", consumer::committed))),
            (Function::Acquire, _) => Some(("token", TOKEN)),
            (Function::Take | Function::Abandon | Function::Drain, _) => Some(("job", ANY)),
            _ => None,
        };
        let value = match own {
            Some((field, (what, read))) => {
                // A lock need not have tokens, and an empty queue has no job.
                let default = matches!(kind, Kind::Lock | Kind::JobQueue).then_some(&Datum::Nil);
                body.get(field).or(default).and_then(read).ok_or_else(|| format!("needs {what} in `{field}`"))?
            }
            None if self.function == Function::Cas => Datum::Bool(true),
            None => Datum::Nil,
        };
        if let Some(field) = surplus(body, own.map(|(field, _)| field)) {
            let note = audience.aside(", which Maelstrom refuses too");
            return Err(format!("has the surplus field `{}`{note}", excerpt(field)));
        }
        if body.get("msg_id").is_some_and(|id| id.int().is_none()) {
            return Err("needs a whole number in `msg_id`, or no `msg_id`".into());
        }
        if self.function == Function::Txn && !self.is_completed_by(value.items().unwrap_or_default()) {
            return Err(format!(
                "must repeat the steps of `{}` and fill in only the reads",
                excerpt(&format!("{self:?}"))
            ));
        }
        Ok(value)
    }

    /// Whether these are the steps of this transaction, apart from the values that were read.
    fn is_completed_by(&self, steps: &[Datum]) -> bool {
        let completes = |(asked, answered): (&Datum, &Datum)| match (asked.items(), answered.items()) {
            (Some([function, key, _]), Some([same_function, same_key, _])) if function.word() == Some("r") => {
                function == same_function && key == same_key
            }
            _ => asked == answered,
        };
        steps.len() == self.arguments.len() && self.arguments.iter().zip(steps).all(completes)
    }
}

/// Go writes an empty list as `null`.
pub(super) fn list(value: &Datum) -> Option<Datum> {
    if *value == Datum::Nil { Some(Datum::list([])) } else { value.items().map(|_| value.clone()) }
}

impl Answer {
    pub(crate) fn outcome(&self) -> Outcome {
        match self {
            Self::Ok(_) => Outcome::Ok,
            Self::Error { is_definite: true, .. } | Self::Mismatch(_) => Outcome::Failed,
            _ => Outcome::Unknown,
        }
    }
}

impl fmt::Debug for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ok(Datum::Nil) => f.write_str("ok"),
            Self::Ok(Datum::List(items)) if items.len() > 50 => write!(f, "{} values", items.len()),
            Self::Ok(value) => f.write_str(&excerpt(&value.to_string())),
            Self::Error { text, .. } | Self::Mismatch(text) | Self::Misfit(text) => f.write_str(text),
        }
    }
}

impl fmt::Debug for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.function.name())?;
        self.arguments.iter().try_for_each(|argument| write!(f, " {}", json!(argument)))
    }
}

impl FromStr for Op {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, rest) = text.split_once(' ').unwrap_or((text, ""));
        let known = EXAMPLES.iter().find(|(function, _)| function.name() == name);
        let (function, example) =
            known.ok_or("expected a request and its values, such as `broadcast 7` or `cas 0 3 4`")?;
        let arguments: Result<_, _> = serde_json::Deserializer::from_str(rest).into_iter().collect();
        Ok(Self { function: *function, arguments: arguments.map_err(|_| format!("expected such as `{example}`"))? })
    }
}
