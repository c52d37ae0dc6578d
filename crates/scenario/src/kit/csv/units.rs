//! Units of time and of rates, in cells and in the names of columns. Lengths are in nanoseconds.

pub(super) const SECOND: i128 = 1_000_000_000;
pub(super) const MINUTE: i128 = 60 * SECOND;
pub(super) const HOUR: i128 = 60 * MINUTE;
pub(super) const DAY: i128 = 24 * HOUR;

/// The length of a unit of time, given in lower case.
pub(super) fn length(unit: &str) -> Option<i128> {
    Some(match unit {
        "ns" | "nanoseconds" => 1,
        "us" | "µs" | "μs" | "microseconds" => 1_000,
        "ms" | "msec" | "millis" | "milliseconds" | "毫秒" => 1_000_000,
        "s" | "sec" | "secs" | "second" | "seconds" | "sekunde" | "sekunden" | "segundos" | "secondes" | "秒" => {
            SECOND
        }
        "m" | "mn" | "min" | "mins" | "minute" | "minutes" | "мин" | "minuten" | "minuto" | "minutos" | "分钟" => {
            MINUTE
        }
        "h" | "hr" | "hrs" | "hour" | "hours" | "std" | "stunde" | "stunden" | "heure" | "heures" | "hora"
        | "horas" | "小时" => HOUR,
        "d" | "day" | "days" | "天" => DAY,
        "wk" | "week" | "weeks" => 7 * DAY,
        _ => return None,
    })
}

/// The unit at the end of a name such as `time (ms)` or `minute`.
pub(super) fn length_in_name(name: &str) -> Option<i128> {
    let words = words(name);
    // `hour of day` counts hours, and `last hour` is a title.
    let unit =
        words.iter().take_while(|word| !matches!(word.as_str(), "of" | "since" | "last" | "utc" | "local")).last()?;
    let in_brackets = name.trim_end_matches([')', ']']).rsplit_once(['(', '[']).and_then(|(_, unit)| length(unit));
    in_brackets.or(length(unit)).filter(|_| period(name).is_none())
}

pub(super) fn is_name_of_time(name: &str) -> bool {
    const NAMES: &str = "t ts time timestamp date datetime elapsed offset zeit temps tiempo tempo время 时间 時間";
    match &words(name)[..] {
        [first, ..] if NAMES.split(' ').any(|name| name == first) => period(name).is_none(),
        // `min` may be a minimum.
        [unit] => unit != "min" && length(unit).is_some(),
        _ => false,
    }
}

/// The time in which a rate counts: a minute for `req/min`, `rpm` and `Orders per minute`.
pub(super) fn period(text: &str) -> Option<i128> {
    let words = words(text);
    let word = |index: usize| words.get(index).map_or("", String::as_str);
    (0..words.len()).find_map(|index| match word(index) {
        "rps" | "qps" | "tps" | "cps" | "wps" | "reqps" | "iops" | "hz" => Some(SECOND),
        "ops" if words.len() == 1 => Some(SECOND),
        "rpm" | "qpm" | "tpm" | "krpm" | "kqpm" | "ktpm" | "cpm" | "wpm" | "opm" => Some(MINUTE),
        "qph" | "tph" => Some(HOUR),
        // The slash of `per 1/2 hour` is no second `per`.
        "per" if index >= 2 && word(index - 1).parse::<u16>().is_ok() && word(index + 1).parse::<u16>().is_ok() => None,
        "per" | "pro" | "je" | "par" | "por" => match word(index + 1).parse::<u16>() {
            // `per 1m30s` goes on.
            Ok(_) if word(index + 3).parse::<u16>().is_ok() && length(word(index + 4)).is_some() => None,
            Ok(count @ 1..) => Some(i128::from(count) * length(word(index + 2))?),
            _ => length(word(index + 1)),
        },
        word => {
            ["秒", "分钟", "小时", "天"].into_iter().find(|unit| word.contains(&format!("每{unit}"))).and_then(length)
        }
    })
}

/// Whether a name is a query of Prometheus for a rate per second, such as `sum(rate(requests_total[5m]))`.
pub(super) fn is_query_of_rate(name: &str) -> bool {
    let is_computed = name.split(')').skip(1).any(|rest| rest.trim_start().starts_with(['/', '*']));
    name.split_once("rate(").is_some_and(|(_, series)| series.contains('[')) && !is_computed
}

/// Whether a name leaves open what plain numbers of time count, as `ticks`, `half hour` and `slot (15 min)` do.
pub(super) fn has_unknown_length(name: &str) -> bool {
    let words = words(name);
    let is_factor = |word: &str| matches!(word, "half" | "quarter") || matches!(word.parse(), Ok(2..1000_u16));
    words.windows(2).any(|pair| is_factor(&pair[0]) && length(&pair[1]).is_some())
        || length_in_name(name).is_none() && !words.iter().all(|word| is_name_of_time(word))
}

/// Whether a unit may begin with a factor that [`thousandths`] does not know, as `kvisits/s` does.
pub(super) fn has_unknown_prefix(unit: &str) -> bool {
    let is_word = unit.starts_with("msg") || unit.starts_with("messages");
    unit.starts_with(['m', 'k', 'K', 'M', 'G', 'B', 'µ']) && !is_word && thousandths(unit) == 1_000
}

/// Whether a name has a factor, as in `rps (x1000)`, that [`thousandths`] does not know.
pub(super) fn has_unknown_scale(name: &str) -> bool {
    let factors = [
        "k",
        "000",
        "1000",
        "thousand",
        "tsd",
        "tausend",
        "mil",
        "mille",
        "tys",
        "тыс",
        "million",
        "millions",
        "millionen",
        "mio",
        "mln",
    ];
    let is_factor = |word: &String| factors.contains(&word.as_str()) || word.contains(['万', '千']);
    let is_multiplied = name.rsplit_once(')').is_some_and(|(_, end)| end.trim_start().starts_with('*'))
        || name.starts_with(char::is_numeric) && name.contains('*');
    thousandths(name) == 1_000
        && (words(name).iter().any(is_factor)
            || name.split([' ', '(', ')']).any(|word| matches!(word.split('/').next(), Some("M" | "MM" | "lakh")))
            || is_multiplied)
}

/// How many thousandths of a request each one stands for, by a name or a unit such as `requests (thousands)` or `kreq/s`.
pub(super) fn thousandths(text: &str) -> i128 {
    let prefixed = |token: &str| {
        let units = [
            "req", "reqs", "reqps", "ops", "rps", "qps", "tps", "rpm", "qpm", "tpm", "pps", "msg", "evt", "Hz", "p",
            "c", "requests", "hits", "events", "queries", "orders", "calls", "tx",
        ];
        let prefix = units.iter().find_map(|unit| token.strip_suffix(unit));
        match prefix.or(token.eq_ignore_ascii_case("thousands").then_some("k"))? {
            "m" => Some(1),
            "k" | "K" => Some(1_000_000),
            "M" => Some(1_000_000_000),
            _ => None,
        }
    };
    // The tokens of `kHz` are `k` and `Hz`, and one letter alone is a unit only before a slash.
    let whole = text
        .split([' ', '(', ')', '[', ']'])
        .filter_map(|word| word.split_once('/').map(|(unit, _)| unit).or(word.ends_with("Hz").then_some(word)));
    tokens(text).filter(|token| token.len() > 2).chain(whole).find_map(prefixed).unwrap_or(1_000)
}

/// The words and numbers of a name, in lower case. What only names a series has no unit: `{path="/m"}`, `GET /hours` and `tpm-api`.
fn words(name: &str) -> Vec<String> {
    let name = name.split('{').next().unwrap_or(name);
    // The name of a metric says nothing about the unit of its rate.
    let name = name.find("rate(").map_or(name, |start| &name[..start]);
    let has_method = tokens(name).any(|token| ["GET", "POST", "PUT", "PATCH", "DELETE"].contains(&token));
    let is_path = |part: &str| part.starts_with('/') && (has_method || part.matches('/').count() > 1);
    let is_service =
        |part: &str| part.split_once('-').is_some_and(|(first, _)| first.len() == 3 && first.ends_with("pm"));
    let parts = name.split_whitespace().filter(|part| !is_path(part) && !is_service(part));
    tokens(&parts.collect::<Vec<_>>().join(" ").replace('/', " per ")).map(str::to_lowercase).collect()
}

/// The runs of digits and the runs of letters in a text. `perMinute` has two.
pub(super) fn tokens(mut text: &str) -> impl Iterator<Item = &str> {
    let is_end = |last: char, next: char| {
        !next.is_alphanumeric() || last.is_numeric() != next.is_numeric() || last.is_lowercase() && next.is_uppercase()
    };
    std::iter::from_fn(move || {
        text = &text[text.find(char::is_alphanumeric)?..];
        let end = text.chars().zip(text.char_indices().skip(1)).find(|(last, (_, next))| is_end(*last, *next));
        let (token, rest) = text.split_at(end.map_or(text.len(), |(_, (index, _))| index));
        text = rest;
        Some(token)
    })
}
