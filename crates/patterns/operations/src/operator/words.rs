//! Objects and changes as people read them in traces and failures: `Member(1, 0) uid 6 version 7 on host2, release 1, ready`.

use super::catalog::Event;
use super::message::{Change, Ticket};
use super::object::{Body, Key, Object};
use std::fmt::{Debug, Formatter, Result};

impl Debug for Key {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Cluster(cluster) => write!(f, "Cluster({cluster})"),
            Self::Lease => f.write_str("Lease"),
            Self::Member(cluster, slot, 0) => write!(f, "Member({cluster}, {slot})"),
            Self::Member(cluster, slot, name) => write!(f, "Member({cluster}, {slot}, {name})"),
            Self::Volume(cluster, slot) => write!(f, "Volume({cluster}, {slot})"),
        }
    }
}

impl Debug for Body {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Cluster(spec, status) => {
                write!(f, "{} desired members of release {}, {} slots", spec.members, spec.release, status.size)?;
                if status.replacing > 0 {
                    write!(f, ", replacing uid {}", status.replacing)?;
                }
                let (members, release) = status.ready;
                if members > 0 {
                    write!(f, ", {members} of release {release} reported as ready")?;
                }
                f.write_str(if status.held { "" } else { ", no finalizer" })
            }
            Self::Lease(lease) => write!(f, "held by {:?}, renewal {}", lease.holder, lease.renewals),
            Self::Member(member) => {
                let ready = if member.ready { ", ready" } else { "" };
                write!(f, "on {:?}, release {}{ready}", member.host, member.release)
            }
            Self::Volume => f.write_str("volume"),
        }
    }
}

impl Debug for Object {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let deleting = if self.deleting { ", being deleted" } else { "" };
        write!(f, "{:?} uid {} version {}: {:?}{deleting}", self.key, self.uid, self.version, self.body)
    }
}

impl Debug for Event {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self.gone {
            true => write!(f, "{:?} uid {} is gone", self.object.key, self.object.uid),
            false => write!(f, "{:?}", self.object),
        }
    }
}

impl Debug for Ticket {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self.op {
            0 => write!(f, "request {} of {:?}", self.number, self.node),
            op => write!(f, "request {} of {:?} for op{op}", self.number, self.node),
        }
    }
}

impl Debug for Change {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Commit(event, _) => write!(f, "revision {}, asked by {:?}: {event:?}", event.revision, event.by),
            Self::Refused(by) => write!(f, "refused {by:?}"),
            Self::Start => f.write_str("start"),
        }
    }
}
