//! Stubs in Java. A struct is a record, unless a function changes it. An enum with data is a class with a `kind`.

use super::*;
use std::fmt::Write as _;

const JAVA: Language = Language::Java;

pub(super) const KEYWORDS: &str = "abstract assert boolean byte case catch char class default double extends final finally float goto import \
    instanceof int interface long native new notify null package private protected public short switch synchronized this throw throws \
    transient void volatile wait";

fn kind(shape: Shape) -> String {
    match shape {
        Shape::Nothing => "void".into(),
        Shape::Bool => "boolean".into(),
        Shape::Int => "int".into(),
        Shape::Long | Shape::Millis => "long".into(),
        Shape::Text => "String".into(),
        Shape::Optional(inner) => boxed(*inner),
        Shape::Changed(inner) if JAVA.needs_box(*inner) => format!("Ref<{}>", boxed(*inner)),
        Shape::Changed(inner) => kind(*inner),
        Shape::List(inner, _) => format!("List<{}>", boxed(*inner)),
        Shape::Struct(record) => record.name.into(),
        Shape::Enum(choice) => choice.name.into(),
    }
}

/// The type as a class, which can be null.
fn boxed(shape: Shape) -> String {
    if shape == Shape::Int { "Integer".into() } else { camel_case(&kind(shape), true) }
}

fn literal(value: &Value, shape: Shape) -> String {
    let fields = joined(members(value, shape).into_iter().map(|(field, value)| literal(value, field.shape)));
    match (shape, value) {
        (Shape::Long | Shape::Millis, _) => format!("{value}L"),
        (Shape::List(inner, _), _) => format!("List.of({})", items(value, |item| literal(item, *inner))),
        (Shape::Enum(choice), Value::String(variant)) => JAVA.variant(choice, variant),
        (Shape::Enum(choice), _) => {
            format!("{}.of{}({fields})", choice.name, value["kind"].as_str().unwrap_or_default())
        }
        (Shape::Struct(record), _) => format!("new {}({fields})", record.name),
        _ => value.to_string(),
    }
}

fn declared(field: &Field) -> String {
    format!("{} {}", kind(field.shape), JAVA.field(&field.key()))
}

/// The members of a class whose fields can be changed. Each field has its comment, its type and its name.
fn class(name: &str, fields: &[(String, String, String)]) -> String {
    let mut out = String::new();
    for (comment, kind, field) in fields {
        let _ = writeln!(out, "{comment}        {kind} {field};");
    }
    let parameters = joined(fields.iter().map(|(_, kind, field)| format!("{kind} {field}")));
    let _ = writeln!(out, "\n        {name}({parameters}) {{");
    for (.., field) in fields {
        let _ = writeln!(out, "            this.{field} = {field};");
    }
    let values = joined(fields.iter().map(|(.., field)| field.clone()));
    let _ = writeln!(out, "        }}\n\n        private List<Object> fields() {{ return Arrays.asList({values}); }}");
    let _ = writeln!(
        out,
        "        public boolean equals(Object it) {{ return it instanceof {name} that && fields().equals(that.fields()); }}"
    );
    out + "        public int hashCode() { return fields().hashCode(); }\n        public String toString() { return fields().toString(); }\n"
}

/// Whether a function may change the fields of a value of this type.
fn is_changed(shape: Shape, interface: &Exercise) -> bool {
    let mut arguments = interface.functions.iter().flat_map(|function| function.arguments);
    arguments.any(|argument| matches!(argument.shape, Shape::Changed(inner) if *inner == shape))
}

fn declaration(shape: Shape, interface: &Exercise) -> String {
    let comment = |depth: usize, text: &Text| JAVA.comment(&format!("{}//", "    ".repeat(depth)), text, interface);
    let member = |field: &Field| (comment(2, &described(field)), kind(field.shape), JAVA.field(&field.key()));
    match shape {
        Shape::Struct(record) if is_changed(shape, interface) => {
            let fields: Vec<_> = record.fields.iter().map(member).collect();
            format!(
                "{}    static final class {} {{\n{}    }}\n\n",
                comment(1, &record.doc.into()),
                record.name,
                class(record.name, &fields)
            )
        }
        Shape::Struct(record) => {
            let fields = record
                .fields
                .iter()
                .map(|field| format!("{}        {}", comment(2, &described(field)), declared(field)));
            let fields = fields.collect::<Vec<_>>().join(",\n");
            format!("{}    record {}(\n{fields}) {{}}\n\n", comment(1, &record.doc.into()), record.name)
        }
        Shape::Enum(choice) => {
            let name = choice.name;
            let variants = |depth: usize| -> String {
                let line = |it| format!("{}{}{},\n", comment(depth, &variant_doc(it)), "    ".repeat(depth), it.name);
                choice.variants.iter().map(line).collect()
            };
            if choice.is_plain() {
                return format!("{}    enum {name} {{\n{}    }}\n\n", comment(1, &enum_doc(choice)), variants(2));
            }
            let all = choice.fields();
            let tag = (String::new(), "Kind".to_owned(), "kind".to_owned());
            let fields: Vec<_> = [tag].into_iter().chain(all.iter().map(member)).collect();
            let mut out = format!("{}    static final class {name} {{\n", comment(1, &enum_doc(choice)));
            let _ = writeln!(out, "        enum Kind {{\n{}        }}\n\n{}", variants(3), class(name, &fields));
            for variant in choice.variants {
                let value = |field: &Field| match field.shape {
                    _ if variant.fields.iter().any(|own| own.key() == field.key()) => JAVA.field(&field.key()),
                    Shape::Bool | Shape::Int | Shape::Long | Shape::Millis => zero(field.shape).to_string(),
                    _ => "null".into(),
                };
                let (parameters, values) = (joined(variant.fields.iter().map(declared)), joined(all.iter().map(value)));
                let _ = writeln!(
                    out,
                    "        static {name} of{0}({parameters}) {{ return new {name}(Kind.{0}, {values}); }}",
                    variant.name
                );
            }
            out + "    }\n\n"
        }
        _ => String::new(),
    }
}

pub(super) fn stub(interface: &Exercise, intro: &str, class: &str) -> Stub {
    let comment = |text: &Text| JAVA.comment("    //", text, interface);
    let head = format!("{}\nimport java.util.*;\n\nclass {class} {{\n", JAVA.comment("//", &intro.into(), interface));
    let mut types = String::new();
    for definition in interface.definitions {
        let Field { name, shape, .. } = definition.field;
        types += &comment(&described(&definition.field));
        let constant = |value: fn() -> Value| {
            format!("    static final {} {name} = {};\n\n", kind(shape), literal(&value(), shape))
        };
        types += &definition.value.map_or("\n".into(), constant);
    }
    types.extend(interface.types().into_iter().map(|shape| declaration(shape, interface)));
    if JAVA.has_box(interface) {
        types += "    // A value that a function may replace. null stands for none.\n    static final class Ref<T> {\n        T value;\n\n        \
                  Ref(T value) { this.value = value; }\n    }\n\n";
    }
    let mut functions = preface(JAVA, "    //", interface);
    for function in interface.functions {
        let result = function.result;
        let body = match result {
            Shape::Nothing => String::new(),
            _ => format!("        return {};\n", literal(&zero(result), result)),
        };
        let (name, arguments) = (JAVA.function(function.name), joined(function.arguments.iter().map(declared)));
        let doc = comment(&explained(JAVA, function));
        let _ = writeln!(functions, "{doc}    static {} {name}({arguments}) {{\n{body}    }}\n", kind(result));
    }
    Stub { head, types, functions, tail: "}\n".into() }
}
