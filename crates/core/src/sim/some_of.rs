//! The text of [`Targets::Role`](super::fault::Targets::Role) and [`Targets::One`](super::fault::Targets::One): a role, which may have a number
//! before it and a region behind it, as in `2 follower in eu`.
//!
//! It stays a text because a fault's random numbers derive from it, and stored seeds must give the same runs. `*` stands for any role.

use super::fault::Candidate;
use crate::engine::Text;
use crate::text;
use std::fmt;

/// Some of the servers in a role, in a region, or both.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SomeOf {
    /// How many, drawn at random; `None` if the text names no number.
    pub count: Option<u32>,
    /// The role; `None` for any.
    pub role: Option<String>,
    /// The region; `None` for any.
    pub region: Option<String>,
}

impl SomeOf {
    /// Reads the text of a selector.
    pub fn read(text: &str) -> Self {
        let number = text.split_once(' ').and_then(|(number, rest)| Some((number.parse().ok()?, rest)));
        let (count, rest) = number.map_or((None, text), |(count, rest)| (Some(count), rest));
        let (role, region) = rest.split_once(" in ").map_or((rest, None), |(role, region)| (role, Some(region.into())));
        Self { count, role: (role != "*").then(|| role.to_owned()), region }
    }

    /// Whether nothing but a role is named.
    pub(crate) fn is_plain(&self) -> bool {
        self.count.is_none() && self.region.is_none()
    }

    pub(super) fn has(&self, candidate: &Candidate<'_>) -> bool {
        self.role.as_ref().map_or(candidate.present, |role| role == candidate.role)
            && self.region.as_ref().is_none_or(|region| candidate.info.lies_in(region))
    }

    /// In words, as in `2 servers in the role follower in region eu`.
    pub(super) fn text(&self) -> Text {
        let servers = match (self.count, &self.role) {
            (None | Some(1), None) => text!("a server"),
            (None | Some(1), Some(role)) => text!("a {role}"),
            (Some(count), None) => text!("{count} servers"),
            (Some(count), Some(role)) => text!("{count} servers in the role {role}"),
        };
        match &self.region {
            Some(region) => text!("{servers} in region {region}"),
            None => servers,
        }
    }
}

/// The text of a selector.
impl fmt::Display for SomeOf {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(count) = self.count {
            write!(f, "{count} ")?;
        }
        f.write_str(self.role.as_deref().unwrap_or("*"))?;
        self.region.as_ref().map_or(Ok(()), |region| write!(f, " in {region}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_read_as_they_are_written() {
        for text in ["leader", "2 follower", "follower in eu west", "3 pre-candidate in eu", "2 * in eu"] {
            assert_eq!(SomeOf::read(text).to_string(), text);
        }
        assert!(SomeOf::read("leader").is_plain());
    }
}
