//! Which addresses each component has, after its settings have replaced each other.

use crate::declared::addresses::{hosts_with_places, is_variable, option_of};
use crate::declared::directory::Directory;
use crate::declared::{Component, SharedSettings, alias_on_machine, products};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::borrow::Cow;
use std::ops::Range;
use std::rc::Rc;

/// A host in a setting.
pub(super) struct Address<'i> {
    pub(super) name: &'i str,
    /// Its option in a command, or else the same as `name`.
    pub(super) key: &'i str,
    /// In a command, only the word in which it stands.
    pub(super) value: &'i str,
    /// For a store that runs elsewhere, this is its [`store_alias`](Self::store_alias).
    pub(super) host: Cow<'i, str>,
    /// That of its holders, if they are in a cluster.
    pub(super) namespace: &'i str,
    /// The first component that has this host.
    pub(super) target: Option<usize>,
    /// The name of the shared settings in which it stands.
    pub(super) source: Option<&'i str>,
    /// The components that have it, in ascending order.
    pub(super) holders: Vec<usize>,
}

impl<'i> Address<'i> {
    /// What a note calls its setting. A line of a file or a word of a command may have no name.
    pub(super) fn shown(&self) -> &'i str {
        let is_plain =
            |key: &&str| key.len() > 1 && key.chars().all(|it| it.is_ascii_alphanumeric() || "-_./".contains(it));
        [self.key, self.name].into_iter().find(is_plain).unwrap_or("an address")
    }

    /// The product of the store that it leads to, and a name for that. One host may have a database and a cache.
    pub(super) fn store_alias(&self) -> Option<(&'static str, String)> {
        let scheme = self.value.split_once("://").map_or("", |(scheme, _)| scheme);
        let product = [scheme, &self.host, self.key].into_iter().find_map(products::store)?;
        let host = match self.host.split_once(".svc") {
            Some((short, _)) => short.to_owned(),
            None if self.host.contains('.') => self.host.to_string(),
            None => format!("{}.{}", self.host, self.namespace),
        };
        Some((product, format!("{host}#{:?}", products::role(product, product))))
    }
}

/// All addresses. A setting that many components have is parsed and stored once.
pub(super) struct Addresses<'i> {
    pub(super) all: Vec<Address<'i>>,
    /// For each component, the indexes of those that it has.
    pub(super) held: Vec<Vec<usize>>,
}

impl<'i> Addresses<'i> {
    pub(super) fn of(components: &'i [Component], directory: &Directory) -> Self {
        let mut addresses = Self { all: Vec::new(), held: Vec::new() };
        let mut own: OrderedMap<_, Range<usize>> = OrderedMap::new();
        let mut shared: OrderedMap<*const SharedSettings, (Range<usize>, OrderedSet<&str>)> = OrderedMap::new();
        for (place, component) in components.iter().enumerate() {
            let find = |host: &str| directory.find(host, &component.namespace).first().copied();
            let mut held = Vec::new();
            for setting in &component.settings {
                let parse = || addresses.add(std::slice::from_ref(setting), None, &component.namespace, find);
                held.extend(own.entry((setting, &component.namespace)).or_insert_with(parse).clone());
            }
            for map in &component.shared {
                let parse = || {
                    (
                        addresses.add(&map.settings, Some(&map.name), &component.namespace, find),
                        variables(&map.settings),
                    )
                };
                shared.entry(Rc::as_ptr(map)).or_insert_with(parse);
            }
            let own_variables = variables(&component.settings);
            let maps: Vec<_> = component.shared.iter().map(|map| &shared[&Rc::as_ptr(map)]).collect();
            for (position, (indexes, _)) in maps.iter().enumerate() {
                let later = &maps[position + 1..];
                let is_replaced =
                    |name| own_variables.contains(name) || later.iter().any(|(_, names)| names.contains(name));
                held.extend(indexes.clone().filter(|index| !is_replaced(addresses.all[*index].name)));
            }
            held.iter().for_each(|index| addresses.all[*index].holders.push(place));
            addresses.held.push(held);
        }
        addresses.all.iter_mut().for_each(|address| address.holders.dedup());
        addresses
    }

    fn add(
        &mut self,
        settings: &'i [(String, String)],
        source: Option<&'i str>,
        namespace: &'i str,
        find: impl Fn(&str) -> Option<usize>,
    ) -> Range<usize> {
        let first = self.all.len();
        for (name, value) in settings {
            for (at, host) in hosts_with_places(name, value) {
                let (key, value) = option_of(at, name, value).unwrap_or((name, value));
                let published = value.find(host).and_then(|start| alias_on_machine(&value[start..]));
                let host: Cow<str> = published.filter(|alias| find(alias).is_some()).map_or(host.into(), Cow::Owned);
                let mut address =
                    Address { name, key, value, target: find(&host), host, namespace, source, holders: Vec::new() };
                if address.target.is_none()
                    && let Some((_, alias)) = address.store_alias()
                    && let Some(store) = find(&alias)
                {
                    address.host = alias.into();
                    address.target = Some(store);
                }
                self.all.push(address);
            }
        }
        first..self.all.len()
    }

    pub(super) fn held_by(&self, place: usize) -> impl Iterator<Item = &Address<'i>> {
        self.held[place].iter().map(|index| &self.all[*index])
    }
}

fn variables(settings: &[(String, String)]) -> OrderedSet<&str> {
    settings.iter().map(|(name, _)| name.as_str()).filter(|name| is_variable(name)).collect()
}
