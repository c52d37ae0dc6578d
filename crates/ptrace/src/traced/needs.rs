//! What Linux has and the simulation lacks. Most runtimes ask for it and then do without, so a refusal alone raises no doubt.

/// Something that is not simulated, and has a substitute that is.
#[derive(Clone, Copy)]
pub(super) enum Need {
    /// Its substitute is IPv4.
    Ipv6,
    /// Its substitute is `epoll`.
    IoUring,
}

/// What has happened since a program was last executed.
#[derive(Default)]
pub(super) struct Needs {
    is_refused: [bool; 2],
    has_substitute: [bool; 2],
}

impl Needs {
    pub(super) fn refuse(&mut self, need: Need) {
        self.is_refused[need as usize] = true;
    }

    pub(super) fn substitute(&mut self, need: Need) {
        self.has_substitute[need as usize] = true;
    }

    /// What the program was refused, and has never done without.
    pub(super) fn unmet(&self) -> Option<&'static str> {
        let is_unmet = |need: Need| self.is_refused[need as usize] && !self.has_substitute[need as usize];
        [(Need::Ipv6, "IPv6"), (Need::IoUring, "io_uring")].into_iter().find(|it| is_unmet(it.0)).map(|it| it.1)
    }
}
