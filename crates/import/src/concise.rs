//! Typed settings as TOML, without what they have by default.

use faultlab_architecture::Service;
use faultlab_architecture::brief::Brief;
use faultlab_architecture::calls::{Call, CallSettings, Stage};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::convert::identity;
use toml::{Table, Value};

pub(super) fn value(setting: impl Serialize) -> Value {
    Value::try_from(setting).expect("TOML can express every setting")
}

/// How a scenario spells a variant, such as a profile.
pub(super) fn name(variant: impl Serialize) -> String {
    value(variant).as_str().unwrap_or_default().to_owned()
}

/// The settings that differ from the defaults, and those that are `shown` in any case.
pub(super) fn changed<T: Serialize>(settings: &T, defaults: &T, shown: &[&str]) -> Table {
    let mut table = Table::try_from(settings).expect("settings are a table");
    let defaults = value(defaults);
    table.retain(|key, own| shown.contains(&key) || defaults.get(key) != Some(own));
    table
}

/// The same for a table whose defaults are found by reading it back without each key, because they may follow its profile.
fn needed<T: Serialize + DeserializeOwned + PartialEq>(setting: T, shown: &[&str]) -> Value {
    let whole = value(&setting);
    let Some(mut table) = whole.as_table().cloned() else { return whole };
    let is_default = |key: &str| {
        let mut without = whole.clone();
        without.as_table_mut().map(|table| table.remove(key));
        without.try_into::<T>().is_ok_and(|read| read == setting)
    };
    table.retain(|key, _| shown.contains(&key) || !is_default(key));
    table.into()
}

/// Writes inner tables anew in this form, without their defaults. The fields in brackets stay, because a reader looks for them.
macro_rules! trim {
    ($table:ident, $owner:ident, $form:ident: $($field:ident [$($shown:ident),*]),*) => {$(
        if let Some(inner) = $owner.$field {
            $(let _ = inner.0.$shown;)*
            $table[stringify!($field)] = needed($form(inner), &[$(stringify!($shown)),*]);
        }
    )*};
}

/// A correction can change one key of the long form, and would replace the whole short one.
fn long<T>(setting: Brief<T>) -> T {
    setting.0
}

pub(super) fn policy(policy: CallSettings) -> Table {
    let mut table = Table::try_from(policy).expect("settings are a table");
    trim!(table, policy, identity: backoff[first], retries_at_once[least]);
    trim!(table, policy, long: budget[share, burst], pool[size, wait], limit[rate, burst], breaker[rest], eject[]);
    table
}

/// The same as lines, such as `retries = 2`.
pub(super) fn lines(settings: CallSettings) -> Vec<String> {
    policy(crate::policy::effective(settings)).iter().map(|(key, value)| format!("{key} = {value}")).collect()
}

pub(super) fn service(service: &Service, shown: &[&str]) -> Table {
    let defaults = Service { profile: None, ..Service::of(service.profile) };
    let mut table = with_calls(changed(service, &defaults, shown), &service.calls);
    trim!(table, service, identity: rollout[max_surge, max_unavailable]);
    trim!(table, service, long: limit[rate, burst], probe[every], scale[max], shutdown[]);
    table
}

/// The table of a service or an endpoint, without the defaults in its calls.
pub(super) fn with_calls(mut table: Table, stages: &[Stage]) -> Table {
    let written = table.get_mut("calls").and_then(Value::as_array_mut).into_iter().flatten();
    let written = written.flat_map(|stage| match stage {
        Value::Array(calls) => calls,
        call => std::slice::from_mut(call),
    });
    for (written, settings) in written.zip(stages.iter().flat_map(Stage::calls).map(Call::settings)) {
        if let Value::Table(written) = written {
            written.extend(policy(settings));
        }
    }
    table
}
