//! Addresses in the files of frameworks. These are often written for one machine, on which only ports tell servers apart.

use crate::declared::Backend;
use crate::policy::CallSettings;
use std::net::Ipv4Addr;
use std::rc::Rc;

pub(super) const UNKNOWN_HOST: &str = "its variable was not substituted, so its server is a guess";

/// The ports that stores have unless one machine runs several of a kind.
const USUAL_PORTS: [(&str, u16); 11] = [
    ("mssql", 1433),
    ("oracle", 1521),
    ("mysql", 3306),
    ("mariadb", 3306),
    ("postgres", 5432),
    ("rabbitmq", 5672),
    ("redis", 6379),
    ("minio", 9000),
    ("kafka", 9092),
    ("elasticsearch", 9200),
    ("mongodb", 27017),
];

/// The first server in `db:5432`, `mongodb://user:secret@a,b/shop` or `user:secret@tcp(db:3306)/shop`.
#[derive(Clone, Copy)]
pub(crate) struct Address<'t> {
    pub(crate) host: &'t str,
    pub(crate) port: Option<u16>,
}

impl<'t> Address<'t> {
    pub(crate) fn of(text: &'t str) -> Self {
        let rest = text.rsplit_once("@tcp(").map_or_else(|| without_user(text), |(_, rest)| rest);
        let server = rest.trim_start_matches('/').split(['/', ',', ')', ';', '?', ' ']).next().unwrap_or_default();
        let mut parts = server.rsplit(']').next().unwrap_or_default().split(':');
        Self { host: parts.next().unwrap_or_default(), port: parts.next().and_then(|port| port.parse().ok()) }
    }

    /// Whether the host says which service this is.
    pub(crate) fn is_named(self) -> bool {
        let is_machine =
            matches!(self.host, "" | "localhost" | "host.docker.internal") || !self.host.contains(char::is_alphabetic);
        !is_machine && self.host.chars().all(|character| character.is_alphanumeric() || "-_.".contains(character))
    }

    /// Whether it is the number of another machine.
    pub(super) fn is_remote_number(self) -> bool {
        self.host.parse::<Ipv4Addr>().is_ok_and(|number| !number.is_loopback() && !number.is_unspecified())
    }

    /// What tells it from others that get the same name.
    fn servers(self) -> Rc<[String]> {
        self.is_remote_number().then(|| self.host.to_owned()).into_iter().collect()
    }

    pub(super) fn is_variable(self) -> bool {
        self.host.contains(['$', '{'])
    }

    /// The service here. It gets `name` if neither its host nor its port tells which one it is.
    pub(super) fn service(self, name: &str) -> Backend {
        let name = if self.is_named() { self.host } else { name };
        // On another machine, the usual port may be that of any program.
        let tells = |port: &u16| !(self.is_named() || self.is_remote_number() && matches!(port, 80 | 8080));
        let host = self.port.filter(tells).map_or_else(|| name.to_owned(), port_alias);
        Backend { host, port: self.port, name: name.to_owned(), servers: self.servers(), ..Backend::default() }
    }

    /// The store here. Without a host name it has that of its product.
    pub(crate) fn store(self, product: &str, policy: CallSettings) -> Backend {
        let name = match self.port {
            _ if self.is_named() => self.host.to_owned(),
            Some(port) if USUAL_PORTS.iter().all(|(_, usual)| *usual != port) => format!("{product}-{port}"),
            _ => product.to_owned(),
        };
        let usual = USUAL_PORTS.iter().find(|(known, _)| known.starts_with(product)).map(|(_, port)| *port);
        Backend {
            host: name.clone(),
            port: self.port.or(usual),
            name,
            image: product.to_owned(),
            servers: self.servers(),
            policy,
            ..Backend::default()
        }
    }
}

/// What follows the scheme and the user. No part of a password may be taken for a host, and one among the options may have an `@` too.
fn without_user(url: &str) -> &str {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest).trim();
    // A list of URLs goes on with another scheme. A comma in a password has an `@` after it.
    let next = rest.split_once("://").and_then(|(before, _)| before.rsplit_once(','));
    let rest = next.filter(|(_, scheme)| !scheme.contains('@')).map_or(rest, |(first, _)| first);
    let options = rest.find(['?', ';']).and_then(|start| Some(start + rest[start..].find('=')?));
    let (before, options) = rest.split_at(options.unwrap_or(rest.len()));
    let lacks_port = before.split_once(':').is_some_and(|(_, port)| port.starts_with(char::is_alphabetic));
    match before.rfind('@') {
        Some(at) => &rest[at + 1..],
        // In `user:pass?a=b@db`, what looks like options is the rest of the password.
        None if lacks_port && options.contains('@') => "",
        None => rest,
    }
}

/// The alias of what listens on a port.
pub(crate) fn port_alias(port: u16) -> String {
    format!("port#{port}")
}
