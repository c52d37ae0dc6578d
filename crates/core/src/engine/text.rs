//! A text for people that keeps its template and its values, so that it can be translated after it was put together.

use super::ordered::OrderedSet;
use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt::{self, Write as _};
use std::ops::{Add, AddAssign, Deref, Range};
use std::sync::Arc;

pub use faultlab_macros::split_format;

/// Makes a [`Text`] as `format!` makes a `String`. A value that is a `Text` keeps its own template.
///
/// Placeholders are `{}` and `{name}`, with any style such as `{name:?}`.
#[macro_export]
macro_rules! text {
    ($format:literal $(, $argument:expr)* $(,)?) => {
        $crate::engine::text::split_format!([$crate::text] $format $(($argument))*)
    };
    (@split $template:literal $(($($value:tt)+))*) => {
        $crate::engine::text::Text::new($template, &[$($crate::text!(@value $($value)+)),*])
    };
    (@value $value:tt) => {
        $crate::engine::text::Argument::new(&$value).value()
    };
    (@value $value:tt $style:literal) => {
        $crate::engine::text::Value::Other(&format_args!($style, $value))
    };
}

/// It is shown, compared and serialised as its English, and has the methods of `str`.
#[derive(Clone, Default)]
pub struct Text {
    english: String,
    /// Without one, a translation is looked up by the English.
    form: Option<Form>,
}

/// Narrators make texts at every step, so values are not copied: they are parts of the English.
#[derive(Clone)]
struct Form {
    /// With `{0}`, `{1}` and so on, each once and in this order. That of a list has two, and joins any number of values.
    template: Cow<'static, str>,
    values: Arc<[(Range<usize>, Option<Form>)]>,
}

impl Text {
    pub fn new(template: &'static str, values: &[Value]) -> Self {
        if values.is_empty() { template.into() } else { Self::write(template.into(), values) }
    }

    /// A list, whose separator is translated too.
    pub fn join(parts: impl IntoIterator<Item = impl Into<Self>>, separator: &str) -> Self {
        let mut parts = Vec::from_iter(parts.into_iter().map(Into::into));
        match parts.len() {
            0 | 1 => parts.pop().unwrap_or_default(),
            _ => Self::of(["{0}", separator, "{1}"].concat().into(), &parts),
        }
    }

    pub(super) fn of(template: Cow<'static, str>, values: &[Self]) -> Self {
        Self::write(template, &Vec::from_iter(values.iter().map(Value::Text)))
    }

    fn write(template: Cow<'static, str>, values: &[Value]) -> Self {
        let mut english = String::with_capacity(template.len() + 16 * values.len());
        let mut rest = &*template;
        let mut before = "";
        let write = |value: &Value| {
            // A list has no further placeholder, and repeats its separator.
            (before, rest) = split_at_placeholder(rest).unwrap_or((before, rest));
            english += before;
            let start = english.len();
            let form = match value {
                Value::Text(text) => {
                    english += text;
                    text.form.clone()
                }
                Value::Other(other) => {
                    let _ = write!(english, "{other}");
                    None
                }
            };
            (start..english.len(), form)
        };
        let values = values.iter().map(write).collect();
        english += rest;
        Self { english, form: Some(Form { template, values }) }
    }

    pub fn as_str(&self) -> &str {
        &self.english
    }

    /// What a translation is looked up by.
    pub fn template(&self) -> &str {
        self.form.as_ref().map_or(&self.english, |form| &form.template)
    }

    pub fn values(&self) -> Vec<Self> {
        let values = self.form.iter().flat_map(|form| &*form.values);
        values.map(|(range, form)| Self { english: self.english[range.clone()].into(), form: form.clone() }).collect()
    }

    /// Changes each innermost value, or the whole text if it has no values.
    pub fn map_values(&self, change: &dyn Fn(&str) -> String) -> Self {
        let Some(form) = &self.form else { return change(self).into() };
        Self::of(form.template.clone(), &Vec::from_iter(self.values().iter().map(|value| value.map_values(change))))
    }
}

/// What stands before the first placeholder, and what behind it.
fn split_at_placeholder(template: &str) -> Option<(&str, &str)> {
    let mut start = None;
    for (at, byte) in template.bytes().enumerate() {
        match (byte, start) {
            (b'{', _) => start = Some(at),
            (b'}', Some(start)) if at > start + 1 => return Some((&template[..start], &template[at + 1..])),
            (b'0'..=b'9', _) => {}
            _ => start = None,
        }
    }
    None
}

/// A template with its values in the places of `{0}`, `{1}` and so on. A translation may have these in any order.
pub fn fill(template: &str, values: &[impl AsRef<str>]) -> String {
    if let (Some(separator), [_, _, _, ..]) = (separator_of(template), values) {
        return Vec::from_iter(values.iter().map(AsRef::as_ref)).join(separator);
    }
    let length: usize = values.iter().map(|value| value.as_ref().len()).sum();
    let mut text = String::with_capacity(template.len() + length);
    let mut rest = template;
    while let Some((before, behind)) = rest.split_once('{') {
        let filled = behind
            .split_once('}')
            .and_then(|(number, rest)| Some((values.get(number.parse::<usize>().ok()?)?.as_ref(), rest)));
        let (value, behind) = filled.unwrap_or(("{", behind));
        text.extend([before, value]);
        rest = behind;
    }
    text + rest
}

fn separator_of(template: &str) -> Option<&str> {
    template.strip_prefix("{0}")?.strip_suffix("{1}").filter(|separator| !separator.contains('{'))
}

/// A [`Text`] as data, with its template.
#[derive(serde::Serialize, serde::Deserialize)]
#[serde(untagged)]
pub enum Tree {
    Plain(String),
    /// The template, and then the values.
    Filled(Vec<Tree>),
}

impl From<&Text> for Tree {
    fn from(text: &Text) -> Self {
        let template = Self::Plain(text.template().into());
        match &text.values()[..] {
            [] => template,
            values => Self::Filled([template].into_iter().chain(values.iter().map(Self::from)).collect()),
        }
    }
}

impl From<Tree> for Text {
    fn from(tree: Tree) -> Self {
        match tree {
            Tree::Plain(english) => english.into(),
            Tree::Filled(parts) => {
                let mut parts = parts.into_iter().map(Self::from);
                Self::of(String::from(parts.next().unwrap_or_default()).into(), &Vec::from_iter(parts))
            }
        }
    }
}

/// With `#[serde(with = "Tree")]` a field keeps its template.
impl Tree {
    pub fn serialize<S: serde::Serializer>(text: &Text, serializer: S) -> Result<S::Ok, S::Error> {
        serde::Serialize::serialize(&Self::from(text), serializer)
    }

    pub fn deserialize<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Text, D::Error> {
        <Self as serde::Deserialize>::deserialize(deserializer).map(Text::from)
    }
}

/// The texts that have values, each once. A page translates these by their templates.
pub fn templates<'t>(texts: impl IntoIterator<Item = &'t Text>) -> Vec<Tree> {
    let mut seen = OrderedSet::new();
    texts.into_iter().filter(|text| text.form.is_some() && seen.insert(text.as_str())).map(Tree::from).collect()
}

/// A value of [`text!`](crate::text).
pub enum Value<'v> {
    Text(&'v Text),
    Other(&'v dyn fmt::Display),
}

/// Tells a `Text` from other values: the compiler takes the `value` of this type if it applies, and else that of [`AnyArgument`].
pub struct Argument<'v, T>(AnyArgument<'v, T>);

pub struct AnyArgument<'v, T>(&'v T);

/// A `Text`, or a reference to one.
pub trait AsText {
    fn as_text(&self) -> &Text;
}

impl AsText for Text {
    fn as_text(&self) -> &Text {
        self
    }
}

impl<T: AsText> AsText for &T {
    fn as_text(&self) -> &Text {
        T::as_text(self)
    }
}

impl<'v, T> Argument<'v, T> {
    pub fn new(value: &'v T) -> Self {
        Self(AnyArgument(value))
    }
}

impl<'v, T: AsText> Argument<'v, T> {
    pub fn value(&self) -> Value<'v> {
        Value::Text(self.0.0.as_text())
    }
}

impl<'v, T: fmt::Display> AnyArgument<'v, T> {
    pub fn value(&self) -> Value<'v> {
        Value::Other(self.0)
    }
}

impl<'v, T> Deref for Argument<'v, T> {
    type Target = AnyArgument<'v, T>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl Deref for Text {
    type Target = str;

    fn deref(&self) -> &str {
        &self.english
    }
}

impl AsRef<str> for Text {
    fn as_ref(&self) -> &str {
        self
    }
}

impl From<String> for Text {
    fn from(english: String) -> Self {
        Self { english, form: None }
    }
}

impl From<&str> for Text {
    fn from(english: &str) -> Self {
        Self { english: english.into(), form: None }
    }
}

impl From<&String> for Text {
    fn from(english: &String) -> Self {
        english.as_str().into()
    }
}

impl From<&Text> for Text {
    fn from(text: &Text) -> Self {
        text.clone()
    }
}

impl From<Cow<'_, str>> for Text {
    fn from(english: Cow<str>) -> Self {
        english.into_owned().into()
    }
}

impl From<Text> for String {
    fn from(text: Text) -> Self {
        text.english
    }
}

impl FromIterator<Text> for String {
    fn from_iter<I: IntoIterator<Item = Text>>(texts: I) -> Self {
        texts.into_iter().map(|text| text.english).collect()
    }
}

impl<T: Into<Text>> Add<T> for Text {
    type Output = Self;

    fn add(self, rest: T) -> Self {
        Self::join([self, rest.into()], "")
    }
}

impl<T: Into<Text>> AddAssign<T> for Text {
    fn add_assign(&mut self, rest: T) {
        *self = std::mem::take(self) + rest;
    }
}

impl<T: AsRef<str> + ?Sized> PartialEq<T> for Text {
    fn eq(&self, other: &T) -> bool {
        self.as_str() == other.as_ref()
    }
}

impl Eq for Text {}

impl Ord for Text {
    fn cmp(&self, other: &Self) -> Ordering {
        self.english.cmp(&other.english)
    }
}

impl PartialOrd for Text {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.english.fmt(f)
    }
}

impl fmt::Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.english.fmt(f)
    }
}

impl serde::Serialize for Text {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn its_english_is_what_format_makes() {
        let (node, state) = ("{1} n1", Some(2));
        assert_eq!(
            text!("{node} has {{{:>3}}} \u{2192} {state:?}", 7),
            format!("{node} has {{{:>3}}} \u{2192} {state:?}", 7)
        );
    }

    #[test]
    fn it_keeps_the_templates_of_its_values() {
        let votes = &Text::join([1, 2, 3].map(|node| text!("#{node}")), ", ");
        let text = text!("{} gets {votes}", "#0");
        let list = &text.values()[1];
        assert_eq!((text.template(), list.template()), ("{0} gets {1}", "{0}, {1}"));
        assert_eq!(list.values()[2].template(), "#{0}");
        assert_eq!(text.map_values(&|value| value.replace('#', "n")), "n0 gets #1, #2, #3");
    }
}
