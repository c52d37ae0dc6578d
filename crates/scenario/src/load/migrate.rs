//! Former names of properties in `[expect]`.

use crate::running::configured::AnyConfigured;
use crate::tables::expect::Expect;
use faultlab_check::{NO_PANIC, migrate};

/// Replaces the former names of properties. The lists are valid, so the settings can be asked for their properties.
pub(super) fn use_present_names(expect: &mut Expect, settings: &dyn AnyConfigured) {
    let table = settings.about().former_properties;
    for list in [&mut expect.violates, &mut expect.ignores] {
        for name in std::mem::take(list) {
            let present = migrate::present(table, &name);
            // A monitor of the user's own may still have the former name.
            let stays = present == name || settings.properties().iter().any(|property| property.name == name);
            let name = if stays { &name } else { present };
            if !list.iter().any(|listed| listed == name) {
                list.push(name.to_owned());
            }
        }
    }
    // A file could ignore a property that is now part of one which it expects to break, or of one which cannot be ignored.
    expect.ignores.retain(|name| name != NO_PANIC.name && !expect.violates.contains(name));
}
