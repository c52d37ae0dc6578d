//! Calls whose addresses are defaults in code, as far as names give them away.

use super::links::Links;
use super::{System, only};
use crate::declared::addresses;
use crate::declared::evidence::{Rank, Role};
use crate::declared::products::{self, patterns};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

impl System<'_> {
    /// The program after which a store is named: `carts` or `carts-service` for `carts-db` and `mongodb-carts`.
    pub(super) fn owner(&self, store: usize) -> Option<usize> {
        only(self.programs.get(&products::topic(self.name(store)))?.iter().copied())
    }
}

impl Links<'_, '_> {
    /// Each kind of guess only fills the gaps that those before it have left.
    pub(super) fn guess_by_names(&mut self) {
        for guess in [Self::named_by_variables, Self::uncalled_stores, Self::behind_entrance] {
            for (from, to) in guess(self) {
                let called = &self.system.components[to];
                let host = called.aliases.iter().find(|alias| alias.ends_with(".svc")).unwrap_or(&called.name);
                if !self.called[from].contains_key(&to) {
                    self.offer(from, host, Rank::Name, None);
                }
            }
        }
    }

    /// `CART_PORT`, `REDIS_PASSWORD` or a `DATABASE_URL` without a value names what is called, though not where it is.
    fn named_by_variables(&self) -> Vec<(usize, usize)> {
        let System { components, roles, programs, .. } = self.system;
        let mut stores: OrderedMap<&str, OrderedSet<usize>> = OrderedMap::new();
        for (place, store) in components.iter().enumerate().filter(|(place, _)| roles[*place].is_store()) {
            let product = products::store(&store.image).or_else(|| products::store(&store.name));
            let general = (roles[place] == Role::Database).then_some(products::DATABASE);
            product.into_iter().chain(general).for_each(|name| _ = stores.entry(name).or_default().insert(place));
        }
        let mut calls = Vec::new();
        for from in self.system.places().filter(|place| !roles[*place].is_store()) {
            let is_missing = |store: &usize| self.called[from].keys().all(|other| roles[*other] != roles[*store]);
            for (subject, is_credential) in addresses::without_host(&components[from]) {
                let to = match products::store(&subject) {
                    Some(_) if roles[from].is_proxy() => None,
                    Some(product) => stores.get(product).and_then(|it| only(it.iter().copied())).filter(is_missing),
                    None if is_credential => None,
                    None => programs.get(&products::topic(&subject)).and_then(|it| only(it.iter().copied())),
                };
                calls.extend(to.filter(|to| !roles[*to].is_front()).map(|to| (from, to)));
            }
        }
        calls
    }

    /// A store that nothing calls belongs to the program with its name, to the only one that could have it, or to those
    /// with its name in a setting, as in `STORAGE=minio|bucket`.
    fn uncalled_stores(&self) -> Vec<(usize, usize)> {
        let System { components, roles, .. } = self.system;
        let programs = || self.system.places().filter(|place| roles[*place].is_program());
        // A program that is told of one store would be told of the others.
        let is_untold = |place: &usize| self.system.used_addresses(*place).all(|address| address.target.is_none());
        let backend = only(programs().filter(|place| roles[*place].keeps_data())).filter(is_untold);
        let mut calls = Vec::new();
        for store in self.roots().into_iter().filter(|root| roles[*root].is_store()) {
            let names_it = |(name, value): &(String, String)| {
                value.split(['|', '?', ',', ';']).next() == Some(&components[store].name)
                    && addresses::may_name_store(name)
            };
            match self.system.owner(store).or(backend).filter(|_| components[store].depends_on.is_empty()) {
                Some(owner) => calls.push((owner, store)),
                None => calls.extend(
                    programs().filter(|from| components[*from].settings.iter().any(names_it)).map(|from| (from, store)),
                ),
            }
        }
        calls
    }

    /// A proxy or a front that calls nothing must call some of what has no caller.
    fn behind_entrance(&self) -> Vec<(usize, usize)> {
        let System { components, roles, .. } = self.system;
        let roots = self.roots();
        let uncalled = |fits: fn(Role) -> bool| roots.iter().copied().filter(move |root| fits(roles[*root]));
        let is_idle = |place: &usize| self.called[*place].keys().all(|to| roles[*to].is_store());
        let backends = uncalled(|role| role == Role::Program);
        let gateway = only(self.system.places().filter(|place| roles[*place] == Role::Gateway));
        let mut calls = Vec::new();
        if let Some(gateway) = gateway.filter(is_idle) {
            let apart = [&patterns().own_entrance, &patterns().registry];
            let routed =
                backends.clone().filter(|it| !apart.iter().any(|kind| kind.matches(components[*it].program())));
            calls.extend(routed.map(|backend| (gateway, backend)));
        }
        if let Some(front) = only(uncalled(Role::is_front)) {
            calls.extend(uncalled(|role| role == Role::Proxy).filter(is_idle).map(|proxy| (proxy, front)));
            let next = gateway.or_else(|| only(backends).filter(|backend| components[*backend].listens));
            calls.extend(next.filter(|_| self.called[front].is_empty()).map(|next| (front, next)));
        }
        calls
    }
}
