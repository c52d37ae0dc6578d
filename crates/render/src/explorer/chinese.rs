//! A page in the reader's language: the catalogue that `page/text/gettext.js` translates with.
//!
//! The site has its catalogues as files. A page that is one file carries only the entries that its run needs.

use crate::text::{Dictionary, Entry};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The page of a run in Chinese. `files` are the gettext files by their paths, and `summary` is what the page shows.
pub fn in_chinese(page: &str, files: &[(&str, &str)], group: &str, about: &str, summary: &Value) -> String {
    let mut shown = vec![about];
    strings(summary, &mut shown);
    shown.sort_unstable();
    shown.dedup();
    let dictionary = Dictionary::read(files.iter().map(|(_, text)| *text));
    let mut texts = BTreeMap::new();
    for text in &shown {
        // The site has a claim as a sentence.
        let claim = || Some(dictionary.get(&format!("{text}."))?.trim_end_matches('。'));
        if let Some(chinese) = dictionary.get(text).or_else(claim) {
            texts.insert(Vec::from_iter(text.split_whitespace()).join(" "), chinese.to_owned());
        }
    }
    let shown = shown.join("\n");
    let mut forms: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for (path, text) in files {
        for Entry { context, english, translation } in Entry::all(text) {
            let (topic, rank) = match context.as_str() {
                "script" => {
                    texts.insert(english, translation);
                    continue;
                }
                // Their order is that of the file, and the page makes some of their sentences itself.
                _ if path.ends_with("sentences.po") => (context, (true, false, Reverse(0))),
                _ if !may_fit(&english, &shown) => continue,
                "narration" => {
                    let is_foreign = !path.ends_with(&format!("/{group}.po"));
                    let pattern = summary["pattern"].as_str().unwrap_or_default();
                    (format!("narration of {pattern}"), (false, is_foreign, Reverse(english.len())))
                }
                "" if path.contains("violations/") => ("violations".into(), (false, false, Reverse(english.len()))),
                "" => continue,
                _ => (context, (false, false, Reverse(english.len()))),
            };
            forms.entry(topic).or_default().push((rank, [english, translation].map(|text| text.replace('\\', ""))));
        }
    }
    let ordered = |(topic, mut forms): (String, Vec<(_, [String; 2])>)| {
        forms.sort_by_key(|(rank, _)| *rank);
        (topic, Vec::from_iter(forms.into_iter().map(|(_, form)| form)))
    };
    let forms = BTreeMap::from_iter(forms.into_iter().map(ordered));
    let script =
        format!("translations = new Map({});\nsentenceForms = [{}];\n", json!(Vec::from_iter(texts)), json!(forms));
    // No text can end the script.
    let script = format!("<script nonce=\"explorer\">\n{}</script>\n</head>", script.replace('<', "\\u003c"));
    page.replacen("<html lang=\"en\">", "<html lang=\"zh-CN\">", 1).replacen("</head>", &script, 1)
}

/// Whether a text has all the words of a form.
fn may_fit(form: &str, text: &str) -> bool {
    let is_placeholder = |piece: &str| piece.bytes().all(|letter| letter.is_ascii_digit());
    form.replace('\\', "").split(['{', '}']).all(|piece| is_placeholder(piece) || text.contains(piece))
}

fn strings<'v>(value: &'v Value, found: &mut Vec<&'v str>) {
    match value {
        Value::String(text) => found.push(text),
        Value::Array(values) => values.iter().for_each(|value| strings(value, found)),
        Value::Object(fields) => fields.values().for_each(|value| strings(value, found)),
        _ => {}
    }
}
