//! Names of services in settings: `DB_HOST=postgres`, `http://orders:8080`, `jdbc:mysql://db/shop`.
//!
//! A word such as `postgres` may also be a user or a database. It is an address if a host stands there: behind `//` or `@`, before a port, or
//! alone in a setting whose name asks for one.

/// Words in the names of settings that hold an address.
const ADDRESSES: &[&str] = &[
    "HOST", "URL", "URI", "ADDR", "SERVER", "ENDPOINT", "BROKER", "NODE", "SEED", "CONNECT", "UPSTREAM", "TARGET",
    "BACKEND", "PEER",
];

/// Settings that name services without calling them.
const OTHERS: &[&str] = &["ORIGIN", "CORS", "REDIRECT", "CALLBACK", "NO_PROXY", "SERVICE_NAME", "APP_NAME", "USER"];

/// The words of a setting that stand where a host does. An empty name is for command lines.
pub(super) fn hosts<'v>(name: &str, value: &'v str) -> Vec<&'v str> {
    let name = name.to_uppercase();
    if OTHERS.iter().any(|word| name.contains(word)) {
        return Vec::new();
    }
    let asks = ADDRESSES.iter().any(|word| name.contains(word));
    let is_part = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_' | '.');
    let mut found = Vec::new();
    for word in value.split(|letter| !is_part(letter)).filter(|word| !word.is_empty()) {
        let at = word.as_ptr() as usize - value.as_ptr() as usize;
        let (before, after) = (&value[..at], &value[at + word.len()..]);
        let port = after.strip_prefix(':').is_some_and(|rest| rest.starts_with(|letter: char| letter.is_ascii_digit()));
        let listed = asks && before.trim_end().trim_end_matches(',').len() + after.trim().len() == 0;
        if before.ends_with("//") || before.ends_with('@') || port || listed {
            found.push(word);
        }
    }
    found
}
