//! Leaves out of a blamed setting the values that played no part in the run.
//!
//! One tradeoff can stand for the same setting of several calls or services, and a replay convicts them together. A value is a bystander
//! if the run stays the same, event for event, when that value alone is cured.

use super::cured::{self, Cured};
use super::is_sensible;
use crate::pattern::tradeoff::Tradeoff;
use crate::running::configured::AnyConfigured;
use crate::running::run::{self, RunOptions};
use crate::running::weak::{self, MOST_NAMED, Named, WeakSetting};
use faultlab_check::intern;
use faultlab_core::engine::Text;
use toml::{Table, Value};

/// Returns the changes that would cure the bystanders.
pub(super) fn leave_out(original: &Cured, weak: &mut WeakSetting, tradeoff: Tradeoff) -> Vec<String> {
    let config = cured::config(&*original.settings);
    let named = Vec::from_iter(tradeoff.keys.iter().flat_map(|key| weak::values(&config, key)));
    let is_one_setting = named.windows(2).all(|pair| pair[0].path.last() == pair[1].path.last());
    let listed = Vec::from_iter(named.iter().map(Named::to_string)).join(", ");
    if !(2..=MOST_NAMED).contains(&named.len()) || !is_one_setting || weak.setting != listed {
        return Vec::new();
    }
    let digest =
        |settings: &dyn AnyConfigured| run::run(&original.file, settings, &RunOptions::default(), false).digest;
    let usual = digest(&*original.settings);
    let cures = cured::parse(tradeoff.stated_cure()).unwrap_or_default();
    let cure_of = |one: &Named| weak::values(&cures, &one.key).pop();
    let (bystanders, guilty): (Vec<&Named>, Vec<&Named>) = named.iter().partition(|one| {
        let alone = with(&config, &one.path, cure_of(one).map(|cure| cure.value));
        let alone = alone.and_then(|alone| original.settings.with_config(&alone));
        alone.is_some_and(|alone| is_sensible(&original.file_to_validate(), &*alone) && digest(&*alone) == usual)
    });
    // Values that only matter together are all kept.
    if guilty.is_empty() {
        return Vec::new();
    }
    let needless = Vec::from_iter(bystanders.into_iter().filter_map(cure_of).map(|cure| cure.to_string()));
    let without = |text: String, cure| text.replace(&format!("{cure}, "), "").replace(&format!(", {cure}"), "");
    weak.setting = Text::join(guilty.iter().map(|one| one.to_string()), ", ");
    weak.cure = intern(&needless.iter().fold(weak.cure.to_owned(), without));
    needless
}

/// The settings with another value at the end of a path, or without any.
fn with(config: &Table, path: &[String], value: Option<&Value>) -> Option<Table> {
    let (key, way) = path.split_last()?;
    let mut whole = Value::Table(config.clone());
    let table = way.iter().try_fold(&mut whole, |inner, step| match inner {
        Value::Array(list) => list.get_mut(step.parse::<usize>().ok()?),
        table => table.get_mut(step),
    });
    let table = table?.as_table_mut()?;
    match value {
        Some(value) => table.insert(key.clone(), value.clone()),
        None => table.remove(key),
    };
    whole.try_into().ok()
}
