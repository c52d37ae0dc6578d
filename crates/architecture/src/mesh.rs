//! `mesh` in `[config]` of a scenario file.

use crate::CallProfile;
use crate::brief::Short;
use crate::calls::CallSettings;
use faultlab_core::engine::{Span, SpanRange};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Who makes the calls of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Placing {
    /// The service itself.
    Library,
    /// A proxy for each instance.
    Sidecar,
    /// A proxy for the instances on the same machine.
    NodeProxy,
    /// Proxies for all instances; each call takes any of them.
    Gateway,
}

impl Placing {
    const ALL: [(&'static str, Self); 4] = [
        ("library", Self::Library),
        ("sidecar", Self::Sidecar),
        ("node-proxy", Self::NodeProxy),
        ("gateway", Self::Gateway),
    ];
}

/// A product that makes calls for services.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum MeshProfile {
    /// Istio with sidecars: Envoy needs 0.2 of a CPU for 1,000 requests a second (performance summary of Istio 1.24).
    Istio,
    /// Istio without sidecars: waypoint proxies that services share, with 0.25 of a CPU for 1,000 requests a second.
    IstioAmbient,
    /// Linkerd: sidecars that need 55 % of the CPU time of Istio's (Linkerd's benchmark of November 2021).
    Linkerd,
}

impl MeshProfile {
    pub fn calls(self) -> CallProfile {
        match self {
            Self::Istio | Self::IstioAmbient => CallProfile::Istio,
            Self::Linkerd => CallProfile::Linkerd,
        }
    }
}

faultlab_scenario::settings! {
    /// Proxies that make the calls of services, with the settings of `[config.calls]`.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
    #[serde(deny_unknown_fields, default)]
    pub struct Mesh with profiles {
        /// The product whose defaults apply to what is left out, here and in `[config.calls]`: "istio", "istio-ambient" or "linkerd".
        #[serde(skip_serializing_if = "Option::is_none")]
        pub profile: Option<MeshProfile>,
        /// Who makes the calls: "library", "sidecar", "node-proxy" or "gateway".
        pub place: Placing,
        /// How long a proxy works on a request and its answer.
        pub time: Span,
        /// On how many requests each proxy works at a time. Those that wait for their answer do not count.
        pub workers: u32,
        /// How many node proxies or gateways there are.
        pub proxies: u32,
        /// How long a proxy takes to start before it asks the control plane for its settings.
        pub startup: SpanRange,
        /// How a service calls its proxy, as in { retries = 2 }: once, and it waits for as long as all attempts of the proxy may take, up
        /// to 10s.
        pub direct: CallSettings,
    }
}

impl Mesh {
    /// The defaults of a product; without one, those of Istio's sidecars.
    pub fn of(profile: Option<MeshProfile>) -> Self {
        let (place, micros) = match profile {
            None | Some(MeshProfile::Istio) => (Placing::Sidecar, 200),
            Some(MeshProfile::IstioAmbient) => (Placing::Gateway, 250),
            Some(MeshProfile::Linkerd) => (Placing::Sidecar, 110),
        };
        Self {
            profile,
            place,
            time: Span::from_micros(micros),
            workers: 2,
            proxies: 2,
            startup: SpanRange::exactly(Span::from_secs(1)),
            direct: CallSettings::default(),
        }
    }
}

impl Default for Mesh {
    fn default() -> Self {
        Self::of(None)
    }
}

impl Short for Mesh {
    const EXPECTS: &'static str = "\"library\", \"sidecar\", \"node-proxy\", \"gateway\", or { profile = \"istio\" }";

    fn read(text: &str) -> Result<Self, String> {
        let known = Placing::ALL.into_iter().find(|known| known.0 == text);
        let (_, place) = known.ok_or_else(|| format!("`{text}` is no place for a mesh: write {}", Self::EXPECTS))?;
        Ok(Self { place, ..Self::default() })
    }

    fn write(&self) -> Option<String> {
        let (name, _) = Placing::ALL.into_iter().find(|known| known.1 == self.place)?;
        (*self == Self { place: self.place, ..Self::default() }).then(|| name.to_owned())
    }
}
