//! What etcd is asked.

use crate::history::Datum;
use std::sync::Arc;

const FUNCTIONS: &str = "`range`, `put`, `delete`, `txn`, `lease-grant`, `lease-revoke` and `compact`";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Request {
    Single(Step),
    Txn { conditions: Vec<Condition>, success: Vec<Step>, failure: Vec<Step> },
    Grant(i64),
    Revoke(i64),
    Compact(i64),
}

/// An operation on keys, by itself or within a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Range(Range),
    Put { key: Arc<str>, value: Datum, lease: Option<i64> },
    Delete(Arc<str>),
}

/// A read of one key, or of all keys from there to before `end`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Range {
    pub(super) key: Arc<str>,
    pub(super) end: Option<Arc<str>>,
    pub(super) limit: Option<i64>,
    pub(super) keys_only: bool,
    /// The revision to read, if it is not the latest.
    pub(super) revision: Option<i64>,
}

/// What a transaction compares. Both numbers are 0 for a key that does not exist.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Condition {
    ModRevision(Arc<str>, i64),
    Version(Arc<str>, i64),
}

impl Request {
    /// The request of an operation.
    pub(super) fn read(function: &str, input: &Datum) -> Result<Self, String> {
        let whole = || {
            input
                .int()
                .ok_or_else(|| format!("the argument of `{function}` should be a whole number, and is `{input}`"))
        };
        match function {
            "txn" => {
                let conditions = list(input, "if")?.iter().map(Condition::read).collect::<Result<_, _>>()?;
                Ok(Self::Txn { conditions, success: branch(input, "then")?, failure: branch(input, "else")? })
            }
            "lease-grant" => whole().map(Self::Grant),
            "lease-revoke" => whole().map(Self::Revoke),
            "compact" => whole().map(Self::Compact),
            _ => Step::read(function, input).map(Self::Single),
        }
    }

    /// The operations on keys that it carries out if its conditions hold, or if they do not.
    pub(super) fn steps(&self, succeeded: bool) -> &[Step] {
        match self {
            Self::Single(step) => std::slice::from_ref(step),
            Self::Txn { success, .. } if succeeded => success,
            Self::Txn { failure, .. } => failure,
            Self::Grant(_) | Self::Revoke(_) | Self::Compact(_) => &[],
        }
    }
}

impl Step {
    fn read(function: &str, input: &Datum) -> Result<Self, String> {
        match function {
            "range" => Ok(Self::Range(Range {
                key: key(input)?,
                end: input.get("end").and_then(Datum::word).map(Arc::from),
                limit: number(input, "limit").filter(|limit| *limit > 0),
                keys_only: input.get("keys-only") == Some(&Datum::Bool(true)),
                revision: number(input, "revision").filter(|revision| *revision > 0),
            })),
            "put" => {
                let value = input.get("value").cloned().ok_or_else(|| format!("`{input}` has no :value"))?;
                Ok(Self::Put { key: key(input)?, value, lease: number(input, "lease") })
            }
            "delete" => key(input).map(Self::Delete),
            _ => Err(format!("etcd has no operation `{function}`; it has {FUNCTIONS}")),
        }
    }
}

impl Condition {
    fn read(input: &Datum) -> Result<Self, String> {
        match (number(input, "version"), number(input, "mod-revision")) {
            (Some(version), _) => Ok(Self::Version(key(input)?, version)),
            (_, Some(revision)) => Ok(Self::ModRevision(key(input)?, revision)),
            _ => Err(format!("the condition `{input}` has neither a :mod-revision nor a :version")),
        }
    }
}

fn branch(input: &Datum, name: &str) -> Result<Vec<Step>, String> {
    let step = |step: &Datum| match step.items() {
        Some([function, input]) => Step::read(function.word().unwrap_or_default(), input),
        _ => Err(format!("`{step}` should be a function and its argument, such as [:delete {{:key \"a\"}}]")),
    };
    list(input, name)?.iter().map(step).collect()
}

fn list<'a>(input: &'a Datum, name: &str) -> Result<&'a [Datum], String> {
    input.get(name).and_then(Datum::items).ok_or_else(|| format!("the transaction `{input}` has no list :{name}"))
}

fn key(input: &Datum) -> Result<Arc<str>, String> {
    input.get("key").and_then(Datum::word).map(Arc::from).ok_or_else(|| format!("`{input}` has no :key that is a text"))
}

/// The whole number that a map has under a name.
pub(super) fn number(map: &Datum, name: &str) -> Option<i64> {
    map.get(name)?.int()
}
