//! Health checks: how many answers in a row it takes to believe that a server is up or down.
//!
//! A single lost answer is no reason to take a server out of service, and a single good one no reason to trust it again. So a state
//! changes only after several answers that contradict it, one after the other.
//!
//! | | rise | fall | asked every | waits for |
//! |---|---|---|---|---|
//! | Kubernetes | 1 | 3 | 10 s | 1 s |
//! | HAProxy | 2 | 3 | 2 s | 2 s |
//! | load balancers of AWS | 5 | 2 | 30 s | 5 s |
//!
//! The price is time: a server that hangs under Kubernetes is noticed after 21 to 31 seconds.
//!
//! ```
//! use faultlab_policy::serving::Probe;
//!
//! let mut probe = Probe::new(1, 3);
//! assert_eq!([false, false, true, false, false, false].map(|ok| probe.record(ok)), [true, true, true, true, true, false]);
//! assert!(probe.record(true), "one good answer is enough to rise");
//! ```

/// Whether a server counts as up, by the answers to its health checks. By default with the thresholds of Kubernetes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Probe {
    rise: u32,
    fall: u32,
    up: bool,
    /// How many answers in a row contradict the state.
    against: u32,
}

impl Default for Probe {
    fn default() -> Self {
        Self::new(1, 3)
    }
}

impl Probe {
    /// A server that counts as up until `fall` checks in a row have failed, and then as down until `rise` have succeeded.
    pub fn new(rise: u32, fall: u32) -> Self {
        Self { rise, fall, up: true, against: 0 }
    }

    /// The same for a server that counts as down at first, because it is just starting.
    #[must_use]
    pub fn starting(self) -> Self {
        Self { up: false, ..self }
    }

    /// A check has succeeded, or failed, or was not answered in time. Tells whether the server now counts as up.
    pub fn record(&mut self, ok: bool) -> bool {
        if ok == self.up {
            self.against = 0;
            return self.up;
        }
        self.against = self.against.saturating_add(1);
        if self.against >= if self.up { self.fall } else { self.rise } {
            self.up = ok;
            self.against = 0;
        }
        self.up
    }

    /// Whether the server counts as up.
    pub fn is_up(&self) -> bool {
        self.up
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    /// A server hangs at some moment between two checks. It is asked every 10 s, and each check waits for 1 s.
    #[test]
    fn a_server_that_hangs_under_kubernetes_is_noticed_after_26_seconds_on_average() {
        let noticed = |hangs_at: u64| {
            let mut probe = Probe::default();
            let failure = (1..).map(|check| check * 10_000).find(|asked| !probe.record(*asked < hangs_at)).unwrap();
            failure + 1_000 - hangs_at
        };
        let delays: Vec<u64> = (50_001..=60_000).map(noticed).collect();
        assert_eq!((delays.iter().min(), delays.iter().max()), (Some(&21_000), Some(&30_999)));
        assert_eq!(delays.iter().sum::<u64>() / delays.len() as u64, 25_999);
    }

    /// If each check fails by chance with a share of q, a healthy server is taken out q³(1 - q) times a check.
    #[test]
    fn false_alarms_are_as_rare_as_three_failures_in_a_row() {
        let mut rng = Stream::new(1, Domain::Plan, 0);
        let mut probe = Probe::default();
        let mut alarms = 0;
        for _ in 0..100_000 {
            let was_up = probe.is_up();
            let is_up = probe.record(rng.below(2) == 0);
            alarms += u32::from(was_up && !is_up);
        }
        assert!((6_050..6_450).contains(&alarms), "{alarms}, and 6,250 are expected");
    }

    #[test]
    fn a_server_that_starts_has_to_rise() {
        let mut probe = Probe::new(2, 1).starting();
        assert_eq!([true, false, true, true, false].map(|ok| probe.record(ok)), [false, false, false, true, false]);
    }
}
