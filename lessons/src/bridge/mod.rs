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
mod wire;

pub use defect::{Defect, Source};
pub use interface::{Definition, Enum, Field, Function, Interface, Shape, Struct};
pub use json::{FromJson, Millis, Mismatch, ToJson, clock, millis, span};

pub(crate) use json::{Argument, member, object, rounded, variant};

use serde_json::Value;
use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::marker::PhantomData;
use std::ptr;

/// So many calls are made twice, to see whether the answer is pure. After them, one in [`SAMPLE`].
const FIRST: usize = 200;
const SAMPLE: usize = 64;

/// How many replies are kept. The model checker makes the same few calls again and again.
const REPLIES: usize = 100_000;

/// A request of more bytes is hardly ever made again, so its reply is not kept.
const SHORT: usize = 1000;

/// How many of the last lines that an answer printed are kept.
const PRINTED: usize = 20;

/// What runs an answer.
pub trait Program {
    /// Hands over a request. Returns the lines that the answer has printed, if any, and the reply as the last line.
    ///
    /// # Errors
    /// If no reply came.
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

/// An answer with its program.
struct Answer {
    interface: &'static Interface,
    source: Source,
    program: Box<dyn Program>,
    replies: BTreeMap<String, String>,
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
    let answer = Answer { interface, source, program, replies: BTreeMap::new(), calls: 0, printed: VecDeque::new() };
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

impl Answer {
    fn call(
        &mut self,
        function: &Function,
        arguments: &mut [&mut dyn Argument],
        read_result: ReadResult,
    ) -> Result<(), Defect> {
        let language = self.source.language;
        let given: Vec<Value> = arguments.iter().map(|argument| argument.write()).collect();
        let mut read = |reply: Value, source: &Source| {
            let mut changed = reply["changed"].as_array().into_iter().flatten();
            for (argument, field) in arguments.iter_mut().zip(function.arguments) {
                if matches!(field.shape, Shape::Changed(_)) {
                    let value = wire::from_language(language, changed.next().unwrap_or(&Value::Null), field.shape);
                    argument.read(&value).map_err(|mismatch| source.mismatch(function, Some(field), &mismatch))?;
                }
            }
            let result = wire::from_language(language, &reply["result"], function.result);
            read_result(&result).map_err(|mismatch| source.mismatch(function, None, &mismatch))
        };
        let reply = self.reply(function, wire::request(language, function, &given));
        let result = reply.and_then(|reply| read(reply, &self.source));
        result.map_err(|defect| defect.in_call(&wire::call_text(language, function, &given)))
    }

    /// The reply to a request, from memory if it was asked before.
    fn reply(&mut self, function: &Function, request: String) -> Result<Value, Defect> {
        if let Some(known) = self.replies.get(&request) {
            return self.source.parse(function, known);
        }
        let output = self.program.call(&request).map_err(|stopped| self.source.stopped(function, &stopped))?;
        let (printed, reply) = output.rsplit_once('\n').unwrap_or(("", &output));
        self.printed.extend(printed.lines().map(|line| (function.name, line.chars().take(200).collect())));
        self.printed.drain(..self.printed.len().saturating_sub(PRINTED));
        let value = self.source.parse(function, reply)?;
        self.calls += 1;
        if self.calls <= FIRST || self.calls.is_multiple_of(SAMPLE) {
            let again = self.program.call(&request).map_err(|stopped| self.source.stopped(function, &stopped))?;
            if self.source.parse(function, again.rsplit('\n').next().unwrap_or_default())? != value {
                return Err(self.source.impure(function));
            }
        }
        if self.replies.len() < REPLIES && request.len() <= SHORT {
            self.replies.insert(request, reply.to_owned());
        }
        Ok(value)
    }
}
