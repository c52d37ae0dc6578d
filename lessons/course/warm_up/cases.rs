//! The same exercises with other numbers.

use super::*;

/// All cases, in the order of the exercises.
pub(super) fn cases(part: &dyn WarmUp, cases: &mut Cases<'_>) {
    let given = "A board has not confirmed headline 7";
    cases.equal("send-it-again", given, "what the editor sends", Some(7), || part.on_silence(7));
    for (posted, headline) in [(&[][..], 1), (&[1, 2], 3), (&[3], 2), (&[1, 2], 2), (&[4, 5], 4)] {
        let given = text!("A board has posted {posted:?}, and headline {headline} arrives");
        let right = !posted.contains(&headline);
        let yours = || part.is_new(&posted.iter().copied().collect(), headline);
        cases.equal("new-or-known", given, "whether it is new", right, yours);
    }
    for (shown, headline) in [(0, 1), (1, 2), (2, 9), (9, 2), (2, 1)] {
        let given = text!("A board shows headline {shown}, and gets headline {headline} for the first time");
        let right = headline > shown;
        cases.equal("old-or-newer", given, "whether it shows the new one", right, || part.replaces(shown, headline));
    }
    let given = "A board gets a new headline";
    cases.equal("write-first", given, "what it does", [Act::Write, Act::Confirm], || part.on_new());
    for (confirmed, boards) in [(1, 3), (2, 3), (3, 3), (2, 4), (3, 4), (2, 5), (3, 5)] {
        let given = text!("{confirmed} of {boards} boards have a headline");
        let right = confirmed * 2 > boards;
        let yours = || part.is_published(confirmed, boards);
        cases.equal("more-than-half", given, "whether it is published", right, yours);
    }
}
