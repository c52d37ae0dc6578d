//! What other services say about the role of one. A `logger` whose address a program has is not a tool.

use super::System;
use crate::declared::Component;
use crate::declared::evidence::{Fact, Rank, Role, Verdict};
use crate::declared::products::patterns;

/// A service that turns out to be a program may prove the same of the next. Each round reads all settings again.
const MAX_ROUNDS: usize = 4;

/// This number of programs must need a service before it can be a registry.
const MIN_MEMBERS: usize = 3;

/// Adds these facts to the components, and returns what each then is.
pub(crate) fn add_facts(components: &mut [Component]) -> Vec<Verdict> {
    let mut verdicts = Vec::from_iter(components.iter().map(Component::verdict));
    for _ in 0..MAX_ROUNDS {
        let system = System::of(components, &[]);
        let callers = system.places().filter(|place| verdicts[*place].left_out.is_none() && !system.is_store(*place));
        for (place, fact) in system.facts(callers) {
            if !components[place].facts.contains(&fact) {
                components[place].facts.push(fact);
            }
        }
        let before = std::mem::replace(&mut verdicts, components.iter().map(Component::verdict).collect());
        if verdicts == before {
            break;
        }
    }
    verdicts
}

impl System<'_> {
    fn facts(&self, callers: impl Iterator<Item = usize>) -> Vec<(usize, Fact)> {
        let mut facts = Vec::new();
        let mut members = vec![0; self.components.len()];
        let denial = |role| Fact::is_not(role, Rank::Addressed, "a service has its address");
        for from in callers {
            // Proxies also lead to tools, and anything but a backend may call a front.
            let denied: &[Role] = match self.roles[from] {
                Role::Proxy | Role::Gateway => &[Role::Worker, Role::Job],
                Role::Program => &[Role::Worker, Role::Job, Role::Tool, Role::Load, Role::Front, Role::Pages],
                _ => &[Role::Worker, Role::Job, Role::Tool, Role::Load],
            };
            for to in &self.stated[from] {
                facts.extend(denied.iter().map(|role| (*to, denial(*role))));
            }
            let over_http = self.used_addresses(from).filter(|address| address.value.starts_with("http"));
            facts.extend(over_http.filter_map(|address| Some((address.target?, denial(Role::Database)))));
            if self.roles[from].is_proxy() {
                continue;
            }
            for to in self.stated[from].iter().chain(self.awaited[from].difference(&self.stated[from])) {
                facts.push((*to, Fact::is_not(Role::Proxy, Rank::StartOrder, "a program needs it")));
                members[*to] += usize::from(self.may_register(from, *to));
            }
        }
        let registry = Fact::is(Role::Absent, Rank::Addressed, "because services seem only to register there");
        facts.extend(self.places().filter(|place| members[*place] >= MIN_MEMBERS).map(|place| (place, registry)));
        facts
    }

    /// A registry of gifts has a store, and one of services does not.
    fn may_register(&self, from: usize, to: usize) -> bool {
        let is_meant = |text| patterns().registry.matches(text);
        let mut addresses = self.used_addresses(from).filter(|address| address.target == Some(to)).peekable();
        let mut needed = self.stated[to].iter().chain(&self.awaited[to]);
        self.roles[to].is_program()
            && !needed.any(|other| self.is_store(*other) && self.roles[*other] != Role::Broker)
            && (is_meant(self.components[to].program())
                || addresses.peek().is_some()
                    && addresses
                        .all(|address| address.key.rsplit_once('_').is_some_and(|(subject, _)| is_meant(subject))))
    }
}
