//! Transfers between accounts: the money stays.
//!
//! `{:f :transfer, :value {:from 0, :to 3, :amount 5}}` moves money in one transaction. `{:f :read}` reads all accounts in one
//! transaction and returns `{0 10, 1 25, ...}`, or `[10 25 ...]` where accounts are numbered. Under snapshot isolation and
//! everything stronger, each read shows the same total, and no account that transfers may not overdraw is negative.
//!
//! The total is the initial value of the request: a number, or the balance of each account. Without one, it is the total that
//! most reads show. A total that is wrong in every read is then not noticed.

use super::findings::{Case, Class, Findings, by};
use super::{misfit, misshapen};
use crate::history::{BadHistory, Datum, History};
use crate::judgement::{Judgement, Request};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;

/// The name of the judge that allows no negative balance.
pub const NAME: &str = "bank";
/// The name of the judge that does.
pub const OVERDRAFT: &str = "bank-overdraft";

/// The balances that a read returned, with the names of the accounts where it gave them. `None` is a missing balance.
struct Balances<'a>(Vec<(Option<&'a Datum>, Option<i64>)>);

impl<'a> Balances<'a> {
    fn read(value: &'a Datum) -> Option<Self> {
        let balance = |value: &Datum| if *value == Datum::Nil { Some(None) } else { value.int().map(Some) };
        let accounts: Option<_> = match value {
            Datum::Map(pairs) => pairs.iter().map(|(name, value)| Some((Some(name), balance(value)?))).collect(),
            Datum::List(items) => items.iter().map(|value| Some((None, balance(value)?))).collect(),
            _ => None,
        };
        accounts.map(Self)
    }

    fn total(&self) -> i128 {
        self.0.iter().filter_map(|(_, balance)| balance.map(i128::from)).sum()
    }

    /// The first account whose balance fits, by name.
    fn account(&self, fits: impl Fn(Option<i64>) -> bool) -> Option<(String, Option<i64>)> {
        let at = self.0.iter().position(|(_, balance)| fits(*balance))?;
        let (name, balance) = self.0[at];
        Some((name.map_or_else(|| at.to_string(), Datum::to_string), balance))
    }
}

/// Judges whether each read shows the same total, and no negative balance unless there may be an `overdraft`.
///
/// # Errors
/// The first operation that is neither a transfer nor a read of accounts.
pub fn judge(history: &History, request: &Request, overdraft: bool) -> Result<Judgement, BadHistory> {
    const SHAPE: &str = "the balance of each account, such as {0 10, 1 25}";
    let mut reads = Vec::new();
    for (place, operation) in (0..).zip(&history.operations) {
        let read = match history.function(operation) {
            "read" => operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok),
            "transfer" => None,
            _ => return Err(misfit(history, operation, NAME, "`transfer` and `read`")),
        };
        let Some(end) = read else { continue };
        let balances = Balances::read(&end.value);
        let balances = balances.ok_or_else(|| misshapen(history, operation, "answer", SHAPE, &end.value))?;
        reads.push((place, &end.value, balances));
    }
    let expected = expected(request, reads.iter().map(|(_, _, balances)| balances.total()))?;
    let mut classes = [Class::wrong("missing balance"), Class::wrong("wrong total"), Class::wrong("negative balance")];
    for (place, value, balances) in &reads {
        let who = || by(history, *place);
        let (class, conflict) = if let Some((name, _)) = balances.account(|balance| balance.is_none()) {
            (0, format!("a read shows no balance of account {name} ({})", who()))
        } else if balances.total() != expected {
            (1, format!("a read shows the total {}, expected {expected} ({})", balances.total(), who()))
        } else if let Some((name, Some(balance))) =
            balances.account(|balance| !overdraft && balance.is_some_and(|balance| balance < 0))
        {
            (2, format!("a read shows the balance {balance} of account {name} ({})", who()))
        } else {
            continue;
        };
        classes[class].add(value, || Case { conflict, culprit: *place, against: Vec::new() });
    }
    let doubt = reads.is_empty().then(|| "no read succeeded, so no total is known".to_owned());
    let negative = if overdraft { "" } else { ", and no balance is negative" };
    let pass = format!("each of {} reads shows the total {expected}{negative}", reads.len());
    Ok(Findings { classes: classes.into(), doubt, pass }.judgement(history))
}

/// The total that was asked for, or else the one that most reads show; of several such, the first.
fn expected(request: &Request, totals: impl Iterator<Item = i128> + Clone) -> Result<i128, BadHistory> {
    match &request.initial {
        Some(Datum::Int(total)) => Ok(i128::from(*total)),
        Some(value) => Balances::read(value).map(|balances| balances.total()).ok_or_else(|| {
            let help = "give the total, such as 100, or the balance of each account, such as {0 50, 1 50}";
            BadHistory::whole(format!("`{value}` is no initial value of a bank"), help)
        }),
        None => {
            let mut counts: OrderedMap<i128, usize> = OrderedMap::new();
            totals.clone().for_each(|total| *counts.entry(total).or_default() += 1);
            let most = counts.values().max().copied();
            Ok(totals.into_iter().find(|total| counts.get(total).copied() == most).unwrap_or(0))
        }
    }
}
