//! EDN maps, one for each event: `{:process 0, :type :invoke, :f :get, :key "7", :value nil}`.
//!
//! They stand one after the other, or in one vector or list; line breaks mean nothing.
//! `:type` must be there; `:process`, `:f`, `:key`, `:value`, `:index` and `:time` (nanoseconds) mean what
//! `described` says; others, such as `:error`, are passed over. The value may be anything: a
//! transaction is a list of lists, and the model that judges it reads it.

use super::described::Described;
use super::{BadHistory, Recorder};
use crate::edn::{Form, Kind, Mistake, Reader};

const HELP: &str = "expected such as `{:process 0, :type :invoke, :f :get, :key \"7\", :value nil}`";

/// Takes all maps of a text.
pub(super) fn take_all(recorder: &mut Recorder, text: &str) -> Result<(), BadHistory> {
    let bad = |Mistake { line, problem }| BadHistory::at(line, problem, HELP);
    let mut reader = Reader::new(text);
    let outer = reader.open_sequence();
    while let Some(form) = reader.next_in(outer).map_err(bad)? {
        described(&form)?.record(recorder, HELP)?;
    }
    match outer.and_then(|_| reader.next_in(None).transpose()).transpose().map_err(bad)? {
        None => Ok(()),
        Some(more) => {
            let message = format!("expected the end of the file, found {}", more.kind.what());
            Err(BadHistory::at(more.line, message, "all events stand in one vector, or none do"))
        }
    }
}

/// The event that a map describes.
fn described<'a>(form: &Form<'a>) -> Result<Described<'a>, BadHistory> {
    let bad = |line: u32, message: String| BadHistory::at(line, message, HELP);
    let Kind::Map(entries) = &form.kind else {
        return Err(bad(form.line, format!("expected a map, found {}", form.kind.what())));
    };
    let mut event = Described { line: form.line, ..Described::default() };
    let mut met = 0_u8;
    for (name, value) in entries {
        let (Kind::Keyword(name), line) = (&name.kind, name.line) else { continue };
        let place = match *name {
            "type" => 0,
            "process" => 1,
            "f" => 2,
            "key" => 3,
            "value" => 4,
            "time" => 5,
            "index" => 6,
            _ => continue,
        };
        if met & (1 << place) != 0 {
            return Err(bad(line, format!("the entry :{name} is there twice")));
        }
        met |= 1 << place;
        let word = || match &value.kind {
            Kind::Keyword(word) | Kind::Symbol(word) => Ok((*word).into()),
            Kind::Text(text) => Ok(text.clone().into()),
            other => Err(bad(value.line, format!("expected a keyword as :{name}, found {}", other.what()))),
        };
        let number = || if let Kind::Int(number) = value.kind { Some(number) } else { None };
        match place {
            0 => event.kind = word()?,
            1 => event.process = value.into(),
            2 if value.kind == Kind::Nil => {}
            2 => event.function = Some(word()?),
            3 => event.key = Some(value.into()),
            4 => match tuple(value) {
                Some([key, value]) => (event.key, event.value) = (Some(key.into()), value.into()),
                None => event.value = value.into(),
            },
            5 => event.time = number(),
            _ => event.index = number(),
        }
    }
    if met & 1 == 0 {
        return Err(bad(form.line, "the map has no `:type`".into()));
    }
    Ok(event)
}

/// The key and the value of a pair whose tag says that it is one.
fn tuple<'a, 'b>(form: &'b Form<'a>) -> Option<&'b [Form<'a>; 2]> {
    let tagged = form.tag.is_some_and(|tag| tag.ends_with("independent.Tuple") || tag.ends_with("MapEntry"));
    match &form.kind {
        Kind::Sequence(items) if tagged => items.as_slice().try_into().ok(),
        _ => None,
    }
}
