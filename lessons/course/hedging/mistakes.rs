//! Wrong answers, each with the case that refuses it and its advice. Of those with the same case, the first has the most general advice.

use super::*;

mistakes! {
    /// hedges after the mean latency
    "mean" {
        case: "percentile",
        look: "The delay is the smallest latency that 95 % of all calls do not exceed. Each call counts, also if another took as long. \
               Of 100 sorted latencies, it is the one at position 94.",
        hints: [
            "How many of the latencies may be longer than the delay?",
            "Positions are counted from 0, and a list can have a single entry.",
            "Compute 95 % of the length, rounded up. Subtract one to get the position in the sorted list.",
        ],
        fn delay(&self, latencies: &[Millis]) -> Millis { latencies.iter().sum::<Millis>() / latencies.len() as Millis }
    }

    /// rounds the position down
    "rounds-down" {
        case: "rounds-up",
        look: "Your delay covers less than 95 % of these latencies. If 95 % is no whole number of them, it must be rounded up.",
        hints: [
            "95 % of 30 is 28.5. Are 28 enough?",
            "Division of whole numbers rounds down.",
            "Add 99 to 95 times the length before you divide by 100.",
        ],
        fn delay(&self, latencies: &[Millis]) -> Millis {
            let mut sorted = latencies.to_vec();
            sorted.sort_unstable();
            sorted[(95 * sorted.len() / 100).max(1) - 1]
        }
    }

    /// does not sort
    "unsorted" {
        case: "unsorted",
        look: "The latencies are in the order of their arrival. Sort them by their value first.",
        hints: [
            "Which latency is at your position in this list?",
            "A percentile is a position in a sorted list.",
            "Sort from short to long. In JavaScript, `sort` compares texts unless you give it a function.",
        ],
        fn delay(&self, latencies: &[Millis]) -> Millis { latencies[(95 * latencies.len()).div_ceil(100) - 1] }
    }

    /// never hedges
    "naive" {
        case: "hedges",
        fails: ("a-long-tail", "success_rate"),
        look: "`may_hedge` refuses although the budget has enough points.",
        hints: [
            "How many hedges does a full budget pay for?",
            "Compare `points` with `PRICE`.",
            "If there are at least `PRICE` points, subtract them and allow the hedge.",
        ],
        fn may_hedge(&self, _: &mut Budget) -> bool { false }
    }

    /// hedges without a budget
    "for-free" {
        case: "price",
        fails: ("a-busy-shop", "hedges"),
        look: "Each hedge must cost `PRICE` points, and the last ones in the budget may be spent too. When all calls are slow, \
               free hedges double the load.",
        hints: [
            "What is in `points` after 19 hedges, and after 20?",
            "Check that you store the new count, and look at `>` against `>=`.",
            "Allow a hedge if there are at least `PRICE` points, and subtract them.",
        ],
        fn may_hedge(&self, _: &mut Budget) -> bool { true }
    }

    /// never refills the budget
    "no-income" {
        case: "earns",
        look: "Ten calls must earn exactly one hedge. Yours earn more or less, or a hedge is allowed before it is paid for.",
        hints: [
            "What is in `points` after these calls?",
            "`on_call` adds one point, and a hedge needs `PRICE` of them.",
            "Add one in `on_call`. In `may_hedge`, compare with `PRICE`, not with zero.",
        ],
        fn on_call(&self, _: &mut Budget) {}
    }

    /// pays for refused hedges too
    "debt" {
        case: "refusals",
        look: "A refused hedge costs points in your budget. After an overload it would be in debt for a long time.",
        hints: [
            "What is in `points` after 30 refusals?",
            "It must never be negative.",
            "Subtract only if you allow the hedge.",
        ],
        fn may_hedge(&self, budget: &mut Budget) -> bool {
            budget.points -= PRICE;
            budget.points >= 0
        }
    }

    /// saves up without a limit
    "hoards" {
        case: "most",
        look: "Your budget grows beyond `MOST`. After a quiet hour it would pay for a storm of hedges.",
        hints: [
            "What is in `points` after 1000 quick calls?",
            "Points that do not fit are lost.",
            "In `on_call`, take the smaller of the new count and `MOST`.",
        ],
        fn on_call(&self, budget: &mut Budget) { budget.points += 1 }
    }

    /// sorts the numbers as texts
    "sorts-texts" {
        case: "percentile",
        look: "Your delay is one position too early. Either you subtract one twice, or you sort the numbers as texts, \
               so that 100 comes before 11. JavaScript does that unless `sort` gets a function.",
        hints: [
            "What is at position 94 of your sorted list?",
            "Print the list after you have sorted it.",
            "Sort by value, from short to long. The 95th of 100 is at position 94.",
        ],
        fn delay(&self, latencies: &[Millis]) -> Millis {
            let mut sorted = latencies.to_vec();
            sorted.sort_by_key(|latency| latency.to_string());
            sorted[(95 * sorted.len()).div_ceil(100) - 1]
        }
    }
}
