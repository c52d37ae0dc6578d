//! The settings that no drawn file has, so that a gap of the generator shows.

use super::file;
use super::schema::Schema;
use faultlab_scenario::AnyPattern;
use std::collections::BTreeSet;
use std::ops::Range;
use toml::Table;

/// The paths of the settings that none of these files has. Those of `[config]` and `[workload]` begin with their pattern.
pub(crate) fn undrawn(patterns: &[&dyn AnyPattern], numbers: Range<u64>) -> BTreeSet<String> {
    let (mut all, mut drawn) = (BTreeSet::new(), BTreeSet::new());
    for pattern in patterns {
        let schema = Schema(pattern.schema().to_value());
        let mut seen = BTreeSet::new();
        for number in numbers.clone() {
            let file = file::draw(*pattern, number).parse::<Table>().unwrap().into();
            schema.visit(&file, &schema.0, &mut |setting| _ = seen.insert(std::ptr::from_ref(setting)));
        }
        for setting in schema.all_settings() {
            let path = setting.path.join(".");
            let name = if setting.is_own() { format!("{}: {path}", pattern.name()) } else { path };
            if seen.contains(&std::ptr::from_ref(setting.schema)) {
                drawn.insert(name.clone());
            }
            all.insert(name);
        }
    }
    &all - &drawn
}
