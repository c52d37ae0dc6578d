//! Two versions of a service side by side: which of them a request goes to.

use faultlab_core::actor::Choices;
use faultlab_core::engine::Share;
use faultlab_policy::scaling::user_gets_new;

/// How requests are shared between versions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Split {
    /// The instances of the new version; none if there is nothing to share.
    pub new: Vec<u32>,
    /// The share of requests that it gets.
    pub share: Share,
    /// Whether each user stays with a version.
    pub sticky: bool,
}

impl Split {
    /// Whether a user gets the new version. With the planted bug users are drawn anew at each share.
    pub fn has_user(&self, key: u32, drawn_anew: bool) -> bool {
        match drawn_anew {
            true => user_gets_new(&(key, self.share), self.share),
            false => user_gets_new(&key, self.share),
        }
    }

    /// Whether a request for this key goes to the new version.
    pub(super) fn takes(&self, key: u32, drawn_anew: bool, rng: &mut dyn Choices) -> bool {
        if self.new.is_empty() {
            return false;
        }
        match self.sticky {
            true => self.has_user(key, drawn_anew),
            false => rng.choose(1_000_000) < u64::from(self.share.as_ppm()),
        }
    }
}
