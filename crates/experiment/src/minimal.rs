//! Which of several changes are needed.

/// Leaves out one item after the other, as long as the rest is enough. Of two that can stand in for each other, the later one stays.
///
/// Every attempt is a run, and the lists are short, so this takes one attempt for each item. All of them together must be enough.
pub fn minimal<T>(mut items: Vec<T>, mut is_enough: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let mut index = 0;
    while index < items.len() {
        let item = items.remove(index);
        if !is_enough(&items) {
            items.insert(index, item);
            index += 1;
        }
    }
    items
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_needed_stays_and_so_does_one_of_two_alternatives() {
        let is_enough = |kept: &[u8]| kept.contains(&2) && (kept.contains(&1) || kept.contains(&4));
        assert_eq!(minimal(vec![1, 2, 3, 4], is_enough), [2, 4]);
    }
}
