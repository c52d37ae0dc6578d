//! Values with the names that they have in the answer's language.

use super::{Field, Function, Shape};
use crate::language::{self, Language};
use serde_json::{Map, Value, json};

/// The name of the type of an object, and its fields.
fn layout(shape: Shape) -> Option<(&'static str, Vec<Field>)> {
    match shape {
        Shape::Struct(record) => Some((record.name, record.fields.to_vec())),
        Shape::Enum(choice) => Some((choice.name, choice.fields())),
        _ => None,
    }
}

/// An object. Python's host needs to be told its class.
fn object(language: Language, class: &str, mut fields: Map<String, Value>) -> Value {
    if language == Language::Python {
        fields.insert("class".into(), class.into());
    }
    Value::Object(fields)
}

/// A value as the answer gets it.
pub(super) fn to_language(language: Language, value: &Value, shape: Shape) -> Value {
    match (shape, value, layout(shape)) {
        (Shape::Changed(inner), ..) if language.needs_box(*inner) => {
            object(language, "Ref", Map::from_iter([("value".to_owned(), to_language(language, value, *inner))]))
        }
        (Shape::Changed(inner) | Shape::Optional(inner), ..) => to_language(language, value, *inner),
        (Shape::List(inner, _), Value::Array(items), _) => {
            items.iter().map(|item| to_language(language, item, *inner)).collect()
        }
        (_, Value::Object(values), Some((class, fields))) => {
            let field = |(key, value): (&String, &Value)| {
                let shape = fields.iter().find(|field| field.key() == *key).map_or(Shape::Text, |field| field.shape);
                (language.field(key), to_language(language, value, shape))
            };
            let mut all: Map<String, Value> = values.iter().map(field).collect();
            // The other languages have the fields of the other variants as zeros by themselves.
            if language == Language::JavaScript {
                for field in fields.iter().filter(|field| !field.shape.is_object()) {
                    all.entry(language.field(&field.key())).or_insert_with(|| language::zero(field.shape));
                }
            }
            object(language, class, all)
        }
        _ => value.clone(),
    }
}

/// The reverse. What has another shape stays as it is, so that it can be shown.
pub(super) fn from_language(language: Language, value: &Value, shape: Shape) -> Value {
    match (shape, value, layout(shape)) {
        (Shape::Changed(inner), ..) if language.needs_box(*inner) => from_language(language, &value["value"], *inner),
        (Shape::Changed(inner) | Shape::Optional(inner), ..) => from_language(language, value, *inner),
        (Shape::List(inner, _), Value::Array(items), _) => {
            items.iter().map(|item| from_language(language, item, *inner)).collect()
        }
        (Shape::List(..), Value::Object(_), _) if language == Language::Go => {
            json!({ "keep": value["keep"], "append": from_language(language, &value["append"], shape) })
        }
        (_, Value::Object(values), Some((_, fields))) => {
            let field =
                |(name, value): (&String, &Value)| match fields.iter().find(|it| language.field(&it.key()) == *name) {
                    Some(field) => (field.key(), from_language(language, value, field.shape)),
                    None if *name == language.field("kind") => ("kind".to_owned(), value.clone()),
                    None => (name.clone(), value.clone()),
                };
            Value::Object(values.iter().map(field).collect())
        }
        _ => value.clone(),
    }
}

/// The request for a call with arguments in the answer's language.
pub(super) fn request(language: Language, function: &Function, arguments: Vec<Value>) -> String {
    let changes = (0..arguments.len()).filter(|place| matches!(function.arguments[*place].shape, Shape::Changed(_)));
    let (changes, arguments): (Value, Value) = (changes.collect(), arguments.into());
    let name = language.function(function.name);
    format!(r#"{{"function":"{name}","arguments":{arguments},"changes":{changes}}}"#)
}

pub(super) fn call_text(language: Language, function: &Function, given: &[Value]) -> String {
    let argument = |(field, value): (&Field, &Value)| {
        // Python's fields have the same names, and only its host needs to be told their classes.
        let value =
            if language == Language::Python { value.clone() } else { to_language(language, value, field.shape) };
        format!("{} = {value}", language.argument(field.name))
    };
    let arguments = function.arguments.iter().zip(given).map(argument);
    format!("{}({})", language.function(function.name), arguments.collect::<Vec<_>>().join(", "))
}
