//! Numbers with a decimal point or a decimal comma, groups of thousands, and units.

/// The cause and the cure.
pub(super) type CellError = (String, &'static str);

/// What may stand between groups of thousands.
const GROUPING: [char; 8] = ['.', ',', ' ', '\u{a0}', '\u{2009}', '\u{202f}', '\'', '’'];

const CURRENCIES: [char; 12] = ['$', '€', '£', '¥', '￥', '₹', '₽', '₩', '₺', '₫', '₪', '฿'];

/// A number with its unit, which may be empty.
pub(super) struct Quantity<'c> {
    pub(super) number: f64,
    /// The same without the rounding of floats, unless it is negative or huge.
    pub(super) billionths: Option<i128>,
    pub(super) unit: &'c str,
}

/// The decimal separator of a file. It decides what `1,234` and `1.234` mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Separator {
    Point,
    Comma,
    /// No number of the file tells, or they contradict each other.
    Unknown,
}

impl Separator {
    /// The separator that these cells prove: `0,5` and `1.234,5` can be read in only one way.
    pub(super) fn proved_by<'c>(cells: impl Iterator<Item = &'c str>) -> Option<Self> {
        let mut points = false;
        let mut commas = false;
        for cell in cells.filter(|cell| cell.contains(['.', ','])) {
            match (read(cell, '.'), read(cell, ',')) {
                (Some(_), None) => points = true,
                (None, Some(_)) => commas = true,
                _ => {}
            }
        }
        match (points, commas) {
            (true, false) => Some(Self::Point),
            (false, true) => Some(Self::Comma),
            (true, true) => Some(Self::Unknown),
            (false, false) => None,
        }
    }

    /// Whether the numbers with decimals would be far smaller than the whole ones, as 1.405 is beside 713.
    pub(super) fn shrinks(self, numbers: &[&str]) -> bool {
        let mark = if self == Self::Comma { ',' } else { '.' };
        let wholes = || numbers.iter().filter_map(|number| number.parse::<u16>().ok());
        let mut marked = numbers.iter().filter_map(|number| number.split_once(mark)).peekable();
        2 * wholes().filter(|whole| *whole >= 100).count() > wholes().count()
            && marked.peek().is_some()
            && marked.all(|(whole, _)| whole.len() <= 2)
    }

    /// The number in a cell.
    pub(super) fn read(self, cell: &str) -> Result<f64, CellError> {
        self.choose(cell).map(|(number, _)| number)
    }

    /// The number in a cell that may have a unit.
    pub(super) fn quantity(self, cell: &str) -> Result<Quantity<'_>, CellError> {
        let (digits, factor, unit) = split_unit(cell);
        let (number, plain) = self.choose(&digits.replace('_', ""))?;
        // A float is printed without an exponent.
        let exact = billionths(&plain).or_else(|| billionths(&number.abs().to_string())).filter(|_| number >= 0.0);
        let billionths = exact.and_then(|exact| exact.checked_mul(factor.into()));
        Ok(Quantity { number: number * f64::from(factor), billionths, unit })
    }

    fn choose(self, cell: &str) -> Result<(f64, String), CellError> {
        match (read(cell, '.'), read(cell, ',')) {
            (None, None) => Err(("is not a number".into(), "write a plain number, or leave it empty")),
            (Some(number), None) | (None, Some(number)) => Ok(number),
            (Some(point), Some(comma)) if point.0 == comma.0 || self == Self::Point => Ok(point),
            (Some(_), Some(comma)) if self == Self::Comma => Ok(comma),
            (Some((point, _)), Some((comma, _))) => Err((
                format!("can mean {point} or {comma}"),
                "save the file without thousands separators, or with more or fewer than three decimals",
            )),
        }
    }
}

/// The digits, the factor and the unit of `1.2K req/s`, `12%` or `$5`.
pub(super) fn split_unit(cell: &str) -> (&str, u32, &str) {
    if let Some(digits) = cell.strip_prefix(CURRENCIES) {
        return (digits.trim_start(), 1, &cell[..cell.len() - digits.len()]);
    }
    let digits = cell.trim_end_matches(|character: char| {
        character.is_alphabetic()
            || character.is_whitespace()
            || "/%°²³".contains(character)
            || CURRENCIES.contains(&character)
    });
    let unit = cell[digits.len()..].trim_start();
    match unit.split_at(unit.find([' ', '/']).unwrap_or(unit.len())) {
        ("k" | "K", unit) => (digits, 1_000, unit.trim_start()),
        ("M" | "Mil", unit) => (digits, 1_000_000, unit.trim_start()),
        _ => (digits, 1, unit),
    }
}

/// Whether a cell begins with a digit, perhaps after a minus sign or a currency.
pub fn is_amount(cell: &str) -> bool {
    cell.trim_start_matches(|it| matches!(it, '-' | ' ' | '\u{a0}') || CURRENCIES.contains(&it))
        .starts_with(char::is_numeric)
}

/// The unit of a cell, if the rest is a number.
pub(super) fn unit(cell: &str) -> Option<&str> {
    let (digits, _, unit) = split_unit(cell);
    is_number(&digits.replace('_', "")).then_some(unit)
}

/// A number such as `12.5` in billionths. Further digits are cut off.
pub(super) fn billionths(plain: &str) -> Option<i128> {
    let (whole, fraction) = plain.split_once('.').unwrap_or((plain, ""));
    format!("{whole}{fraction:0<9.9}").parse().ok().filter(|_| fraction.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Whether a cell is a number with either separator.
pub(super) fn is_number(cell: &str) -> bool {
    read(cell, '.').or_else(|| read(cell, ',')).is_some()
}

/// The finite number in a cell and its plain spelling, if `decimal` is its decimal separator.
fn read(cell: &str, decimal: char) -> Option<(f64, String)> {
    let finite = |text: String| Some((text.parse::<f64>().ok().filter(|number| number.is_finite())?, text));
    if cell.bytes().all(|byte| byte.is_ascii_digit() || (decimal == '.' && byte == b'.')) {
        return finite(cell.into());
    }
    let (sign, digits) = match cell.strip_prefix(['-', '−']) {
        Some(digits) => ("-", digits),
        None => ("", cell.strip_prefix('+').unwrap_or(cell)),
    };
    let end = digits.find([decimal, 'e', 'E']).unwrap_or(digits.len());
    let (whole, rest) = digits.split_at(end);
    // A number has one kind of mark between its groups, so `2 169,875` has decimals.
    let mark = whole.chars().find(|character| GROUPING.contains(character));
    let groups: Vec<&str> = whole.split(|character| Some(character) == mark).collect();
    let are_thousands = (1..=3).contains(&groups[0].len())
        && !groups[0].starts_with('0')
        && groups[1..].iter().all(|group| group.len() == 3);
    if groups.len() > 1 && !are_thousands {
        return None;
    }
    finite(format!("{sign}{}{}", groups.concat(), rest.replacen(decimal, ".", 1)))
}
