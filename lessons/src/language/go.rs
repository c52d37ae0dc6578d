//! Stubs in Go. An enum is a string type, and an enum with data is a struct with a `Kind`.

use super::*;
use crate::bridge::Enum;
use std::fmt::Write as _;

const GO: Language = Language::Go;

pub(super) const KEYWORDS: &str =
    "append case chan default defer fallthrough func go goto import interface len map package range select switch var";

/// Lets an editor treat the folder of the answers as Go code. The lab compiles elsewhere, with the Go that is installed.
pub(crate) const MODULE: &str = "module exercises\n\ngo 1.21\n";

/// An optional enum without data needs no pointer: it has a constant for none.
fn plain(shape: Shape) -> Option<&'static Enum> {
    match shape {
        Shape::Enum(choice) if choice.is_plain() => Some(choice),
        _ => None,
    }
}

fn kind(shape: Shape) -> String {
    match shape {
        Shape::Nothing => String::new(),
        Shape::Bool => "bool".into(),
        Shape::Int | Shape::Long | Shape::Millis => "int".into(),
        Shape::Text => "string".into(),
        Shape::Optional(Shape::Text) => "error".into(),
        Shape::Optional(inner) if plain(*inner).is_some() => kind(*inner),
        Shape::Optional(inner) | Shape::Changed(inner) => format!("*{}", kind(*inner)),
        Shape::List(inner, _) => format!("[]{}", kind(*inner)),
        Shape::Struct(record) => record.name.into(),
        Shape::Enum(choice) => choice.name.into(),
    }
}

/// Functions and types share one namespace, so a function with the name of a type begins with a small letter.
pub(super) fn function_name(name: &str, types: &[Shape]) -> String {
    let is_taken = types.iter().any(|shape| kind(*shape) == GO.function(name));
    if is_taken { GO.argument(name) } else { GO.function(name) }
}

fn literal(value: &Value, shape: Shape) -> String {
    let fields = members(value, shape).into_iter();
    let fields = fields.map(|(field, value)| format!("{}: {}", GO.field(&field.key()), literal(value, field.shape)));
    match (shape, value) {
        (Shape::Optional(inner), Value::Null) => {
            plain(*inner).map_or("nil".into(), |choice| format!("No{}", choice.name))
        }
        (Shape::List(inner, _), _) => format!("{}{{{}}}", kind(shape), items(value, |item| literal(item, *inner))),
        (Shape::Enum(choice), Value::String(variant)) => GO.variant(choice, variant),
        (Shape::Enum(choice), _) => {
            let tag = format!("Kind: {}", GO.variant(choice, value["kind"].as_str().unwrap_or_default()));
            format!("{}{{{}}}", choice.name, joined([tag].into_iter().chain(fields)))
        }
        (Shape::Struct(record), _) => format!("{}{{{}}}", record.name, joined(fields)),
        _ => value.to_string(),
    }
}

/// The types of all arguments, results and fields, without `&mut`.
fn used(interface: &Interface) -> Vec<Shape> {
    let mut shapes = Vec::new();
    for function in interface.functions {
        shapes.extend(function.arguments.iter().map(|argument| argument.shape).chain([function.result]));
    }
    for shape in interface.types() {
        match shape {
            Shape::Struct(record) => shapes.extend(record.fields.iter().map(|field| field.shape)),
            Shape::Enum(choice) => shapes.extend(choice.fields().iter().map(|field| field.shape)),
            _ => {}
        }
    }
    let inner = |shape| match shape {
        Shape::Changed(inner) | Shape::List(inner, _) => *inner,
        shape => shape,
    };
    shapes.into_iter().map(inner).collect()
}

pub(super) fn stub(interface: &Exercise, intro: &str) -> Stub {
    let comment = |sign: &str, text: &Text| GO.comment(sign, text, interface);
    let used = used(interface);
    let optional: Vec<Shape> =
        used.iter().filter_map(|it| if let Shape::Optional(inner) = it { Some(**inner) } else { None }).collect();
    // The constraint lets editors treat each exercise as a program of its own.
    let mut head = format!("//go:build ignore\n\n{}package main\n\n", comment("//", &intro.into()));
    if optional.contains(&Shape::Text) {
        let doc = interface.dictionary.tr("Make errors with fmt.Errorf.");
        let _ = writeln!(head, "import \"fmt\"\n\n// {doc}\nvar _ = fmt.Errorf\n");
    }
    let mut types = String::new();
    for definition in interface.definitions {
        let Field { name, shape, .. } = definition.field;
        types += &comment("//", &described(&definition.field));
        let name = GO.constant(name);
        let word = if shape.is_object() { "var" } else { "const" };
        types +=
            &definition.value.map_or("\n".into(), |value| format!("{word} {name} = {}\n\n", literal(&value(), shape)));
    }
    let fields = |fields: &[Field]| -> String {
        let line = |it: &Field| {
            // gofmt would align the types of fields that no comment separates.
            let doc = if it.doc.is_empty() { text!("The value that goes with its kind.") } else { described(it) };
            format!("{}\t{} {}\n", comment("\t//", &doc), GO.field(&it.key()), kind(it.shape))
        };
        fields.iter().map(line).collect()
    };
    for shape in interface.types() {
        if let Shape::Struct(record) = shape {
            let _ = writeln!(
                types,
                "{}type {} struct {{\n{}}}\n",
                comment("//", &record.doc.into()),
                record.name,
                fields(record.fields)
            );
        }
        let Shape::Enum(choice) = shape else { continue };
        let name = choice.name;
        types += &comment("//", &enum_doc(choice));
        let tag = if choice.is_plain() { name.to_owned() } else { format!("{name}Kind") };
        if !choice.is_plain() {
            let _ = writeln!(types, "type {name} struct {{\n\tKind {tag}\n{}}}\n", fields(&choice.fields()));
        }
        let _ = writeln!(types, "type {tag} string\n\nconst (");
        if choice.is_plain() && optional.contains(&shape) {
            let doc = interface.dictionary.tr("There is none. The lab's messages call this nil.");
            let _ = writeln!(types, "\t// {doc}\n\tNo{name} {tag} = \"\"");
        }
        for variant in choice.variants {
            let doc = comment("\t//", &variant_doc(variant));
            let _ = writeln!(types, "{doc}\t{name}{0} {tag} = \"{0}\"", variant.name);
        }
        types += ")\n\n";
    }
    if optional.iter().any(|inner| plain(*inner).is_none() && *inner != Shape::Text) {
        let doc = interface
            .dictionary
            .tr("Some makes an optional value. nil stands for none. Compare values, not these pointers.");
        let _ = writeln!(types, "// {doc}\nfunc Some[T any](value T) *T {{ return &value }}\n");
    }
    let mut functions = preface(GO, "//", interface);
    for function in interface.functions {
        let arguments =
            joined(function.arguments.iter().map(|it| format!("{} {}", GO.argument(it.name), kind(it.shape))));
        let signature =
            format!("func {}({arguments}) {}", function_name(function.name, &interface.types()), kind(function.result));
        let body = match function.result {
            Shape::Nothing => String::new(),
            result => format!("\treturn {}\n", literal(&zero(result), result)),
        };
        let _ =
            writeln!(functions, "{}{} {{\n{body}}}\n", comment("//", &explained(GO, function)), signature.trim_end());
    }
    Stub { head, types, functions, tail: String::new() }
}

/// Code without what stands in braces, comments and strings. Indentation does not tell what is inside a function.
fn outside_braces(code: &str) -> String {
    let (mut out, mut depth, mut rest) = (String::new(), 0, code);
    while let Some(first) = rest.chars().next() {
        let after = |start: usize, end: &str| rest[start..].find(end).map_or(rest.len(), |at| start + at + end.len());
        let length = match first {
            '/' if rest.starts_with("//") => rest.find('\n').unwrap_or(rest.len()),
            '/' if rest.starts_with("/*") => after(2, "*/"),
            '`' => after(1, "`"),
            '"' | '\'' => length_of_quoted(rest),
            _ => {
                depth += i32::from(first == '{') - i32::from(first == '}');
                out.extend((depth == 0).then_some(first));
                first.len_utf8()
            }
        };
        rest = &rest[length..];
    }
    out
}

/// How many bytes the string or the rune has that this code begins with.
fn length_of_quoted(code: &str) -> usize {
    let bytes = code.as_bytes();
    let mut place = 1;
    while place < bytes.len() && bytes[place] != bytes[0] {
        place += if bytes[place] == b'\\' { 2 } else { 1 };
    }
    bytes.len().min(place + 1)
}

/// The names that `var` declares outside functions.
fn globals(answer: &str) -> Vec<String> {
    let mut names = Vec::new();
    let mut in_group = false;
    let outside = outside_braces(answer);
    for line in outside.lines() {
        let declared =
            if in_group { line.strip_prefix('\t').or(line.strip_prefix("    ")) } else { line.strip_prefix("var ") };
        if line.starts_with("var (") || line.starts_with(')') {
            in_group = line.starts_with("var (") && !line.contains(')');
            continue;
        }
        let mut rest = declared.unwrap_or_default();
        loop {
            let end = rest.find(|letter: char| !letter.is_alphanumeric() && letter != '_').unwrap_or(rest.len());
            names.push(rest[..end].to_owned());
            let Some(next) = rest[end..].strip_prefix(',') else { break };
            rest = next.trim_start();
        }
    }
    names.retain(|name| name.starts_with(char::is_alphabetic));
    names
}

pub(super) fn glue(interface: &Interface, answer: &str) -> String {
    let mut text = "package main\n\nvar labFunctions = map[string]any{\n".to_owned();
    for function in interface.functions {
        // The conversion lets the compiler refuse another signature.
        let arguments = joined(function.arguments.iter().map(|argument| kind(argument.shape)));
        let (key, name) = (GO.function(function.name), function_name(function.name, &interface.types()));
        let _ = writeln!(text, "\t\"{key}\": (func({arguments}) {})({name}),", kind(function.result));
    }
    let globals = joined(globals(answer).into_iter().map(|name| format!("{{\"{name}\", &{name}}}")));
    text + &format!("}}\n\nvar labGlobals = []labGlobal{{{globals}}}\n")
}
