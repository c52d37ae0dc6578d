//! The types that an exercise may use, and their JSON.

use super::Shape;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use serde_json::Value;
use std::collections::BTreeSet;
use std::hash::Hash;

/// A time or a length of time in whole milliseconds. Whole numbers give the same results in every language.
pub type Millis = i64;

/// The nanoseconds of a millisecond.
const MILLI: u64 = 1_000_000;

/// The whole milliseconds of a length of time.
pub fn millis(span: Span) -> Millis {
    (span.as_nanos() / MILLI) as Millis
}

/// What a clock shows, in whole milliseconds.
pub fn clock(time: LocalTime) -> Millis {
    (time.as_nanos() / MILLI) as Millis
}

/// So many milliseconds, but between none and a day: an answer may return any number.
pub fn span(millis: Millis) -> Span {
    Span::from_millis(millis.clamp(0, 86_400_000) as u64)
}

/// What a clock shows, without the part of a millisecond that other languages would not see.
pub(crate) fn rounded(time: LocalTime) -> LocalTime {
    LocalTime::from_nanos(time.as_nanos() / MILLI * MILLI)
}

/// A value that has not the shape of its type.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Mismatch {
    /// The field in which it is; empty if it is the whole value.
    pub field: String,
    pub found: Value,
    pub expected: Shape,
}

impl Mismatch {
    /// This value is no `T`.
    pub(crate) fn of<T: ToJson>(found: &Value) -> Self {
        Self { field: String::new(), found: found.clone(), expected: T::SHAPE }
    }
}

/// A type that a function of an exercise may get.
pub trait ToJson {
    /// What it is in other languages.
    const SHAPE: Shape;

    fn to_json(&self) -> Value;

    /// Takes the value into a digest. Values with equal digests have equal JSON, which takes far longer to write.
    fn digest(&self, digest: &mut Digest) {
        self.to_json().hash(digest);
    }

    /// For a list: the digest of each item.
    fn item_digests(&self) -> Vec<u128> {
        Vec::new()
    }

    /// For a list: its items from this one on.
    fn items_from(&self, _first: usize) -> Value {
        Value::Null
    }

    /// Takes over what the function has made of an argument that it may change.
    fn update(&mut self, _value: &Value) -> Result<(), Mismatch> {
        Ok(())
    }
}

/// A type that it may also return or change.
pub trait FromJson: ToJson + Sized {
    /// Reads a value.
    fn from_json(value: &Value) -> Result<Self, Mismatch>;

    /// Becomes a value. For a list that may be its difference from this one.
    fn assign(&mut self, value: &Value) -> Result<(), Mismatch> {
        Self::from_json(value).map(|read| *self = read)
    }
}

/// The JSON of a struct.
pub(crate) fn object(fields: impl IntoIterator<Item = (&'static str, Value)>) -> Value {
    // `collect` would compile a sort for each caller.
    let mut object = serde_json::Map::new();
    for (name, value) in fields {
        object.insert(name.to_owned(), value);
    }
    Value::Object(object)
}

/// The JSON of a variant of the enum that has this shape.
pub(crate) fn variant(shape: &Shape, name: &str, values: Vec<Value>) -> Value {
    match shape {
        Shape::Enum(choice) if !choice.is_plain() => {
            let fields = choice.variants.iter().filter(|variant| variant.name == name).flat_map(|found| found.fields);
            let fields = fields.map(|field| field.key()).zip(values);
            Value::Object([("kind".to_owned(), name.into())].into_iter().chain(fields).collect())
        }
        _ => name.into(),
    }
}

/// Reads a field of an object that should be a `Whole`.
pub(crate) fn member<Whole: ToJson, T: FromJson>(value: &Value, name: &str) -> Result<T, Mismatch> {
    let fields = value.as_object().ok_or_else(|| Mismatch::of::<Whole>(value))?;
    T::from_json(fields.get(name).unwrap_or(&Value::Null)).map_err(|mut mismatch| {
        if mismatch.field.is_empty() {
            mismatch.field = name.to_owned();
        }
        mismatch
    })
}

/// A whole number, also if it is written as `5.0`.
fn whole<T: TryFrom<i64>>(value: &Value) -> Option<T> {
    let float = || value.as_f64().filter(|number| number.fract() == 0.0 && number.abs() < 9e15);
    value.as_i64().or_else(|| float().map(|number| number as i64))?.try_into().ok()
}

/// For each type: its shape, how to write it, and how to read it.
macro_rules! scalars {
    ($($kind:ty: $shape:expr, $write:expr, $read:expr;)+) => {$(
        impl ToJson for $kind {
            const SHAPE: Shape = $shape;

            fn to_json(&self) -> Value {
                let write: fn(Self) -> Value = $write;
                write(Self::clone(self))
            }
        }

        impl FromJson for $kind {
            fn from_json(value: &Value) -> Result<Self, Mismatch> {
                let read: fn(&Value) -> Option<Self> = $read;
                read(value).ok_or_else(|| Mismatch::of::<Self>(value))
            }
        }
    )+};
}

scalars! {
    (): Shape::Nothing, Value::from, |_| Some(());
    bool: Shape::Bool, Value::from, Value::as_bool;
    u32: Shape::Int, Value::from, whole;
    usize: Shape::Int, Value::from, whole;
    u64: Shape::Long, Value::from, whole;
    i64: Shape::Long, Value::from, whole;
    String: Shape::Text, Value::from, |value| value.as_str().map(str::to_owned);
    NodeId: Shape::Int, |node| node.0.into(), |value| whole(value).map(NodeId);
    Span: Shape::Millis, |span| millis(span).into(), |value| whole::<u64>(value)?.checked_mul(MILLI).map(Span::from_nanos);
    LocalTime: Shape::Millis, |time| clock(time).into(), |value| whole::<u64>(value)?.checked_mul(MILLI).map(LocalTime::from_nanos);
    // What is wrong, if something is.
    Result<(), String>: Shape::Optional(&Shape::Text), |result| result.err().into(), |value| {
        if value.is_null() { Some(Ok(())) } else { value.as_str().map(|text| Err(text.to_owned())) }
    };
}

/// The methods that only read, for a type that stands for another one.
macro_rules! read_as {
    ($other:ty) => {
        fn to_json(&self) -> Value {
            <$other>::to_json(self)
        }

        fn digest(&self, digest: &mut Digest) {
            <$other as ToJson>::digest(self, digest);
        }

        fn item_digests(&self) -> Vec<u128> {
            <$other as ToJson>::item_digests(self)
        }

        fn items_from(&self, first: usize) -> Value {
            <$other as ToJson>::items_from(self, first)
        }
    };
}

impl<T: ToJson> ToJson for Option<T> {
    const SHAPE: Shape = Shape::Optional(&T::SHAPE);

    fn to_json(&self) -> Value {
        self.as_ref().map_or(Value::Null, T::to_json)
    }
}

impl<T: FromJson> FromJson for Option<T> {
    fn from_json(value: &Value) -> Result<Self, Mismatch> {
        if value.is_null() {
            return Ok(None);
        }
        // A value such as -1 may be meant as none, so the message must offer that too.
        let or_none = |inner: Mismatch| if inner.found == *value { Mismatch::of::<Self>(value) } else { inner };
        T::from_json(value).map(Some).map_err(or_none)
    }
}

impl<T: ToJson> ToJson for [T] {
    const SHAPE: Shape = Shape::List(&T::SHAPE, None);

    fn to_json(&self) -> Value {
        self.iter().map(T::to_json).collect()
    }

    fn digest(&self, digest: &mut Digest) {
        self.len().hash(digest);
        self.iter().for_each(|item| item.digest(digest));
    }

    fn item_digests(&self) -> Vec<u128> {
        let of = |item: &T| {
            let mut digest = Digest::default();
            item.digest(&mut digest);
            digest.value()
        };
        self.iter().map(of).collect()
    }

    fn items_from(&self, first: usize) -> Value {
        self[first..].to_json()
    }
}

impl<T: ToJson> ToJson for Vec<T> {
    const SHAPE: Shape = <[T]>::SHAPE;

    read_as!([T]);
}

impl<T: FromJson> FromJson for Vec<T> {
    fn from_json(value: &Value) -> Result<Self, Mismatch> {
        value.as_array().ok_or_else(|| Mismatch::of::<Self>(value))?.iter().map(T::from_json).collect()
    }

    fn assign(&mut self, value: &Value) -> Result<(), Mismatch> {
        let keep = whole(&value["keep"]);
        let rest = Self::from_json(if keep.is_some() { &value["append"] } else { value })?;
        self.truncate(keep.unwrap_or(0));
        self.extend(rest);
        Ok(())
    }
}

impl<T: ToJson, const N: usize> ToJson for [T; N] {
    const SHAPE: Shape = Shape::List(&T::SHAPE, Some(N));

    fn to_json(&self) -> Value {
        self.as_slice().to_json()
    }
}

impl<T: FromJson, const N: usize> FromJson for [T; N] {
    fn from_json(value: &Value) -> Result<Self, Mismatch> {
        Vec::from_json(value)?.try_into().map_err(|_| Mismatch::of::<Self>(value))
    }
}

impl<T: ToJson> ToJson for BTreeSet<T> {
    const SHAPE: Shape = <[T]>::SHAPE;

    fn to_json(&self) -> Value {
        self.iter().map(T::to_json).collect()
    }
}

impl<T: ToJson + ?Sized> ToJson for &T {
    const SHAPE: Shape = T::SHAPE;

    read_as!(T);
}

impl<T: FromJson> ToJson for &mut T {
    const SHAPE: Shape = Shape::Changed(&T::SHAPE);

    read_as!(T);

    fn update(&mut self, value: &Value) -> Result<(), Mismatch> {
        T::assign(self, value)
    }
}

pub(crate) trait Argument {
    fn write(&self) -> Value;
    fn add_to(&self, digest: &mut Digest);
    fn digests_of_items(&self) -> Vec<u128>;
    fn write_from(&self, first: usize) -> Value;
    fn read(&mut self, value: &Value) -> Result<(), Mismatch>;
}

impl<T: ToJson> Argument for T {
    fn write(&self) -> Value {
        self.to_json()
    }

    fn add_to(&self, digest: &mut Digest) {
        self.digest(digest);
    }

    fn digests_of_items(&self) -> Vec<u128> {
        self.item_digests()
    }

    fn write_from(&self, first: usize) -> Value {
        self.items_from(first)
    }

    fn read(&mut self, value: &Value) -> Result<(), Mismatch> {
        self.update(value)
    }
}
