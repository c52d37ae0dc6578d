//! The books add up, and the text of a deal is the deal.

use faultlab_check::{Findings, Property};
use faultlab_core::actor::OpId;
use faultlab_core::engine::Share;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_transactions::business::{
    Audit, Balance, Business, Deal, DealId, DealMix, Item, Ledger, Line, Lines, Party, Receipts, Totals, Traffic,
    receipts::TWICE,
};

fn shop() -> Business {
    Business { banks: 4, accounts: 3, balance: 100, products: 2, ..Business::default() }
}

#[test]
fn what_is_held_is_nobodys_until_it_is_decided() {
    let business = shop();
    let deal: Deal = "transfer 30 a1 -> a2".parse().unwrap();
    let parts = deal.parts(&business);
    let [payer, payee] = parts.as_slice() else { panic!("{parts:?}") };
    let (mut one, mut other) = (business.opening(payer.party), business.opening(payee.party));
    one.reserve(DealId(7), &payer.lines);
    other.reserve(DealId(7), &payee.lines);
    assert_eq!(one.balance(Item::Account(1)), Balance { free: 70, held: 30, promised: 0 });
    assert_eq!(other.balance(Item::Account(2)), Balance { free: 100, held: 0, promised: 30 });
    assert_eq!((one.totals().money, other.totals().money), (300, 300));
    let mut undone = one.clone();
    assert!(undone.release(DealId(7)) && !undone.release(DealId(7)));
    assert_eq!(undone, business.opening(payer.party));
    assert!(one.commit(DealId(7)) && other.commit(DealId(7)));
    assert!(!one.commit(DealId(7)), "a deal is carried out once");
    assert_eq!((one.totals().money, other.totals().money), (270, 330));
}

#[test]
fn what_is_done_at_once_can_be_undone() {
    let business = shop();
    let mut books = business.opening(business.warehouse());
    let part = &"order p1 by a3 in h2".parse::<Deal>().unwrap().parts(&business)[1];
    books.apply(&part.lines);
    assert_eq!((books.totals().pieces, books.totals().till), (199, 25));
    let back: Vec<Line> = part.lines.iter().map(|line| line.undo()).collect();
    books.apply(&back);
    assert_eq!(books, business.opening(business.warehouse()));
}

#[test]
fn books_refuse_what_is_not_there_and_show_what_was_taken_all_the_same() {
    let business = shop();
    let mut books = business.opening(Party(0));
    let lines: Lines = [Line::take(Item::Account(1), 101)].into();
    let refusal = books.refusal(&lines).unwrap();
    assert_eq!(refusal.to_string(), "101 of a1 needed, 100 free");
    assert_eq!(books.refusal(&[Line::look(Item::Account(1), 100), Line::put(Item::Account(5), 1)]), None);
    books.apply(&lines);
    assert_eq!(books.overdrawn().map(|(item, balance)| (item, balance.free)), Some((Item::Account(1), -1)));
    books.apply(&[Line::put(Item::Account(1), 1)]);
    assert_eq!(books.overdrawn(), None);
}

#[test]
fn every_deal_that_is_drawn_can_be_and_reads_back_as_itself() {
    let business = shop();
    let traffic = Traffic {
        mix: DealMix { transfer: 3, order: 1, look: 1 },
        spread: 3,
        hot: Share::from_ppm(300_000),
        local: Share::from_ppm(200_000),
        surety: Share::from_ppm(400_000),
        ..Traffic::default()
    };
    assert_eq!(traffic.problems(&business), []);
    let mut rng = Stream::new(1, Domain::Client, 0);
    let (mut local, mut hot) = (0, 0);
    for _ in 0..2_000 {
        let deal = traffic.draw(&business, &mut rng);
        deal.check(&business).unwrap();
        assert_eq!(format!("{deal:?}").parse(), Ok(deal.clone()));
        let mut sum = Totals::default();
        let parts = deal.parts(&business);
        parts.iter().for_each(|part| sum += Totals::of(&part.lines));
        assert_eq!((sum.money, sum.pieces), (0, sum.places), "{deal:?}");
        if let Deal::Transfer { from, to, .. } = &deal {
            local += u32::from(business.bank_of(to[0]) == business.bank_of(*from));
            hot += u32::from(*from == 1);
        }
    }
    assert!((150..350).contains(&local) && (350..600).contains(&hot), "{local} {hot}");
}

#[test]
fn impossible_deals_are_refused_with_a_reason() {
    let business = Business { banks: 2, accounts: 2, ..Business::default() };
    for (text, why) in [
        ("transfer 5 a1 -> a9", "there is no a9: they are numbered from a1 to a4"),
        ("transfer 5 a1 -> a1", "a transfer needs a receiver, and no account twice"),
        ("transfer 2147483650 a1 -> a2 a3", "2147483650 for each receiver is more than there is"),
        ("order p1 by a1 in h1", "there is no p1: the business has no shop (`products` is 0)"),
    ] {
        assert_eq!(text.parse::<Deal>().unwrap().check(&business), Err(why.to_owned()));
    }
    for text in ["transfer 0 a1 -> a2", "transfer 5 a1", "order p1", "look", "pay 5"] {
        assert!(text.parse::<Deal>().is_err(), "{text}");
    }
    let mix = |transfer| DealMix { transfer, order: 1, look: 0 };
    let wide = |transfer| Traffic { spread: 3, mix: mix(transfer), most: 0, ..Traffic::default() };
    assert_eq!(wide(1).problems(&business).len(), 3);
    assert_eq!(wide(0).problems(&business).len(), 2, "an order goes to one bank, however many others there are");
    assert_eq!(wide(u32::MAX).problems(&business).len(), 3);
    let looks = DealMix { transfer: u32::MAX, order: 0, look: 1 };
    let wide = Traffic { spread: 3, mix: looks, ..Traffic::default() };
    assert_eq!(wide.problems(&business).len(), 1, "shares may add up to more than one of them can be");
}

#[test]
fn an_audit_sees_half_a_transfer_until_it_is_told_of_the_other_half() {
    let business = Business { banks: 2, ..Business::default() };
    let mut audit = Audit::new(&business);
    let mut books: Vec<Ledger> = (0..2).map(|party| business.opening(Party(party))).collect();
    let judged = |audit: &Audit| {
        let mut findings = Findings::default();
        audit.judge(&mut findings);
        format!("{findings:?}").contains("money-is-conserved")
    };
    for (party, ledger) in books.iter().enumerate() {
        assert!(!judged(&audit));
        audit.look(Party(party as u32), "a bank", ledger, &mut Findings::default());
    }
    let parts = "transfer 30 a1 -> a2".parse::<Deal>().unwrap().parts(&business);
    books[0].apply(&parts[0].lines);
    audit.look(Party(0), "a bank", &books[0], &mut Findings::default());
    assert!(judged(&audit));
    audit.pending(|pending| *pending += Totals::of(&parts[1].lines));
    assert!(!judged(&audit));
}

const TOLD: Property = Property::always("told", "", "");
const PROMISED: Property = Property::always("promised", "", "");
const NUMBER: DealId = DealId(7);

/// What is wrong after a transfer of 30 from a1 to a2 under a number, and after what happened then.
fn wrong(then: impl FnOnce(&mut Receipts, &mut Findings)) -> String {
    let mut receipts = Receipts::new(&Business::default(), &TOLD, &PROMISED);
    receipts.asked(OpId(1), &"transfer 30 a1 -> a2".parse().unwrap());
    receipts.begins(OpId(1), NUMBER);
    let mut findings = Findings::default();
    then(&mut receipts, &mut findings);
    receipts.end(&mut findings);
    format!("{findings:?}")
}

#[test]
fn what_clients_are_told_must_be_true_in_both_directions() {
    let right = wrong(|receipts, findings| {
        receipts.took_effect(NUMBER, findings);
        receipts.hear(OpId(1), Some(true), findings);
    });
    assert_eq!(right, format!("{:?}", Findings::default()));
    let refused = wrong(|receipts, findings| {
        receipts.hear(OpId(1), Some(false), findings);
        receipts.took_effect(NUMBER, findings);
    });
    assert!(refused.contains("told") && refused.contains("takes effect, but"), "{refused}");
    let never = wrong(|receipts, findings| receipts.hear(OpId(1), Some(true), findings));
    assert!(never.contains("promised"), "{never}");
    let twice = wrong(|receipts, findings| (0..2).for_each(|_| receipts.took_effect(NUMBER, findings)));
    assert!(twice.contains(TWICE.name), "{twice}");
}

#[test]
fn every_account_must_show_its_deals_even_if_the_sum_is_right() {
    let business = Business::default();
    let mut books = business.opening(Party(0));
    let text =
        |amount| format!("transfer {amount} a1 -> a4").parse::<Deal>().unwrap().parts(&business)[0].lines.clone();
    books.apply(&text(30));
    let compare = |books: &Ledger| {
        wrong(|receipts, findings| {
            receipts.entered(Party(0), NUMBER, false);
            receipts.compare("bank1", books, findings);
        })
    };
    // a4 has got what belongs to a2, which is at another bank.
    assert!(compare(&books).contains("found: []"));
    books.apply(&text(5));
    assert!(compare(&books).contains("bank1 shows 965 for a1, but its deals leave 970"));
}
