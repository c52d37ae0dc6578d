//! What must hold of the boards.

use super::*;

properties! {
    /// Every board that is up gets every headline within 100 ms
    EVERYWHERE = always("every-board-gets-every-headline", "People read all of them.");
    /// A board posts a headline once
    ONCE = always("a-headline-is-posted-once", "The second one takes the place of other news.");
    /// A board shows the latest headline that it has
    LATEST = always("boards-show-the-latest-headline", "News gets old.");
    /// A board has on its disk what it has confirmed
    KEPT = always("what-is-confirmed-is-on-disk", "The editor never sends it again.");
    /// Every headline is published within 100 ms
    PUBLISHED = always("every-headline-is-published", "One board that is down must not stop the news.");
    /// More than half of the boards have what is published
    MOST = always("most-boards-have-what-is-published", "That is what published means.");
}

/// How long a headline may take.
const SOON: Span = Span::from_millis(100);

/// Reads the boards.
#[derive(Clone, Default, Hash)]
pub(super) struct Reader {
    /// When each headline was written, and whether it is published.
    written: OrderedMap<Headline, (OpId, Time, bool)>,
    /// Which boards have confirmed which headline, and in which event.
    confirmed: OrderedMap<(NodeId, Headline), RecordId>,
    /// Since when each board is up.
    up: OrderedMap<NodeId, (u32, Time)>,
}

impl Reader {
    fn listen(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (op, Publish(headline)) in world.invoked() {
            self.written.insert(*headline, (op, world.now(), false));
        }
        for (op, ..) in world.returned().filter(|(_, _, ret)| ret.is_some()) {
            let Some((headline, known)) = self.written.iter_mut().find(|(_, known)| known.0 == op) else { continue };
            known.2 = true;
            let have = boards().filter(|board| world.disk(*board).posted.contains(headline)).count();
            if have * 2 <= BOARDS as usize {
                let said = format!("headline {headline} is called published, and {have} of {BOARDS} boards have it");
                findings.broken(MOST, said);
            }
        }
        for editor in world.ids() {
            let Some(editor) = world.actor::<Editor>(editor) else { continue };
            for (headline, open) in &editor.open {
                for board in &open.confirmed {
                    self.confirmed.entry((*board, *headline)).or_insert(world.last_record());
                }
            }
        }
    }

    fn read(&mut self, board: NodeId, world: &World<Msg>, findings: &mut Findings) {
        let (name, incarnation) = (&world.info(board).name, world.incarnation(board));
        let up = self.up.entry(board).or_insert((incarnation, Time::ZERO));
        if up.0 != incarnation {
            *up = (incarnation, world.now());
        }
        if !world.is_up(board) {
            return;
        }
        let posted = &world.disk(board).posted;
        if let Some(twice) = posted.iter().enumerate().find(|(place, one)| posted[..*place].contains(one)) {
            findings.broken(ONCE, format!("{name} has posted headline {} twice", twice.1));
        }
        let shown = world.actor::<Board>(board).map_or(0, |board| board.shown);
        let latest = posted.iter().max().copied().unwrap_or_default();
        if incarnation == 0 && shown != latest {
            findings.broken(LATEST, format!("{name} has headlines {posted:?}, and it shows headline {shown}"));
        }
        let lost = self.confirmed.iter().find(|((by, headline), _)| *by == board && !posted.contains(headline));
        if let Some(((_, headline), since)) = lost {
            let said = format!("{name} has confirmed headline {headline}, and it is not on its disk");
            findings.broken_against(KEPT, *since, said);
        }
    }

    fn wait(&self, world: &World<Msg>, findings: &mut Findings) {
        for (headline, (_, written, published)) in &self.written {
            if !published && world.now().since(*written) > SOON {
                findings.broken(PUBLISHED, format!("headline {headline} is not published after {SOON}"));
            }
            for board in boards().filter(|board| world.is_up(*board)) {
                let since = self.up.get(&board).map_or(*written, |up| up.1.max(*written));
                if world.now().since(since) > SOON && !world.disk(board).posted.contains(headline) {
                    let name = &world.info(board).name;
                    findings.broken(EVERYWHERE, format!("{name} does not have headline {headline} after {SOON}"));
                }
            }
        }
    }
}

impl Monitor<Msg> for Reader {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.listen(world, findings);
        for board in world.changed().iter().filter(|node| node.0 < BOARDS) {
            self.read(*board, world, findings);
        }
        self.wait(world, findings);
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.wait(world, findings);
    }
}
