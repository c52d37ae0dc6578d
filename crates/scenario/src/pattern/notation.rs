//! Values read back from what `Debug` printed of them.
//!
//! A run's trace shows what clients were asked as derived `Debug` prints it: `Put(1, 300)`. To shrink a failure to single
//! operations, and to run the file that is left, the same words must lead back to the operation. serde knows the type, and
//! `debug_text` takes the text apart as far as the type asks for.

use faultlab_core::actor::debug_text::{Group, split};
use serde::de::value::{MapDeserializer, SeqDeserializer, StrDeserializer};
use serde::de::{self, DeserializeOwned, DeserializeSeed, IntoDeserializer, Visitor};
use serde::forward_to_deserialize_any;

/// Reads a value from what derived `Debug` prints of it; the error says what was expected. A pattern whose operations derive
/// `Deserialize` needs no more for [`Pattern::read_op`](super::Pattern::read_op):
///
/// ```
/// #[derive(Debug, PartialEq, serde::Deserialize)]
/// enum Op { Get(u8), Put { key: u8, value: u64 } }
///
/// let read = faultlab::scenario::read_debug::<Op>;
/// assert_eq!(read("Put { key: 1, value: 300 }"), Ok(Op::Put { key: 1, value: 300 }));
/// assert_eq!(read("Take(1)"), Err("unknown variant `Take`, expected `Get` or `Put`".to_owned()));
/// ```
///
/// # Errors
/// If the text is no such value.
pub fn read_debug<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    T::deserialize(Text::new(text)).map_err(|unreadable| unreadable.0)
}

/// Why a text is no such value.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
struct Unreadable(String);

impl de::Error for Unreadable {
    fn custom<T: std::fmt::Display>(message: T) -> Self {
        Self(message.to_string())
    }
}

/// A value, or why there is none.
type Read<T> = Result<T, Unreadable>;

#[derive(Clone, Copy)]
struct Text<'t>(&'t str);

impl<'t> Text<'t> {
    fn new(text: &'t str) -> Self {
        Self(text.trim())
    }

    /// The name with which the text begins, and the rest.
    fn named(self) -> (&'t str, Self) {
        let end = self.0.find(|sign: char| sign.is_whitespace() || "(){}[],:".contains(sign)).unwrap_or(self.0.len());
        (&self.0[..end], Self::new(&self.0[end..]))
    }

    /// The text behind the name of its type. The name may be missing: some types print only what is in them.
    fn behind(self, name: &str) -> Self {
        let (written, rest) = self.named();
        if written == name { rest } else { self }
    }

    fn expected(self, what: &str) -> Unreadable {
        let found = if self.0.is_empty() { "the end" } else { self.0 };
        Unreadable(format!("expected `{what}` and found `{found}`"))
    }

    fn end(self) -> Read<()> {
        if self.0.is_empty() { Ok(()) } else { Err(Unreadable(format!("nothing may follow, but `{}` does", self.0))) }
    }

    /// What stands in brackets. `opening` has those that are allowed, the usual one first.
    fn inner(self, opening: &str) -> Read<Self> {
        if !self.0.starts_with(|sign| opening.contains(sign)) {
            return Err(self.expected(&opening[..1]));
        }
        let unclosed = || Unreadable(format!("a bracket or a quote is not closed in `{}`", self.0));
        let (group, rest) = Group::leading(self.0).ok_or_else(unclosed)?;
        Self::new(rest).end().map(|()| Self(group.inner))
    }

    /// What stands in brackets, with commas in between.
    fn items(self, opening: &str) -> Read<impl Iterator<Item = Self>> {
        Ok(split(self.inner(opening)?.0, ",").into_iter().map(Self::new))
    }

    /// The keys and values between braces. Only the `known` keys can stand there, or any if there are none.
    fn entries<'de, V: Visitor<'de>>(self, known: &'static [&'static str], visitor: V) -> Read<V::Value> {
        let entry = |item: Self| {
            let key = split(item.0, ":").first().copied().unwrap_or_default();
            if !known.is_empty() && !known.contains(&key.trim()) {
                return Err(de::Error::unknown_field(key.trim(), known));
            }
            let rest = Self(&item.0[key.len()..]);
            let value = rest.0.strip_prefix(':').ok_or_else(|| rest.expected(":"))?;
            Ok((Self::new(key), Self::new(value)))
        };
        let entries = self.items("{")?.map(entry).collect::<Read<Vec<_>>>()?;
        de::Deserializer::deserialize_any(MapDeserializer::new(entries.into_iter()), visitor)
    }

    /// A text or a letter between quotes.
    fn quoted(self, quote: char) -> Read<String> {
        let mut text = String::new();
        let mut signs = self.0[1..].char_indices();
        while let Some((_, sign)) = signs.next() {
            match sign {
                '\\' => text.push(escaped(&mut signs).ok_or_else(|| Unreadable("no such escape".into()))?),
                sign if sign == quote => return Self::new(signs.as_str()).end().map(|()| text),
                sign => text.push(sign),
            }
        }
        Err(Unreadable(format!("a text that begins with {quote} ends with one")))
    }

    fn number<N: std::str::FromStr>(self) -> Read<N> {
        self.0.parse().map_err(|_| Unreadable(format!("`{}` is no whole number", self.0)))
    }
}

/// The sign that a backslash and what follows it stand for.
fn escaped(signs: &mut std::str::CharIndices<'_>) -> Option<char> {
    Some(match signs.next()?.1 {
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        '0' => '\0',
        'u' => {
            let digits: String = signs.map(|(_, sign)| sign).skip(1).take_while(|sign| *sign != '}').collect();
            return char::from_u32(u32::from_str_radix(&digits, 16).ok()?);
        }
        sign @ ('\\' | '\'' | '"') => sign,
        _ => return None,
    })
}

impl<'de> de::Deserializer<'de> for Text<'_> {
    type Error = Unreadable;

    /// Numbers, truth and texts show what they are. Anything else is in the notation of its own type, such as `1.5ms`.
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        if let Some(quote @ ('"' | '\'')) = self.0.chars().next() {
            return visitor.visit_string(self.quoted(quote)?);
        }
        match (self.0.parse::<u64>(), self.0.parse::<i64>(), self.0) {
            (Ok(number), ..) => visitor.visit_u64(number),
            (_, Ok(number), _) => visitor.visit_i64(number),
            (.., "true") => visitor.visit_bool(true),
            (.., "false") => visitor.visit_bool(false),
            (.., "") => Err(Unreadable("a value is missing".into())),
            (.., word) => visitor.visit_str(word),
        }
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf identifier ignored_any
    }

    fn deserialize_i128<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        visitor.visit_i128(self.number()?)
    }

    fn deserialize_u128<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        visitor.visit_u128(self.number()?)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        match self.named() {
            ("None", rest) => rest.end().and_then(|()| visitor.visit_none()),
            ("Some", rest) => visitor.visit_some(rest.inner("(")?),
            _ => Err(self.expected("Some(")),
        }
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        self.deserialize_unit_struct("()", visitor)
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(self, name: &'static str, visitor: V) -> Read<V::Value> {
        if self.0 == name { visitor.visit_unit() } else { Err(self.expected(name)) }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, name: &'static str, visitor: V) -> Read<V::Value> {
        let rest = self.behind(name);
        visitor.visit_newtype_struct(if rest.0.starts_with('(') { rest.inner("(")? } else { rest })
    }

    /// Lists print brackets, sets braces.
    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        SeqDeserializer::new(self.items("[{")?).deserialize_any(visitor)
    }

    /// Tuples print parentheses, arrays brackets.
    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Read<V::Value> {
        SeqDeserializer::new(self.items("([")?).deserialize_any(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(self, name: &'static str, len: usize, visitor: V) -> Read<V::Value> {
        self.behind(name).deserialize_tuple(len, visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        self.entries(&[], visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> Read<V::Value> {
        self.behind(name).entries(known, visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Read<V::Value> {
        visitor.visit_enum(self)
    }
}

impl IntoDeserializer<'_, Unreadable> for Text<'_> {
    type Deserializer = Self;

    fn into_deserializer(self) -> Self {
        self
    }
}

impl<'de> de::EnumAccess<'de> for Text<'_> {
    type Error = Unreadable;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Read<(S::Value, Self)> {
        let (name, rest) = self.named();
        Ok((seed.deserialize(StrDeserializer::<Unreadable>::new(name))?, rest))
    }
}

impl<'de> de::VariantAccess<'de> for Text<'_> {
    type Error = Unreadable;

    fn unit_variant(self) -> Read<()> {
        self.end()
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Read<S::Value> {
        seed.deserialize(self.inner("(")?)
    }

    fn tuple_variant<V: Visitor<'de>>(self, len: usize, visitor: V) -> Read<V::Value> {
        de::Deserializer::deserialize_tuple(self, len, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, known: &'static [&'static str], visitor: V) -> Read<V::Value> {
        self.entries(known, visitor)
    }
}

#[cfg(test)]
mod tests {
    use super::read_debug;
    use faultlab_core::engine::Span;
    use serde::Deserialize;
    use std::collections::{BTreeMap, BTreeSet};
    use std::fmt::Debug;

    #[derive(Clone, Debug, PartialEq, Deserialize)]
    enum Op {
        Look,
        Get(u8),
        Put(Key, i64),
        Many { keys: Vec<Key>, why: Option<String>, wait: Span },
        All(BTreeMap<u8, (bool, char)>, BTreeSet<i128>, [u8; 2], ()),
    }

    #[derive(Clone, Debug, PartialEq, Deserialize)]
    struct Key(u64);

    #[derive(Clone, Debug, PartialEq, Deserialize)]
    struct Named {
        op: Op,
        nothing: Nothing,
        pair: Pair,
    }

    #[derive(Clone, Debug, PartialEq, Deserialize)]
    struct Nothing;

    #[derive(Clone, Debug, PartialEq, Deserialize)]
    struct Pair(Option<Option<Key>>, u8);

    #[track_caller]
    fn comes_back<T: Debug + PartialEq + serde::de::DeserializeOwned>(value: T) {
        assert_eq!(read_debug::<T>(&format!("{value:?}")).as_ref(), Ok(&value));
    }

    #[test]
    fn what_is_printed_is_read() {
        comes_back(Op::Look);
        comes_back(Op::Get(7));
        comes_back(Op::Put(Key(u64::MAX), i64::MIN));
        let why = Some("a \"quoted\" (and bracketed), \\ line\n\u{7}\0ü'".to_owned());
        comes_back(Op::Many { keys: vec![Key(1), Key(2)], why, wait: Span::from_micros(1_500) });
        comes_back(Op::Many { keys: Vec::new(), why: None, wait: Span::ZERO });
        let map = BTreeMap::from([(1, (true, '\'')), (2, (false, ',')), (3, (true, '"')), (4, (true, ')'))]);
        comes_back(Op::All(map, BTreeSet::from([i128::MIN, 3]), [1, 2], ()));
        comes_back(Named { op: Op::Look, nothing: Nothing, pair: Pair(Some(Some(Key(1))), 5) });
        comes_back(Pair(None, 2));
    }

    #[test]
    fn what_is_no_value_is_refused_with_what_was_expected() {
        let refused = |text: &str| read_debug::<Op>(text).expect_err(text);
        assert_eq!(refused("Get(7) and more"), "nothing may follow, but `and more` does");
        assert_eq!(refused("Get"), "expected `(` and found `the end`");
        assert_eq!(refused("Get(x)"), "invalid type: string \"x\", expected u8");
        assert_eq!(refused("Get(300)"), "invalid value: integer `300`, expected u8");
        assert_eq!(refused("Put(1 2)"), "invalid type: string \"1 2\", expected u64");
        assert_eq!(refused("Get(7]"), "a bracket or a quote is not closed in `(7]`");
        assert_eq!(refused("Many { keys: [Key(1)] }"), "missing field `wait`");
        assert_eq!(refused("Many { key: 1 }"), "unknown field `key`, expected one of `keys`, `why`, `wait`");
        for text in ["", "(", "Get(", "Get()", "Many {", "Many { keys: [", "Many { keys: [], why: Some(\"", "All({1"] {
            refused(text);
        }
    }
}
