//! Names that people chose, compared word by word: `temporal` is not Tempo, and `/livestream` is no probe.
//!
//! A list of words is a text with spaces between them. A phrase has hyphens, as `no-proxy` does.

/// Last words of names that say nothing about what a service does.
pub(crate) const SUFFIXES: &str = "service svc srv server microservice container deployment depl deploy";

/// The ends of the names of workloads that are versions of one service.
pub(crate) const VERSIONS: &str = "blue green stable canary old v1 v2 v3";

/// What names run together with the word before it, as `REDIRECTURI` and `CORSORIGINS` do.
const JOINED: [&str; 9] = ["", "url", "urls", "uri", "uris", "host", "hosts", "origin", "origins"];

/// The words of a name between hyphens, and with one at each end: `My_app2` is `-my-app2-`.
fn words(name: &str) -> String {
    format!("-{}-", name.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "-"))
}

/// The same, with a new word at each capital that follows a small letter: `redirectUri` is `-redirect-uri-`.
fn words_of_camel_case(name: &str) -> String {
    let mut spaced = String::with_capacity(name.len());
    for letter in name.chars() {
        if letter.is_uppercase() && spaced.ends_with(char::is_lowercase) {
            spaced.push(' ');
        }
        spaced.push(letter);
    }
    words(&spaced)
}

/// Those of these words or phrases that a name has. A number may follow each, as in `redis1`, or one of [`JOINED`].
pub(crate) fn found<'p>(name: &str, phrases: &'p str) -> impl Iterator<Item = &'p str> + use<'p> {
    // A capital may also stand within a word, as in `RabbitMQ`.
    let mut name_in_words = words(name);
    if name.contains(char::is_uppercase) && name.contains(char::is_lowercase) {
        name_in_words += &words_of_camel_case(name);
    }
    let starts = Vec::from_iter(name_in_words.match_indices('-').map(|(at, _)| at + 1));
    phrases.split_ascii_whitespace().filter(move |phrase| {
        starts.iter().filter_map(|start| name_in_words[*start..].strip_prefix(phrase)).any(|rest| {
            let rest = rest.trim_start_matches(|letter: char| letter.is_ascii_digit());
            rest.split_once('-').is_some_and(|(end, _)| JOINED.contains(&end))
        })
    })
}

/// Whether a name has one of these words or phrases.
pub(crate) fn has(name: &str, phrases: &str) -> bool {
    found(name, phrases).next().is_some()
}

/// Whether the name of a setting has one of these words, and does not mean a service by it. `CALLBACK_URL=http://shop` says
/// what the address is for. `CALLBACK_URL=http://callback` and `CALLBACK_SERVICE_URL` name a service.
pub(crate) fn states_purpose(setting: &str, host: &str, purposes: &str) -> bool {
    found(setting, purposes).any(|word| !has(host, word) && !has(setting, &format!("{word}-service")))
}

/// What all spellings of a name have in common.
pub(crate) fn relaxed(name: &str) -> String {
    name.chars().filter(|character| character.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Whether a name is one of these, and nothing more.
pub(crate) fn is(name: &str, names: &str) -> bool {
    let name = words(name);
    names.split_ascii_whitespace().any(|known| name.trim_matches('-') == known)
}

/// Whether a name ends in one of these, perhaps followed by one of [`SUFFIXES`].
pub(crate) fn ends_with(name: &str, phrases: &str) -> bool {
    let name = words(name);
    let name = name.trim_end_matches('-');
    let ends = |name: &str| {
        phrases.split_ascii_whitespace().filter_map(|end| name.strip_suffix(end)).any(|rest| rest.ends_with('-'))
    };
    ends(name) || name.rsplit_once('-').is_some_and(|(rest, last)| is(last, SUFFIXES) && ends(rest))
}

/// Whether the last word of a name is one of these.
pub(crate) fn last_is(name: &str, names: &str) -> bool {
    is(name.rsplit(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default(), names)
}

/// A name without these words, and without what separates words.
pub(crate) fn without(name: &str, is_dropped: impl Fn(&str) -> bool) -> String {
    words(name).split('-').filter(|word| !word.is_empty() && !is_dropped(word)).collect()
}
