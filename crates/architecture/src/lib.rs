//! The settings that say how services are called and operated. `import` builds them, and the pattern `services` runs them.

pub mod brief;
pub mod calls;
pub mod operations;
mod policies;
pub mod profile;
pub mod rollout;
pub mod timeout;
