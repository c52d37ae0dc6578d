//! Fewer settings: what a file does not say is as usual.

use super::draft::Draft;
use super::search::Search;
use toml::Value;

/// Sections whose absence means that everything is as it usually is.
const SECTIONS: [&str; 9] = ["regions", "clock", "network", "disk", "nodes", "config", "workload", "expect", "limits"];

/// Where a setting stands.
struct Setting {
    section: &'static str,
    /// Its key, unless the section is a list, as that of the clocks is.
    key: Option<String>,
    /// Its place, if it is one table of a list.
    item: Option<usize>,
}

/// Takes away whole sections, then single settings.
pub(super) fn minimise(search: &mut Search<'_>) {
    let sections: Vec<_> = SECTIONS.into_iter().filter(|name| search.best.settings().contains_key(*name)).collect();
    search.attempt_each(sections.len(), &|place, best| {
        best.edited(|document| document.0.retain(|name, _| name != sections[place]))
    });
    for list in [keys, items] {
        let settings = list(&search.best);
        search.attempt_each(settings.len(), &|place, best| without(best, &settings[place]));
    }
}

/// Takes away at once all settings that a scenario can do without. The pattern of programs refuses to lose most of those that
/// matter, so the others often go together. That takes one run in place of one for each.
pub(super) fn all_at_once(search: &mut Search<'_>) {
    let mut bare = search.best.clone();
    for setting in keys(&search.best) {
        let candidate = without(&bare, &setting);
        if candidate.scenario(&search.trial).is_some() {
            bare = candidate;
        }
    }
    search.attempt(&bare);
}

/// The draft without each of its settings.
pub(super) fn without_each(draft: &Draft) -> Vec<Draft> {
    keys(draft).iter().chain(&items(draft)).map(|setting| without(draft, setting)).collect()
}

fn keys(draft: &Draft) -> Vec<Setting> {
    let mut settings = Vec::new();
    for section in SECTIONS {
        let keys = draft.settings().get(section).and_then(Value::as_table).into_iter().flat_map(|table| table.keys());
        settings.extend(keys.map(|key| Setting { section, key: Some(key.clone()), item: None }));
    }
    settings
}

/// The tables in lists, such as clocks and links. The last comes first, so that the others keep their places when it goes.
fn items(draft: &Draft) -> Vec<Setting> {
    let sections = SECTIONS.map(|section| Setting { section, key: None, item: None });
    let mut settings = Vec::new();
    for Setting { section, key, .. } in sections.into_iter().chain(keys(draft)) {
        let value =
            draft.settings().get(section).and_then(|value| key.as_ref().map_or(Some(value), |key| value.get(key)));
        let tables = value.and_then(Value::as_array).filter(|list| list.iter().all(Value::is_table));
        let places = (0..tables.map_or(0, Vec::len)).rev();
        settings.extend(places.map(|place| Setting { section, key: key.clone(), item: Some(place) }));
    }
    settings
}

fn without(draft: &Draft, Setting { section, key, item }: &Setting) -> Draft {
    draft.edited(|document| {
        let Some(whole) = document.0.get_mut(*section) else { return };
        match (whole, key, item) {
            (Value::Table(table), Some(key), None) => table.retain(|name, _| name != key),
            (Value::Table(table), Some(key), Some(place)) => remove(table.get_mut(key), *place),
            (list, None, Some(place)) => remove(Some(list), *place),
            _ => {}
        }
        document.0.retain(|name, value| name != *section || value.as_table().is_none_or(|table| !table.is_empty()));
    })
}

/// The only item of a list goes with its key or its section.
fn remove(list: Option<&mut Value>, place: usize) {
    if let Some(Value::Array(items)) = list
        && items.len() > 1
    {
        items.remove(place);
    }
}
