//! The names of version 0.1.0. Programs that use them keep working, and the documentation shows only the present ones.

use crate::tables::latency::Latency;
use faultlab_core::engine::distribution::Distribution;

#[doc(hidden)]
impl Latency {
    pub fn law(&self) -> &Distribution {
        self.distribution()
    }
}
