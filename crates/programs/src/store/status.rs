//! The line in which a server logs its state:
//!
//! ```text
//! raft-status role=follower term=3 vote=kv-2:8080 commit=4 snapshot=0 log=1,1,2,3,3
//! ```

use super::Stage;
use faultlab_core::engine::NodeId;

const MARK: &str = "raft-status ";

pub(super) type Term = u64;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Role {
    /// Also a server that asks for pre-votes, since that changes nothing.
    #[default]
    Follower,
    Candidate,
    Leader,
}

impl Role {
    pub(super) fn word(self) -> &'static str {
        match self {
            Self::Follower => "follower",
            Self::Candidate => "candidate",
            Self::Leader => "leader",
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Status {
    pub(super) role: Role,
    pub(super) term: Term,
    pub(super) vote: Option<NodeId>,
    pub(super) commit: usize,
    /// The index of the last entry that its snapshot covers.
    pub(super) snapshot: usize,
    /// The term of each entry. A line has those after the snapshot, and the cluster puts the others in front.
    pub(super) log: Vec<Term>,
}

impl Status {
    /// `None` if the line is no status line. Fields that the stage does not need yet are not read.
    pub(super) fn read(line: &str, stage: Stage, servers: &[String]) -> Option<Result<Self, String>> {
        Some(Self::of(line.split_once(MARK)?.1, stage, servers))
    }

    fn of(fields: &str, stage: Stage, servers: &[String]) -> Result<Self, String> {
        if !fields.starts_with("role=") {
            return Err("`role=` must come first".into());
        }
        let field = |name: &str| {
            let value = fields.split_whitespace().find_map(|field| field.strip_prefix(name)?.strip_prefix('='));
            // A logger may put a value in quotes, or end its message with one.
            let value = value.map(|value| value.trim_start_matches('"').split(['"', '\\']).next().unwrap_or_default());
            value.ok_or_else(|| format!("`{name}=` is missing"))
        };
        let number = |name: &str, text: &str| {
            text.parse::<u32>().map_err(|_| format!("`{text}` in `{name}=` is no whole number of 0 or more"))
        };
        let index = |name: &str, since: Stage| match stage >= since {
            true => number(name, field(name)?).map(|index| index as usize),
            false => Ok(0),
        };
        let role = match field("role")? {
            "follower" | "pre-candidate" => Role::Follower,
            "candidate" => Role::Candidate,
            "leader" => Role::Leader,
            other => return Err(format!("the role `{other}` is not `follower`, `candidate` or `leader`")),
        };
        let log = if stage >= Stage::Replication { field("log")? } else { "" };
        let log = log.split(',').filter(|term| !term.is_empty()).map(|term| number("log", term).map(Term::from));
        Ok(Self {
            role,
            term: number("term", field("term")?)?.into(),
            vote: server_named(field("vote")?, servers)?,
            commit: index("commit", Stage::Commit)?,
            snapshot: index("snapshot", Stage::Snapshots)?,
            log: log.collect::<Result<_, _>>()?,
        })
    }

    /// Of two logs, that with the greater result is more up to date.
    pub(super) fn last(&self) -> (Term, usize) {
        (self.log.last().copied().unwrap_or_default(), self.log.len())
    }
}

/// The server in a name such as `kv-2:8080` or `http://kv-2:8080`.
fn server_named(text: &str, servers: &[String]) -> Result<Option<NodeId>, String> {
    if ["", "none", "-"].contains(&text) {
        return Ok(None);
    }
    let index = servers.iter().position(|name| text.split([':', '/']).any(|part| part == name));
    let index = index.ok_or_else(|| format!("`{text}` in `vote=` is not one of the addresses in MEMBERS"))?;
    Ok(Some(NodeId(index as u32)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(line: &str, stage: Stage) -> Option<Result<Status, String>> {
        Status::read(line, stage, &["kv-1".into(), "kv-2".into()])
    }

    #[test]
    fn a_status_is_found_within_what_loggers_add() {
        let expected =
            Status { role: Role::Leader, term: 3, vote: Some(NodeId(1)), commit: 2, snapshot: 1, log: vec![1, 3] };
        for line in [
            "raft-status role=leader term=3 vote=kv-2:8080 commit=2 snapshot=1 log=1,3",
            "12:00 INFO raft-status role=leader log=\"1,3\" term=3 vote=http://kv-2:8080 commit=2 snapshot=1 more=1",
            r#"{"msg":"raft-status role=leader term=3 vote=kv-2 commit=2 snapshot=1 log=1,3","level":"info"}"#,
        ] {
            assert_eq!(read(line, Stage::Snapshots), Some(Ok(expected.clone())), "{line}");
        }
        assert_eq!(read("role=leader term=3", Stage::Election), None);
    }

    #[test]
    fn a_field_is_demanded_from_its_stage_on() {
        let line = "raft-status role=follower term=0 vote=";
        assert_eq!(read(line, Stage::Election), Some(Ok(Status::default())));
        assert_eq!(read(line, Stage::Replication), Some(Err("`log=` is missing".into())));
    }
}
