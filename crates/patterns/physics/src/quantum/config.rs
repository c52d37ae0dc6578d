//! The settings, and the probabilities and times that follow from them.

use super::{Bug, werner};
use faultlab_core::engine::{NodeId, Share, Span};
use faultlab_scenario::SettingProblem;
use faultlab_scenario::kit::{Real, percent};

/// How long light takes for a kilometre of fibre.
const FLIGHT: Span = Span::from_micros(5);

/// What the two ends do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    /// They share entangled pairs through a chain of repeaters.
    Chain,
    /// They agree on keys with BB84, over one fibre.
    Bb84,
}

faultlab_scenario::settings! {
    /// `[config]` of a quantum scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// A repeater chain, or key distribution.
        mode: Mode = Mode::Chain, sweep [Mode::Chain, Mode::Chain, Mode::Chain, Mode::Bb84];
        /// Kilometres of fibre between Alice and Bob.
        distance: u32 = 150, to 5_000;
        /// The fibre's loss, in dB/km.
        attenuation: Real = Real::new(0.2), from Real::ZERO, to Real::new(10.0);
        /// The share of arriving photons that a detector notices.
        detector: Share = percent(90), above Share::NEVER;
        /// How long a node waits for a herald, or for the end of a BB84 block, before it starts again.
        timeout: Span = Span::from_millis(200), from Span::from_micros(1), sweep [50, 200].map(Span::from_millis);
        /// Chain: how many repeaters divide the fibre into equal links.
        repeaters: u32 = 2, to 30, sweep [1, 2, 2, 3];
        /// Chain: how long it takes to prepare a memory. A slot lasts this long, plus two flights of light over a link.
        preparation: Span = Span::from_micros(500), above Span::ZERO, to Span::from_secs(60);
        /// Chain: the probability that a link succeeds in a slot. Default: that of Barrett-Kok on this fibre.
        #[serde(skip_serializing_if = "Option::is_none")]
        link_success: Option<Share> = None;
        /// Chain: the fidelity of a fresh pair on a link.
        fidelity: Share = percent(85);
        /// Chain: the probability that a swap succeeds. Linear optics reaches 50%.
        swap_success: Share = percent(100), above Share::NEVER, sweep [100, 100, 50].map(percent);
        /// Chain: the time in which a stored pair's Werner parameter falls by a factor of e.
        coherence: Span = Span::from_secs(1), above Span::ZERO;
        /// Chain: a pair is discarded when its oldest link is older than this.
        cutoff: Span = Span::from_millis(100), to Span::from_secs(86_400), sweep [20, 50, 100].map(Span::from_millis);
        /// Chain: whether each link makes two pairs, and purifies them into one (BBPSSW).
        purify: bool = false, sweep [false, false, true];
        /// Chain: the least fidelity that the application accepts. Above 50% a pair is entangled.
        min_fidelity: Share = percent(50);
        /// Chain: how many more times a node sends the outcome of a swap or a purification.
        repeats: u32 = 0, to 10, sweep [0, 0, 2];
        /// Chain: the time between these repeats.
        repeat_every: Span = Span::from_millis(2), from Span::from_micros(1);
        /// BB84: pulses a second.
        pulse_rate: u64 = 80_000_000, from 1, to 100_000_000_000;
        /// BB84: the mean number of photons in a pulse.
        photons: Real = Real::new(0.1), above Real::ZERO, to Real::ONE;
        /// BB84: the probability of a click without a photon, for each pulse.
        dark_counts: Real = Real::ZERO, from Real::ZERO, to Real::new(0.5);
        /// BB84: the share of bits that misaligned optics flip.
        optical_errors: Share = percent(2), to percent(50);
        /// BB84: the share of pulses that an eavesdropper measures and sends again.
        intercepted: Share = Share::NEVER, sweep [0, 0, 10, 100].map(percent);
        /// BB84: detections in a block. About half survive sifting, and a quarter of those is the public sample.
        block: u32 = 8_192, from 64, to 1_000_000;
        /// BB84: how much error correction discloses, as a multiple of the Shannon limit for the sample's error rate.
        inefficiency: Real = Real::new(1.2), from Real::ONE, to Real::new(10.0);
        /// A bug to plant: `faultlab explain quantum` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

/// A share as a number from 0 to 1.
pub(super) fn probability(share: Share) -> f64 {
    f64::from(share.as_ppm()) / 1e6
}

impl Config {
    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// How many links the chain has. Link `i` joins the nodes `i` and `i + 1`.
    pub fn links(&self) -> u32 {
        self.repeaters + 1
    }

    /// The station in the middle of a link.
    pub(super) fn station(&self, link: u32) -> NodeId {
        NodeId(self.links() + 1 + link)
    }

    /// The environment, which is the last node.
    pub fn environment(&self) -> NodeId {
        match self.mode {
            Mode::Chain => self.station(self.links()),
            Mode::Bb84 => NodeId(2),
        }
    }

    /// How many memories a node has for each of its links.
    pub(super) fn memories(&self) -> usize {
        if self.purify { 2 } else { 1 }
    }

    /// The time between two attempts on a link. Barrett-Kok has two rounds, each to the station and back.
    pub fn slot(&self) -> Span {
        self.preparation + FLIGHT.times(2 * u64::from(self.distance)) / u64::from(self.links())
    }

    /// How long a node may keep a qubit. It may learn of an older part of its pair from each link, and from a purification.
    pub(super) fn longest_wait(&self) -> Span {
        self.timeout + self.cutoff.times(u64::from(self.links()) + 1)
    }

    /// The probability that a photon crosses so much fibre and is detected.
    pub(super) fn transmission(&self, kilometres: f64) -> f64 {
        probability(self.detector) * libm::pow(10.0, -self.attenuation.get() * kilometres / 10.0)
    }

    /// The probability that an attempt succeeds. Two photons must reach the station, which recognises two of the four Bell states.
    pub fn attempt_success(&self) -> f64 {
        let arm = self.transmission(f64::from(self.distance) / f64::from(2 * self.links()));
        self.link_success.map_or(arm * arm / 2.0, probability)
    }

    /// The fidelity of a delivered pair if every link has waited for the whole cut-off.
    pub fn worst_fidelity(&self) -> f64 {
        self.fidelity_after(self.cutoff)
    }

    /// The same if every link has waited for so long.
    pub(super) fn fidelity_after(&self, wait: Span) -> f64 {
        let fresh = werner::parameter(probability(self.fidelity));
        let old = werner::decayed(fresh, wait, self.coherence);
        // The gain of a purification is least at one of the two extremes of age.
        let gain = |w: f64| (2.0 + 4.0 * w) / (3.0 + 3.0 * w * w);
        let link = if self.purify { old * gain(fresh).min(gain(old)) } else { old };
        werner::fidelity(libm::pow(link, f64::from(self.links())))
    }

    /// The settings that physics rules out.
    pub(super) fn impossible(&self) -> Vec<SettingProblem> {
        let mut problems = Vec::new();
        for (name, fidelity) in [("fidelity", self.fidelity), ("min_fidelity", self.min_fidelity)] {
            if fidelity < percent(25) {
                let message = format!("`{name}` is {fidelity}, but even pure noise has a fidelity of a quarter");
                problems.push(SettingProblem::config(
                    name,
                    message,
                    "choose 25% to 100%; a pair is entangled above 50%",
                ));
            }
        }
        if self.link_success == Some(Share::NEVER) {
            let message = "`link_success` is 0%, so no link ever makes a pair";
            problems.push(SettingProblem::config("link_success", message, "choose more, or leave it out"));
        }
        problems
    }
}
