//! The languages of answers: how each spells an exercise, and the host that runs an answer in it.
//!
//! Each language has a file that writes stubs, and a host in `hosts/` that is the other side of the [bridge](crate::bridge).

mod go;
mod java;
mod javascript;
mod prose;
mod python;

pub(crate) use go::MODULE as GO_MODULE;

use crate::Lesson;
use crate::bridge::{Field, Interface, Shape};
use faultlab_core::engine::Text;
use faultlab_core::text;
use faultlab_render::text::{Dictionary, broken};
use serde_json::{Map, Value};
use std::ops::Deref;

/// A language in which exercises can be answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
#[non_exhaustive]
pub enum Language {
    /// Go 1.18 or later
    #[value(alias = "golang")]
    Go,
    /// Java 17 or later
    Java,
    /// Python 3.8 or later
    #[value(alias = "py")]
    Python,
    /// Node.js 18 or later
    #[value(name = "javascript", alias = "js")]
    JavaScript,
    /// Rust, in a clone of Faultlab
    Rust,
}

/// The file that a reader begins with.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Stub {
    /// What the language needs first.
    pub head: String,
    pub types: String,
    /// The empty functions.
    pub functions: String,
    /// What the language needs last.
    pub tail: String,
}

impl Stub {
    pub fn text(&self) -> String {
        self.with(&self.functions)
    }

    /// The file with other functions.
    pub fn with(&self, functions: &str) -> String {
        format!("{}{}{}\n{}", self.head, self.types, functions.trim_end(), self.tail)
    }
}

/// An exercise, with what translates its comments.
struct Exercise<'a> {
    interface: &'static Interface,
    dictionary: &'a Dictionary,
}

impl Deref for Exercise<'_> {
    type Target = Interface;

    fn deref(&self) -> &Interface {
        self.interface
    }
}

impl Language {
    pub const ALL: [Self; 5] = [Self::Go, Self::Java, Self::Python, Self::JavaScript, Self::Rust];

    /// Its name in `--language`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Go => "go",
            Self::Java => "java",
            Self::Python => "python",
            Self::JavaScript => "javascript",
            Self::Rust => "rust",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|language| language.name() == name)
    }

    /// How the names of its files end.
    pub fn extension(self) -> &'static str {
        match self {
            Self::Python => "py",
            Self::JavaScript => "js",
            Self::Rust => "rs",
            Self::Go | Self::Java => self.name(),
        }
    }

    /// The stub of a lesson's exercise. Rust has none: its exercise is made from the reference.
    pub fn stub(self, lesson: &Lesson) -> Option<Stub> {
        self.translated_stub(lesson, &Dictionary::default())
    }

    pub fn translated_stub(self, lesson: &Lesson, dictionary: &Dictionary) -> Option<Stub> {
        let interface = &Exercise { interface: lesson.part?.interface(), dictionary };
        let intro = dictionary.fill(
            "Your answer to the lesson {1}. Fill in the functions at the end, and run `faultlab lab check`. They must be pure: \
             no global variables, no clock, no random numbers.",
            &[lesson.name()],
        );
        match self {
            Self::Go => Some(go::stub(interface, &intro)),
            Self::Java => Some(java::stub(interface, &intro, &java_class(lesson))),
            Self::Python => Some(python::stub(interface, &intro)),
            Self::JavaScript => Some(javascript::stub(interface, &intro)),
            Self::Rust => None,
        }
    }

    /// The code of its host. That of JavaScript is a module which a page can import too.
    pub fn host(self) -> &'static str {
        match self {
            Self::Go => include_str!("hosts/host.go"),
            Self::Java => include_str!("hosts/Host.java"),
            Self::Python => include_str!("hosts/host.py"),
            Self::JavaScript => include_str!("hosts/host.js"),
            Self::Rust => "",
        }
    }

    /// How it spells a function.
    pub fn function(self, name: &str) -> String {
        if self == Self::Go { camel_case(name, true) } else { self.argument(name) }
    }

    /// How it spells a constant.
    fn constant(self, name: &str) -> String {
        if self == Self::Go { camel_case(&name.to_lowercase(), true) } else { name.to_owned() }
    }

    /// How it spells a field.
    pub fn field(self, name: &str) -> String {
        self.function(name)
    }

    /// How it spells an argument.
    pub fn argument(self, name: &str) -> String {
        let (name, keywords) = match self {
            Self::Go => (camel_case(name, false), go::KEYWORDS),
            Self::Java => (camel_case(name, false), java::KEYWORDS),
            Self::JavaScript => (camel_case(name, false), javascript::KEYWORDS),
            Self::Python => (name.to_owned(), python::KEYWORDS),
            Self::Rust => (name.to_owned(), ""),
        };
        if keywords.split(' ').any(|keyword| keyword == name) { name + "_" } else { name }
    }

    /// Its word for no value.
    pub(crate) fn nothing(self) -> &'static str {
        match self {
            Self::Go => "nil",
            Self::Java | Self::JavaScript => "null",
            Self::Python | Self::Rust => "None",
        }
    }

    /// Whether a function can change a value of this type only if it is in a `Ref`.
    pub(crate) fn needs_box(self, shape: Shape) -> bool {
        self != Self::Go && !shape.is_object()
    }

    /// Whether an exercise has such an argument.
    fn has_box(self, interface: &Interface) -> bool {
        let mut arguments = interface.functions.iter().flat_map(|function| function.arguments);
        arguments.any(|argument| matches!(argument.shape, Shape::Changed(inner) if self.needs_box(*inner)))
    }

    /// A comment with this sign before each line.
    fn comment(self, sign: &str, text: &Text, exercise: &Exercise) -> String {
        let text = self.respell(&exercise.dictionary.say(text), &[exercise.interface]);
        let text = broken(&text.split_whitespace().collect::<Vec<_>>().join(" "), "", 109 - sign.len());
        text.lines().flat_map(|line| [sign, " ", line, "\n"]).collect()
    }
}

/// The class that holds an answer in Java.
pub(crate) fn java_class(lesson: &Lesson) -> String {
    camel_case(&lesson.module(), true) + "Answer"
}

/// The file that tells Go's host the functions and the global variables of an answer.
pub(crate) fn go_glue(interface: &Interface, answer: &str) -> String {
    go::glue(interface, answer)
}

fn camel_case(name: &str, capital: bool) -> String {
    let mut out = String::new();
    for (place, word) in name.split('_').filter(|word| !word.is_empty()).enumerate() {
        let (first, rest) = word.split_at(1);
        out += &if capital || place > 0 { first.to_uppercase() } else { first.to_owned() };
        out += rest;
    }
    out
}

/// What an empty function returns.
pub(crate) fn zero(shape: Shape) -> Value {
    let fields = |fields: &[Field]| fields.iter().map(|field| (field.key(), zero(field.shape))).collect::<Map<_, _>>();
    match shape {
        Shape::Nothing | Shape::Optional(_) => Value::Null,
        Shape::Bool => false.into(),
        Shape::Int | Shape::Long | Shape::Millis => 0.into(),
        Shape::Text => "".into(),
        Shape::List(inner, length) => vec![zero(*inner); length.unwrap_or(0)].into(),
        Shape::Changed(inner) => zero(*inner),
        Shape::Struct(record) => fields(record.fields).into(),
        Shape::Enum(choice) if choice.is_plain() => choice.variants[0].name.into(),
        Shape::Enum(choice) => {
            let mut object = fields(choice.variants[0].fields);
            object.insert("kind".into(), choice.variants[0].name.into());
            object.into()
        }
    }
}

/// The fields of a struct, or of the variant that a value is, each with its value.
fn members(value: &Value, shape: Shape) -> Vec<(Field, &Value)> {
    let fields = match shape {
        Shape::Struct(record) => record.fields,
        Shape::Enum(choice) => {
            choice.variants.iter().find(|it| value["kind"] == it.name).map_or(&[][..], |it| it.fields)
        }
        _ => &[],
    };
    fields.iter().map(|field| (*field, &value[field.key()])).collect()
}

/// The items of a list, each written by `write`.
fn items(value: &Value, write: impl Fn(&Value) -> String) -> String {
    joined(value.as_array().into_iter().flatten().map(write))
}

fn joined(parts: impl IntoIterator<Item = String>) -> String {
    parts.into_iter().collect::<Vec<_>>().join(", ")
}

/// The comment of a constant or a field, with the unit that its type has only in Rust.
fn described(field: &Field) -> Text {
    sentences(field.doc, (field.shape == Shape::Millis).then(|| text!("In milliseconds.")))
}

/// A comment in Rust, and what the lab adds to it.
fn sentences(doc: &str, added: impl IntoIterator<Item = Text>) -> Text {
    Text::join([doc.trim_end().into()].into_iter().chain(added), " ")
}

/// The comment of a function, with what its signature says only in Rust.
fn explained(language: Language, function: &crate::bridge::Function) -> Text {
    let added = function.arguments.iter().filter_map(|Field { name, shape, .. }| match *shape {
        Shape::Millis => Some(text!("`{name}` is in milliseconds.")),
        Shape::Changed(_) if language == Language::Go => None,
        Shape::Changed(inner) if language.needs_box(*inner) => {
            Some(text!("Read and change `{}`.", format!("{name}.value")))
        }
        Shape::Changed(_) => Some(text!("Change `{name}` in place: assigning to it has no effect.")),
        _ => None,
    });
    sentences(function.doc, added)
}

/// The comment of an enum, with what Rust's types would say by themselves.
fn enum_doc(choice: &crate::bridge::Enum) -> Text {
    sentences(
        choice.doc,
        (!choice.is_plain()).then(|| text!("Only the fields of its kind count: the lab resets the others.")),
    )
}

/// What is said of all functions, if anything, as a paragraph of comments.
fn preface(language: Language, sign: &str, exercise: &Exercise) -> String {
    let text =
        language.comment(sign, &exercise.doc.trim_start().trim_start_matches("The missing part.").into(), exercise);
    if text.is_empty() { text } else { text + "\n" }
}

/// The comment of a variant, with the fields that belong to it.
fn variant_doc(variant: &crate::bridge::Struct) -> Text {
    let fields = joined(variant.fields.iter().map(|field| format!("`{}`", field.key())));
    sentences(variant.doc, (!fields.is_empty()).then(|| text!("With {fields}.")))
}
