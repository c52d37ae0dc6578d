//! Texts kept once each, under numbers in order of first appearance.
//!
//! The same few thousand texts make up most of a trace. A table that finds a text again by its hash keeps each one once,
//! in one piece of memory. Its hash is of fixed definition and its numbers depend on the order of asking alone, so what is
//! written from it is the same everywhere.

#[derive(Clone, Debug, Default)]
pub struct Texts {
    /// All texts, one after the other.
    blob: String,
    ends: Vec<usize>,
    /// Hashes of texts with their numbers plus one, at places that follow from the hashes; zeros where there is none.
    slots: Vec<(u32, u32)>,
}

impl Texts {
    /// The number of a text, which is new if it is the number of texts that there were before.
    pub fn number(&mut self, text: &str) -> u32 {
        if self.slots.len() < 2 * (self.ends.len() + 1) {
            self.grow();
        }
        let hash = hash(text);
        let place = self.place(hash, |number| self.get(number) == text);
        if self.slots[place].1 == 0 {
            self.blob.push_str(text);
            self.ends.push(self.blob.len());
            self.slots[place] = (hash, self.ends.len() as u32);
        }
        self.slots[place].1 - 1
    }

    pub fn get(&self, number: u32) -> &str {
        let number = number as usize;
        let begin = number.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.blob[begin..self.ends[number]]
    }

    pub fn len(&self) -> usize {
        self.ends.len()
    }

    pub fn is_empty(&self) -> bool {
        self.ends.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = &str> {
        (0..self.ends.len() as u32).map(|number| self.get(number))
    }

    /// All texts, one after the other.
    pub fn blob(&self) -> &str {
        &self.blob
    }

    /// Where the text with this hash is, or where it belongs.
    fn place(&self, hash: u32, is_it: impl Fn(u32) -> bool) -> usize {
        let mask = self.slots.len() - 1;
        let mut place = hash as usize & mask;
        loop {
            match self.slots[place] {
                (_, 0) => return place,
                (other, number) if other == hash && is_it(number - 1) => return place,
                _ => place = (place + 1) & mask,
            }
        }
    }

    fn grow(&mut self) {
        let size = (4 * (self.ends.len() + 1)).next_power_of_two().max(64);
        for slot in std::mem::replace(&mut self.slots, vec![(0, 0); size]).into_iter().filter(|slot| slot.1 > 0) {
            let place = self.place(slot.0, |_| false);
            self.slots[place] = slot;
        }
    }
}

/// A hash for texts of some dozen letters, which takes in eight at a time. A multiplication mixes upwards only, so the halves change
/// places before each. Its definition does not depend on the machine.
fn hash(text: &str) -> u32 {
    let take_in = |hash: u64, word: u64| (hash.rotate_left(32) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let (words, rest) = text.as_bytes().as_chunks();
    let rest = rest.iter().fold(text.len() as u64, |word, byte| word << 8 | u64::from(*byte));
    let hash = words.iter().fold(0, |hash, word| take_in(hash, u64::from_le_bytes(*word)));
    (take_in(take_in(hash, rest), 0) >> 32) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_texts_share_a_number_and_numbers_follow_first_appearance() {
        let mut texts = Texts::default();
        let asked: Vec<u32> = ["b", "", "a", "b", "ab", "", "c"].iter().map(|text| texts.number(text)).collect();
        assert_eq!(asked, [0, 1, 2, 0, 3, 1, 4]);
        assert_eq!(texts.iter().collect::<Vec<_>>(), ["b", "", "a", "ab", "c"]);
    }

    #[test]
    fn thousands_of_texts_are_found_again() {
        let mut texts = Texts::default();
        for round in 0..2 {
            for number in 0..5_000_u32 {
                assert_eq!(texts.number(&format!("text {number}")), number, "in round {round}");
            }
        }
        assert_eq!((texts.len(), texts.get(4_999)), (5_000, "text 4999"));
    }
}
