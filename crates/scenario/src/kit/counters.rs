//! One text for each counter.

/// Makes the counters of a pattern: a constant for each, whose documentation is also what people read, and `COUNTERS` with all of them.
///
/// ```
/// faultlab::counters! {
///     /// Times the lock was granted
///     GRANTS = "grants";
///     /// Requests that a client repeated
///     RETRIES = "retries";
/// }
/// assert_eq!((GRANTS.name, GRANTS.about), ("grants", "Times the lock was granted"));
/// assert_eq!(COUNTERS, [GRANTS, RETRIES]);
/// ```
#[macro_export]
macro_rules! counters {
    ($($(#[doc = $about:literal])+ $counter:ident = $name:literal;)*) => {
        $(
            $(#[doc = $about])+
            pub const $counter: $crate::kit::__private::actor::Counter =
                $crate::kit::__private::actor::Counter::new($name, concat!($($about),+).trim_ascii());
        )*
        /// All counters, in the order in which people read them.
        pub const COUNTERS: &[$crate::kit::__private::actor::Counter] = &[$($counter),*];
    };
}
