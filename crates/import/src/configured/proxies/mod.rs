//! The configurations of proxies. Each reader finds routes, and the `upstream` to which each of them leads.

mod envoy;
mod haproxy;
mod nginx;
mod upstream;

pub(crate) use upstream::container_at;

use super::{File, Source};
use crate::declared::{Backend, Component};
use crate::document::{Ledger, Node};
use crate::names::file_name;
use crate::policy::Balancing;
use crate::{Kind, Refusal};

/// The weight of one route. No file says how many requests take it, so all routes count alike.
const ROUTE: u64 = 1_000_000;

/// The most routes or servers that are read, since anchors and includes could multiply them without end. The ledger reports the rest.
const MAX_ITEMS: usize = 10_000;

const EXTRA_CALL: &str = "requests also wait for the service that it asks: add that call";

/// How many instances a host has, if a file says so.
type Replicas<'r> = &'r dyn Fn(&str) -> Option<u64>;

/// The proxies of some files. Those of nginx and HAProxy may refer to each other, so they are read last.
#[derive(Debug, Default)]
pub(super) struct Proxies {
    envoys: Vec<Component>,
    nginx: nginx::Files,
    haproxy: haproxy::Files,
}

/// The major and the minor version in the tag of an image, as in `haproxy:2.8-alpine`. Some defaults depend on it.
type Version = [u32; 2];

fn version(image: &str) -> Option<Version> {
    let (_, tag) = file_name(image.split('@').next()?).split_once(':')?;
    let mut numbers = tag.split('-').find(|part| part.contains(char::is_numeric))?.trim_start_matches('v').split('.');
    // A tag without a minor version stands for the newest one.
    Some([numbers.next()?.parse().ok()?, numbers.next().map_or(Some(u32::MAX), |minor| minor.parse().ok())?])
}

/// The kind of a text in a proxy's own notation. Its first line must fit, because a manifest may hold such a text further down.
pub(super) fn kind_of_text(text: &str) -> Option<Kind> {
    if !nginx::dumped(text).is_empty() {
        return Some(Kind::Nginx);
    }
    let line = text.lines().map(str::trim).find(|line| !line.is_empty() && !line.starts_with('#'))?;
    let (word, rest) = line.split_once([' ', '\t', '{']).unwrap_or((line, ""));
    if !is_keyword(word) || rest.trim_start().starts_with([':', '=']) {
        return None;
    }
    if haproxy::is_section(word) && !rest.contains(';') {
        return Some(Kind::Haproxy);
    }
    nginx::is_one(text).then_some(Kind::Nginx)
}

pub(super) fn kind_of_yaml(root: &Node) -> Option<Kind> {
    root.at("~static_resources").or(root.at("~dynamic_resources")).map(|_| Kind::Envoy)
}

impl Proxies {
    /// `image` is that of the container that runs the file, or empty.
    pub(super) fn add(
        &mut self,
        file: &File,
        source: &Source,
        image: &str,
        replicas: Replicas,
        ledger: &mut Ledger,
    ) -> Result<(), Refusal> {
        match file.kind {
            Kind::Nginx => self.nginx.add(source, &file.target, ledger)?,
            Kind::Haproxy => self.haproxy.add(source, version(image), ledger)?,
            _ => self.envoys.push(envoy::read(source, version(image), replicas, ledger)?),
        }
        Ok(())
    }

    pub(super) fn finish(self, replicas: Replicas, addresses: Replicas) -> Result<Vec<Component>, Refusal> {
        Ok([self.envoys, self.nginx.proxies(addresses)?, self.haproxy.proxies(replicas)].concat())
    }
}

const BY_CONNECTION: &str = "For TCP it balances connections, and here requests. A caller that keeps one connection, as gRPC does, \
                             really reaches only one server.";

/// A proxy with these routes. One without any is a server of files, or has its routes in a file that is missing.
fn component(product: &str, mut backends: Vec<Backend>, listens: &[&str]) -> Component {
    let mut notes = Vec::from_iter(upstream::leave_out_loops(&mut backends, listens));
    notes.extend(backends.is_empty().then(|| format!("The imported files of {product} pass no request on.")));
    notes.extend(upstream::shared_limits(&backends));
    notes.extend(upstream::unite(&mut backends));
    notes.extend(upstream::overlap(&backends));
    notes.extend(upstream::unchecked(&backends));
    if backends.iter().any(|it| it.is_tcp && it.servers.len() > 1 && it.policy.balancer != Some(Balancing::First)) {
        notes.push(BY_CONNECTION.to_owned());
    }
    Component {
        name: product.to_owned(),
        image: product.to_owned(),
        listens: true,
        is_proxy: !backends.is_empty(),
        backends,
        notes,
        ..Component::default()
    }
}

fn is_keyword(word: &str) -> bool {
    word.starts_with(char::is_lowercase)
        && word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-".contains(&byte))
}

/// The values of a key that may come several times.
fn all<'n>(node: &'n Node, key: &'n str) -> impl Iterator<Item = &'n Node> {
    node.entries().iter().filter(move |(name, _)| &**name == key).map(|(_, value)| &**value)
}
