//! What a finding names: the request, the transaction or the entry that it is about.

use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::{NodeInfo, RecordKind};

/// The names in a text that say which of many things is meant, such as `1.139` or `t7`. Names of nodes do not, because most records
/// have one.
pub(super) fn named(text: &str, nodes: &[NodeInfo]) -> Vec<String> {
    let is_end = |letter: char| !letter.is_alphanumeric();
    let words = text.split(|letter: char| letter.is_whitespace() || ",;:()[]{}\"'`".contains(letter));
    let mut names: Vec<String> = Vec::new();
    for word in words.map(|word| word.trim_matches(is_end)) {
        let is_name = word.contains(|letter: char| letter.is_ascii_digit())
            && word.contains(|letter: char| !letter.is_ascii_digit())
            && !nodes.iter().any(|node| node.name == word);
        if is_name && !names.iter().any(|known| known == word) {
            names.push(word.to_owned());
        }
    }
    names
}

/// The nodes that a text names.
pub(super) fn nodes_named(text: &str, nodes: &[NodeInfo]) -> Vec<NodeId> {
    let is_named = |(_, node): &(u32, &NodeInfo)| has(text, &node.name);
    (0..).zip(nodes).filter(is_named).map(|(index, _)| NodeId(index)).collect()
}

/// Whether a text has this name, and not only as a part of a longer one.
pub(super) fn has(text: &str, name: &str) -> bool {
    text.match_indices(name).any(|(place, _)| {
        let before = text[..place].chars().next_back();
        let mut after = text[place + name.len()..].chars();
        let joins = |letter: Option<char>| letter.is_some_and(char::is_alphanumeric);
        let goes_on = match after.next() {
            Some('.') => joins(after.next()),
            letter => joins(letter),
        };
        !joins(before) && before != Some('.') && !goes_on
    })
}

/// Whether a record is about what has this name.
pub(super) fn is_about(what: &RecordKind, name: &str) -> bool {
    match what {
        RecordKind::Send { text, .. }
        | RecordKind::Deliver { text, .. }
        | RecordKind::Invoke { text, .. }
        | RecordKind::Return { text, .. }
        | RecordKind::Write { text } => has(text, name),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_more_than_a_word_and_no_node() {
        let nodes = [NodeInfo { name: "n1".into(), client: false, region: None }];
        let text = "1.34, put k1=3, was answered twice by n1 (at 40), and \"t7\" too.";
        assert_eq!(named(text, &nodes), ["1.34", "k1=3", "t7"]);
        assert_eq!(nodes_named(text, &nodes), [NodeId(0)]);
        assert!(has("request 1.34 put k1=3", "1.34") && has("ends 1.34.", "1.34"));
        assert!(!has("request 11.34", "1.34") && !has("request 1.345", "1.34") && !has("request 1.34.2", "1.34"));
    }
}
