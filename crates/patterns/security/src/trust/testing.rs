//! What a test sees of proxies and their certificates.

use super::proxy;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Trust;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// A proxy that is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Proxy<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `p1`.
    pub name: &'w str,
    /// The number of the root that has signed its certificate, once it has one.
    pub signed_by: Option<u32>,
    /// Whether that certificate has expired, by the clock of the proxy.
    pub has_expired: bool,
    /// The numbers of the roots that it trusts.
    pub trusts: Vec<u32>,
    /// The proxy whose calls its policy refuses.
    pub denies: Option<&'w str>,
}

/// The methods that a `World<Msg>` has in a test of `trust`.
pub trait View: AsRef<World<Msg>> {
    /// The proxies that are running.
    fn proxies(&self) -> Vec<Proxy<'_>> {
        let world = self.as_ref();
        let proxies = world.running::<proxy::Proxy>().map(|(id, proxy)| {
            let bundle = &world.node(id).disk().bundle;
            Proxy {
                id,
                name: world.name(id),
                signed_by: proxy.certificate.as_ref().map(|own| own.root),
                has_expired: proxy.certificate.as_ref().is_some_and(|own| own.not_after <= world.local_clock(id)),
                trusts: bundle.roots.certificates.iter().map(|root| root.root).collect(),
                denies: bundle.denied.map(|denied| world.name(denied)),
            }
        });
        proxies.collect()
    }
}

impl View for World<Msg> {}
