//! Round robin by weights, spread smoothly.
//!
//! Plain weighted round robin sends five requests in a row to an instance of weight five. The smooth kind, known from
//! nginx, mixes the turns: each instance earns its weight every time, the richest is chosen and pays what all have
//! earned together.

/// Takes turns by weight. Instances of weight 5, 1 and 1 are asked in the order a a b a c a a.
///
/// ```
/// use faultlab_policy::calling::WeightedRoundRobin;
///
/// let mut turns = WeightedRoundRobin::new(&[5, 1, 1]);
/// let order: String = (0..7).map(|_| ['a', 'b', 'c'][turns.pick(&[0, 1, 2])]).collect();
/// assert_eq!(order, "aabacaa");
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct WeightedRoundRobin {
    instances: Vec<Earner>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Earner {
    weight: i64,
    /// What the instance has earned and not yet paid. All together have nothing after each pick.
    balance: i64,
}

impl WeightedRoundRobin {
    /// Instances with these weights. One of weight zero is asked only if all usable ones have weight zero.
    pub fn new(weights: &[u32]) -> Self {
        Self { instances: weights.iter().map(|weight| Earner { weight: i64::from(*weight), balance: 0 }).collect() }
    }

    /// Whose turn it is among `usable`, which lists numbers of instances.
    ///
    /// # Panics
    /// If `usable` is empty, or names an instance that does not exist.
    pub fn pick(&mut self, usable: &[u32]) -> usize {
        let total: i64 = usable.iter().map(|instance| self.instances[*instance as usize].weight).sum();
        let mut richest: Option<usize> = None;
        for instance in usable.iter().map(|instance| *instance as usize) {
            let weight = if total == 0 { 1 } else { self.instances[instance].weight };
            if weight == 0 {
                continue;
            }
            self.instances[instance].balance += weight;
            if richest.is_none_or(|richest| self.instances[instance].balance > self.instances[richest].balance) {
                richest = Some(instance);
            }
        }
        let richest = richest.expect("at least one instance is usable");
        self.instances[richest].balance -= if total == 0 { usable.len() as i64 } else { total };
        richest
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_round_gives_every_instance_exactly_its_weight() {
        let weights = [7, 0, 3, 1, 12];
        let mut turns = WeightedRoundRobin::new(&weights);
        for round in 1..=5 {
            let mut picked = [0_u32; 5];
            (0..23).for_each(|_| picked[turns.pick(&[0, 1, 2, 3, 4])] += 1);
            assert_eq!(picked, weights, "round {round}");
        }
    }

    #[test]
    fn instances_may_come_and_go() {
        let mut turns = WeightedRoundRobin::new(&[2, 1, 1, 0, 0]);
        (0..5).for_each(|_| _ = turns.pick(&[0, 1, 2, 3]));
        let mut picked = [0_u32; 5];
        (0..300).for_each(|_| picked[turns.pick(&[0, 2, 3])] += 1);
        assert!(picked[0].abs_diff(200) <= 2 && picked[1] == 0 && picked[3] == 0, "{picked:?}");
        let order: Vec<usize> = (0..4).map(|_| turns.pick(&[3, 4])).collect();
        assert_eq!(order, [3, 4, 3, 4], "without any weight all are alike");
    }
}
