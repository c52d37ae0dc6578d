//! Direct cases: a function of the part, an input, and what should come of it.
//!
//! Parts are pure functions, so most mistakes need no cluster to be seen. A case says what the function was given, what should come
//! of it and what did, in one sentence. All cases of a lesson take milliseconds, and they are the small exercise before the cluster.
//!
//! A case must accept every right answer. [`Cases::equal`] is for functions with one right result, [`Cases::accept`] for the others.

use crate::answer;
use faultlab_core::engine::Text;
use faultlab_core::text;
use std::any::Any;
use std::fmt::Debug;
use std::panic::{self, AssertUnwindSafe};

/// The first case that went wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Miss {
    pub case: &'static str,
    /// What was given, what should have come of it, and what did.
    pub story: Text,
}

/// Goes through the cases of a lesson, up to the first that goes wrong.
#[derive(Debug, Default)]
pub struct Cases<'a> {
    /// Which cases to try, by name; all of them if none is named.
    wanted: &'a [String],
    /// The names of those that were tried, once for each input.
    pub tried: Vec<&'static str>,
    /// What went wrong.
    pub miss: Option<Miss>,
}

impl<'a> Cases<'a> {
    /// Tries these cases; all of them if none is named.
    pub fn new(wanted: &'a [String]) -> Self {
        Self { wanted, ..Self::default() }
    }

    /// A case with one right result. `what` names the result: *the log*, *the answer*.
    pub fn equal<T: Debug + PartialEq>(
        &mut self,
        case: &'static str,
        given: impl Into<Text>,
        what: impl Into<Text>,
        right: T,
        yours: impl FnOnce() -> T,
    ) {
        let said = format!("{right:?}");
        self.accept(case, given, what, said, yours, |yours| *yours == right);
    }

    /// Cases that differ only in their input. Each row has the case, what is given in words, the input, and the right result.
    pub fn table<I, T: Debug + PartialEq>(
        &mut self,
        what: &str,
        yours: impl Fn(I) -> T,
        rows: impl IntoIterator<Item = (&'static str, &'static str, I, T)>,
    ) {
        for (case, given, input, right) in rows {
            self.equal(case, given, what, right, || yours(input));
        }
    }

    /// A case with several right results. `right` describes them, `accepts` knows them.
    pub fn accept<T: Debug>(
        &mut self,
        case: &'static str,
        given: impl Into<Text>,
        what: impl Into<Text>,
        right: impl Into<Text>,
        yours: impl FnOnce() -> T,
        accepts: impl FnOnce(&T) -> bool,
    ) {
        // This function is compiled for each call, so all that needs no `T` is in another.
        let mut parts = Some((yours, accepts));
        self.judge(case, &given.into(), &what.into(), &right.into(), &mut || {
            let (yours, accepts) = parts.take().expect("a case is tried once");
            let yours = yours();
            if accepts(&yours) { Ok(()) } else { Err(format!("{yours:?}")) }
        });
    }

    /// Tries a case, if it is wanted. The error of `attempt` is the wrong result.
    fn judge(
        &mut self,
        case: &'static str,
        given: &Text,
        what: &Text,
        right: &Text,
        attempt: &mut dyn FnMut() -> Result<(), String>,
    ) {
        if !self.wants(case) {
            return;
        }
        self.tried.push(case);
        answer::begin(given);
        let story = match panic::catch_unwind(AssertUnwindSafe(attempt)) {
            Ok(Ok(())) => return,
            Ok(Err(yours)) => story(given, what, right, &yours),
            Err(panic) => text!("{given}: {what} should be {right}, {}.", panicked(&*panic)),
        };
        self.miss = Some(Miss { case, story });
    }

    /// Whether this case is still to be tried.
    pub(crate) fn wants(&self, case: &str) -> bool {
        self.miss.is_none() && (self.wanted.is_empty() || self.wanted.iter().any(|wanted| wanted == case))
    }
}

/// The sentence about a wrong result.
pub(crate) fn story(given: &Text, what: &Text, right: &Text, yours: &str) -> Text {
    text!("{given}: {what} should be {right}, yours is {yours}.")
}

/// The end of the sentence about a panic.
pub(crate) fn panicked(panic: &(dyn Any + Send)) -> String {
    let place = answer::place_of_panic().map_or_else(String::new, |place| format!(" at {place}"));
    format!("yours panicked{place}: {}", said(panic))
}

/// The message of a panic.
pub(crate) fn said(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().map(String::as_str).or_else(|| panic.downcast_ref::<&str>().copied());
    text.unwrap_or("without a message").split_whitespace().collect::<Vec<_>>().join(" ")
}
