//! How golden conversations speak about the pattern.

use super::checker::Checker;
use super::client::Client;
use super::instance::Instance;
use super::message::{Call, Msg};
use super::server::Server;
use faultlab_core::actor::Node;
use faultlab_core::sim::script::Stage;

/// Registries `r1`.., instances `i1`.., helpers, and a client `c1`.
#[derive(Clone, Copy, Debug)]
pub struct RegistryStage;

impl Stage<Msg> for RegistryStage {
    fn op(&self, text: &str) -> Result<Call, String> {
        text.parse()
    }

    fn message(&self, message: &Msg) -> String {
        format!("{message:?}")
    }

    fn state(&self, node: &Node<Msg>) -> String {
        if let Some(server) = node.actor_as::<Server>() {
            let all: Vec<_> =
                server.catalog().records().map(|(service, it, record)| (service, it, record.ready)).collect();
            return format!("{} {:?} {all:?}", node.role(), server.mark());
        }
        if let Some(instance) = node.actor_as::<Instance>() {
            return format!("{}, start {} of {:?}", node.role(), instance.boot(), instance.service());
        }
        if let Some(client) = node.actor_as::<Client>() {
            let list: Vec<_> = client.cache().list().collect();
            return format!("{:?} as of {:?}, {} to choose from", list, client.cache().mark(), client.cache().len());
        }
        match node.actor_as::<Checker>() {
            Some(checker) => format!("{:?}", checker.finding()),
            None => format!("{:?}", node.disk().zone),
        }
    }
}
