//! Deals as people write and read them: `transfer 30 a1 -> a2 a3, surety a4`, `order p1 by a3 in h2`, `look a1 a2`.

use super::deal::{Change, Deal, Item, Line, Part, Party};
use super::ledger::{Balance, Ledger, Refusal};
use faultlab_core::debug_as_display;
use faultlab_core::engine::NodeId;
use std::fmt::{Debug, Display, Formatter, Result as Written};
use std::str::FromStr;

impl Display for Item {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        match self {
            Self::Till => f.write_str("till"),
            Self::Account(number) => write!(f, "a{number}"),
            Self::Product(number) => write!(f, "p{number}"),
            Self::Hour(number) => write!(f, "h{number}"),
        }
    }
}

debug_as_display!(Item);

/// `a1-30`, `a2+30`, `a3>=30`.
impl Debug for Line {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        match self.change {
            Change::Take(amount) => write!(f, "{}-{amount}", self.item),
            Change::Put(amount) => write!(f, "{}+{amount}", self.item),
            Change::Look { least: 0 } => write!(f, "{}?", self.item),
            Change::Look { least } => write!(f, "{}>={least}", self.item),
        }
    }
}

/// As the node that it is, so that readers see its name.
impl Debug for Party {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        Debug::fmt(&NodeId(self.0), f)
    }
}

/// `#0: [a1-30]`.
impl Debug for Part {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        write!(f, "{:?}: {:?}", self.party, self.lines)
    }
}

/// `100`, or `70 and 30 held` while a deal is not decided.
impl Debug for Balance {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        write!(f, "{}", self.free)?;
        let pending = [(self.held, "held"), (self.promised, "promised")];
        pending
            .iter()
            .filter(|(amount, _)| *amount != 0)
            .try_for_each(|(amount, word)| write!(f, " and {amount} {word}"))
    }
}

/// `{a1: 100, a3: 70 and 30 held, d5.1.1: [a3-30]}`: the items, then the deals that are not decided.
impl Debug for Ledger {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        let balances = self.balances().iter().map(|(item, balance)| (item, balance));
        f.debug_map().entries(balances).entries(self.holds()).finish()
    }
}

impl Display for Refusal {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        write!(f, "{} of {} needed, {} free", self.needed, self.item, self.free)
    }
}

impl Debug for Deal {
    fn fmt(&self, f: &mut Formatter<'_>) -> Written {
        let accounts = |f: &mut Formatter<'_>, all: &[u32]| all.iter().try_for_each(|account| write!(f, " a{account}"));
        match self {
            Self::Transfer { amount, from, to, surety } => {
                write!(f, "transfer {amount} a{from} ->")?;
                accounts(f, to)?;
                surety.map_or(Ok(()), |surety| write!(f, ", surety a{surety}"))
            }
            Self::Order { product, by, hour } => write!(f, "order p{product} by a{by} in h{hour}"),
            Self::Look { accounts: all } => {
                f.write_str("look")?;
                accounts(f, all)
            }
        }
    }
}

const EXPECTED: &str = "write such as \"transfer 30 a1 -> a2\", \"transfer 30 a1 -> a2 a3, surety a4\", \"order p1 by a3 in h2\" or \"look a1 a2\"";

/// The number of `a7` for the letter `a`.
fn number(letter: char, word: &str) -> Option<u32> {
    word.strip_prefix(letter)?.parse().ok().filter(|number| *number > 0)
}

impl FromStr for Deal {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let accounts = |words: &[&str]| -> Option<Vec<u32>> {
            let accounts: Option<Vec<u32>> = words.iter().map(|word| number('a', word)).collect();
            accounts.filter(|accounts| !accounts.is_empty())
        };
        let read = || match words.as_slice() {
            ["transfer", amount, from, "->", rest @ ..] => {
                let (to, surety) = match rest.iter().position(|word| *word == "surety") {
                    Some(place) => (&rest[..place], Some(number('a', rest.get(place + 1)?)?)),
                    None => (rest, None),
                };
                let to: Vec<&str> = to.iter().map(|word| word.trim_end_matches(',')).collect();
                let amount = amount.parse().ok().filter(|amount| *amount > 0)?;
                Some(Self::Transfer { amount, from: number('a', from)?, to: accounts(&to)?.into(), surety })
            }
            ["order", product, "by", by, "in", hour] => {
                Some(Self::Order { product: number('p', product)?, by: number('a', by)?, hour: number('h', hour)? })
            }
            ["look", all @ ..] => {
                let mut all = accounts(all)?;
                all.sort_unstable();
                all.dedup();
                Some(Self::Look { accounts: all.into() })
            }
            _ => None,
        };
        read().ok_or_else(|| EXPECTED.to_owned())
    }
}
