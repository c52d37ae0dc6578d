//! Values read back from what `Debug` printed of them.
//!
//! A run's trace shows what clients were asked as derived `Debug` prints it: `Put(1, 300)`. To shrink a failure to single
//! operations, and to run the file that is left, the same words must lead back to the operation. serde knows the type, so all
//! that is needed is a reader of that notation: names, numbers and texts, `( )` around what has places, `{ }` around what has
//! names.

use serde::de::value::StrDeserializer;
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
    let mut reader = Reader { rest: text };
    let value = T::deserialize(&mut reader).map_err(|unreadable| unreadable.0)?;
    match reader.rest.trim() {
        "" => Ok(value),
        more => Err(format!("nothing may follow, but `{more}` does")),
    }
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

/// What is still to be read.
struct Reader<'t> {
    rest: &'t str,
}

impl<'t> Reader<'t> {
    /// Goes on behind `sign`, if it comes next.
    fn skip(&mut self, sign: &str) -> bool {
        let rest = self.rest.trim_start().strip_prefix(sign);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    fn expect(&mut self, sign: &str) -> Read<()> {
        if self.skip(sign) {
            return Ok(());
        }
        let found = if self.rest.trim().is_empty() { "the end" } else { self.rest.trim() };
        Err(Unreadable(format!("expected `{sign}` and found `{found}`")))
    }

    /// The next word: a name, a number, or what a type with a notation of its own prints, such as `1.5ms`.
    fn word(&mut self) -> &'t str {
        let rest = self.rest.trim_start();
        let end = rest.find(|sign: char| sign.is_whitespace() || "(){}[],:\"'".contains(sign)).unwrap_or(rest.len());
        self.rest = &rest[end..];
        &rest[..end]
    }

    /// The name of a type. It may be missing: some types print only what is in them.
    fn name(&mut self, name: &str) {
        let before = self.rest;
        if self.word() != name {
            self.rest = before;
        }
    }

    /// A text or a letter between quotes.
    fn quoted(&mut self, quote: char) -> Read<String> {
        let mut text = String::new();
        let mut signs = self.rest.char_indices();
        while let Some((at, sign)) = signs.next() {
            match sign {
                '\\' => text.push(escaped(&mut signs).ok_or_else(|| Unreadable("no such escape".into()))?),
                sign if sign == quote => {
                    self.rest = &self.rest[at + 1..];
                    return Ok(text);
                }
                sign => text.push(sign),
            }
        }
        Err(Unreadable(format!("a text that begins with {quote} ends with one")))
    }

    /// What stands between two signs, with commas in between.
    fn items<'r>(&'r mut self, open: &str, close: &'static str) -> Read<Items<'r, 't>> {
        self.expect(open)?;
        Ok(Items { reader: self, close, known: &[] })
    }

    /// What stands between braces, where only these names can stand.
    fn fields<'de, V: Visitor<'de>>(&mut self, known: &'static [&'static str], visitor: V) -> Read<V::Value> {
        let mut items = Items { known, ..self.items("{", "}")? };
        let value = visitor.visit_map(&mut items)?;
        items.end(value)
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

impl<'de> de::Deserializer<'de> for &mut Reader<'_> {
    type Error = Unreadable;

    /// Numbers, truth and texts show what they are.
    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        if self.skip("\"") {
            return visitor.visit_string(self.quoted('"')?);
        }
        if self.skip("'") {
            return visitor.visit_string(self.quoted('\'')?);
        }
        let word = self.word();
        match (word.parse::<u64>(), word.parse::<i64>(), word) {
            (Ok(number), ..) => visitor.visit_u64(number),
            (_, Ok(number), _) => visitor.visit_i64(number),
            (.., "true") => visitor.visit_bool(true),
            (.., "false") => visitor.visit_bool(false),
            (.., "") => Err(Unreadable(format!("a value is missing before `{}`", self.rest))),
            (.., word) => visitor.visit_str(word),
        }
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf identifier ignored_any
    }

    fn deserialize_i128<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        let word = self.word();
        visitor.visit_i128(word.parse().map_err(|_| Unreadable(format!("`{word}` is no whole number")))?)
    }

    fn deserialize_u128<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        let word = self.word();
        visitor.visit_u128(word.parse().map_err(|_| Unreadable(format!("`{word}` is no whole number")))?)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        if self.skip("None") {
            return visitor.visit_none();
        }
        self.expect("Some(")?;
        let value = visitor.visit_some(&mut *self)?;
        self.expect(")").map(|()| value)
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        self.expect("()")?;
        visitor.visit_unit()
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(self, name: &'static str, visitor: V) -> Read<V::Value> {
        self.expect(name)?;
        visitor.visit_unit()
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, name: &'static str, visitor: V) -> Read<V::Value> {
        self.name(name);
        let wrapped = self.skip("(");
        let value = visitor.visit_newtype_struct(&mut *self)?;
        if wrapped {
            self.expect(")")?;
        }
        Ok(value)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        // Sets print braces, lists brackets.
        let set = self.rest.trim_start().starts_with('{');
        let mut items = if set { self.items("{", "}") } else { self.items("[", "]") }?;
        let value = visitor.visit_seq(&mut items)?;
        items.end(value)
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Read<V::Value> {
        let array = self.rest.trim_start().starts_with('[');
        let mut items = if array { self.items("[", "]") } else { self.items("(", ")") }?;
        let value = visitor.visit_seq(&mut items)?;
        items.end(value)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(self, name: &'static str, len: usize, visitor: V) -> Read<V::Value> {
        self.name(name);
        self.deserialize_tuple(len, visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Read<V::Value> {
        let mut items = self.items("{", "}")?;
        let value = visitor.visit_map(&mut items)?;
        items.end(value)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> Read<V::Value> {
        self.name(name);
        self.fields(known, visitor)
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

/// What stands between two signs.
struct Items<'r, 't> {
    reader: &'r mut Reader<'t>,
    close: &'static str,
    /// The names that can stand here; any if empty.
    known: &'static [&'static str],
}

impl Items<'_, '_> {
    fn is_over(&self) -> bool {
        self.reader.rest.trim_start().starts_with(self.close)
    }

    /// Reads an item, and the comma behind it.
    fn item<'de, S: DeserializeSeed<'de>>(&mut self, seed: S) -> Read<S::Value> {
        let value = seed.deserialize(&mut *self.reader)?;
        if !self.reader.skip(",") && !self.is_over() {
            self.reader.expect(self.close)?;
        }
        Ok(value)
    }

    fn end<T>(self, value: T) -> Read<T> {
        self.reader.expect(self.close).map(|()| value)
    }
}

impl<'de> de::SeqAccess<'de> for &mut Items<'_, '_> {
    type Error = Unreadable;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Read<Option<S::Value>> {
        if self.is_over() { Ok(None) } else { self.item(seed).map(Some) }
    }
}

impl<'de> de::MapAccess<'de> for &mut Items<'_, '_> {
    type Error = Unreadable;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Read<Option<S::Value>> {
        if self.is_over() {
            return Ok(None);
        }
        let name = Reader { rest: self.reader.rest }.word();
        if !self.known.is_empty() && !self.known.contains(&name) {
            return Err(de::Error::unknown_field(name, self.known));
        }
        let key = seed.deserialize(&mut *self.reader)?;
        self.reader.expect(":").map(|()| Some(key))
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Read<S::Value> {
        self.item(seed)
    }
}

impl<'de> de::EnumAccess<'de> for &mut Reader<'_> {
    type Error = Unreadable;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Read<(S::Value, Self)> {
        let name: StrDeserializer<'_, Unreadable> = self.word().into_deserializer();
        Ok((seed.deserialize(name)?, self))
    }
}

impl<'de> de::VariantAccess<'de> for &mut Reader<'_> {
    type Error = Unreadable;

    fn unit_variant(self) -> Read<()> {
        Ok(())
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Read<S::Value> {
        self.expect("(")?;
        let value = seed.deserialize(&mut *self)?;
        self.expect(")").map(|()| value)
    }

    fn tuple_variant<V: Visitor<'de>>(self, len: usize, visitor: V) -> Read<V::Value> {
        de::Deserializer::deserialize_tuple(self, len, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, known: &'static [&'static str], visitor: V) -> Read<V::Value> {
        self.fields(known, visitor)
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
        let map = BTreeMap::from([(1, (true, '\'')), (2, (false, ','))]);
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
        assert_eq!(refused("Put(1 2)"), "expected `)` and found `2)`");
        assert_eq!(refused("Many { keys: [Key(1)] }"), "missing field `wait`");
        assert_eq!(refused("Many { key: 1 }"), "unknown field `key`, expected one of `keys`, `why`, `wait`");
        for text in ["", "(", "Get(", "Get()", "Many {", "Many { keys: [", "Many { keys: [], why: Some(\"", "All({1"] {
            refused(text);
        }
    }
}
