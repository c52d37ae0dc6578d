//! Names that properties had in an earlier version.
//!
//! Wherever a user names a property, a former name means the [`present`] one.

/// Former names, each with the property that covers it now.
pub type Table = &'static [(&'static str, &'static str)];

/// Those of this crate's monitors. Any pattern may use these monitors, so they count for all.
const SHARED: Table = &[
    ("served-in-the-calm", "served-when-healthy"),
    ("prompt-in-the-calm", "prompt-when-healthy"),
    ("work-ends-in-the-calm", "work-ends-when-healthy"),
];

/// How the name of a property about fault-free periods ends, and how it ended in version 0.1.0.
const ENDING: &str = "-when-healthy";
const FORMER_ENDING: &str = "-in-the-calm";

/// The built-in properties whose ending has changed, without it.
const RENAMED: [&str; 10] = [
    "commands-arrive",
    "leaders-return",
    "leaders-stay",
    "no-stall",
    "operations-succeed",
    "prompt",
    "served",
    "stable",
    "views-converge",
    "work-ends",
];

/// Gives a name from a stored journal its present ending. A property that is gone keeps its name, which says what broke.
pub fn rename(name: &mut String) {
    if let Some(stem) = name.strip_suffix(FORMER_ENDING).filter(|stem| RENAMED.contains(stem)) {
        *name = format!("{stem}{ENDING}");
    }
}

/// The present name of a property, in a pattern that has these former names of its own.
pub fn present(own: Table, name: &str) -> &str {
    own.iter().chain(SHARED).find(|(former, _)| *former == name).map_or(name, |(_, present)| present)
}

/// Whether a user who wrote `name` means this property. A monitor of the user's own may still have the former name.
pub fn means(own: Table, name: &str, property: &str) -> bool {
    name == property || present(own, name) == property
}

/// Whether the name says that the property demands something only in fault-free periods.
pub(crate) fn needs_fault_free_period(name: &str) -> bool {
    name.ends_with(ENDING) || name.ends_with(FORMER_ENDING)
}
