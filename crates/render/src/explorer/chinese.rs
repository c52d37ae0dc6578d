//! A page in the reader's language: the catalogue that `page/text/gettext.js` translates with.
//!
//! The site has its catalogues as files. A page that is one file carries only the entries that its run needs.

use crate::text::{Dictionary, Entry};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The page of a run in Chinese. `files` are the gettext files by their paths, and `summary` is what the page shows.
pub fn in_chinese(page: &str, files: &[(&str, &str)], about: &str, summary: &Value) -> String {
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
    let pattern = summary["pattern"].as_str().unwrap_or_default();
    let shown = BTreeSet::from_iter(shown.iter().map(|text| text.trim()));
    for (path, text) in files {
        for Entry { context, english, translation } in Entry::all(text) {
            if context == "script" {
                texts.insert(english, translation);
                continue;
            }
            let [english, translation] = [english.trim(), &translation].map(|text| text.replace('\\', ""));
            let topic = match context.as_str() {
                // The page makes some of these sentences itself.
                _ if path.ends_with("sentences.po") => context,
                _ if !shown.contains(english.as_str()) => continue,
                "narration" => format!("narration of {pattern}"),
                "" if path.contains("violations/") => "violations".into(),
                "" => continue,
                _ => context,
            };
            texts.insert(format!("{topic}\u{4}{english}"), translation);
        }
    }
    let script = format!("translations = new Map({});\n", json!(Vec::from_iter(texts)));
    // No text can end the script.
    let script = format!("<script nonce=\"explorer\">\n{}</script>\n</head>", script.replace('<', "\\u003c"));
    page.replacen("<html lang=\"en\">", "<html lang=\"zh-CN\">", 1).replacen("</head>", &script, 1)
}

fn strings<'v>(value: &'v Value, found: &mut Vec<&'v str>) {
    match value {
        Value::String(text) => found.push(text),
        Value::Array(values) => values.iter().for_each(|value| strings(value, found)),
        Value::Object(fields) => fields.values().for_each(|value| strings(value, found)),
        _ => {}
    }
}
