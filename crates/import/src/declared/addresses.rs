//! Names of services in settings: `DB_HOST=postgres`, `http://orders:8080`, `jdbc:mysql://db/shop`.
//!
//! A word such as `postgres` may also be a user or a database. It is an address if a host stands there: behind `//` or `@`, before a port, or
//! in a setting whose name asks for one.

use super::Component;
use crate::words::{self, has, is};
use faultlab_core::engine::ordered::OrderedSet;

/// Words in the names of settings that hold an address.
const ADDRESSES: &[&str] = &[
    "HOST", "URL", "URI", "ADDR", "SERVER", "ENDPOINT", "BROKER", "NODE", "SEED", "CONNECT", "UPSTREAM", "TARGET",
    "BACKEND", "PEER", "SOURCE", "SVC", "CONTACT",
];

/// Words of settings that name services without calling them.
const OTHERS: &str = "origin origins cors redirect redirects callback callbacks fallback no-proxy noproxy non-proxy advertise advertised listen \
    listener listeners allowed issuer audience wait";

/// The last words of settings that hold no address.
const NAMES: &[&str] = &["USER", "USERNAME", "PASSWORD", "NAME", "DATABASE", "DB", "TOPIC", "QUEUE"];

/// Words of settings for logs, traces, metrics, heartbeats, registries and cached keys. No request waits for these.
const BACKGROUND: &str = "log logs logging logger syslog gelf otel otlp tracing trace traces telemetry jaeger zipkin metrics \
    statsd sentry apm dd heartbeat healthcheck healthchecks healthchecksui liveness readiness eureka zookeeper consul nacos \
    jwk jwks flyway liquibase";

/// The ends of the names of settings whose values only look like addresses.
const NO_HOSTS: &str = "image vhost virtualhost virtual-host scope scopes";

/// The last parts of the paths of health checks.
const HEALTH_PATHS: &str = "health healthz healthcheck hc ready readyz readiness livez liveness ping heartbeat metrics";

/// Schemes behind which a bucket, a folder, a topic or an identity stands, and no host.
const WITHOUT_HOST: &str =
    "s3 s3a s3n gs gcs oss cos az abfs abfss wasb wasbs file classpath spiffe api persistent non-persistent";

/// How many keys above a line of a file are part of its name, and how long each may be.
const MOST_SECTIONS: usize = 8;
const LONGEST_SECTION: usize = 64;

/// Whether the name of a setting says that no request goes to a host in it.
fn is_no_call(name: &str, host: &str) -> bool {
    // An `AUDIT_LOG_SERVICE_URL` is that of one of the project's services.
    has(name, BACKGROUND) && !has(name, "log-service metrics-service")
        || words::ends_with(name, NO_HOSTS)
        || words::states_purpose(name, host, OTHERS)
}

/// Whether a path is that of a health check or of metrics, as `/actuator/health` is.
pub(crate) fn is_path_of_probes(path: &str) -> bool {
    let mut steps = path.trim_end_matches(['/', '.', '*', '$']).rsplit('/');
    let last = steps.next().unwrap_or_default();
    // `/patients/{id}/health` is about a patient.
    let is_parameter = |step: &str| step.starts_with(['{', '<', ':']) || step.parse::<u64>().is_ok();
    let is_of_record = steps.next().is_some_and(is_parameter) && steps.next().is_some_and(|step| !step.is_empty());
    !is_of_record && (is(last, HEALTH_PATHS) || is(last, "live check") && has(path, "health"))
}

/// Whether a setting holds an address for browsers, which a backend only writes into its pages and mails.
pub(super) fn is_link(name: &str) -> bool {
    let is_of_page = has(name, "frontend site ui") && has(name, "url uri");
    is_of_page
        || has(name, "public browser") && !has(name, "key api")
        || name.ends_with("External")
        || name.ends_with("EXTERNAL_URL")
}

/// Whether a setting is a variable of the environment, and neither a command line nor a line of a file.
pub(super) fn is_variable(name: &str) -> bool {
    !name.is_empty() && !name.contains('/')
}

/// Whether a variable may say which store is used, as a user, a password or the name of a database does not.
pub(super) fn may_name_store(name: &str) -> bool {
    let last = name.rsplit('_').next().unwrap_or_default().to_uppercase();
    is_variable(name) && !is_no_call(name, "") && !NAMES.contains(&&*last) && !is(&last, "key secret pass id")
}

/// Whether the name of a variable leaves no doubt that it holds an address.
fn names_address(name: &str) -> bool {
    let name = name.to_uppercase();
    let ends = ["HOST", "URL", "URI", "ADDR", "ADDRESS", "ENDPOINT", "DSN", "SERVERS", "BROKERS", "CONNECTION_STRING"];
    is_variable(&name) && ends.iter().any(|end| name.ends_with(end)) && !name.ends_with("VHOST")
}

/// Whether a variable should hold an address, and has nothing or a placeholder where the host belongs.
pub(super) fn is_unset(name: &str, value: &str) -> bool {
    let behind_scheme = value.split_once("://").map_or(value, |(_, rest)| rest);
    let host = behind_scheme.rsplit('@').next().unwrap_or_default();
    // `:8080` alone is where a program listens.
    let is_missing = host.is_empty()
        || host.starts_with(['$', '{', '<'])
        || value.starts_with("vault:") && value.contains('#')
        || host.starts_with(':') && host != value;
    is_missing && names_address(name) && !is_no_call(name, "") && !is_link(name)
}

/// If a setting is a switch such as `REDIS_ENABLED`, `USE_REDIS` or `/redis/enabled`: how the names of the settings begin that it is
/// about, and whether it is on.
pub(super) fn switch(name: &str, value: &str) -> Option<(String, bool)> {
    let name = name.strip_prefix("FEATURE_").unwrap_or(name);
    let start = |ends: &[&str], starts: &[&str]| {
        let before = ends.iter().find_map(|end| name.strip_suffix(end));
        let before = before.filter(|start| start.len() > 1 && start.ends_with(['_', '/', '.'])).map(str::to_owned);
        before.or_else(|| starts.iter().find_map(|start| Some(format!("{}_", name.strip_prefix(start)?))))
    };
    match start(&["ENABLED", "Enabled", "enabled"], &["ENABLE_", "USE_"]) {
        Some(start) => Some((start, !is(value, "false 0 no off"))),
        None => Some((start(&["DISABLED", "Disabled", "disabled"], &["DISABLE_"])?, !is(value, "true 1 yes on"))),
    }
}

/// Whether a host in a setting is surely that of another machine. Files and commands also have links, which do not count.
pub(super) fn is_remote(name: &str, value: &str, host: &str) -> bool {
    let is_local = host.ends_with("localhost") || host.starts_with("127.") || host == "0.0.0.0";
    let has_port = host.contains('.') && value.contains(&format!("{host}:"));
    let is_host = match is_variable(name) {
        true => names_address(name) || value.contains("://") || has_port,
        false => names_address(name.rsplit('/').next().unwrap_or_default()) && !is_outside(host),
    };
    (is_host || host.split('.').skip(2).any(|label| label == "svc"))
        && host.parse::<u64>().is_err()
        && !is_local
        && !is_link(name)
        && !is(host, "true false")
}

/// Whether a variable of a container has the address of a store or of a server for HTTP, and not its own or that of a peer.
pub(super) fn leads_to_other(name: &str, value: &str, own: &str) -> bool {
    let scheme = value.split_once("://").map_or("", |(scheme, _)| scheme);
    let is_other = |host: &&str| is_remote(name, value, host) && !host.contains(own);
    let is_of_store = [scheme, name].into_iter().any(|text| super::store(text).is_some());
    (names_address(name) || !scheme.is_empty())
        && (is_of_store || scheme.starts_with("http") && !has(name, "backup s3 aws server"))
        && !has(name, "master primary replica replication seed seeds cluster peer peers sentinel controller quorum")
        && (is_unset(name, value) || hosts(name, value).iter().any(is_other))
}

/// Whether the driver of a URL with several servers turns to a later one only if the first fails.
pub(super) fn prefers_first(url: &str) -> bool {
    let scheme = url.split_once("://").map_or("", |(scheme, _)| scheme);
    let is_balanced = url.to_lowercase().replace('_', "").contains("loadbalance") || has(scheme, "replication");
    super::products::has_one_writer(scheme) && !is_balanced
}

/// Whether a host has a full name in a domain that is not that of a cluster or of Docker.
pub(crate) fn is_outside(host: &str) -> bool {
    let domain = host.rsplit_once('.').map_or("", |(_, last)| last);
    is(domain, "com net org io co cloud tech dev internal") && !host.contains(".docker.")
}

/// What the variables of a component speak of without giving its host: `REDIS` of `REDIS_PORT`. With each, whether the
/// variable is only a user or a password.
pub(super) fn without_host(component: &Component) -> Vec<(String, bool)> {
    let mut subjects = Vec::new();
    for (name, value) in &component.settings {
        let Some((subject, last)) = name.rsplit_once('_') else { continue };
        let is_credential = is(last, "user username password");
        if is_credential || last == "PORT" || is_unset(name, value) {
            subjects.push((subject.to_owned(), is_credential));
        }
    }
    let mut open: OrderedSet<String> = subjects.iter().map(|(subject, _)| subject.clone()).collect();
    for (name, value) in component.settings.iter().chain(component.shared.iter().flat_map(|shared| &shared.settings)) {
        let Some((subject, last)) = name.rsplit_once('_').filter(|(subject, _)| open.contains(*subject)) else {
            continue;
        };
        if (asks(last) || names_address(name)) && !value.is_empty() && !is_unset(name, value) {
            open.remove(subject);
        }
    }
    subjects.retain(|(subject, _)| open.contains(subject) && !is_no_call(subject, ""));
    subjects
}

/// The words of a setting that stand where a host does. An empty name is for command lines and the lines of files.
pub(crate) fn hosts<'v>(name: &str, value: &'v str) -> Vec<&'v str> {
    hosts_with_places(name, value).into_iter().map(|(_, host)| host).collect()
}

/// The same, each with its place in the value.
pub(super) fn hosts_with_places<'v>(name: &str, value: &'v str) -> Vec<(usize, &'v str)> {
    let key = name.rsplit('/').next().unwrap_or_default();
    // `firstBrokerLoginFlow: first broker login` is no list of brokers.
    let is_prose =
        value.trim().contains(' ') && !value.trim_end_matches(',').contains([':', ',']) && !may_list_hosts(key);
    let is_list = asks(&key.to_uppercase()) && !value.contains(['/', '=', '@']) && !is_prose;
    let is_part = |letter: char| letter.is_alphanumeric() || matches!(letter, '-' | '_' | '.');
    let mut found = Vec::new();
    let mut previous = "";
    let mut scheme = "";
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
        let is_host = before.ends_with("//")
            || before.ends_with("=tcp:")
            || before.ends_with('@')
            || port
            || word.contains(".svc");
        let is_scheme = after.starts_with("://");
        let is_placeholder = ["$", "${", "$("].iter().any(|start| before.ends_with(start));
        let is_background = || {
            // On a command line, the option before an address says what it is for.
            let is_of_option = previous.starts_with('-') && is_no_call(previous, word);
            is_of_option || is_no_call(name, word) || is_health_check(before, after)
        };
        let is_bucket = before.ends_with("://") && is(scheme, WITHOUT_HOST);
        if (is_host && !is_bucket || is_list || is_told)
            && !is_user
            && !is_scheme
            && !is_placeholder
            && !is_background()
        {
            found.push((at, word));
        }
        *(if is_scheme { &mut scheme } else { &mut previous }) = word;
    }
    found
}

/// If a setting is a command or a list of options: the option that has the host at a place, and the value of that.
pub(super) fn option_of<'v>(at: usize, name: &str, command: &'v str) -> Option<(&'v str, &'v str)> {
    if !name.is_empty() && !command.starts_with('-') && !command.contains(" -") {
        return None;
    }
    let start = command[..at].rfind([' ', '\n']).map_or(0, |space| space + 1);
    let word = command[start..].split([' ', '\n']).next()?;
    let previous =
        command[..start].split_whitespace().next_back().filter(|word| word.starts_with('-') && !word.contains('='));
    let joined = word.split_once('=').filter(|(option, _)| option.starts_with('-') && start + option.len() < at);
    Some(joined.unwrap_or((previous.unwrap_or_default(), word)))
}

/// Whether the texts around a host make it the URL of a health check.
fn is_health_check(before: &str, after: &str) -> bool {
    let path: String = after.chars().take(200).take_while(|letter| !" ,;?\"'".contains(*letter)).collect();
    (before.ends_with("http://") || before.ends_with("https://")) && is_path_of_probes(&path)
}

/// The lines of a file of configuration as settings, named by their paths: `/zipkin/url`. Comments are left out.
pub(crate) fn lines(text: &str) -> impl Iterator<Item = (String, String)> {
    let mut sections: Vec<(usize, &str)> = Vec::new();
    without_comments(text).filter(|line| !line.trim().is_empty()).map(move |line| {
        let table = table_of(line.trim());
        // A table of TOML holds the lines up to the next one, however they are indented.
        let indent = if table.is_some() { 0 } else { 1 + line.len() - line.trim_start().len() };
        let line = line.trim();
        // The items of a list may stand right below its key.
        let item = line.strip_prefix("- ").filter(|item| !item.contains([' ', '=']) && !item.ends_with(':'));
        sections.retain(|(outer, _)| *outer < indent + usize::from(item.is_some()));
        let path: String = sections.iter().flat_map(|(_, key)| ["/", key]).collect();
        if let Some(item) = item.filter(|_| !path.is_empty()) {
            return (path, item.to_owned());
        }
        if sections.len() < MOST_SECTIONS && line.len() <= LONGEST_SECTION {
            sections.extend(table.or_else(|| opened_key(line)).map(|key| (indent, key)));
        }
        // With a space in it, what stands before the sign is no name.
        let mut splits = ["=", ": "].into_iter().filter_map(|sign| line.split_once(sign));
        let (name, value) = splits.find(|(name, _)| !name.trim().contains(' ')).unwrap_or(("", line));
        (format!("{path}/{}", name.trim().trim_matches('"')), value.to_owned())
    })
}

/// The name in a line such as `[metrics]`.
fn table_of(line: &str) -> Option<&str> {
    let name = line.strip_prefix('[')?.strip_suffix(']')?.trim_matches(['[', ']']);
    name.chars().all(|letter| letter.is_alphanumeric() || "._-".contains(letter)).then_some(name)
}

/// The key of a line whose value follows in the next ones: `cors:`, `"cors": {` or `origins = [`.
fn opened_key(line: &str) -> Option<&str> {
    let before_bracket = line.strip_suffix(['{', '[']).and_then(|rest| rest.trim_end().strip_suffix([':', '=']));
    Some(before_bracket.or(line.strip_suffix(':'))?.trim().trim_matches('"'))
}

/// The lines of a text in any of the usual notations. A sign begins a comment only where no URL or wildcard has it.
fn without_comments(text: &str) -> impl Iterator<Item = &str> {
    // A route such as `/*` begins no comment, and the file then has no end of one.
    let blocks = Vec::from_iter([("<!--", "-->"), ("/*", " */")].into_iter().filter(|(_, end)| text.contains(end)));
    let mut awaited = None;
    text.lines().filter_map(move |mut line| {
        let opened = blocks.iter().find(|(start, _)| line.trim_start().starts_with(start));
        awaited = awaited.or(opened.map(|(_, end)| end.trim()));
        if let Some(end) = awaited {
            line = line.split_once(end)?.1;
            awaited = None;
        }
        let end = [" #", "\t#", " // ", "<!--"].iter().filter_map(|sign| line.find(sign)).min();
        let is_comment = ["#", ";", "//"].iter().any(|sign| line.trim_start().starts_with(sign));
        (!is_comment).then(|| &line[..end.unwrap_or(line.len())])
    })
}

/// Whether the last word of a name says that its value may list hosts between spaces.
fn may_list_hosts(name: &str) -> bool {
    let name = name.to_uppercase();
    let singular = name.strip_suffix('S').unwrap_or(&name);
    ADDRESSES.iter().chain(&["ADDRESSE", "LIST", "HOSTNAME", "POOL"]).any(|word| singular.ends_with(word))
}

/// Whether the name of a setting asks for an address.
fn asks(name: &str) -> bool {
    let last = name.rsplit(['_', '-', '.']).next().unwrap_or_default();
    let is_host_name = name.ends_with("HOST_NAME");
    let has_word =
        ADDRESSES.iter().any(|word| name.contains(word)) || is(last, "service application api ip dns gateway");
    has_word && (is_host_name || !NAMES.contains(&last))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_hold_no_addresses() {
        let text =
            "a: http://a/#x # http://b\n;b=http://b\n// http://b\n<!-- x\nhttp://b -->\n/*\n * http://b\n */\nc=//c";
        assert_eq!(Vec::from_iter(lines(text).map(|(_, value)| value)), ["http://a/#x", "//c"]);
    }

    #[test]
    fn an_item_has_the_key_of_its_list() {
        let (name, value) = lines("search:\n  hosts:\n  - one").last().unwrap();
        assert_eq!(hosts(&name, &value), ["one"]);
    }

    #[test]
    fn json_and_toml_have_sections_too() {
        let json = "{\n \"Cors\": {\n  \"Urls\": [\n   \"http://a\"\n  ]\n },\n \"Url\": \"http://b\"\n}";
        let toml = "origins = [\n  'http://a',\n]\n[metrics]\nurl = 'http://a'\n[orders]\nurl = 'http://b'";
        for text in [json, toml] {
            let called = lines(text)
                .flat_map(|(name, value)| Vec::from_iter(hosts(&name, &value).into_iter().map(String::from)));
            assert_eq!(Vec::from_iter(called), ["b"], "{text}");
        }
    }

    #[test]
    fn a_word_is_a_host_only_where_a_host_stands() {
        assert_eq!(hosts("DSN", "postgres://shop:1234@db:5432/orders"), ["db"]);
        assert_eq!(hosts("CONNECTION", "Host=db;Username=postgres"), ["db"]);
        assert_eq!(hosts("REDIS_HOST", "cache"), ["cache"]);
        assert_eq!(hosts("KAFKA_BROKERS", "one two"), ["one", "two"]);
        assert_eq!(hosts("BACKEND_HOST_LIST", "one two"), ["one", "two"]);
        for (name, value) in [
            ("DB_USER", "postgres"),
            ("/firstBrokerFlow", "first broker"),
            ("CORS_URL", "http://web"),
            ("CORSORIGINS", "http://web"),
            ("OAUTH_REDIRECTURIS", "http://web"),
            ("WORKER_IMAGE", "billing:12"),
            ("UPLOADS", "s3://media/uploads"),
            ("RABBITMQ_VHOST", "orders"),
            ("SPRING_RABBITMQ_VIRTUAL_HOST", "orders"),
            ("TOPIC", "persistent://orders/prod/created"),
            ("JWT_AUDIENCE", "http://billing"),
            ("ZIPKINURL", "http://spans"),
            ("OTEL_ENDPOINT", "http://jaeger:4317"),
        ] {
            assert!(hosts(name, value).is_empty(), "{name}");
        }
    }
}
