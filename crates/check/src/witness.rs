//! Dates a violation that the judge has found at the end of a run. A shrinker can drop all that came later.

use super::Verdict;
use faultlab_core::engine::Time;
use faultlab_history::history::{History, Moment};
use faultlab_history::judgement::{Request, Subject};

/// A history that has failed, and how it was judged. Only a shrinker needs its date, which takes several more judgements.
#[derive(Clone, Debug)]
pub struct FailedHistory {
    pub property: &'static str,
    pub model: &'static str,
    pub levels: Vec<Request>,
    pub history: History,
}

impl FailedHistory {
    /// The time of the answer after which the history no longer fitted its model.
    pub fn witnessed(&self) -> Option<Time> {
        let ends = self.history.operations.iter().filter_map(|operation| operation.completion.as_ref());
        let mut ends: Vec<Moment> = ends.map(|end| end.at).collect();
        ends.sort_unstable();
        ends.get(ends.partition_point(|end| !self.fails_by(*end))).map(|end| end.time)
    }

    fn fails_by(&self, moment: Moment) -> bool {
        let mut history = self.history.clone();
        history.operations.retain(|operation| operation.invoked < moment);
        for operation in &mut history.operations {
            operation.completion.take_if(|end| end.at > moment);
        }
        history.events = moment.order + 1;
        let subject = Subject::named(self.model).expect("every workload has a model");
        let fails = |level| subject.judge(&history, level).is_ok_and(|judgement| judgement.verdict == Verdict::Fail);
        self.levels.iter().any(fails)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::trace::Outcome;
    use faultlab_history::history::{Datum, Recorder};

    #[test]
    fn a_stale_read_is_dated_by_its_answer() {
        for (reads, expected) in [([2, 1, 1], Some(35)), ([2, 2, 1], Some(45)), ([2, 2, 2], None)] {
            let mut recorder = Recorder::named("cas-register");
            let process = recorder.process("c1");
            let writes = [1, 2].map(|value| ("write", Datum::Int(value), Datum::Nil));
            let reads = reads.map(|value| ("read", Datum::Nil, Datum::Int(value)));
            for (time, (name, input, output)) in (0..).step_by(10).zip(writes.into_iter().chain(reads)) {
                let function = recorder.function(name);
                recorder.begin(process, function, None, input, Time::from_nanos(time));
                recorder.end(process, Outcome::Ok, output, Time::from_nanos(time + 5));
            }
            let history = recorder.history().clone();
            let failed =
                FailedHistory { property: "", model: "cas-register", levels: vec![Request::default()], history };
            assert_eq!(failed.witnessed(), expected.map(Time::from_nanos));
        }
    }
}
