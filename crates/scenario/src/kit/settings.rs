//! One text for each setting.

use crate::pattern::class::Class;
use crate::pattern::settings::SettingProblem;
use faultlab_core::engine::random::Stream;
use std::fmt::Display;

/// Makes a table of settings: the struct, its defaults, `problems` for values out of range, and `vary` for sweeps.
///
/// A range is given by `above` (more than this), `from` (at least this) and `to` (at most this). For a range of times `from` is about its
/// shortest one.
///
/// ```
/// use faultlab::prelude::*;
///
/// faultlab::settings! {
///     /// `[config]` of a lock scenario.
///     pub struct Config in "config" {
///         /// How long a lock is held unless it is renewed.
///         lease: Span = Span::from_secs(10), from Span::from_millis(1), sweep [Span::from_millis(50), Span::from_secs(1)];
///         /// Whether the lock is fair.
///         fair: bool = true;
///     }
/// }
/// assert_eq!(Config { lease: Span::ZERO, ..Config::default() }.problems().len(), 1);
/// ```
///
/// Without `in "config"` there are no ranges, and the macro makes neither `problems` nor `vary`.
///
/// # Profiles
///
/// A profile names a well-known system whose defaults apply. A table `with profiles` has a setting `profile` and a function `of`.
/// What a file leaves out comes from `of(profile)`. Its settings cannot be renamed with `#[serde(..)]`.
///
/// ```
/// #[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Deserialize, serde::Serialize, schemars::JsonSchema)]
/// pub enum Profile {
///     Etcd,
/// }
///
/// faultlab::settings! {
///     /// `[config]` of a cluster.
///     pub struct Config in "config" with profiles {
///         /// The system whose defaults apply.
///         profile: Option<Profile> = None;
///         /// How many servers there are.
///         nodes: u32 = 5, from 1;
///         /// How many appends may be in flight.
///         window: u32 = 2;
///     }
/// }
///
/// impl Config {
///     fn of(profile: Option<Profile>) -> Self {
///         match profile {
///             None => Self::default(),
///             Some(Profile::Etcd) => Self { profile, nodes: 3, window: 512 },
///         }
///     }
/// }
///
/// let config: Config = toml::from_str("profile = 'Etcd'\nnodes = 7").unwrap();
/// assert_eq!((config.nodes, config.window), (7, 512));
/// ```
///
/// If `of` computes all defaults, write the fields as in a plain struct: `pub nodes: u32,`. The macro then adds only `Deserialize`.
#[macro_export]
macro_rules! settings {
    (
        $(#[$about:meta])*
        $public:vis struct $name:ident in $table:literal $(with $profiles:ident)? {
            $(
                $(#[$doc:meta])*
                $field:ident: $kind:ty = $default:expr
                    $(, above $floor:expr)? $(, from $least:expr)? $(, to $most:expr)? $(, sweep $values:expr)?;
            )*
        }
    ) => {
        $crate::settings! {
            $(#[$about])*
            $public struct $name $(with $profiles)? { $($(#[$doc])* $field: $kind = $default;)* }
        }

        impl $name {
            /// The settings that are out of range.
            pub fn problems(&self) -> Vec<$crate::SettingProblem> {
                let found = [$(
                    $crate::settings!(
                        @range [$table, stringify!($field)], self.$field, ($($floor)?), ($($least)?), ($($most)?)
                    ),
                )*];
                found.into_iter().flatten().collect()
            }

            /// Draws other values, where a sweep tries some.
            pub fn vary(&mut self, class: $crate::Class, rng: &mut $crate::kit::__private::engine::random::Stream) {
                let _ = (&class, &rng);
                $($($crate::kit::vary(&mut self.$field, &$values, class, rng);)?)*
            }
        }
    };
    (
        $(#[$about:meta])*
        $public:vis struct $name:ident $(with $profiles:ident)? {
            $($(#[$doc:meta])* $field:ident: $kind:ty = $default:expr;)*
        }
    ) => {
        $crate::settings! {
            $(#[$about])*
            #[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, schemars::JsonSchema)]
            #[serde(deny_unknown_fields, default)]
            $public struct $name $(with $profiles)? { $($(#[$doc])* pub $field: $kind,)* }
        }

        impl Default for $name {
            fn default() -> Self {
                Self { $($field: $default,)* }
            }
        }
    };
    ($(#[$about:meta])* $public:vis struct $name:ident { $($(#[$doc:meta])* pub $field:ident: $kind:ty,)* }) => {
        #[derive(serde::Deserialize)]
        $(#[$about])*
        $public struct $name { $($(#[$doc])* pub $field: $kind,)* }
    };
    (
        $(#[$about:meta])*
        $public:vis struct $name:ident with profiles { $($(#[$doc:meta])* pub $field:ident: $kind:ty,)* }
    ) => {
        $(#[$about])*
        $public struct $name { $($(#[$doc])* pub $field: $kind,)* }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                /// The settings that the file has.
                #[derive(serde::Deserialize)]
                #[serde(deny_unknown_fields, rename = "Config")]
                struct Written { $($field: Option<$kind>,)* }

                let written: Written = serde::Deserialize::deserialize(from)?;
                let base = Self::of(written.profile.flatten());
                Ok(Self { $($field: written.$field.unwrap_or(base.$field),)* })
            }
        }
    };
    (@range $path:expr, $value:expr, (), (), ()) => { None::<$crate::SettingProblem> };
    (@range $path:expr, $value:expr, ($($floor:expr)?), ($($least:expr)?), ($($most:expr)?)) => {
        $crate::kit::problem($path, &$value, &[$($floor)?], &[$($least)?], &[$($most)?])
    };
}

/// What is wrong with a setting that is not above `floor`, less than `least` or more than `most`, as far as these are given.
#[inline(never)]
pub fn problem<T: PartialOrd + Display>(
    path: [&'static str; 2],
    value: &T,
    floor: &[T],
    least: &[T],
    most: &[T],
) -> Option<SettingProblem> {
    let (floor, least, most) = (floor.first(), least.first(), most.first());
    if let Some(floor) = floor.filter(|floor| value <= floor) {
        return Some(not_above(path, value, floor));
    }
    let is_low = least.is_some_and(|least| value < least);
    let is_high = most.is_some_and(|most| value > most);
    if !is_low && !is_high {
        return None;
    }
    out_of_range(path, value, least.map(|least| least as _), most.map(|most| most as _))
}

fn not_above(path: [&'static str; 2], value: &dyn Display, floor: &dyn Display) -> SettingProblem {
    let message = format!("`{}` is {value}, and must be more than {floor}", path[1]);
    SettingProblem::at(path, message, format!("choose more than {floor}"))
}

fn out_of_range(
    path: [&'static str; 2],
    value: &dyn Display,
    least: Option<&dyn Display>,
    most: Option<&dyn Display>,
) -> Option<SettingProblem> {
    let (wrong, help) = match (least, most) {
        (Some(least), Some(most)) => (format!("not between {least} and {most}"), format!("choose {least} to {most}")),
        (Some(least), None) => (format!("less than {least}"), format!("choose at least {least}")),
        (None, Some(most)) => (format!("more than {most}"), format!("choose at most {most}")),
        (None, None) => return None,
    };
    let message = format!("`{}` is {value}, which is {wrong}", path[1]);
    Some(SettingProblem::at(path, message, help))
}

/// Draws one of the values for a plan that varies settings.
pub fn vary<T: Clone>(setting: &mut T, values: &[T], class: Class, rng: &mut Stream) {
    if class >= Class::Swarm && !values.is_empty() {
        *setting = values[rng.below(values.len() as u64) as usize].clone();
    }
}
