//! The picture of a run: the first device's temperature beside its twin, above the age of the twin's newest reading.

use super::Config;
use super::message::{Msg, node_of};
use super::properties::Accuracy;
use super::site::Plant;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_scenario::Observer;
use faultlab_scenario::drawing::{Axis, Drawing, Ink, Panel, Point, Shape, seconds};

const TWIN: Ink = Ink::Series(0);
const SETPOINT: Ink = Ink::Series(1);
const AGE: Ink = Ink::Series(2);

pub(super) struct Painter {
    accuracy: Accuracy,
    plant: NodeId,
    step: u64,
    /// When the plant took that step.
    stepped_at: f64,
    truth: Vec<Point>,
    estimate: Vec<Point>,
    band: Vec<(f64, f64, f64)>,
    setpoint: Vec<Point>,
    age: Vec<Point>,
}

impl Painter {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            accuracy: Accuracy::new(config),
            plant: config.plant(),
            step: 0,
            stepped_at: 0.0,
            truth: Vec::new(),
            estimate: Vec::new(),
            band: Vec::new(),
            setpoint: Vec::new(),
            age: Vec::new(),
        }
    }

    fn add_age(&mut self, now: Time, taken: Option<Time>) {
        self.age.extend(taken.map(|taken| (seconds(now), seconds(now) - seconds(taken))));
    }
}

impl Observer<Msg, Drawing> for Painter {
    fn step(&mut self, world: &World<Msg>) {
        let now = seconds(world.now());
        let newest = self.accuracy.newest();
        if let Some(twin) = self.accuracy.observe(world) {
            self.estimate.push((self.stepped_at, twin.mean));
            self.band.push((self.stepped_at, twin.mean - twin.band, twin.mean + twin.band));
        }
        if self.accuracy.newest() != newest {
            self.add_age(world.now(), newest);
            self.add_age(world.now(), self.accuracy.newest());
        }
        if let Some(plant) = world.actor::<Plant>(self.plant).filter(|plant| plant.step() != self.step) {
            self.step = plant.step();
            self.stepped_at = now;
            self.truth.push((now, plant.temperatures()[0].get()));
        }
        let setpoint = f64::from(world.node(node_of(1)).disk().state.setpoint);
        if self.setpoint.last().is_none_or(|(_, last)| *last != setpoint) {
            self.setpoint.push((now, setpoint));
        }
    }

    fn finish(mut self: Box<Self>, world: &World<Msg>) -> Drawing {
        self.add_age(world.now(), self.accuracy.newest());
        let last = self.setpoint.last().map(|(_, setpoint)| (seconds(world.now()), *setpoint));
        self.setpoint.extend(last);
        let mut temperature = Panel::new(Axis::Time, Axis::Numbers("temperature at d1".into())).height(260);
        temperature.add(Shape::Band(self.band), TWIN).fade(20);
        temperature.add(Shape::Steps(self.setpoint), SETPOINT);
        temperature.add(Shape::Line(self.truth), Ink::Plain);
        temperature.add(Shape::Line(self.estimate), TWIN);
        let mut age = Panel::new(Axis::Time, Axis::Numbers("age in seconds".into())).height(130);
        age.add(Shape::Line(self.age), AGE);
        Drawing::new("twin", "the true temperature, the twin's estimate, and the age of its newest reading")
            .panel(temperature)
            .panel(age)
            .key(Ink::Plain, "truth")
            .key_for(&Shape::Line(Vec::new()), TWIN, "estimate")
            .key(TWIN, "two standard deviations")
            .key(SETPOINT, "setpoint")
            .key(AGE, "age")
    }
}
