//! One text for each planted bug, of which the setting, its documentation and the table for people are made.

/// Makes a pattern's `Bug`: an enum for `[config] bug = ".."` and a table of [`Bug`](crate::Bug)s.
///
/// Each entry reads `Variant = "setting's-name", caught by "property" in "scenario": "what is wrong"; "where it happened";` and the first
/// line names the pattern, in whose folder `bugs` the scenario lies.
#[macro_export]
macro_rules! planted_bugs {
    (
        $pattern:literal;
        $($variant:ident = $name:literal, caught by $property:literal in $scenario:literal: $about:literal; $history:literal;)*
    ) => {
        /// A planted bug.
        #[derive(
            Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema,
        )]
        pub enum Bug {
            $(
                #[doc = $about]
                #[doc = concat!("\n\n", $history, "\n\nCaught by `", $property, "` in `scenarios/", $pattern, "/bugs/", $scenario, ".toml`.")]
                #[serde(rename = $name)]
                $variant,
            )*
        }

        impl Bug {
            /// All of them, in the order of [`TABLE`](Self::TABLE).
            pub const ALL: &'static [Self] = &[$(Self::$variant),*];

            /// All of them, for people.
            pub const TABLE: &'static [$crate::Bug] = &[
                $($crate::Bug {
                    name: $name,
                    about: $about,
                    history: $history,
                    caught_by: $property,
                    scenario: concat!($pattern, "/bugs/", $scenario, ".toml"),
                },)*
            ];
        }
    };
}
