//! A system of services, as a scenario describes it: [`Config`] and its [`Load`].
//!
//! `import` builds these settings, `ops` reads and changes them, and the pattern `services` runs them.

pub mod brief;
pub mod bugs;
pub mod calls;
mod config;
mod curve;
pub mod healing;
mod load;
pub mod mesh;
pub mod operations;
mod platform;
mod policies;
mod processor;
pub mod profile;
mod queues;
pub mod rollout;
mod service;
pub mod timeout;
pub mod tracing;

pub use config::{Config, Route};
pub use curve::Curve;
pub use load::{Load, Popularity};
pub use operations::Shutdown;
pub use platform::{Database, Guessed, Memory, OwnLoad, Platform};
pub use processor::{Cores, Warmup};
pub use profile::{CallProfile, ProbeProfile, ScaleProfile, ServiceProfile};
pub use queues::MessageQueue;
pub use rollout::{Amount, Rollout};
pub use service::{Cache, Connections, Endpoint, Order, Service, Shedding, part, service_in};
