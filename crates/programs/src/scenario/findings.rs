//! Whether two findings are of one kind, so that shrinking does not slip from one bug to another.

use crate::node::LATER;
use std::cmp::Ordering;

/// For two violations of one of the pattern's own properties.
pub(super) fn are_alike(one: &str, other: &str) -> bool {
    let last_words = split_at_exit(one).zip(split_at_exit(other));
    key_words(one) == key_words(other) && last_words.is_none_or(|(one, other)| numbers_agree(one.1, other.1))
}

/// "Got 0, want 1" tells of a loss, and "got 2, want 1" of a duplicate. So the numbers must keep their signs, and the last two
/// their order. If there are more or fewer of them, they are a list of ids.
pub(super) fn numbers_agree(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(numbers);
    one.len() != other.len() || comparisons(&one) == comparisons(&other)
}

/// The numbers that are words of their own, unlike that in `order-7`.
fn numbers(text: &str) -> Vec<f64> {
    let words = text.split(|it: char| !it.is_alphanumeric() && !"-_.".contains(it));
    let words = words.filter(|word| !word.contains(char::is_alphabetic));
    words.filter_map(|word| word.trim_end_matches('.').parse().ok()).collect()
}

fn comparisons(numbers: &[f64]) -> Vec<Ordering> {
    let signs = numbers.iter().map(|number| number.total_cmp(&0.0));
    signs.chain(numbers.last_chunk().map(|[first, second]| first.total_cmp(second))).collect()
}

/// The finding that a program has ended, as which one that is and what it has said.
fn split_at_exit(text: &str) -> Option<(&str, &str)> {
    text.split_once("): ").filter(|(head, _)| head.contains("(exit status") || head.contains("(signal"))
}

/// What two findings of one kind have in common. Ids, times and the names of instances differ from run to run.
fn key_words(text: &str) -> Vec<&str> {
    // A program has ended. Its last line begins with the name of an exception, or says what it has found.
    if let Some((head, lines)) = split_at_exit(text) {
        let service = head.split([' ', '-']).next().unwrap_or_default().trim_end_matches(char::is_numeric);
        let mut kind = vec![service];
        for part in lines.split(LATER) {
            let last = part.rsplit(" | ").next().unwrap_or_default();
            kind.extend(last.split(' ').filter(|word| !word.contains(char::is_numeric)).take(3));
        }
        return kind;
    }
    match text.split_once(": ") {
        _ if text.starts_with("the last reads of ") => vec!["no last reads"],
        // The judges begin with the name of the anomaly.
        Some((anomaly, _)) if !anomaly.contains(' ') => vec![anomaly],
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loss_is_not_a_duplicate() {
        for (one, other, expected) in [
            ("user-4 got 0 mails, want 1", "user-1 got 0 mails, want 1", true),
            ("user-4 got 0 mails, want 1", "user-1 got 2 mails, want 1", false),
            ("user-4 got 5 mails, want 1", "user-1 got 2 mails, want 1", true),
            ("AssertionError: assert 90 == 100", "AssertionError: assert 110 == 100", false),
            ("the balance is -2.50.", "the balance is 2.50.", false),
            ("these are lost: 3 4 5", "these are lost: 3", true),
            ("these are lost: 3", "ConnectionRefusedError: refused", false),
        ] {
            let [one, other] = [one, other].map(|text| format!("finally failed (exit status: 1): {text}"));
            assert_eq!(are_alike(&one, &other), expected, "{one} and {other}");
        }
    }
}
