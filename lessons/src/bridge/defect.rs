//! What can be wrong with an answer before its results count, and in which line.

use super::{Field, Function, Mismatch, Shape, Stopped};
use crate::language::Language;
use serde_json::Value;

#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Source {
    pub language: Language,
    /// Its file, as findings name it.
    pub path: String,
    /// Its code.
    pub text: String,
}

/// An answer loops, throws, returns the wrong shape, or keeps state.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Defect {
    /// The kind, which is also the name of its advice.
    pub what: &'static str,
    /// File, line and cause.
    pub story: String,
}

impl Defect {
    /// The answer cannot be loaded, as if it did not compile.
    pub const SYNTAX: &'static str = "does-not-compile";
    /// A call does not end.
    pub const ENDLESS: &'static str = "does-not-return";
    const THROWS: &'static str = "throws";
    const SHAPE: &'static str = "wrong-shape";
    const STATE: &'static str = "keeps-state";

    pub(super) fn in_call(mut self, call: &str) -> Self {
        if self.what != Self::SYNTAX {
            self.story += &format!("\n\nThe call was {}", shortened(call));
        }
        self
    }
}

fn shortened(text: &str) -> String {
    let mut short: String = text.chars().take(400).collect();
    if short.len() < text.len() {
        short += " ..";
    }
    short
}

/// Whether a line has this word, and not only as a part of another.
fn has_word(line: &str, word: &str) -> bool {
    line.split(|letter: char| !letter.is_alphanumeric() && letter != '_').any(|found| found == word)
}

impl Source {
    pub fn new(language: Language, path: impl Into<String>, text: impl Into<String>) -> Self {
        Self { language, path: path.into(), text: text.into() }
    }

    /// The lines that are no comments, with their numbers.
    fn code(&self) -> impl Iterator<Item = (u64, &str)> {
        let is_comment =
            |line: &str| ["//", "/*", "* ", "#", "\"\"\""].iter().any(|sign| line.trim_start().starts_with(sign));
        (1..).zip(self.text.lines()).filter(move |(_, line)| !is_comment(line))
    }

    /// The line in which a function begins.
    fn function_line(&self, name: &str) -> Option<u64> {
        let name = self.language.function(name);
        let heads = ["def", "func", "static", "function", "fn", "const", "let"].map(|word| word.to_owned() + " ");
        let declares = |line: &str| {
            let head = line.split(['(', '=']).next().unwrap_or_default();
            has_word(&head.to_lowercase(), &name.to_lowercase()) && heads.iter().any(|word| head.contains(word))
        };
        self.code().find(|(_, line)| declares(line)).map(|(number, _)| number)
    }

    /// The first line that has one of these texts: in or after a function if there is one, or else anywhere.
    fn line_with(&self, texts: &[&str], function: Option<&str>) -> Option<u64> {
        let begin = function.and_then(|name| self.function_line(name)).unwrap_or(0);
        let found = self.code().filter(|(_, line)| texts.iter().any(|text| line.contains(text)));
        found.map(|(number, _)| number).min_by_key(|number| *number < begin)
    }

    fn place(&self, line: Option<u64>) -> String {
        line.map_or_else(|| self.path.clone(), |line| format!("{}:{line}", self.path))
    }

    fn defect(&self, what: &'static str, line: Option<u64>, cause: &str) -> Defect {
        let code = line.and_then(|line| self.text.lines().nth(line.checked_sub(1)? as usize));
        let code = code.map_or_else(String::new, |code| format!("\n\n    {}", shortened(code.trim())));
        Defect { what, story: format!("{}: {cause}{code}", self.place(line)) }
    }

    /// Says where the answer prints.
    pub(crate) fn prints(&self, function: Option<&str>) -> String {
        let line = self.line_with(&["print", "Print", "console.", "stdout", "Stdout", "System.out", "dbg!"], function);
        format!("{} prints. The lab shows the output, and judges only what your functions return:", self.place(line))
    }

    /// The answer was stopped, and only the clock has told.
    pub(crate) fn endless(&self, function: Option<&str>) -> Defect {
        let open = self.line_with(&["while ", "while(", "loop {", "for {", ";;"], function);
        let line = open.or_else(|| self.line_with(&["for "], function)).or_else(|| self.function_line(function?));
        self.defect(
            Defect::ENDLESS,
            line,
            "your code did not return, so it was stopped. This may be the loop that never ends.",
        )
    }

    /// State that a Rust answer keeps outside its arguments. No host can look at it while it runs, but it has to be declared.
    pub(crate) fn rust_state(&self) -> Option<Defect> {
        let mutable = ["static mut ", "Atomic", "Mutex", "RwLock", "RefCell", "Cell<"];
        let declares =
            |line: &str| has_word(&line.replace("'static", ""), "static") && mutable.iter().any(|it| line.contains(it));
        let (line, _) = self.code().find(|(_, line)| declares(line))?;
        Some(self.defect(Defect::STATE, Some(line), "this global variable keeps state between calls."))
    }

    /// The program of an answer in Rust has ended itself.
    pub(crate) fn ended(&self, how: &str) -> Defect {
        self.defect(Defect::THROWS, self.line_with(&["exit(", "abort("], None), &format!("your program ended: {how}"))
    }

    pub(super) fn stopped(&self, function: &Function, stopped: &Stopped) -> Defect {
        let Stopped::Died(output) = stopped else { return self.endless(Some(function.name)) };
        // Go names the line in the trace of a fatal error, such as a stack overflow.
        // The first frame is then still at the head of its function, and the second has the call.
        let frames = output.split("answer.go:").skip(1).take(2);
        let traced = frames.last().and_then(|rest| rest.split_whitespace().next()?.parse().ok());
        let line = traced.or_else(|| self.line_with(&["exit(", "Exit(", "Fatal"], Some(function.name)));
        let fatal = output.lines().find(|line| line.to_lowercase().contains("fatal")).or(output.lines().last());
        let cause = fatal.map_or_else(
            || "your program ended.".to_owned(),
            |said| format!("your program ended: {}", shortened(said)),
        );
        self.defect(Defect::THROWS, line.or(self.function_line(function.name)), &cause)
    }

    pub(super) fn impure(&self, function: &Function) -> Defect {
        let name = self.language.function(function.name);
        let mut cause = format!(
            "`{name}` gave two different results for the same arguments. It reads a clock, draws a random number, or keeps state."
        );
        if self.language == Language::Go {
            cause += " Or its result depends on the order of a `range` over a map, which Go chooses at random.";
        }
        self.defect(Defect::STATE, self.function_line(function.name), &cause)
    }

    pub(super) fn parse(&self, function: &Function, reply: &str) -> Result<Value, Defect> {
        let name = || self.language.function(function.name);
        let reply: Value = serde_json::from_str(reply).map_err(|_| {
            let cause = format!("`{}` gave something that is no data: {}", name(), shortened(reply));
            self.defect(Defect::SHAPE, self.function_line(function.name), &cause)
        })?;
        let Some(problem) = reply["problem"].as_str() else { return Ok(reply) };
        let (name, text) = (name(), shortened(reply["text"].as_str().unwrap_or_default()));
        let line = reply["line"].as_u64().filter(|line| *line > 0);
        let near = line.or_else(|| self.function_line(function.name));
        Err(match problem {
            "syntax" => self.defect(Defect::SYNTAX, line, &text),
            "missing" => self.defect(
                Defect::SYNTAX,
                near,
                &format!("there is no function `{name}` with the arguments of the exercise"),
            ),
            "endless" => self.defect(Defect::ENDLESS, near, "your code did not return, so it was stopped here."),
            "shape" => self.defect(Defect::SHAPE, near, &format!("`{name}` gave something that is no data: {text}")),
            "global" => {
                let declared = self.code().find(|(_, line)| has_word(line, &text)).map(|(number, _)| number);
                self.defect(
                    Defect::STATE,
                    declared.or(near),
                    &format!("`{name}` keeps state between calls in `{text}`."),
                )
            }
            _ => self.defect(Defect::THROWS, near, &format!("`{name}` failed: {text}")),
        })
    }

    /// The result of a function, or an argument that it has changed, has the wrong shape.
    pub(super) fn mismatch(&self, function: &Function, argument: Option<&Field>, mismatch: &Mismatch) -> Defect {
        let language = self.language;
        let whole =
            argument.map_or_else(|| "its result".to_owned(), |field| format!("`{}`", language.argument(field.name)));
        let subject = match mismatch.field.as_str() {
            "" => whole,
            field => format!("`{}` in {whole}", language.field(field)),
        };
        let found = match &mismatch.found {
            Value::Null if language == Language::JavaScript => "undefined or null".to_owned(),
            Value::Null => language.nothing().to_owned(),
            found => shortened(&found.to_string()),
        };
        let name = language.function(function.name);
        let expected = expected(language, mismatch.expected, &mismatch.found);
        let cause = format!("after `{name}`, {subject} is {found}. It must be {expected}.");
        self.defect(Defect::SHAPE, self.function_line(function.name), &cause)
    }
}

/// What should be there, in words.
fn expected(language: Language, shape: Shape, found: &Value) -> String {
    match shape {
        Shape::Nothing => "nothing".into(),
        Shape::Bool => "true or false".into(),
        Shape::Int | Shape::Long | Shape::Millis if found.as_i64().is_some_and(|number| number < 0) => {
            "0 or more".into()
        }
        Shape::Int | Shape::Long | Shape::Millis if found.is_i64() || found.is_u64() => "a smaller number".into(),
        Shape::Int | Shape::Long => "a whole number".into(),
        Shape::Millis => "a whole number of milliseconds".into(),
        Shape::Text => "a string".into(),
        Shape::Optional(inner) => format!("{}, or {} for none", expected(language, *inner, found), language.nothing()),
        Shape::Changed(inner) => expected(language, *inner, found),
        Shape::List(_, None) => "a list".into(),
        Shape::List(_, Some(length)) => format!("a list of {length}"),
        Shape::Struct(record) => format!("a `{}`", record.name),
        Shape::Enum(choice) => {
            let names: Vec<&str> = choice.variants.iter().map(|variant| variant.name).collect();
            let kind = if choice.is_plain() { String::new() } else { format!("a `{}` whose kind is ", choice.name) };
            format!("{kind}one of {}", names.join(", "))
        }
    }
}
