//! A system that is a value: its fields are its settings.
//!
//! A [`Pattern`] is a type, and its settings come from a scenario file. A test often has the settings at hand already, some of them in no form
//! that a file can have, such as a function. [`System`] asks such a value for its nodes and properties, and needs a third of the text.
//! [`SystemPattern`] makes a pattern of it.

use super::Pattern;
use super::settings::NoSettings;
use faultlab_check::Monitor;
use faultlab_core::actor::Protocol;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::workload::{self, Nothing, Workload};
use faultlab_core::sim::{Cluster, World};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;
use std::sync::Arc;

/// A system to test, as a value.
pub trait System: Send + Sync + 'static {
    /// What its nodes say.
    type Protocol: Protocol;

    /// Its name in the files of failures.
    const NAME: &'static str;
    /// The roles that its servers take, so that faults can choose by role.
    const ROLES: &'static [&'static str] = &[];

    /// The servers and clients.
    fn cluster(&self) -> Cluster<Self::Protocol>;

    /// What clients are asked, and when; nothing if not said.
    fn load(&self) -> (Box<dyn Workload<Self::Protocol>>, workload::Pace) {
        (Box::new(Nothing), workload::Pace::Closed { think: Span::ZERO.into() })
    }

    /// Its properties.
    fn monitors(&self) -> Vec<Box<dyn Monitor<Self::Protocol>>>;

    /// As [`Pattern::read_op`].
    ///
    /// # Errors
    /// If the text is no operation; it says what was expected.
    fn read_op(_text: &str) -> Result<<Self::Protocol as Protocol>::Op, String> {
        Err("this system reads no operations: its `System::read_op` could return `read_debug(text)`".into())
    }

    /// As [`Pattern::unsettled`].
    fn unsettled(_world: &World<Self::Protocol>, _core: &[NodeId]) -> Vec<(NodeId, String)> {
        Vec::new()
    }
}

/// A [`System`] as a pattern. `Test::system` makes one by itself. A program that gives it to
/// `cli::main_with` has to keep it for ever, for example by `Box::leak`.
#[derive(Debug)]
pub struct SystemPattern<S>(pub(crate) Arc<S>);

impl<S: System> SystemPattern<S> {
    /// The pattern that this system is.
    pub fn new(system: S) -> Self {
        Self(Arc::new(system))
    }
}

/// The typed side of a [`SystemPattern`].
pub(crate) struct Valued<S>(PhantomData<fn() -> S>);

/// The value, in the place where other patterns have settings. No file can describe it.
pub(crate) struct Value<S>(pub(crate) Option<Arc<S>>);

impl<S> Value<S> {
    fn system(&self) -> &S {
        self.0.as_deref().expect("a system is not made from its default")
    }
}

impl<S> Default for Value<S> {
    fn default() -> Self {
        Self(None)
    }
}

impl<S> Clone for Value<S> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<S> fmt::Debug for Value<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }
}

impl<S> Serialize for Value<S> {
    fn serialize<T: Serializer>(&self, serializer: T) -> Result<T::Ok, T::Error> {
        NoSettings {}.serialize(serializer)
    }
}

impl<'de, S> Deserialize<'de> for Value<S> {
    fn deserialize<D: Deserializer<'de>>(_: D) -> Result<Self, D::Error> {
        Err(de::Error::custom("a system that is a value has its settings in its fields"))
    }
}

impl<S> JsonSchema for Value<S> {
    fn schema_name() -> Cow<'static, str> {
        NoSettings::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        NoSettings::json_schema(generator)
    }
}

impl<S: System> Pattern for Valued<S> {
    type Protocol = S::Protocol;
    type Config = Value<S>;
    type Load = NoSettings;

    const NAME: &'static str = S::NAME;
    const ROLES: &'static [&'static str] = S::ROLES;

    fn cluster(value: &Value<S>, _: &NoSettings) -> Cluster<S::Protocol> {
        value.system().cluster()
    }

    fn load(value: &Value<S>, _: &NoSettings) -> (Box<dyn Workload<S::Protocol>>, workload::Pace) {
        value.system().load()
    }

    fn monitors(value: &Value<S>, _: &NoSettings) -> Vec<Box<dyn Monitor<S::Protocol>>> {
        value.system().monitors()
    }

    fn read_op(text: &str) -> Result<<S::Protocol as Protocol>::Op, String> {
        S::read_op(text)
    }

    fn unsettled(world: &World<S::Protocol>, core: &[NodeId]) -> Vec<(NodeId, String)> {
        S::unsettled(world, core)
    }
}
