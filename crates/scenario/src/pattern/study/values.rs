//! Parameters of a model, and the values that a reader gives them.

use crate::pattern::settings::SettingProblem;
use crate::reading::diagnostic::nearest;
use faultlab_core::engine::{Rate, Share, Span};

/// Something that a reader can choose.
#[derive(Clone, Copy, Debug)]
pub struct Parameter {
    /// Its name in `--set name=value`.
    pub name: &'static str,
    /// What it is, in a few words.
    pub about: &'static str,
    /// How it is written.
    pub unit: Unit,
    /// Its value if the reader says nothing, in the unit's own parts.
    pub default: u64,
    pub least: u64,
    pub most: u64,
    /// Why no greater value is possible; empty if that needs no reason.
    pub bound: &'static str,
}

/// How a parameter is written, and in which parts it is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unit {
    /// A whole number.
    Count,
    /// A percentage, which may exceed the whole: parts per million.
    Percent,
    /// A number with up to three decimals: thousandths.
    Number,
    /// A length of time: nanoseconds.
    Length,
    /// Events per time: events in 1,000 seconds.
    Rate,
}

impl Parameter {
    const fn new(name: &'static str, about: &'static str, unit: Unit, range: [u64; 3]) -> Self {
        let [default, least, most] = range;
        Self { name, about, unit, default, least, most, bound: "" }
    }

    /// A whole number.
    pub const fn count(name: &'static str, about: &'static str, default: u32, least: u32, most: u32) -> Self {
        Self::new(name, about, Unit::Count, [default as u64, least as u64, most as u64])
    }

    /// A whole number of percent by default, from so many percent to so many.
    pub const fn percent(name: &'static str, about: &'static str, default: u32, least: u32, most: u32) -> Self {
        const ONE: u64 = 10_000;
        Self::new(name, about, Unit::Percent, [default as u64 * ONE, least as u64 * ONE, most as u64 * ONE])
    }

    /// A number with decimals: its default and its range in thousandths.
    pub const fn number(name: &'static str, about: &'static str, default: u64, least: u64, most: u64) -> Self {
        Self::new(name, about, Unit::Number, [default, least, most])
    }

    pub const fn length(name: &'static str, about: &'static str, default: Span, least: Span, most: Span) -> Self {
        Self::new(name, about, Unit::Length, [default.as_nanos(), least.as_nanos(), most.as_nanos()])
    }

    pub const fn rate(name: &'static str, about: &'static str, default: u32, least: u32, most: u32) -> Self {
        Self::new(name, about, Unit::Rate, [default as u64 * 1_000, least as u64 * 1_000, most as u64 * 1_000])
    }

    /// The same parameter with the reason why it cannot be greater.
    pub const fn because(self, bound: &'static str) -> Self {
        Self { bound, ..self }
    }

    /// A value as it is written.
    pub fn write(&self, value: u64) -> String {
        match self.unit {
            Unit::Count => value.to_string(),
            Unit::Percent => format!("{}%", decimals(value, 10_000)),
            Unit::Number => decimals(value, 1_000),
            Unit::Length => Span::from_nanos(value).to_string(),
            Unit::Rate => format!("{}/s", decimals(value, 1_000)),
        }
    }

    /// Reads a value.
    ///
    /// # Errors
    /// If it is none, or lies outside of the range.
    pub fn read(&self, text: &str) -> Result<u64, SettingProblem> {
        let text = text.trim();
        let example = self.write(self.default);
        let read = match self.unit {
            Unit::Count => decimal(text, 1),
            Unit::Percent => match text.strip_suffix('%') {
                Some(number) => decimal(number.trim_end(), 10_000),
                // 80 without a unit is more likely 80 % than 8,000 %.
                None => decimal(text, 1_000_000).filter(|share| *share <= 1_000_000),
            },
            Unit::Number => decimal(text, 1_000),
            Unit::Length => text.parse::<Span>().ok().map(Span::as_nanos),
            Unit::Rate => text.parse::<Rate>().ok().map(Rate::as_millihertz),
        };
        let range = format!("choose a value from {} to {}", self.write(self.least), self.write(self.most));
        let Some(value) = read else {
            let message =
                format!("`{text}` is no value for `{}`, which is written as in {}={example}", self.name, self.name);
            return Err(SettingProblem::at([self.name], message, range));
        };
        if (self.least..=self.most).contains(&value) {
            return Ok(value);
        }
        let reason =
            if value > self.most && !self.bound.is_empty() { format!(": {}", self.bound) } else { String::new() };
        let (shown, least, most) = (self.write(value), self.write(self.least), self.write(self.most));
        let message = format!("`{}` is {shown}, which is not between {least} and {most}{reason}", self.name);
        Err(SettingProblem::at([self.name], message, range))
    }
}

/// The value of each parameter of a model.
#[derive(Clone, Debug)]
pub struct Values {
    parameters: &'static [Parameter],
    values: Vec<u64>,
}

impl Values {
    pub fn of(parameters: &'static [Parameter]) -> Self {
        Self { parameters, values: parameters.iter().map(|parameter| parameter.default).collect() }
    }

    /// Changes one of them: `busy=80%`.
    ///
    /// # Errors
    /// If there is no such parameter, or it cannot have this value.
    pub fn set(&mut self, setting: &str) -> Result<(), SettingProblem> {
        let names = || self.parameters.iter().map(|parameter| parameter.name);
        let Some((name, value)) = setting.split_once('=') else {
            let message = format!("`{setting}` sets nothing: a name, `=` and a value are expected");
            let named = self.parameters.iter().find(|parameter| parameter.name == setting.trim());
            let help = named
                .or(self.parameters.first())
                .map_or(String::new(), |shown| format!("write it as in {}={}", shown.name, shown.write(shown.default)));
            return Err(SettingProblem::at([setting], message, help));
        };
        let name = name.trim();
        let Some(place) = names().position(|known| known == name) else {
            let all = format!("the parameters are: {}", names().collect::<Vec<_>>().join(", "));
            let help = nearest(name, names()).map_or(all, |best| format!("did you mean `{best}`?"));
            return Err(SettingProblem::at([name], format!("there is no parameter `{name}`"), help));
        };
        self.values[place] = self.parameters[place].read(value)?;
        Ok(())
    }

    /// Each parameter with its value as it is written.
    pub fn written(&self) -> impl Iterator<Item = (&'static Parameter, String)> + '_ {
        self.parameters.iter().zip(&self.values).map(|(parameter, value)| (parameter, parameter.write(*value)))
    }

    /// A value in the parts of its [unit](Unit).
    ///
    /// # Panics
    /// If the model has no such parameter, like all that follow.
    pub fn parts(&self, name: &str) -> u64 {
        let place = self.parameters.iter().position(|parameter| parameter.name == name);
        self.values[place.unwrap_or_else(|| panic!("the model has no parameter `{name}`"))]
    }

    /// A whole number.
    pub fn count(&self, name: &str) -> u32 {
        u32::try_from(self.parts(name)).unwrap_or(u32::MAX)
    }

    /// A percentage as a share, at most the whole.
    pub fn share(&self, name: &str) -> Share {
        Share::from_ppm(u32::try_from(self.parts(name)).unwrap_or(u32::MAX))
    }

    pub fn length(&self, name: &str) -> Span {
        Span::from_nanos(self.parts(name))
    }

    /// The value for a formula: 0.8 for 80 %, milliseconds for a length, events a second for a rate.
    pub fn float(&self, name: &str) -> f64 {
        let unit = self.parameters.iter().find(|parameter| parameter.name == name).map(|parameter| parameter.unit);
        let scale = match unit {
            None | Some(Unit::Count) => 1.0,
            Some(Unit::Percent | Unit::Length) => 1e6,
            Some(Unit::Number | Unit::Rate) => 1e3,
        };
        self.parts(name) as f64 / scale
    }
}

/// Reads a decimal number as a multiple of 1/`scale`, exactly.
fn decimal(text: &str, scale: u64) -> Option<u64> {
    let text: String = text.chars().filter(|letter| !matches!(letter, ',' | '_')).collect();
    let (whole, fraction) = text.split_once('.').unwrap_or((&text, "0"));
    let digits = fraction.trim_end_matches('0');
    let unit = 10_u64.checked_pow(u32::try_from(digits.len()).ok()?)?;
    let all_digits = |part: &str| part.chars().all(|letter| letter.is_ascii_digit());
    if whole.is_empty()
        || fraction.is_empty()
        || !all_digits(whole)
        || !all_digits(digits)
        || !scale.is_multiple_of(unit)
    {
        return None;
    }
    let part = if digits.is_empty() { 0 } else { digits.parse::<u64>().ok()? * (scale / unit) };
    whole.parse::<u64>().ok()?.checked_mul(scale)?.checked_add(part)
}

fn decimals(value: u64, scale: u64) -> String {
    let (whole, rest) = (value / scale, value % scale);
    if rest == 0 {
        return whole.to_string();
    }
    let digits = scale.ilog10() as usize;
    format!("{whole}.{}", format!("{rest:0digits$}").trim_end_matches('0'))
}

#[cfg(test)]
mod tests {
    use super::*;

    const BUSY: Parameter =
        Parameter::percent("busy", "How busy it is", 90, 1, 99).because("the queue grows without end");

    #[test]
    fn what_is_written_reads_back_the_same() {
        for text in ["80%", "12.5%", "99%"] {
            assert_eq!(BUSY.write(BUSY.read(text).unwrap()), text);
        }
        assert_eq!(BUSY.read("0.8").unwrap(), 800_000);
        let number = Parameter::number("age", "", 5_000, 100, 20_000);
        assert_eq!((number.read("0.5").unwrap(), number.write(2_500)), (500, "2.5".into()));
    }

    #[test]
    fn a_wrong_value_has_a_cause_and_a_cure() {
        let said = |setting: &str| {
            let mistake = Values::of(&[BUSY]).set(setting).unwrap_err();
            format!("{}; {}", mistake.message, mistake.help)
        };
        assert_eq!(
            said("busy=100%"),
            "`busy` is 100%, which is not between 1% and 99%: the queue grows without end; choose a value from 1% to 99%"
        );
        assert!(said("busy=80").contains("busy=90%"), "{}", said("busy=80"));
        assert_eq!(said("bussy=80%"), "there is no parameter `bussy`; did you mean `busy`?");
        assert!(said("busy").contains("write it as in busy=90%"));
        assert!(said("busy=-3%").contains("is no value"));
    }
}
