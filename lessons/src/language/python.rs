//! Stubs in Python. An enum is a string, and an enum with data is a dataclass with a `kind`.

use super::*;
use std::fmt::Write as _;

const PYTHON: Language = Language::Python;

pub(super) const KEYWORDS: &str =
    "and assert class def del elif except finally from global import is lambda nonlocal not or pass raise with";

fn kind(shape: Shape) -> String {
    match shape {
        Shape::Nothing => "None".into(),
        Shape::Bool => "bool".into(),
        Shape::Int | Shape::Long | Shape::Millis => "int".into(),
        Shape::Text => "str".into(),
        Shape::Optional(inner) => format!("{} | None", kind(*inner)),
        Shape::Changed(inner) if PYTHON.needs_box(*inner) => format!("Ref[{}]", kind(*inner)),
        Shape::Changed(inner) => kind(*inner),
        Shape::List(inner, _) => format!("list[{}]", kind(*inner)),
        Shape::Struct(record) => record.name.into(),
        Shape::Enum(choice) => choice.name.into(),
    }
}

fn literal(value: &Value, shape: Shape) -> String {
    let fields = members(value, shape).into_iter();
    let fields = fields.map(|(field, value)| format!("{}={}", PYTHON.field(&field.key()), literal(value, field.shape)));
    match (shape, value) {
        (_, Value::Null) => "None".into(),
        (_, Value::Bool(yes)) => camel_case(&yes.to_string(), true),
        (Shape::List(inner, _), _) => format!("[{}]", items(value, |item| literal(item, *inner))),
        (_, Value::Object(object)) => {
            format!("{}({})", kind(shape), joined(object.get("kind").map(Value::to_string).into_iter().chain(fields)))
        }
        _ => value.to_string(),
    }
}

fn declaration(shape: Shape, interface: &Exercise) -> String {
    let comment = |sign: &str, text: &Text| PYTHON.comment(sign, text, interface);
    let field = |field: &Field, kind: String| {
        format!("{}    {}: {kind}\n", comment("    #", &described(field)), PYTHON.field(&field.key()))
    };
    match shape {
        Shape::Struct(record) => {
            let fields: String = record.fields.iter().map(|it| field(it, kind(it.shape))).collect();
            format!(
                "\n{}@dataclass(unsafe_hash=True)\nclass {}:\n{fields}\n\n",
                comment("#", &record.doc.into()),
                record.name
            )
        }
        Shape::Enum(choice) => {
            let variants = |indent: &str| -> String {
                let line =
                    |it| format!("{}{indent}\"{}\",\n", comment(&format!("{indent}#"), &variant_doc(it)), it.name);
                choice.variants.iter().map(line).collect()
            };
            let (doc, name) = (comment("#", &enum_doc(choice)), choice.name);
            if choice.is_plain() {
                return format!("{doc}{name} = Literal[\n{}]\n\n", variants("    "));
            }
            let with_default = |it: &Field| match it.shape {
                Shape::Bool | Shape::Int | Shape::Long | Shape::Millis | Shape::Optional(_) => {
                    field(it, format!("{} = {}", kind(it.shape), literal(&zero(it.shape), it.shape)))
                }
                _ => field(it, format!("{} | None = None", kind(it.shape))),
            };
            let fields: String = choice.fields().iter().map(with_default).collect();
            let kinds = variants("        ");
            format!(
                "\n{doc}@dataclass(unsafe_hash=True)\nclass {name}:\n    kind: Literal[\n{kinds}    ]\n{fields}\n\n"
            )
        }
        _ => String::new(),
    }
}

pub(super) fn stub(interface: &Exercise, intro: &str) -> Stub {
    let comment = |text: &Text| PYTHON.comment("#", text, interface);
    let mut types = String::new();
    let constant = |definition: &crate::bridge::Definition| {
        let Field { name, shape, .. } = definition.field;
        let code = definition.value.map_or(String::new(), |value| format!("{name} = {}\n", literal(&value(), shape)));
        format!("{}{code}\n", comment(&described(&definition.field)))
    };
    // A constant that is a list or an object may need the classes.
    let (late, early): (Vec<_>, Vec<_>) = interface.definitions.iter().partition(|it| it.field.shape.is_object());
    types.extend(early.into_iter().map(constant));
    types.extend(interface.types().into_iter().map(|shape| declaration(shape, interface)));
    types.extend(late.into_iter().map(constant));
    if PYTHON.has_box(interface) {
        types += "T = TypeVar(\"T\")\n\n\n# A value that a function may replace.\n@dataclass\nclass Ref(Generic[T]):\n    value: T\n\n\n";
    }
    let mut head = format!("{}from __future__ import annotations\n\n", comment(&intro.into()));
    if types.contains("@dataclass") {
        head += "from dataclasses import dataclass\n";
    }
    let typing =
        joined(["Generic", "Literal", "TypeVar"].into_iter().filter(|name| types.contains(name)).map(str::to_owned));
    if !typing.is_empty() {
        let _ = writeln!(head, "from typing import {typing}");
    }
    let mut functions = preface(PYTHON, "#", interface);
    for function in interface.functions {
        let result = function.result;
        let body =
            if result == Shape::Nothing { "pass".into() } else { format!("return {}", literal(&zero(result), result)) };
        let arguments =
            joined(function.arguments.iter().map(|it| format!("{}: {}", PYTHON.argument(it.name), kind(it.shape))));
        let (doc, name) = (comment(&explained(PYTHON, function)), PYTHON.function(function.name));
        let _ = writeln!(functions, "{doc}def {name}({arguments}) -> {}:\n    {body}\n\n", kind(result));
    }
    let types = types.replace("\n\n\n\n", "\n\n\n").trim_end().to_owned() + "\n\n\n";
    Stub { head: head + "\n", types, functions, tail: String::new() }
}
