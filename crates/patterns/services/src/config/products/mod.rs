//! Where the values of each profile come from, and how the model differs from the product. `faultlab explain istio` shows this.

mod callers;
mod operators;
mod servers;

use faultlab_scenario::ProfileInfo;

// The sources that were read. Envoy and Kubernetes were read file by file, so their descriptions name a commit for each.
const GO_ZERO: &str = "after 1.9.4, commit 11f21098";
const GRPC_GO: &str = "1.85.0-dev, commit 4793ad04";
const ISTIO: &str = "1.32 in development, commit 86c9f01f";
const LINKERD_PROXY: &str = "August 2026, commit 29637b64";

pub(crate) fn all() -> Vec<ProfileInfo> {
    [callers::all(), servers::all(), operators::all()].into_iter().flatten().collect()
}
