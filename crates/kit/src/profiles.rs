//! Settings whose defaults depend on a profile: a well-known system that one of the settings names.

/// Reads a struct as its settings are written, and takes what is left out from the profile that is named.
///
/// The struct has a field `profile: Option<Profile>` and a function `of(Option<Profile>) -> Self`; the struct's file uses
/// `serde::Deserialize`.
#[doc(hidden)]
#[macro_export]
macro_rules! with_profiles {
    (
        $(#[$about:meta])*
        pub struct $name:ident { $($(#[$doc:meta])* pub $field:ident: $kind:ty,)* }
    ) => {
        $(#[$about])*
        pub struct $name { $($(#[$doc])* pub $field: $kind,)* }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
                /// The settings that are written down.
                #[derive(Deserialize)]
                #[serde(deny_unknown_fields, rename = "Config")]
                struct Written { $($field: Option<$kind>,)* }

                let written = Written::deserialize(from)?;
                let base = Self::of(written.profile.flatten());
                Ok(Self { $($field: written.$field.unwrap_or(base.$field),)* })
            }
        }
    };
}
