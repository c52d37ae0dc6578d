//! When an entry counts as committed.

use super::super::status::Role;
use super::{Change, Checked, RAFT, common, shown, violated};

pub(super) fn check(&Change { cluster, node, old, new, is_restart }: &Change) -> Checked {
    let commit = new.commit;
    let of_follower = if is_restart { "commits-at-restart" } else { "follower-commits-too-far" };
    let Some(claimed) = new.log.get(..commit) else {
        let text = format!("{node} has committed {commit} entries, and its log has {}", new.log.len());
        return violated(&RAFT, if new.role == Role::Leader { "commits-on-minority" } else { of_follower }, text);
    };
    let same = common(claimed, &cluster.committed);
    if same == commit {
        return Ok(());
    }
    if let Some(term) = cluster.committed.get(same) {
        let (index, own) = (same + 1, claimed[same]);
        let text =
            format!("{node} commits entry {index} of term {own}, but the committed entry {index} has term {term}");
        return violated(&RAFT, of_follower, text);
    }
    let holders = cluster.statuses().filter(|(other, status)| *other != node && status.log.starts_with(claimed));
    let (copies, servers) = (holders.count() + 1, cluster.servers.len());
    let term = claimed[commit - 1];
    // A leader may have saved its commit index, or have stepped down, before it logs this line.
    let led = [new, old].into_iter().find(|status| status.role == Role::Leader).map(|status| status.term);
    if copies >= cluster.majority() && led == Some(term) {
        return Ok(());
    }
    let Some(led) = led.filter(|_| !is_restart) else {
        let text = format!("{node} commits entry {commit} of {}, which no leader has committed", shown(&new.log));
        return violated(&RAFT, of_follower, text);
    };
    let text = format!("{node} leads term {led}, and commits entry {commit} of term {term}");
    let mistake = if copies < cluster.majority() { "commits-on-minority" } else { "commits-old-term" };
    violated(&RAFT, mistake, format!("{text}, which {copies} of {servers} servers have logged"))
}
