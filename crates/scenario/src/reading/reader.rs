//! A parsed TOML file as serde reads it: strictly, and beyond the first mistake.
//!
//! The deserializer of the `toml` crate reads a struct from a list too, stops at the first mistake, and leaves it to each type whether
//! unknown keys are refused. This one reads a struct from a table only and refuses unknown keys in every struct. When an entry
//! cannot be read, it notes the mistake, leaves the entry out, and the file is read again; errors that only follow from the
//! missing entry are dropped. The text is parsed once, however many mistakes it has.
//!
//! The methods of serde's traits are compiled again for each of some hundred types of settings. So they only call the visitor, and
//! leave all decisions to functions without type parameters.

use super::findings::{Findings, Unread, Wrong};
use serde::de::value::StrDeserializer;
use serde::de::{self, DeserializeOwned, DeserializeSeed, Expected, Unexpected, Visitor};
use serde::forward_to_deserialize_any;
use std::cell::Cell;
use std::ops::Range;
use toml::de::{DeString, DeTable, DeValue};
use toml::{Spanned, Table};

impl<'t> Findings<'t> {
    /// Reads `table`; `None` if that is impossible, and then at least one mistake was noted, here or before.
    pub(crate) fn read<T: DeserializeOwned>(&self, table: &'t DeTable<'_>, at: Range<usize>, most: usize) -> Option<T> {
        let mut value = None;
        let flawless =
            self.repeat(table, at, most, &mut |reader| T::deserialize(reader).map(|read| value = Some(read)));
        value.filter(|_| flawless)
    }

    /// Reads until all mistakes are left out, and tells whether there was none.
    fn repeat<'i>(
        &self,
        table: &'t DeTable<'i>,
        at: Range<usize>,
        most: usize,
        read: &mut dyn FnMut(Reader<'_, 't, 'i>) -> Result<(), Unread>,
    ) -> bool {
        let (before, _) = self.count();
        loop {
            let (_, left_out) = self.count();
            let reader = Reader { value: Value::Table(table), findings: self };
            match read(reader) {
                Ok(()) => return self.count().0 == before,
                Err(error) if self.count().1 == left_out => {
                    self.note(&error, at);
                    return false;
                }
                Err(_) if self.count().0 >= before + most => return false,
                Err(_) => {}
            }
        }
    }
}

/// Reads a table that was made and not parsed; `None` if it has any mistake. It is written and parsed first, so that settings need
/// only one deserializer: compiling a second one for each pattern takes longer than this ever does.
pub fn made<T: DeserializeOwned>(table: &Table) -> Option<T> {
    let text = table.to_string();
    let table = DeTable::parse(&text).expect("what is written can be parsed");
    Findings::default().read(table.get_ref(), 0..0, 1)
}

/// A value of the file; the file itself is a table.
#[derive(Clone, Copy)]
enum Value<'t, 'i> {
    Table(&'t DeTable<'i>),
    Plain(&'t DeValue<'i>),
}

/// A value as a visitor takes it.
enum Form<'t, 'i> {
    Text(&'t str),
    Bool(bool),
    Integer(i64),
    Float(f64),
    List(&'t [Spanned<DeValue<'i>>]),
    Table(&'t DeTable<'i>),
}

struct Reader<'f, 't, 'i> {
    value: Value<'t, 'i>,
    findings: &'f Findings<'t>,
}

impl<'f, 't, 'i> Reader<'f, 't, 'i> {
    fn of(value: &'t Spanned<DeValue<'i>>, findings: &'f Findings<'t>) -> Self {
        let value = match value.get_ref() {
            DeValue::Table(table) => Value::Table(table),
            plain => Value::Plain(plain),
        };
        Self { value, findings }
    }

    /// Reads a table. What is wrong with it as a whole may follow from entries that were left out.
    fn table<'de, V: Visitor<'de>>(&self, table: &'t DeTable<'i>, visitor: V) -> Result<V::Value, Unread> {
        let gaps = Cell::new(false);
        let entries = Entries { rest: table.iter(), value: None, gaps: &gaps, findings: self.findings };
        let mut read = visitor.visit_map(entries);
        if let Err(error) = &mut read {
            error.excuse(gaps.get());
        }
        read
    }

    /// The value in one of the forms that a visitor takes.
    fn form(&self, expected: &dyn Expected) -> Result<Form<'t, 'i>, Unread> {
        match self.value {
            Value::Table(table) | Value::Plain(DeValue::Table(table)) => Ok(Form::Table(table)),
            Value::Plain(DeValue::String(text)) => Ok(Form::Text(text)),
            Value::Plain(DeValue::Boolean(value)) => Ok(Form::Bool(*value)),
            Value::Plain(DeValue::Integer(number)) => match i64::from_str_radix(number.as_str(), number.radix()) {
                Ok(number) => Ok(Form::Integer(number)),
                Err(_) => Err(Wrong::Other(format!("`{number}` is too large: no number is above {}", i64::MAX)).into()),
            },
            Value::Plain(DeValue::Float(number)) => {
                number.as_str().parse().map(Form::Float).map_err(|_| self.wrong_type(expected))
            }
            Value::Plain(DeValue::Array(items)) => Ok(Form::List(items)),
            Value::Plain(DeValue::Datetime(_)) => Err(self.wrong_type(expected)),
        }
    }

    /// The table of a struct. Keys that it does not know are noted and left out.
    fn fields(&self, known: &'static [&'static str]) -> Result<&'t DeTable<'i>, Unread> {
        let Value::Table(table) = self.value else { return Err(self.wrong_type(&"a table")) };
        for (key, _) in table.iter().filter(|(key, _)| !known.contains(&key.get_ref().as_ref())) {
            if !self.findings.is_left_out(key.span().start) {
                let mut unknown: Unread = de::Error::unknown_field(key.get_ref(), known);
                self.findings.settle(&mut unknown, key.span(), key.span().start);
            }
        }
        Ok(table)
    }

    /// The variant of an enum: a name, or a table with one key.
    fn choice(&self, known: &'static [&'static str]) -> Result<Choice<'f, 't, 'i>, Unread> {
        match self.value {
            Value::Plain(DeValue::String(name)) => Ok(Choice { name, content: None }),
            Value::Table(table) if table.len() == 1 => {
                let (key, value) = table.iter().next().expect("the table has one key");
                Ok(Choice { name: key.get_ref(), content: Some(Reader::of(value, self.findings)) })
            }
            _ => Err(self.wrong_type(&format!("one of \"{}\"", known.join("\", \"")).as_str())),
        }
    }

    fn wrong_type(&self, expected: &dyn Expected) -> Unread {
        let found = match self.value {
            Value::Table(_) => Unexpected::Map,
            Value::Plain(DeValue::Array(_)) => Unexpected::Seq,
            Value::Plain(DeValue::String(text)) => Unexpected::Str(text),
            Value::Plain(DeValue::Boolean(value)) => Unexpected::Bool(*value),
            Value::Plain(DeValue::Datetime(_)) => Unexpected::Other("a date"),
            Value::Plain(DeValue::Integer(number)) => {
                return Wrong::Type { found: format!("`{number}`"), expected: expected.to_string() }.into();
            }
            Value::Plain(DeValue::Float(number)) => {
                return Wrong::Type { found: format!("`{number}`"), expected: expected.to_string() }.into();
            }
            Value::Plain(DeValue::Table(_)) => Unexpected::Map,
        };
        de::Error::invalid_type(found, expected)
    }
}

impl<'de> de::Deserializer<'de> for Reader<'_, '_, '_> {
    type Error = Unread;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Unread> {
        match self.form(&visitor)? {
            Form::Text(text) => visitor.visit_str(text),
            Form::Bool(value) => visitor.visit_bool(value),
            Form::Integer(number) => visitor.visit_i64(number),
            Form::Float(number) => visitor.visit_f64(number),
            Form::List(items) => {
                let gaps = Cell::new(false);
                let mut read = visitor.visit_seq(Items { rest: items.iter(), gaps: &gaps, findings: self.findings });
                if let Err(error) = &mut read {
                    error.excuse(gaps.get());
                }
                read
            }
            Form::Table(table) => self.table(table, visitor),
        }
    }

    /// A key that is there has a value.
    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Unread> {
        visitor.visit_some(self)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, Unread> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Unread> {
        self.table(self.fields(known)?, visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        known: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Unread> {
        visitor.visit_enum(self.choice(known)?)
    }

    /// What is ignored is not looked at, so it has no mistakes.
    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Unread> {
        visitor.visit_unit()
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit unit_struct seq tuple
        tuple_struct map identifier
    }
}

struct Entries<'f, 't, 'i> {
    rest: toml::map::Iter<'t, Spanned<DeString<'i>>, Spanned<DeValue<'i>>>,
    value: Option<(&'t Spanned<DeString<'i>>, &'t Spanned<DeValue<'i>>)>,
    /// Whether some were left out.
    gaps: &'f Cell<bool>,
    findings: &'f Findings<'t>,
}

impl<'t, 'i> Entries<'_, 't, 'i> {
    /// Goes on to the next entry that is not left out, and returns its key.
    fn next_key(&mut self) -> Option<&'t Spanned<DeString<'i>>> {
        for (key, value) in self.rest.by_ref() {
            if !self.findings.is_left_out(key.span().start) {
                self.value = Some((key, value));
                return Some(key);
            }
            self.gaps.set(true);
        }
        None
    }

    fn entry(&self) -> (&'t Spanned<DeString<'i>>, &'t Spanned<DeValue<'i>>) {
        self.value.expect("serde asks for a value after its key")
    }

    fn begin_value(&self) -> Reader<'_, 't, 'i> {
        let (key, value) = self.entry();
        self.findings.enter(key.get_ref());
        Reader::of(value, self.findings)
    }

    fn end_value(&self, error: Option<&mut Unread>) {
        let (key, value) = self.entry();
        if let Some(error) = error {
            self.findings.settle(error, value.span(), key.span().start);
        }
        self.findings.leave();
    }
}

impl<'de> de::MapAccess<'de> for Entries<'_, '_, '_> {
    type Error = Unread;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Unread> {
        let Some(key) = self.next_key() else { return Ok(None) };
        match seed.deserialize(StrDeserializer::new(key.get_ref())) {
            Ok(read) => Ok(Some(read)),
            Err(mut error) => {
                self.findings.settle(&mut error, key.span(), key.span().start);
                Err(error)
            }
        }
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Unread> {
        let mut read = seed.deserialize(self.begin_value());
        self.end_value(read.as_mut().err());
        read
    }
}

struct Items<'f, 't, 'i> {
    rest: std::slice::Iter<'t, Spanned<DeValue<'i>>>,
    gaps: &'f Cell<bool>,
    findings: &'f Findings<'t>,
}

impl<'t, 'i> Items<'_, 't, 'i> {
    /// The next item that is not left out.
    fn next_item(&mut self) -> Option<&'t Spanned<DeValue<'i>>> {
        for item in self.rest.by_ref() {
            if !self.findings.is_left_out(item.span().start) {
                return Some(item);
            }
            self.gaps.set(true);
        }
        None
    }
}

impl<'de> de::SeqAccess<'de> for Items<'_, '_, '_> {
    type Error = Unread;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Unread> {
        let Some(item) = self.next_item() else { return Ok(None) };
        match seed.deserialize(Reader::of(item, self.findings)) {
            Ok(read) => Ok(Some(read)),
            Err(mut error) => {
                self.findings.settle(&mut error, item.span(), item.span().start);
                Err(error)
            }
        }
    }
}

/// A variant of an enum.
struct Choice<'f, 't, 'i> {
    name: &'t str,
    /// What stands under the name, if that is the key of a table.
    content: Option<Reader<'f, 't, 'i>>,
}

impl<'f, 't, 'i> Choice<'f, 't, 'i> {
    /// The content of a variant that must have one.
    fn content(self, expected: &'static str) -> Result<Reader<'f, 't, 'i>, Unread> {
        self.content.ok_or_else(|| de::Error::invalid_type(Unexpected::UnitVariant, &expected))
    }
}

impl<'de> de::EnumAccess<'de> for Choice<'_, '_, '_> {
    type Error = Unread;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self), Unread> {
        Ok((seed.deserialize(StrDeserializer::<Unread>::new(self.name))?, self))
    }
}

impl<'de> de::VariantAccess<'de> for Choice<'_, '_, '_> {
    type Error = Unread;

    fn unit_variant(self) -> Result<(), Unread> {
        match self.content {
            Some(content) => Err(content.wrong_type(&"the name alone, as a text")),
            None => Ok(()),
        }
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Unread> {
        seed.deserialize(self.content("newtype variant")?)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Unread> {
        de::Deserializer::deserialize_any(self.content("tuple variant")?, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, known: &'static [&'static str], visitor: V) -> Result<V::Value, Unread> {
        de::Deserializer::deserialize_struct(self.content("struct variant")?, "", known, visitor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::Deserialize;

    #[derive(Debug, PartialEq, Deserialize)]
    struct File {
        table: Inner,
        #[serde(default)]
        list: Vec<Inner>,
        choice: Option<Choice>,
    }

    #[derive(Debug, PartialEq, Deserialize)]
    struct Inner {
        number: u8,
        text: Option<String>,
    }

    #[derive(Debug, PartialEq, Deserialize)]
    #[serde(rename_all = "lowercase")]
    enum Choice {
        Plain,
        Pair(u8, u8),
        Table { number: u8 },
    }

    /// The file, or the text at each mistake.
    fn read(text: &str) -> Result<File, Vec<&str>> {
        let tree = DeTable::parse(text).unwrap();
        let findings = Findings::default();
        let file = findings.read(tree.get_ref(), 0..0, 20);
        file.ok_or_else(|| findings.into_mistakes().into_iter().map(|mistake| &text[mistake.at]).collect())
    }

    #[test]
    fn right_files_are_read() {
        let inner = |number| Inner { number, text: None };
        let file = File { table: inner(1), list: vec![inner(2), inner(3)], choice: Some(Choice::Pair(1, 2)) };
        assert_eq!(
            read("choice.pair = [1, 2]\n[table]\nnumber = 1\n[[list]]\nnumber = 2\n[[list]]\nnumber = 3"),
            Ok(file)
        );
        assert_eq!(read("table.number = 1\nchoice = \"plain\"").unwrap().choice, Some(Choice::Plain));
        assert_eq!(
            read("table.number = 1\nchoice.table.number = 9").unwrap().choice,
            Some(Choice::Table { number: 9 })
        );
    }

    #[test]
    fn a_struct_is_no_list_and_has_no_other_keys() {
        assert_eq!(read("table = [1, \"x\"]"), Err(vec!["[1, \"x\"]"]));
        assert_eq!(read("[table]\nnumber = 1\nnumbr = 2\n[other]"), Err(vec!["other", "numbr"]));
        assert_eq!(
            read("table.number = 1\nchoice = { pair = [1, 2], plain = [] }"),
            Err(vec!["{ pair = [1, 2], plain = [] }"])
        );
    }

    /// That a table lacks what was left out of it is no mistake of its own.
    #[test]
    fn all_mistakes_are_found_and_none_twice() {
        let text =
            "[table]\nnumber = 300\ntext = 4\n[[list]]\nnumbr = 2\n[[list]]\ntext = true\n[[list]]\ntext = \"x\"";
        assert_eq!(read(text), Err(vec!["300", "4", "numbr", "true", "[[list]]"]));
    }
}
