//! Names that a scenario may have, as near as possible to those of the file.

use super::graph::Graph;
use faultlab_core::engine::ordered::OrderedSet;

/// A name of letters, digits, `-` and `_`. Whatever else there is becomes one `-`; a name without any letter becomes `other`.
pub(super) fn valid(name: &str, other: &str) -> String {
    let mut out = String::with_capacity(name.len());
    for letter in name.chars() {
        match letter {
            'a'..='z' | 'A'..='Z' | '0'..='9' | '_' => out.push(letter),
            _ if out.is_empty() || out.ends_with('-') => {}
            _ => out.push('-'),
        }
    }
    let out = out.trim_matches(['-', '_']);
    let end = out.char_indices().nth(LONGEST).map_or(out.len(), |(at, _)| at);
    match out[..end].trim_end_matches(['-', '_']) {
        "" => other.to_owned(),
        valid => valid.to_owned(),
    }
}

const LONGEST: usize = 60;

/// A key, or a dotted path of keys, for a note. The keys of a map may be data, such as e-mail addresses or URLs.
pub(super) fn of_keys(keys: &str) -> &str {
    // Envoy has a key `@type`.
    if keys.trim_start_matches('@').chars().all(|it| it.is_alphanumeric() || "-_./[]<>".contains(it)) {
        keys
    } else {
        "*"
    }
}

/// Names that collide get a letter at their end: numbers mean instances.
pub(super) fn distinct(names: impl Iterator<Item = String>) -> Vec<String> {
    let mut taken = OrderedSet::new();
    let one = |name: String| {
        let others = (0_u32..).map(|number| format!("{name}-{}", letters(number)));
        let free = std::iter::once(name.clone()).chain(others).find(|name| !taken.contains(&name.to_lowercase()));
        let free = free.expect("there is always another name");
        taken.insert(free.to_lowercase());
        free
    };
    names.map(one).collect()
}

/// Instances are nodes with names such as `kafka-1`, and the client is `c1`. Services with such names lose the hyphen or get a letter more.
pub(super) fn keep_from_nodes(graph: &mut Graph) {
    let several = graph.services.iter().filter(|service| service.instances.unwrap_or(1) > 1);
    let several: OrderedSet<String> = several.map(|service| service.name.clone()).collect();
    let free = |name: &str| match name.rsplit_once('-') {
        Some((base, number)) if several.contains(base) && number.parse::<u64>().is_ok() => format!("{base}{number}"),
        _ if name == "c1" => "c1-b".to_owned(),
        _ => name.to_owned(),
    };
    let names = distinct(graph.services.iter().map(|service| free(&service.name)));
    for (service, name) in graph.services.iter_mut().zip(names) {
        service.name = name;
        if !service.known_as.is_ascii() {
            service
                .notes
                .insert(0, format!("This is {}. Names in a scenario have only Latin letters.", service.known_as));
        }
    }
}

/// `b` to `z`, then `bb`, `bc` and so on.
fn letters(number: u32) -> String {
    let last = char::from(b'b' + (number % 25) as u8);
    if number < 25 { last.to_string() } else { letters(number / 25 - 1) + &last.to_string() }
}

/// The last part of a path, on any system.
pub(super) fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or_default()
}

/// The folder of a file, with its last separator.
pub(super) fn folder_of(path: &str) -> &str {
    &path[..path.len() - file_name(path).len()]
}

/// Names of environments. A reader most likely asks about the first.
const ENVIRONMENTS: &str = "prod production prd live pro docker stage staging stg preprod pre uat qa sit \
    sandbox testing test dev develop development local";

/// The place of the last name for production.
pub(super) const PRODUCTION: usize = 4;

/// A path without the names of environments, and the place of the last of these in their list. They are whole folders, or with
/// `by_words` any word of the path.
pub(super) fn without_environment(path: &str, by_words: bool) -> (Vec<&str>, Option<usize>) {
    let rank = |word: &str| ENVIRONMENTS.split_whitespace().position(|known| known.eq_ignore_ascii_case(word));
    let words = path.split(|letter| matches!(letter, '/' | '\\') || by_words && matches!(letter, '.' | '-' | '_'));
    let words = words.filter(|word| !matches!(*word, "" | "."));
    (words.clone().filter(|word| rank(word).is_none()).collect(), words.filter_map(rank).next_back())
}
