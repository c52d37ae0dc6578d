//! Addresses that many components have because it was easiest to give them all the same settings.
//!
//! If `cart` reads a list with its own address and those of others, the list was not written for `cart`, and does not
//! say whom it calls. Only the outermost readers are taken to call the programs in such a list.

use super::System;
use crate::declared::evidence::Role;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// What a group of addresses has in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum List<'s> {
    Named(&'s str),
    /// Anchors and templates leave no name, only the same settings in the same components.
    CopiedTo(&'s [usize]),
}

#[derive(Default)]
pub(super) struct Sharing {
    /// By the index of an address, which of its holders use it. All holders use the addresses that are not here.
    users: OrderedMap<usize, OrderedSet<usize>>,
    /// The names of the lists.
    pub(super) doubtful: OrderedSet<String>,
}

impl Sharing {
    pub(super) fn of(system: &System<'_>) -> Self {
        let mut lists: OrderedMap<List<'_>, Vec<(usize, usize)>> = OrderedMap::new();
        for (index, address) in system.addresses.all.iter().enumerate() {
            let list = address.source.map_or(List::CopiedTo(&address.holders), List::Named);
            lists.entry(list).or_default().extend(address.target.map(|target| (index, target)));
        }
        let mut sharing = Self::default();
        lists.iter().for_each(|(list, addresses)| sharing.add(system, list, addresses));
        sharing
    }

    pub(super) fn uses(&self, place: usize, address: usize) -> bool {
        self.users.get(&address).is_none_or(|users| users.contains(&place))
    }

    /// Decides who uses the addresses of a list, each given by its index and its target.
    fn add(&mut self, system: &System<'_>, list: &List<'_>, addresses: &[(usize, usize)]) {
        let System { roles, awaited, .. } = system;
        let holders = addresses.iter().flat_map(|(index, _)| &system.addresses.all[*index].holders);
        let readers: OrderedSet<usize> = holders.copied().filter(|place| !system.is_store(*place)).collect();
        let named: OrderedSet<usize> = addresses.iter().map(|(_, target)| *target).collect();
        let programs = named.iter().filter(|place| !system.is_store(**place)).count();
        let named_readers = named.iter().filter(|place| readers.contains(*place)).count();
        // A program often has its own address in order to listen there, so a copy needs more evidence.
        let is_of_all = matches!(list, List::Named(_)) || named_readers >= 2;
        let name = match list {
            List::Named(name) if readers.len() >= 2 => (*name).to_owned(),
            List::CopiedTo(holders) if readers.len() >= 3 => format!("the environment of {}", system.name(holders[0])),
            _ => return,
        };
        if is_of_all && (programs >= 2 || named.len() >= 2 && readers.len() >= 3) {
            self.doubtful.insert(name);
        }
        let those =
            |fits: &dyn Fn(usize) -> bool| OrderedSet::from_iter(readers.iter().copied().filter(|it| fits(*it)));
        let layers = [
            those(&|place| roles[place] == Role::Gateway),
            those(&|place| roles[place].is_front()),
            those(&|place| !named.contains(&place) && !roles[place].is_background()),
        ];
        let outermost = layers.into_iter().find(|layer| !layer.is_empty()).unwrap_or_default();
        let proxies = those(&|place| roles[place] == Role::Proxy);
        let with_data = those(&|place| roles[place].keeps_data());
        for (index, target) in addresses {
            let role = roles[*target];
            let waiting = those(&|place| awaited[place].contains(target));
            // The only database of a list is that of all its readers, whatever its name.
            let is_one_of_many = || named.iter().any(|other| other != target && roles[*other] == role);
            let owner = || system.owner(*target).filter(|owner| readers.contains(owner) && is_one_of_many());
            let users = match (is_of_all, role.is_store()) {
                // A proxy that is started from the image of the application gets its settings too.
                (false, true) => those(&|place| !proxies.contains(&place)),
                (false, false) if readers.contains(target) && !proxies.is_empty() => {
                    proxies.iter().chain(&waiting).copied().collect()
                }
                (false, false) => continue,
                (true, true) => match owner() {
                    Some(owner) => [owner].into(),
                    // If most readers start after the store, the others are known not to need it.
                    None if 2 * waiting.len() > with_data.len() => those(&|place| {
                        let mut before = awaited[place].iter().chain([&place]);
                        with_data.contains(&place) && before.any(|other| waiting.contains(other))
                    }),
                    None => with_data.clone(),
                },
                _ if role.is_front() => proxies.clone(),
                _ if programs < 2 || named_readers == 0 => continue,
                _ if role == Role::Gateway => those(&|place| roles[place].is_outermost()),
                _ => outermost.clone(),
            };
            self.users.insert(*index, users);
        }
    }
}
