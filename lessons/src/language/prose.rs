//! Texts are written once, with the names of Rust. Here they get those of the reader's language.

use super::Language;
use crate::bridge::{Enum, Interface, Shape};

impl Language {
    /// Respells the names of these exercises wherever a text has them in backticks.
    pub fn respell(self, text: &str, interfaces: &[&Interface]) -> String {
        if self == Self::Rust {
            return text.to_owned();
        }
        let types: Vec<Shape> = interfaces.iter().flat_map(|interface| interface.types()).collect();
        let parts = text.split('`').enumerate().map(|(place, part)| {
            let is_code = place % 2 == 1 && !part.contains("faultlab") && !part.contains('-');
            if is_code { self.code(&self.values(part), interfaces, &types) } else { part.to_owned() }
        });
        parts.collect::<Vec<_>>().join("`")
    }

    /// Writes optional values, which Rust shows as `Some(3)` and `None`, as this language does.
    pub fn values(self, text: &str) -> String {
        if self == Self::Rust {
            return text.to_owned();
        }
        let text = text.replace("Ok(())", self.nothing());
        let mut out = String::new();
        // For each open parenthesis, whether it belongs to a `Some`.
        let mut open = Vec::new();
        for letter in text.chars() {
            match letter {
                '(' if out.ends_with("Some") => {
                    out.truncate(out.len() - "Some".len());
                    open.push(true);
                }
                '(' => {
                    out.push(letter);
                    open.push(false);
                }
                ')' if open.pop() == Some(true) => {}
                _ => out.push(letter),
            }
        }
        ["is", "be"]
            .iter()
            .fold(out, |out, verb| out.replace(&format!("{verb} None"), &format!("{verb} {}", self.nothing())))
    }

    /// Respells the fields of structs that Rust has printed as `Server { in_flight: 1 }`.
    pub(crate) fn fields(self, text: &str, types: &[Shape]) -> String {
        let records =
            types.iter().filter_map(|shape| if let Shape::Struct(record) = shape { Some(record) } else { None });
        let respelled = |text: String, name: &str| {
            let with = |text: String, before| {
                text.replace(&format!("{before} {name}: "), &format!("{before} {}: ", self.field(name)))
            };
            ['{', ','].into_iter().fold(text, with)
        };
        records.flat_map(|record| record.fields).map(|field| field.name).fold(text.to_owned(), respelled)
    }

    fn code(self, code: &str, interfaces: &[&Interface], types: &[Shape]) -> String {
        let is_part_of_name = |letter: char| letter.is_alphanumeric() || matches!(letter, '_' | ':');
        let mut out = String::new();
        for piece in code.split_inclusive(|letter| !is_part_of_name(letter)) {
            let name = piece.trim_end_matches(|letter| !is_part_of_name(letter));
            out += &self.word(name, out.ends_with('.'), interfaces, types);
            out += &piece[name.len()..];
        }
        out
    }

    fn word(self, name: &str, follows_dot: bool, interfaces: &[&Interface], types: &[Shape]) -> String {
        let mut functions = interfaces.iter().flat_map(|interface| interface.functions);
        let is_argument = functions.clone().flat_map(|function| function.arguments).any(|it| it.name == name);
        let is_field = types.iter().any(|shape| match shape {
            Shape::Struct(record) => record.fields.iter().any(|field| field.name == name),
            Shape::Enum(choice) => choice.fields().iter().any(|field| field.key() == name),
            _ => false,
        });
        let variant = name.split_once("::").and_then(|(kind, variant)| {
            types.iter().find_map(|shape| match shape {
                Shape::Enum(choice) if choice.name == kind => Some(self.variant(choice, variant)),
                _ => None,
            })
        });
        let mut definitions = interfaces.iter().flat_map(|interface| interface.definitions);
        match name {
            _ if definitions.any(|it| it.value.is_some() && it.field.name == name) => self.constant(name),
            "None" => self.nothing().to_owned(),
            "true" | "false" if self == Self::Python => super::camel_case(name, true),
            _ if is_argument && !follows_dot => self.argument(name),
            _ if is_field => self.field(name),
            _ if functions.any(|function| function.name == name) => match self {
                Self::Go => super::go::function_name(name, types),
                _ => self.function(name),
            },
            _ => variant.unwrap_or_else(|| name.to_owned()),
        }
    }

    /// A variant of an enum, or its kind if the enum has data.
    pub(super) fn variant(self, choice: &Enum, variant: &str) -> String {
        match self {
            Self::Go => format!("{}{variant}", choice.name),
            Self::Java if choice.is_plain() => format!("{}.{variant}", choice.name),
            Self::Java => format!("{}.Kind.{variant}", choice.name),
            Self::Python | Self::JavaScript => format!("\"{variant}\""),
            Self::Rust => format!("{}::{variant}", choice.name),
        }
    }
}
