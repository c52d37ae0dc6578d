//! What was counted in the last while: a rolling window.
//!
//! The window is a ring of equal slots. The newest one fills; when its time is over, the oldest one is emptied and
//! becomes the newest. So the window covers its full length, less at most one slot.

use faultlab_core::engine::{LocalTime, Span};

/// Counts of the last while, in equal slots of time. `T` is what a slot counts, and starts as its default.
///
/// ```
/// use faultlab_policy::calling::Window;
/// use faultlab_policy::*;
///
/// let at = |secs: u64| LocalTime::from_nanos(secs * 1_000_000_000);
/// let mut requests: Window<u64> = Window::new(Span::from_secs(10), 10);
/// for second in 0..60 {
///     *requests.at(at(second)) += 7;
/// }
/// assert_eq!(requests.slots().sum::<u64>(), 70); // seven in each of the last ten seconds
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Window<T> {
    slots: Vec<T>,
    newest: u32,
    /// When the newest slot began.
    began: LocalTime,
    /// How long a slot lasts.
    width: Span,
}

impl<T: Copy + Default> Window<T> {
    /// An empty window of this length. It has at least one slot, and a slot lasts at least a nanosecond.
    pub fn new(length: Span, slots: u32) -> Self {
        let slots = slots.max(1);
        let width = Span::from_nanos((length.as_nanos() / u64::from(slots)).max(1));
        Self { slots: vec![T::default(); slots as usize], newest: 0, began: LocalTime::default(), width }
    }

    /// The slot that fills now. Empties those whose time is over.
    pub fn at(&mut self, now: LocalTime) -> &mut T {
        if now < self.began {
            // The clock was set back. What was counted stays for its usual time from now on.
            self.began = now;
        }
        let passed = now.since(self.began);
        if passed >= self.width {
            self.turn(passed.as_nanos() / self.width.as_nanos());
        }
        &mut self.slots[self.newest as usize]
    }

    /// All slots from the oldest to the newest. Call [`at`](Self::at) before, or old slots may be among them.
    pub fn slots(&self) -> impl Iterator<Item = T> + '_ {
        let (newer, older) = self.slots.split_at(self.newest as usize + 1);
        older.iter().chain(newer).copied()
    }

    /// Empties the window.
    pub fn clear(&mut self) {
        self.slots.fill(T::default());
    }

    fn turn(&mut self, steps: u64) {
        self.began = self.began + self.width.times(steps);
        for _ in 0..steps.min(self.slots.len() as u64) {
            self.newest = if self.newest as usize + 1 < self.slots.len() { self.newest + 1 } else { 0 };
            self.slots[self.newest as usize] = T::default();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> LocalTime {
        LocalTime::from_nanos(millis * 1_000_000)
    }

    #[test]
    fn slots_come_oldest_first_and_go_when_their_time_is_over() {
        let mut window: Window<u32> = Window::new(Span::from_secs(3), 3);
        for second in 1..=4 {
            *window.at(at(second * 1_000)) = second as u32;
        }
        assert_eq!(window.slots().collect::<Vec<_>>(), [2, 3, 4]);
        window.at(at(6_999));
        assert_eq!(window.slots().collect::<Vec<_>>(), [4, 0, 0]);
        window.at(at(1_000_000));
        assert_eq!(window.slots().collect::<Vec<_>>(), [0, 0, 0]);
    }

    #[test]
    fn a_clock_that_is_set_back_does_not_freeze_the_window() {
        let mut window: Window<u32> = Window::new(Span::from_secs(3), 3);
        *window.at(at(1_000_000)) = 5;
        *window.at(at(0)) += 1;
        assert_eq!(window.slots().sum::<u32>(), 6);
        window.at(at(3_000));
        assert_eq!(window.slots().sum::<u32>(), 0, "three seconds later all is forgotten");
        *window.at(LocalTime::from_nanos(u64::MAX)) = 1;
        assert_eq!(window.slots().sum::<u32>(), 1);
    }
}
