//! Stubs in JavaScript, with types in JSDoc. An enum is a string, and an enum with data is an object with a `kind`.

use super::*;
use std::fmt::Write as _;

const JS: Language = Language::JavaScript;

pub(super) const KEYWORDS: &str = "arguments case catch class debugger default delete eval export extends finally function import instanceof \
    interface new null package private protected public switch this throw var void with";

fn kind(shape: Shape) -> String {
    match shape {
        Shape::Nothing => "void".into(),
        Shape::Bool => "boolean".into(),
        Shape::Int | Shape::Long | Shape::Millis => "number".into(),
        Shape::Text => "string".into(),
        Shape::Optional(inner) => format!("{} | null", kind(*inner)),
        Shape::Changed(inner) if JS.needs_box(*inner) => format!("{{ value: {} }}", kind(*inner)),
        Shape::Changed(inner) => kind(*inner),
        Shape::List(inner @ Shape::Optional(_), _) => format!("({})[]", kind(*inner)),
        Shape::List(inner, _) => format!("{}[]", kind(*inner)),
        Shape::Struct(record) => record.name.into(),
        Shape::Enum(choice) => choice.name.into(),
    }
}

fn literal(value: &Value, shape: Shape) -> String {
    let fields = members(value, shape).into_iter();
    let fields = fields.map(|(field, value)| format!("{}: {}", JS.field(&field.key()), literal(value, field.shape)));
    match (shape, value) {
        (Shape::List(inner, _), _) => format!("[{}]", items(value, |item| literal(item, *inner))),
        (Shape::Enum(_), Value::Object(_)) => {
            format!("{{ {} }}", joined([format!("kind: {}", value["kind"])].into_iter().chain(fields)))
        }
        (Shape::Struct(_), _) => format!("{{ {} }}", joined(fields)),
        _ => value.to_string(),
    }
}

fn declaration(shape: Shape, interface: &Exercise) -> String {
    let comment = |text: &Text| JS.comment(" *", text, interface);
    let after = |lead: String, text: Text| comment(&Text::join([lead.into(), text], " "));
    let property =
        |field: &Field, name: String| after(format!("@property {{{}}} {name}", kind(field.shape)), described(field));
    match shape {
        Shape::Struct(record) => {
            let fields: String = record.fields.iter().map(|field| property(field, JS.field(field.name))).collect();
            format!("/**\n{} * @typedef {{object}} {}\n{fields} */\n\n", comment(&record.doc.into()), record.name)
        }
        Shape::Enum(choice) => {
            let variants: String =
                choice.variants.iter().map(|it| after(format!("- \"{}\":", it.name), variant_doc(it))).collect();
            let names =
                choice.variants.iter().map(|variant| format!("\"{}\"", variant.name)).collect::<Vec<_>>().join(" | ");
            let (doc, name) = (comment(&enum_doc(choice)), choice.name);
            if choice.is_plain() {
                return format!("/**\n{doc}{variants} * @typedef {{{names}}} {name}\n */\n\n");
            }
            let fields: String =
                choice.fields().iter().map(|it| property(it, format!("[{}]", JS.field(&it.key())))).collect();
            format!("/**\n{doc}{variants} * @typedef {{object}} {name}\n * @property {{{names}}} kind\n{fields} */\n\n")
        }
        _ => String::new(),
    }
}

pub(super) fn stub(interface: &Exercise, intro: &str) -> Stub {
    let comment = |sign: &str, text: &Text| JS.comment(sign, text, interface);
    let mut types = String::new();
    for definition in interface.definitions {
        let Field { name, shape, .. } = definition.field;
        types += &comment("//", &described(&definition.field));
        types +=
            &definition.value.map_or("\n".into(), |value| format!("const {name} = {};\n\n", literal(&value(), shape)));
    }
    types.extend(interface.types().into_iter().map(|shape| declaration(shape, interface)));
    let mut functions = preface(JS, "//", interface);
    for function in interface.functions {
        let _ = write!(functions, "/**\n{}", comment(" *", &explained(JS, function)));
        for argument in function.arguments {
            let _ = writeln!(functions, " * @param {{{}}} {}", kind(argument.shape), JS.argument(argument.name));
        }
        let mut body = String::new();
        if function.result != Shape::Nothing {
            let _ = writeln!(functions, " * @returns {{{}}}", kind(function.result));
            body = format!("  return {};\n", literal(&zero(function.result), function.result));
        }
        let arguments = joined(function.arguments.iter().map(|argument| JS.argument(argument.name)));
        let _ = writeln!(functions, " */\nfunction {}({arguments}) {{\n{body}}}\n", JS.function(function.name));
    }
    Stub { head: comment("//", &intro.into()) + "\n", types, functions, tail: String::new() }
}
