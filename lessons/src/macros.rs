//! What a lesson is written with. `course/rate_limiting` uses `exercise!` and `mistakes!`, and `course/ping` also `properties!`.

/// Declares an exercise: constants, type aliases, structs and enums, and last the trait that the reader implements.
///
/// Besides these items it makes their JSON, the [`Interface`](crate::bridge::Interface) from which stubs are written, and `PART` with all
/// versions. The module must have `reference::Answer`, `mistakes::MISTAKES`, and the functions `cases` and `generated::cases`.
macro_rules! exercise {
    // The list in brackets collects the constants and aliases. Other types are found through the functions.
    (@[$($seen:tt)*] $(#[doc = $doc:literal])+ pub const $name:ident: $kind:ty = $value:expr; $($rest:tt)*) => {
        $(#[doc = $doc])+
        pub const $name: $kind = $value;
        exercise!(@[$($seen)* $crate::bridge::Definition {
            field: field!($name, $kind, $($doc)+),
            value: Some(|| $crate::bridge::ToJson::to_json(&$name)),
        },] $($rest)*);
    };
    (@[$($seen:tt)*] $(#[doc = $doc:literal])+ pub type $name:ident = $kind:ty; $($rest:tt)*) => {
        $(#[doc = $doc])+
        pub type $name = $kind;
        exercise!(@[$($seen)* $crate::bridge::Definition { field: field!($name, $kind, $($doc)+), value: None },] $($rest)*);
    };
    (@$seen:tt $(#[doc = $doc:literal])+ #[derive $traits:tt] pub struct $name:ident $(<$life:lifetime>)? {
        $($(#[doc = $about:literal])+ pub $field:ident: $kind:ty),+ $(,)?
    } $($rest:tt)*) => {
        $(#[doc = $doc])+
        #[derive $traits]
        pub struct $name $(<$life>)? {
            $($(#[doc = $about])+ pub $field: $kind),+
        }
        impl $(<$life>)? $crate::bridge::ToJson for $name $(<$life>)? {
            const SHAPE: $crate::bridge::Shape = $crate::bridge::Shape::Struct(&$crate::bridge::Struct {
                name: stringify!($name),
                doc: concat!($($doc, "\n"),+),
                fields: &[$(field!($field, $kind, $($about)+)),+],
            });
            fn to_json(&self) -> serde_json::Value {
                $crate::bridge::object([$((stringify!($field), $crate::bridge::ToJson::to_json(&self.$field))),+])
            }
            fn digest(&self, digest: &mut faultlab_core::engine::digest::Digest) {
                $($crate::bridge::ToJson::digest(&self.$field, digest);)+
            }
        }
        exercise!(@read $name $($life)? { $($field)+ });
        exercise!(@$seen $($rest)*);
    };
    // A struct that borrows can only be an argument.
    (@read $name:ident $life:lifetime $fields:tt) => {};
    (@read $name:ident { $($field:ident)+ }) => {
        impl $crate::bridge::FromJson for $name {
            fn from_json(value: &serde_json::Value) -> Result<Self, $crate::bridge::Mismatch> {
                Ok(Self { $($field: $crate::bridge::member::<Self, _>(value, stringify!($field))?),+ })
            }
        }
    };
    (@$seen:tt $(#[doc = $doc:literal])+ #[derive $traits:tt] pub enum $name:ident {
        $($(#[doc = $about:literal])+ $variant:ident $(($inner:ty))? $({
            $($(#[doc = $detail:literal])+ $field:ident: $kind:ty),+ $(,)?
        })?),+ $(,)?
    } $($rest:tt)*) => {
        $(#[doc = $doc])+
        #[derive $traits]
        pub enum $name {
            $($(#[doc = $about])+ $variant $(($inner))? $({ $($(#[doc = $detail])+ $field: $kind),+ })?),+
        }
        impl $crate::bridge::ToJson for $name {
            const SHAPE: $crate::bridge::Shape = $crate::bridge::Shape::Enum(&$crate::bridge::Enum {
                name: stringify!($name),
                doc: concat!($($doc, "\n"),+),
                variants: &[$($crate::bridge::Struct {
                    name: stringify!($variant),
                    doc: concat!($($about, "\n"),+),
                    fields: &[
                        $($crate::bridge::Field::unnamed(<$inner as $crate::bridge::ToJson>::SHAPE))?
                        $($(field!($field, $kind, $($detail)+)),+)?
                    ],
                }),+],
            });
            fn to_json(&self) -> serde_json::Value {
                match self {
                    $(Self::$variant $((binding!(inner, $inner)))? $({ $($field),+ })? => {
                        $crate::bridge::variant(&<Self as $crate::bridge::ToJson>::SHAPE, stringify!($variant), vec![
                            $(<$inner as $crate::bridge::ToJson>::to_json(inner))?
                            $($($crate::bridge::ToJson::to_json($field)),+)?
                        ])
                    })+
                }
            }
        }
        impl $crate::bridge::FromJson for $name {
            fn from_json(value: &serde_json::Value) -> Result<Self, $crate::bridge::Mismatch> {
                match value.get("kind").unwrap_or(value).as_str() {
                    $(Some(stringify!($variant)) => Ok(Self::$variant
                        $(($crate::bridge::member::<Self, $inner>(value, &<$inner as $crate::bridge::ToJson>::SHAPE.label())?))?
                        $({ $($field: $crate::bridge::member::<Self, _>(value, stringify!($field))?),+ })?
                    ),)+
                    _ => Err($crate::bridge::Mismatch::of::<Self>(value)),
                }
            }
        }
        exercise!(@$seen $($rest)*);
    };
    (@[$($seen:tt)*] $(#[doc = $doc:literal])+ pub trait $part:ident: Sync {
        $($(#[doc = $about:literal])+ fn $function:ident(&self $(, $argument:ident: $kind:ty)* $(,)?) $(-> $result:ty)?;)+
    }) => {
        $(#[doc = $doc])+
        pub trait $part: Sync {
            $($(#[doc = $about])+ fn $function(&self $(, $argument: $kind)*) $(-> $result)?;)+
        }

        /// All versions of the exercise.
        pub static PART: $crate::part::Part<Functions> = $crate::part::Part {
            interface: &INTERFACE,
            reference: &reference::Answer,
            mistakes: mistakes::MISTAKES,
            cases,
            generated: generated::cases,
            installed: std::sync::OnceLock::new(),
            foreign: &Foreign,
        };

        #[allow(unused_parens, reason = "without a type in them, they are the result of a function that returns nothing")]
        static INTERFACE: $crate::bridge::Interface = $crate::bridge::Interface {
            doc: concat!($($doc, "\n"),+),
            definitions: &[$($seen)*],
            functions: &[$($crate::bridge::Function {
                name: stringify!($function),
                doc: concat!($($about, "\n"),+),
                arguments: &[$(field!($argument, $kind,)),*],
                result: <($($result)?) as $crate::bridge::ToJson>::SHAPE,
            }),+],
        };

        type Functions = dyn $part;

        /// The reference, but for the functions that a mistake replaces.
        trait Flawed: Sync {
            $(fn $function(&self $(, $argument: $kind)*) $(-> $result)? {
                $part::$function(&reference::Answer $(, $argument)*)
            })+
        }

        impl<T: Flawed> $part for T {
            $(fn $function(&self $(, $argument: $kind)*) $(-> $result)? {
                Flawed::$function(self $(, $argument)*)
            })+
        }

        /// The reader's answer in another language.
        struct Foreign;

        impl $part for Foreign {
            $(fn $function(&self $(, mut $argument: $kind)*) $(-> $result)? {
                // If the answer fails, the bridge notes why, and the reference ends the run: a browser cannot catch a panic.
                let result = $crate::bridge::call(&INTERFACE, stringify!($function), &mut [$(&mut $argument),*]);
                result.unwrap_or_else(|| $part::$function(&reference::Answer $(, $argument)*))
            })+
        }
    };
    (@$seen:tt $($rest:tt)*) => {
        compile_error!(concat!("this is no item of an exercise, or it lacks a comment or its `derive`: ", stringify!($($rest)*)));
    };
    ($($items:tt)+) => {
        exercise!(@[] $($items)+);
    };
}

/// Describes a name, its type and its comment.
macro_rules! field {
    ($name:ident, $kind:ty, $($doc:literal)*) => {
        $crate::bridge::Field {
            name: stringify!($name),
            doc: concat!($($doc, "\n"),*),
            shape: <$kind as $crate::bridge::ToJson>::SHAPE,
        }
    };
}

/// Just the name. The type tells `exercise!` for which variants to write it.
macro_rules! binding {
    ($name:ident, $kind:ty) => {
        $name
    };
}

/// Declares the wrong answers of a lesson: see [`Mistake`](crate::part::Mistake) for the keys.
///
/// A mistake has only the functions in which it differs from the reference. It may call the reference as `Right`.
macro_rules! mistakes {
    ($($(#[doc = $about:literal])+ $name:literal {
        $(case: $case:literal,)?
        $(fails: ($check:literal, $breaks:literal),)?
        $(look: $look:literal, hints: [$($hint:literal),+ $(,)?],)?
        $(fn $function:ident $arguments:tt $(-> $result:ty)? $body:block)+
    })+) => {
        #[allow(unused_imports, reason = "not every lesson's mistakes call the reference")]
        use super::reference::Answer as Right;

        pub(super) const MISTAKES: &[($crate::part::Mistake, &super::Functions)] = &[$({
            struct Code;

            impl super::Flawed for Code {
                $(fn $function $arguments $(-> $result)? $body)+
            }

            let mistake = $crate::part::Mistake {
                name: $name,
                about: concat!($($about),+).trim_ascii(),
                case: optional!($($case)?),
                fails: optional!($(($check, $breaks))?),
                look: optional!($($look)?),
                hints: &[$($($hint),+)?],
            };
            (mistake, &Code)
        }),+];
    };
}

/// Tells a call as a [generated](crate::generated) input, and makes it. Each argument is a variable with the name that the exercise has.
macro_rules! call {
    ($input:ident, $part:ident.$function:ident($($argument:expr),+)) => {{
        let arguments = [$(format!("`{}` = {:?}", stringify!($argument).trim_start_matches('&'), $argument)),+];
        $input.given(faultlab_core::text!("`{}` gets {}", stringify!($function), arguments.join(", ")));
        $part.$function($($argument),+)
    }};
}

/// The same, and demands the result of the reference.
macro_rules! same {
    ($input:ident, $part:ident.$function:ident($($argument:expr),+)) => {{
        let yours = call!($input, $part.$function($($argument),+));
        $input.equal("the result", reference::Answer.$function($($argument),+), yours);
    }};
}

/// Declares what a monitor tests: a constant with the name of each property, and `PROPERTIES` with all of them.
///
/// The comment is the claim. Then follow the kind (`always`, `sometimes` or `at_end`), the name, and why it matters.
macro_rules! properties {
    ($($(#[doc = $claim:literal])+ $constant:ident = $kind:ident($name:literal, $why:literal);)+) => {
        $(const $constant: &str = $name;)+

        const PROPERTIES: &[faultlab_check::Property] =
            &[$(faultlab_check::Property::$kind($constant, concat!($($claim),+).trim_ascii(), $why)),+];
    };
}

/// A key that may be left out.
macro_rules! optional {
    () => {
        None
    };
    ($value:expr) => {
        Some($value)
    };
}
