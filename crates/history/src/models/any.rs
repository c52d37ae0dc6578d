//! All models of the catalogue as one type.
//!
//! The searches are compiled for each model that they are used with. The catalogue would make a dozen copies of them, so it passes this type
//! instead: an enum whose states and operations are those of one of the models. A step costs one comparison more.

use super::cas_register::CasRegister;
use super::collection::{Access, Collection};
use super::counter::Counter;
use super::key_value::KeyValue;
use super::list::List;
use super::lock::Lock;
use super::multi_register::MultiRegister;
use super::mutex::{Mutex, OwnerMutex, ReentrantMutex, TwiceMutex};
use super::queue::Queue;
use super::register::Register;
use super::set::Set;
use super::unordered_queue::UnorderedQueue;
use super::{Asked, Datum, Model};
use faultlab_core::engine::random::Stream;

macro_rules! any_model {
    ($($name:ident),* $(,)?) => {
        /// One of the models.
        #[derive(Clone, Copy, Debug)]
        pub(crate) enum AnyModel {
            $($name($name),)*
        }

        /// An operation of one of them.
        #[derive(Clone, PartialEq, Eq)]
        pub(crate) enum AnyOp {
            $($name(<$name as Model>::Op),)*
        }

        /// A state of one of them.
        #[derive(Clone, PartialEq, Eq, Hash)]
        pub(crate) enum AnyState {
            $($name(<$name as Model>::State),)*
        }

        $(impl From<$name> for AnyModel {
            fn from(model: $name) -> Self {
                Self::$name(model)
            }
        })*

        /// Calls a method of the model.
        macro_rules! with {
            ($any:expr, $model:ident => $call:expr) => {
                match $any {
                    $(AnyModel::$name($model) => $call,)*
                }
            };
        }

        /// Calls a method with an operation of the model.
        macro_rules! with_op {
            ($any:expr, $op:expr, $model:ident, $inner:ident => $call:expr) => {
                match ($any, $op) {
                    $((AnyModel::$name($model), AnyOp::$name($inner)) => $call,)*
                    _ => mixed(),
                }
            };
        }

        /// Calls a method with a state of the model.
        macro_rules! with_state {
            ($any:expr, $state:expr, $model:ident, $inner:ident => $call:expr) => {
                match ($any, $state) {
                    $((AnyModel::$name($model), AnyState::$name($inner)) => $call,)*
                    _ => mixed(),
                }
            };
        }

        impl AnyModel {
            fn first(&self) -> AnyState {
                match self {
                    $(Self::$name(model) => AnyState::$name(model.initial()),)*
                }
            }

            fn begins_with(&self, value: &Datum) -> Result<AnyState, String> {
                match self {
                    $(Self::$name(model) => model.holding(value).map(AnyState::$name),)*
                }
            }

            fn next(&self, state: &AnyState, op: &AnyOp, seen: Option<&Datum>) -> Option<AnyState> {
                match (self, state, op) {
                    $((Self::$name(model), AnyState::$name(state), AnyOp::$name(op)) => {
                        model.step(state, op, seen).map(AnyState::$name)
                    })*
                    _ => mixed(),
                }
            }

            fn answers(&self, state: &AnyState, op: &AnyOp) -> Datum {
                match (self, state, op) {
                    $((Self::$name(model), AnyState::$name(state), AnyOp::$name(op)) => model.answer(state, op),)*
                    _ => mixed(),
                }
            }

            fn reads(&self, process: &str, asked: &Asked<'_>) -> Result<AnyOp, String> {
                match self {
                    $(Self::$name(model) => model.read_by(process, asked).map(AnyOp::$name),)*
                }
            }

            fn forgets(&self, state: AnyState, compared: &[Datum]) -> AnyState {
                match (self, state) {
                    $((Self::$name(model), AnyState::$name(state)) => AnyState::$name(model.forget(state, compared)),)*
                    _ => mixed(),
                }
            }
        }
    };
}

any_model!(
    Register,
    CasRegister,
    KeyValue,
    Counter,
    Set,
    Queue,
    Lock,
    List,
    Mutex,
    OwnerMutex,
    ReentrantMutex,
    TwiceMutex,
    MultiRegister,
    UnorderedQueue,
);

/// States and operations come from the model that gets them back.
fn mixed() -> ! {
    unreachable!("the state or the operation is that of another model")
}

impl Model for AnyModel {
    type State = AnyState;
    type Op = AnyOp;

    const NAME: &'static str = "object";

    fn name(&self) -> &'static str {
        with!(self, model => model.name())
    }

    fn collection(&self) -> Option<Collection> {
        with!(self, model => model.collection())
    }

    fn initial(&self) -> AnyState {
        self.first()
    }

    fn first_value(&self) -> Datum {
        with!(self, model => model.first_value())
    }

    fn is_never_nil(&self) -> bool {
        with!(self, model => model.is_never_nil())
    }

    fn tells(&self, op: &AnyOp, seen: &Datum) -> bool {
        with_op!(self, op, model, op => model.tells(op, seen))
    }

    fn holding(&self, value: &Datum) -> Result<AnyState, String> {
        self.begins_with(value)
    }

    fn step(&self, state: &AnyState, op: &AnyOp, seen: Option<&Datum>) -> Option<AnyState> {
        self.next(state, op, seen)
    }

    fn read(&self, asked: &Asked<'_>) -> Result<AnyOp, String> {
        self.reads("", asked)
    }

    fn read_by(&self, process: &str, asked: &Asked<'_>) -> Result<AnyOp, String> {
        self.reads(process, asked)
    }

    fn only_looks(&self, op: &AnyOp, seen: Option<&Datum>) -> bool {
        with_op!(self, op, model, op => model.only_looks(op, seen))
    }

    fn answer(&self, state: &AnyState, op: &AnyOp) -> Datum {
        self.answers(state, op)
    }

    fn tell(&self, state: &AnyState) -> String {
        with_state!(self, state, model, state => model.tell(state))
    }

    fn writes<'a>(&self, op: &'a AnyOp) -> Option<&'a Datum> {
        with_op!(self, op, model, op => model.writes(op))
    }

    fn sees(&self, op: &AnyOp, seen: &Datum) -> Option<Datum> {
        with_op!(self, op, model, op => model.sees(op, seen))
    }

    fn compares(&self, op: &AnyOp, seen: Option<&Datum>) -> Option<Datum> {
        with_op!(self, op, model, op => model.compares(op, seen))
    }

    fn forget(&self, state: AnyState, compared: &[Datum]) -> AnyState {
        self.forgets(state, compared)
    }

    fn access<'a>(&self, op: &'a AnyOp, seen: Option<&'a Datum>) -> Option<Access<'a>> {
        with_op!(self, op, model, op => model.access(op, seen))
    }

    fn observed(&self, op: &AnyOp, seen: &Datum) -> Datum {
        with_op!(self, op, model, op => model.observed(op, seen))
    }

    fn weight(&self, state: &AnyState) -> usize {
        with_state!(self, state, model, state => model.weight(state))
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        with!(self, model => model.draw(rng))
    }
}
