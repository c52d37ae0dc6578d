//! Names of services in settings: `DB_HOST=postgres`, `http://orders:8080`, `jdbc:mysql://db/shop`.
//!
//! A word such as `postgres` may also be a user or a database. It is an address if a host stands there: behind `//` or `@`, before a port, or
//! in a setting whose name asks for one.

/// Words in the names of settings that hold an address.
const ADDRESSES: &[&str] = &[
    "HOST", "URL", "URI", "ADDR", "SERVER", "ENDPOINT", "BROKER", "NODE", "SEED", "CONNECT", "UPSTREAM", "TARGET",
    "BACKEND", "PEER", "SOURCE", "SVC", "CONTACT",
];

/// Settings that name services without calling them.
const OTHERS: &[&str] = &["ORIGIN", "CORS", "REDIRECT", "CALLBACK", "NO_PROXY", "ADVERTISE", "LISTEN", "ALLOWED"];

/// The last words of settings that hold no address.
const NAMES: &[&str] = &["USER", "USERNAME", "PASSWORD", "NAME", "DATABASE", "DB", "TOPIC", "QUEUE"];

/// Words of settings for logs, traces and metrics. No request waits for these.
const TELEMETRY: &[&str] = &[
    "LOG",
    "LOGS",
    "LOGGING",
    "LOGGER",
    "SYSLOG",
    "GELF",
    "OTEL",
    "OTLP",
    "TRACING",
    "TRACE",
    "TRACES",
    "TELEMETRY",
    "JAEGER",
    "ZIPKIN",
    "METRICS",
    "STATSD",
    "SENTRY",
    "APM",
];

/// The words of a setting that stand where a host does. An empty name is for command lines and the lines of files.
pub(super) fn hosts<'v>(name: &str, value: &'v str) -> Vec<&'v str> {
    let name = name.to_uppercase();
    let words: Vec<&str> = name.split(['_', '-', '.']).collect();
    if OTHERS.iter().any(|word| name.contains(word)) || words.iter().any(|word| TELEMETRY.contains(word)) {
        return Vec::new();
    }
    let is_list = asks(&name) && !value.contains(['/', '=', '@']);
    let is_part = |letter: char| letter.is_alphanumeric() || matches!(letter, '-' | '_' | '.');
    let mut found = Vec::new();
    let mut previous = "";
    for word in value.split(|letter| !is_part(letter)).filter(|word| !word.is_empty()) {
        let at = word.as_ptr() as usize - value.as_ptr() as usize;
        let before = &value[..at];
        let after = &value[at + word.len()..];
        // In `postgres://shop:1234@db` the first word is a user.
        let authority = after.chars().take(200).take_while(|letter| !matches!(letter, '/' | ' ' | ',' | ';'));
        let is_user = authority.into_iter().any(|letter| letter == '@');
        let port = after.strip_prefix(':').is_some_and(|rest| rest.starts_with(|letter: char| letter.is_ascii_digit()));
        // As in `Host=db;`, `--host db` and `address: db`.
        let is_told =
            before.ends_with(['=', ' ', '"', '\'']) && !after.starts_with('=') && asks(&previous.to_uppercase());
        let is_host = before.ends_with("//") || before.ends_with('@') || port || word.contains(".svc");
        if (is_host || is_list || is_told) && !is_user && !after.starts_with("://") {
            found.push(word);
        }
        previous = word;
    }
    found
}

/// The lines of a file of configuration as settings. Comments are left out.
pub(crate) fn lines(text: &str) -> impl Iterator<Item = (String, String)> {
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.map(|line| {
        let (name, value) = line.split_once('=').or_else(|| line.split_once(": ")).unwrap_or(("", line));
        // With a space in it, what stands before the sign is no name.
        if name.trim().contains(' ') {
            (String::new(), line.to_owned())
        } else {
            (name.trim().to_owned(), value.to_owned())
        }
    })
}

/// Whether the name of a setting asks for an address.
fn asks(name: &str) -> bool {
    let last = name.rsplit(['_', '-', '.']).next().unwrap_or_default();
    let is_host_name = name.ends_with("HOST_NAME");
    let has_word = ADDRESSES.iter().any(|word| name.contains(word)) || last == "SERVICE";
    has_word && (is_host_name || !NAMES.contains(&last))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_a_host_only_where_a_host_stands() {
        assert_eq!(hosts("DSN", "postgres://shop:1234@db:5432/orders"), ["db"]);
        assert_eq!(hosts("CONNECTION", "Host=db;Username=postgres"), ["db"]);
        assert_eq!(hosts("REDIS_HOST", "cache"), ["cache"]);
        for (name, value) in
            [("DB_USER", "postgres"), ("CORS_URL", "http://web"), ("OTEL_ENDPOINT", "http://jaeger:4317")]
        {
            assert!(hosts(name, value).is_empty(), "{name}");
        }
    }
}
