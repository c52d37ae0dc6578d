//! The same exercises with any numbers.

use super::*;

pub(super) fn cases(part: &dyn WarmUp, cases: &mut Cases<'_>) {
    cases.generated(200, &|input| {
        let headline = input.int(1..=1_000_000) as Headline;
        same!(input, part.on_silence(headline));
    });
    cases.generated(700, &|input| {
        let headline = input.int(1..=1_000_000);
        let most = input.most(8);
        let posted = input.list(0..=most, |input| input.around(headline, 1..=2_000_000) as Headline);
        let (posted, headline) = (BTreeSet::from_iter(posted), headline as Headline);
        same!(input, part.is_new(&posted, headline));
    });
    cases.generated(700, &|input| {
        let shown = input.int(0..=1_000_000);
        let (shown, headline) = (shown as Headline, input.around(shown, 1..=2_000_000) as Headline);
        // The headline that it shows is no new one.
        if headline != shown {
            same!(input, part.replaces(shown, headline));
        }
    });
    cases.generated(700, &|input| {
        let boards = input.int(1..=100);
        let (confirmed, boards) = (input.around(boards / 2, 0..=boards) as usize, boards as usize);
        same!(input, part.is_published(confirmed, boards));
    });
}
