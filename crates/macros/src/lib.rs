//! The part of `faultlab_core::text!` that a declarative macro cannot do: it finds the variables that a format string names.
//!
//! Every other crate waits for this one, so it has no dependencies.

use proc_macro::{Delimiter, Group, Ident, Literal, TokenStream, TokenTree};

/// Turns `MACRO "{node} has {:?}" (state)` into `MACRO!(@split "{0} has {1}" (node) ((state) "{:?}"))`. `MACRO` is a path in brackets.
#[proc_macro]
pub fn split_format(input: TokenStream) -> TokenStream {
    let mut tokens = input.into_iter();
    let (Some(TokenTree::Group(callback)), Some(format)) = (tokens.next(), tokens.next()) else {
        panic!("expected a macro and a format string");
    };
    // A literal that another macro hands on arrives in an invisible group.
    let format = match format {
        TokenTree::Group(group) => group.stream().into_iter().next().expect("it has a literal"),
        literal => literal,
    };
    let (template, placeholders) = numbered(&format.to_string());
    let mut output: TokenStream = format!("@split {template}").parse().expect("only the placeholders have changed");
    for placeholder in placeholders {
        let (name, style) = placeholder.split_at(placeholder.find(':').unwrap_or(placeholder.len()));
        let value = match name {
            "" => tokens.next().expect("each `{}` needs an argument"),
            // The span decides in which scope the compiler looks for the name.
            _ => Ident::new(name, format.span()).into(),
        };
        let style = (!style.is_empty()).then(|| Literal::string(&format!("{{{style}}}")).into());
        output.extend([parenthesised([value].into_iter().chain(style))]);
    }
    assert!(tokens.next().is_none(), "each argument needs a `{{}}`");
    let bang: TokenStream = "!".parse().expect("this is a token");
    callback.stream().into_iter().chain(bang).chain([parenthesised(output)]).collect()
}

fn parenthesised(tokens: impl IntoIterator<Item = TokenTree>) -> TokenTree {
    Group::new(Delimiter::Parenthesis, tokens.into_iter().collect()).into()
}

/// The source of a format string with `{0}`, `{1}` and so on as its placeholders, and what stood between their braces.
fn numbered(source: &str) -> (String, Vec<String>) {
    let mut template = String::new();
    let mut placeholders = Vec::new();
    let mut characters = source.chars().peekable();
    while let Some(character) = characters.next() {
        template.push(character);
        let is_doubled = matches!(character, '{' | '}') && characters.next_if_eq(&character).is_some();
        if character == '{' && !is_doubled && !template.ends_with("\\u{") {
            template += &format!("{}}}", placeholders.len());
            placeholders.push(characters.by_ref().take_while(|it| *it != '}').collect());
        }
    }
    (template, placeholders)
}
