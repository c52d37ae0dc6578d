//! In what two long values differ.

/// The parts in which two texts differ, before and after. A list is compared element by element. Of other texts their common beginning
/// and end are left out.
pub(super) fn difference(before: &str, after: &str) -> (String, String) {
    let (old, new) = (elements(before), elements(after));
    let only = |list: &[&str], other: &[&str]| -> Vec<String> {
        list.iter().filter(|element| !other.contains(element)).map(|element| (*element).to_owned()).collect()
    };
    let (gone, come) = (only(&old, &new), only(&new, &old));
    match (gone.as_slice(), come.as_slice()) {
        ([], []) => (before.to_owned(), after.to_owned()),
        ([one], [other]) => middle(one, other),
        _ => (gone.join(", "), come.join(", ")),
    }
}

/// The elements of a list that is written with commas; brackets hold together what is between them.
fn elements(text: &str) -> Vec<&str> {
    let (mut elements, mut begin, mut depth) = (Vec::new(), 0, 0_usize);
    for (place, letter) in text.char_indices() {
        match letter {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth = depth.saturating_sub(1),
            ',' if depth == 0 && text[place..].starts_with(", ") => {
                elements.push(&text[begin..place]);
                begin = place + 2;
            }
            _ => {}
        }
    }
    elements.push(&text[begin..]);
    elements
}

/// How many words of a common beginning stay, so that it is clear what differs.
const CONTEXT: usize = 2;

/// Two texts without the words with which both begin and end.
fn middle(one: &str, other: &str) -> (String, String) {
    let (one, other): (Vec<&str>, Vec<&str>) = (one.split(' ').collect(), other.split(' ').collect());
    let alike = |pair: &(&&str, &&str)| pair.0 == pair.1;
    let begin = one.iter().zip(&other).take_while(alike).count();
    let room = one.len().min(other.len()) - begin;
    let end = one.iter().rev().zip(other.iter().rev()).take_while(alike).count().min(room);
    let begin = begin.saturating_sub(CONTEXT);
    let end = if end > CONTEXT { end } else { 0 };
    let cut = |words: &[&str]| {
        let left = if begin > 0 { "… " } else { "" };
        let right = if end > 0 { " …" } else { "" };
        format!("{left}{}{right}", words[begin..words.len() - end].join(" "))
    };
    (cut(&one), cut(&other))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn differ(before: &str, after: &str) -> (String, String) {
        difference(before, after)
    }

    #[test]
    fn only_what_differs_is_left() {
        let said = |one: &str, other: &str| (one.to_owned(), other.to_owned());
        assert_eq!(differ("n1 4, n2 3, n3 4", "n1 4, n2 4, n3 4"), said("n2 3", "n2 4"));
        assert_eq!(differ("1, 2, 3", "2, 3, 4, 5"), said("1", "4, 5"));
        assert_eq!(differ("a [1, 2], b", "a [1, 3], b"), said("a [1, 2]", "a [1, 3]"));
        let (one, other) = ("the leader of term 3 is n1 since 4 s ago", "the leader of term 4 is n1 since 4 s ago");
        assert_eq!(differ(one, other), said("… of term 3 …", "… of term 4 …"));
        assert_eq!(differ("a, a", "a"), said("a, a", "a"), "nothing is left out if no element differs");
    }
}
