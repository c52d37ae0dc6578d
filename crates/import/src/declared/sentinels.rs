//! Redis Sentinel. Clients ask it only where the primary is, so its addresses stand for that.

use super::{Component, Inventory, products};
use crate::words::has;

const NOTE: &str = "Its callers find it through Sentinel, which is left out. So no replica takes over here: set `database` if one does.";

fn is_redis(component: &Component) -> bool {
    [&component.image, &component.name].iter().any(|text| products::protocol(text) == Some("redis"))
}

fn is_sentinel(component: &Component) -> bool {
    is_redis(component) && [&component.image, &component.name].iter().any(|text| has(text, "sentinel"))
}

impl Inventory {
    /// Gives the names of each sentinel to the Redis that it watches.
    pub(crate) fn replace_sentinels(&mut self) {
        for place in (0..self.components.len()).rev() {
            let sentinel = Some(&self.components[place]).filter(|component| is_sentinel(component));
            let Some(primary) = sentinel.and_then(|sentinel| self.watched_by(sentinel)) else { continue };
            let sentinel = self.components[place].clone();
            let primary = &mut self.components[primary];
            primary.aliases.extend(sentinel.aliases.into_iter().chain([sentinel.name]));
            primary.notes.retain(|note| note != NOTE);
            primary.notes.push(NOTE.to_owned());
            self.components.remove(place).sources.iter().for_each(|source| source.dismiss());
        }
    }

    /// The Redis that its settings name, or else that which is named like a primary.
    fn watched_by(&self, sentinel: &Component) -> Option<usize> {
        let is_named = |redis: &Component| {
            let mut words = sentinel.environment().flat_map(|(_, value)| value.split([' ', ':', '.', '\n']));
            words.any(|word| word == redis.name || redis.aliases.iter().any(|alias| alias == word))
        };
        let all = self
            .components
            .iter()
            .enumerate()
            .filter(|(_, it)| is_redis(it) && it.role().is_store() && !is_sentinel(it));
        let is_primary = |it: &Component| has(&it.name, "master primary");
        let likely = all.filter(|(_, it)| is_named(it) || is_primary(it) && it.namespace == sentinel.namespace);
        likely
            .min_by_key(|(_, it)| (it.namespace != sentinel.namespace, !is_named(it), !is_primary(it)))
            .map(|(place, _)| place)
    }
}
