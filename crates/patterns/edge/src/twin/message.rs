//! What the nodes say to each other, and what they keep on their disks.

use super::mqtt::{Change, Packet, Store};
use faultlab_core::actor::{Durable, OpId, Protocol};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Time};
use faultlab_scenario::kit::Real;
use serde::Deserialize;

/// The cloud service with the shadows and the twin.
pub const SHADOW: NodeId = NodeId(0);
pub const BROKER: NodeId = NodeId(1);
pub const GATEWAY: NodeId = NodeId(2);

/// The number of a device, from 1.
pub type DeviceId = u32;

pub fn node_of(device: DeviceId) -> NodeId {
    NodeId(GATEWAY.0 + device)
}

/// The setpoint and the temperature at the start of a run.
pub const INITIAL: i32 = 20;

/// A device and a step of the plant. It also serves as MQTT's packet identifier.
pub type ReadingId = (DeviceId, u64);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Reading {
    pub device: DeviceId,
    /// The step of the plant.
    pub step: u64,
    /// The time of that step.
    pub taken: Time,
    /// The temperature, with the sensor's error.
    pub value: Real,
    /// The setpoint at that time.
    pub setpoint: i32,
}

impl Reading {
    /// What tells it from all others.
    pub fn id(&self) -> ReadingId {
        (self.device, self.step)
    }
}

/// The state of a device.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct State {
    /// The temperature that it steers towards.
    pub setpoint: i32,
    /// How often the setpoint was changed.
    pub revision: u64,
    /// The revision of the last change by hand.
    pub by_hand: u64,
}

impl Default for State {
    fn default() -> Self {
        Self { setpoint: INITIAL, revision: 0, by_hand: 0 }
    }
}

/// What the app wants of a device.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Desired {
    pub setpoint: i32,
    /// The reported revision at the time of the request.
    pub based_on: u64,
    pub op: OpId,
}

impl Desired {
    /// Whether the setpoint was changed by hand, and the app did not know it.
    pub fn conflicts_with(&self, state: &State) -> bool {
        state.by_hand > self.based_on
    }
}

/// The shadow of a device.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Document {
    /// Counts its updates. It begins again after a deletion.
    pub version: u64,
    /// What the app wants.
    pub desired: Option<Desired>,
    /// What the device said last.
    pub reported: Option<State>,
}

impl Document {
    /// The desired value, if it differs from the reported one.
    pub fn delta(&self) -> Option<Desired> {
        self.desired.filter(|desired| self.reported.is_none_or(|state| state.setpoint != desired.setpoint))
    }
}

/// From the gateway to the shadow service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Request {
    Get,
    /// Reports the state of the device.
    Update(State),
}

/// From the shadow service to the gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Response {
    /// The whole shadow: after `Get`, a deletion, or a new connection of the service.
    Document(Document),
    /// An update by the device or the app was stored: the version, and the reported revision.
    Accepted(u64, Option<u64>),
    /// A report is not newer than the stored one, which has this revision.
    Rejected(u64),
    /// In this version, desired and reported state differ.
    Delta(u64, Desired),
}

/// What the user does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
#[non_exhaustive]
pub enum Op {
    /// Chooses a setpoint for a device in the app.
    Desire(DeviceId, i32),
    /// Changes the setpoint at the device, by hand.
    Turn(DeviceId, i32),
    /// Deletes the shadow of a device.
    Delete(DeviceId),
    /// Makes a broker with periodic persistence save, as a proper stop does.
    Save,
}

/// What became of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Answer {
    /// It was done. A desired value is stored, but need not have reached its device.
    Done,
    /// The twin predicts that the temperature would exceed the limit.
    Unsafe,
    /// No answer came in time.
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// From the plant to a device: a step, its time, and what the sensor shows.
    Sample(u64, Time, Real),
    /// From a device to the plant: its setpoint.
    Actuate(i32),
    /// From a device to the gateway, by radio. It is never repeated.
    Reading(Reading),
    /// The gateway asks a device for its state.
    Poll,
    /// The same, and the device takes this value first if it still has this revision.
    Set(Desired, u64),
    Status(State),
    /// An operation of the user. A change by hand passes through the plant, so no fault of the network affects it.
    Do(OpId, Op),
    Answer(OpId, Answer),
    /// To the broker: the number of this attempt to connect.
    Connect(u64),
    /// From the broker: the attempt, and the number of the new connection.
    Connack(u64, u64),
    Segment {
        connection: u64,
        /// How many packets the sender has sent before this one.
        number: u64,
        received: u64,
        packet: Packet,
    },
    /// A connection, and how many packets the sender has received. It also serves as MQTT's ping.
    Ack(u64, u64),
    /// The broker does not know this connection.
    Reset(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Plant: take a step.
    Step,
    /// Connections: check the timeouts.
    Tick,
    /// Client of the broker: try to connect.
    Connect,
    /// Gateway: poll the devices.
    Poll,
    /// Broker: save the sessions.
    Save,
    /// Shadow service: handle this request.
    Process(u64),
    /// App: this operation has taken too long.
    GiveUp(OpId),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Gateway, broker and shadow service: the MQTT session.
    pub store: Store,
    /// The same nodes: how many connections they have begun. It stands for TCP's random initial sequence numbers.
    pub connections: u64,
    /// Shadow service: each shadow, and the last operation on it.
    pub shadows: OrderedMap<DeviceId, (Document, Option<OpId>)>,
    /// Device: its state.
    pub state: State,
}

impl Disk {
    /// The shadow of a device, and the last operation on it.
    pub fn shadow(&self, device: DeviceId) -> (Document, Option<OpId>) {
        self.shadows.get(&device).copied().unwrap_or_default()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    /// One change of the session.
    Session(Change),
    /// The whole session.
    Snapshot(Box<Store>),
    /// Another connection begins.
    Connection,
    /// A shadow, and the last operation on it.
    Shadow(DeviceId, Document, Option<OpId>),
    /// The state of a device, and the operation of the app that led to it; `None` after a change by hand.
    State(State, Option<OpId>),
}

impl Durable for Disk {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Session(change) => self.store.apply(change),
            Write::Snapshot(store) => self.store = (**store).clone(),
            Write::Connection => self.connections += 1,
            Write::Shadow(device, document, op) => {
                self.shadows.insert(*device, (*document, *op));
            }
            Write::State(state, _) => self.state = *state,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Op;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Sample(..) | Self::Actuate(_) => "plant",
            Self::Reading(_) => "reading",
            Self::Poll | Self::Set(..) | Self::Status(_) => "poll",
            Self::Do(..) | Self::Answer(..) => "app",
            Self::Connect(_) | Self::Connack(..) | Self::Reset(_) => "connect",
            Self::Ack(..) => "ack",
            Self::Segment { packet: Packet::Publish(_), .. } => "publish",
            Self::Segment { packet: Packet::Request(..) | Packet::Response(..), .. } => "shadow",
            Self::Segment { .. } => "puback",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["plant", "reading", "poll", "app", "connect", "ack", "publish", "puback", "shadow"]
    }
}
