//! What an exercise consists of, in terms that every language has. `exercise!` fills it in.

use serde_json::Value;

/// The constants, types and functions of an exercise.
#[derive(Debug)]
#[non_exhaustive]
pub struct Interface {
    /// The comment of the trait.
    pub doc: &'static str,
    pub definitions: &'static [Definition],
    /// What the reader writes.
    pub functions: &'static [Function],
}

/// A constant, or a type alias.
#[derive(Debug)]
#[non_exhaustive]
pub struct Definition {
    /// Its name, type and comment.
    pub field: Field,
    pub value: Option<fn() -> Value>,
}

/// A function that the reader writes.
#[derive(Debug)]
#[non_exhaustive]
pub struct Function {
    /// Its name in Rust.
    pub name: &'static str,
    /// Its comment.
    pub doc: &'static str,
    pub arguments: &'static [Field],
    /// What it returns.
    pub result: Shape,
}

/// A name with a type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Field {
    /// Its name in Rust; empty for the value of a variant such as `Repeat(u64)`.
    pub name: &'static str,
    /// Its comment.
    pub doc: &'static str,
    pub shape: Shape,
}

/// A struct, or a variant of an enum.
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Struct {
    pub name: &'static str,
    /// Its comment.
    pub doc: &'static str,
    pub fields: &'static [Field],
}

#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Enum {
    pub name: &'static str,
    /// Its comment.
    pub doc: &'static str,
    pub variants: &'static [Struct],
}

/// A type, and so the form of its JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Shape {
    /// No result.
    Nothing,
    Bool,
    /// A whole number of 32 bits, such as an index.
    Int,
    /// A whole number below 2^53, which JavaScript can still hold.
    Long,
    /// A time or a length of time in whole milliseconds.
    Millis,
    Text,
    /// A value, or null.
    Optional(&'static Shape),
    /// A list, with its length if that is fixed.
    List(&'static Shape, Option<usize>),
    Struct(&'static Struct),
    /// The name of the variant. If a variant has data, an object with this name as its `kind`.
    Enum(&'static Enum),
    /// An argument that the function may change.
    Changed(&'static Shape),
}

impl Field {
    /// The value of a variant such as `Repeat(u64)`.
    pub(crate) const fn unnamed(shape: Shape) -> Self {
        Self { name: "", doc: "", shape }
    }

    /// Its key in JSON.
    pub fn key(&self) -> String {
        if self.name.is_empty() { self.shape.label() } else { self.name.to_owned() }
    }
}

impl Enum {
    /// Whether no variant has data.
    pub fn is_plain(&self) -> bool {
        self.variants.iter().all(|variant| variant.fields.is_empty())
    }

    /// The fields of all variants, each once. Other languages have them side by side.
    pub fn fields(&self) -> Vec<Field> {
        let mut fields: Vec<Field> = Vec::new();
        for field in self.variants.iter().flat_map(|variant| variant.fields) {
            if fields.iter().all(|known| known.key() != field.key()) {
                fields.push(*field);
            }
        }
        fields
    }
}

impl Shape {
    /// The key of a value without a name: that of its type, or `value`.
    pub fn label(&self) -> String {
        let name = match self {
            Self::Struct(Struct { name, .. }) | Self::Enum(Enum { name, .. }) => name,
            _ => "Value",
        };
        let mut label = String::new();
        for letter in name.chars() {
            if letter.is_uppercase() && !label.is_empty() {
                label.push('_');
            }
            label.push(letter.to_ascii_lowercase());
        }
        label
    }

    /// Whether a function can change a value of this type without replacing it, in a language that has no pointers.
    pub fn is_object(&self) -> bool {
        match self {
            Self::Struct(_) | Self::List(..) => true,
            Self::Enum(choice) => !choice.is_plain(),
            _ => false,
        }
    }

    /// Adds the structs and enums in it, each after those that it contains.
    fn collect(self, types: &mut Vec<Self>) {
        let fields = match self {
            Self::Optional(inner) | Self::List(inner, _) | Self::Changed(inner) => return inner.collect(types),
            Self::Struct(record) => record.fields.to_vec(),
            Self::Enum(choice) => choice.fields(),
            _ => return,
        };
        for field in fields {
            field.shape.collect(types);
        }
        if !types.contains(&self) {
            types.push(self);
        }
    }
}

impl Interface {
    /// Its structs and enums, each after those that it contains.
    pub fn types(&self) -> Vec<Shape> {
        let mut types = Vec::new();
        for function in self.functions {
            for argument in function.arguments {
                argument.shape.collect(&mut types);
            }
            function.result.collect(&mut types);
        }
        for definition in self.definitions {
            definition.field.shape.collect(&mut types);
        }
        types
    }
}
