//! Answers in other languages than Rust.
//!
//! The functions of an exercise are pure, and their data is small. So the simulator stays here, and only each call travels, as JSON, to a
//! [`Program`]: a process in the command, an imported function in a browser.
//!
//! ```text
//! → {"function":"admit","arguments":[{"tokens":10,"refilled":0},40],"changes":[0]}
//! ← {"result":true,"changed":[{"tokens":9,"refilled":0}]}
//! ← {"problem":"throws","text":"division by zero","line":31}
//! ```
//!
//! Names are spelled as in the answer's language. The other side is a host in `language/hosts`.

mod defect;
mod interface;
mod json;
mod lists;
mod wire;

pub use defect::{Defect, Source};
pub use interface::{Definition, Enum, Field, Function, Interface, Shape, Struct};
pub use json::{FromJson, Millis, Mismatch, ToJson, clock, millis, span};

pub(crate) use json::{Argument, member, object, rounded, variant};

use crate::language::Language;
use faultlab_core::engine::digest::Digest;
use lists::Lists;
use serde_json::Value;
use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::hash::Hash;
use std::marker::PhantomData;
use std::ptr;

/// So many calls are made twice, to see whether the answer is pure. After them, one in [`SAMPLE`].
const FIRST: usize = 200;
const SAMPLE: usize = 64;

/// How many replies are kept. The model checker makes the same few calls again and again.
const REPLIES: usize = 100_000;

/// A reply of more bytes is not kept.
const SHORT: usize = 1000;

/// How many of the last lines that an answer printed are kept.
const PRINTED: usize = 20;

/// What runs an answer.
pub trait Program {
    /// Hands over a request. Returns the lines that the answer has printed, if any, and the reply as the last line.
    fn call(&mut self, request: &str) -> Result<String, Stopped>;
}

/// Why a program did not reply.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Stopped {
    /// It took too long.
    Endless,
    /// It ended, and had printed this.
    Died(String),
}

struct Answer {
    interface: &'static Interface,
    source: Source,
    program: Box<dyn Program>,
    /// By the digest of the function and its arguments.
    replies: BTreeMap<u128, Reply>,
    lists: Lists,
    calls: usize,
    /// What it has printed since that was last taken, each line with the function that was called.
    printed: VecDeque<(&'static str, String)>,
}

thread_local! {
    static ANSWERS: RefCell<Vec<Answer>> = const { RefCell::new(Vec::new()) };
    /// The first thing that went wrong in the present job.
    static DEFECT: RefCell<Option<Defect>> = const { RefCell::new(None) };
}

/// While this exists, the version `yours` of an exercise is a program, on this thread.
#[must_use = "dropping it disconnects the answer"]
pub struct Connection(&'static Interface, PhantomData<*const ()>);

/// Makes a program the version `yours` of an exercise.
pub fn connect(interface: &'static Interface, source: Source, program: Box<dyn Program>) -> Connection {
    let (replies, lists, printed) = Default::default();
    let answer = Answer { interface, source, program, replies, lists, calls: 0, printed };
    ANSWERS.with_borrow_mut(|answers| answers.push(answer));
    Connection(interface, PhantomData)
}

impl Connection {
    /// The last lines that the answer has printed since the last time, below a line that says where. `None` if there are none.
    pub fn take_printed(&self) -> Option<String> {
        with_answer(self.0, |answer| {
            let mut text = answer.source.prints(Some(answer.printed.front()?.0));
            text.extend(answer.printed.drain(..).map(|(_, line)| format!("\n  | {line}")));
            Some(text)
        })?
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        ANSWERS.with_borrow_mut(|answers| {
            let place = answers.iter().position(|answer| ptr::eq(answer.interface, self.0));
            place.map(|place| answers.remove(place))
        });
    }
}

/// Works with the answer that was connected last for an exercise.
fn with_answer<T>(interface: &Interface, work: impl FnOnce(&mut Answer) -> T) -> Option<T> {
    ANSWERS.with_borrow_mut(|answers| answers.iter_mut().rfind(|it| ptr::eq(it.interface, interface)).map(work))
}

pub(crate) fn is_connected(interface: &Interface) -> bool {
    with_answer(interface, |_| ()).is_some()
}

/// What went wrong with an answer since this was last asked.
pub(crate) fn take_defect() -> Option<Defect> {
    DEFECT.take()
}

/// Calls a function of the connected answer. `None` if this or an earlier call has shown a defect.
pub(crate) fn call<T: FromJson>(interface: &Interface, name: &str, arguments: &mut [&mut dyn Argument]) -> Option<T> {
    // All that needs no `T` is compiled once.
    let mut result = None;
    let keep = &mut |value: &Value| T::from_json(value).map(|read| result = Some(read));
    call_for(interface, name, arguments, keep);
    result
}

/// Reads the result of a call.
type ReadResult<'a> = &'a mut dyn FnMut(&Value) -> Result<(), Mismatch>;

fn call_for(interface: &Interface, name: &str, arguments: &mut [&mut dyn Argument], read_result: ReadResult) {
    if DEFECT.with_borrow(Option::is_some) {
        return;
    }
    let Some(function) = interface.functions.iter().find(|function| function.name == name) else { return };
    if let Some(Err(defect)) = with_answer(interface, |answer| answer.call(function, arguments, read_result)) {
        DEFECT.set(Some(defect));
    }
}

/// What a call has come to, with the names of Rust.
struct Reply {
    result: Value,
    /// What has become of each argument that may change, with its place.
    changed: Vec<(usize, Value)>,
}

impl Reply {
    fn new(language: Language, function: &Function, reply: &Value) -> Self {
        let fields =
            function.arguments.iter().enumerate().filter(|(_, field)| matches!(field.shape, Shape::Changed(_)));
        let changed = fields.enumerate().map(|(number, (place, field))| {
            (place, wire::from_language(language, &reply["changed"][number], field.shape))
        });
        Self { result: wire::from_language(language, &reply["result"], function.result), changed: changed.collect() }
    }
}

impl Answer {
    fn call(
        &mut self,
        function: &Function,
        arguments: &mut [&mut dyn Argument],
        read_result: ReadResult,
    ) -> Result<(), Defect> {
        let mut key = Digest::default();
        function.name.hash(&mut key);
        arguments.iter().for_each(|argument| argument.add_to(&mut key));
        if let Some(known) = self.replies.get(&key.value()) {
            return self.read(known, function, arguments, read_result);
        }
        let language = self.source.language;
        // A message shows the arguments as they were before the call. A long list is written only if it is needed.
        let mut given = Vec::new();
        let mut sent = Vec::new();
        for (place, (argument, field)) in arguments.iter().zip(function.arguments).enumerate() {
            let difference = self.lists.difference(language, (function, place), &**argument);
            let value = difference.is_none().then(|| argument.write());
            sent.extend(difference.or_else(|| Some(wire::to_language(language, value.as_ref()?, field.shape))));
            given.push(value);
        }
        let outcome = self.ask(function, &wire::request(language, function, sent)).and_then(|(reply, length)| {
            self.read(&reply, function, arguments, read_result)?;
            if self.replies.len() < REPLIES && length <= SHORT {
                self.replies.insert(key.value(), reply);
            }
            Ok(())
        });
        outcome.map_err(|defect| {
            // The host may have to start again.
            self.lists = Lists::default();
            let given = given.into_iter().zip(&*arguments).map(|(value, it)| value.unwrap_or_else(|| it.write()));
            defect.in_call(&wire::call_text(language, function, &given.collect::<Vec<_>>()))
        })
    }

    fn read(
        &self,
        reply: &Reply,
        function: &Function,
        arguments: &mut [&mut dyn Argument],
        read_result: ReadResult,
    ) -> Result<(), Defect> {
        read_result(&reply.result).map_err(|mismatch| self.source.mismatch(function, None, &mismatch))?;
        reply.changed.iter().try_for_each(|(place, value)| {
            let field = &function.arguments[*place];
            arguments[*place].read(value).map_err(|mismatch| self.source.mismatch(function, Some(field), &mismatch))
        })
    }

    /// The program's reply to a request, and its length.
    fn ask(&mut self, function: &Function, request: &str) -> Result<(Reply, usize), Defect> {
        let output = self.program.call(request).map_err(|stopped| self.source.stopped(function, &stopped))?;
        let (printed, reply) = output.rsplit_once('\n').unwrap_or(("", &output));
        self.printed.extend(printed.lines().map(|line| (function.name, line.chars().take(200).collect())));
        self.printed.drain(..self.printed.len().saturating_sub(PRINTED));
        let value = self.source.parse(function, reply)?;
        self.calls += 1;
        if self.calls <= FIRST || self.calls.is_multiple_of(SAMPLE) {
            let again = self.program.call(request).map_err(|stopped| self.source.stopped(function, &stopped))?;
            if self.source.parse(function, again.rsplit('\n').next().unwrap_or_default())? != value {
                return Err(self.source.impure(function));
            }
        }
        Ok((Reply::new(self.source.language, function, &value), reply.len()))
    }
}
