//! The examples: from the user's CSV file, or drawn.

use crate::federated::Load;
use crate::federated::config::Scale;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::printable::printable;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_scenario::MAX_CLIENTS;
use faultlab_scenario::kit::Real;
use faultlab_scenario::kit::csv::{Csv, CsvError, is_amount, remembered};
use faultlab_scenario::kit::real::normal;
use std::sync::Arc;

/// A column with more different values than these is no category.
const MOST_CLASSES: usize = 100;
const MOST_CATEGORIES: usize = 30;
/// More different words with digits, such as `US$20`, may be amounts.
const FEW_CODES: usize = 10;
/// How many remarks of one kind the summary has.
const MOST_NAMED: usize = 5;
/// From here on, whole numbers such as identifiers can differ and still be the same float.
const INEXACT: f64 = 9e15;
/// Rows times features. Each word of a column is a feature, so a file of 4 MiB could fill gigabytes.
const MAX_VALUES: usize = 8_000_000;
/// Classes times features. Each client and each message holds a model of this size.
const MAX_WEIGHTS: usize = 250_000;
/// Squares of larger numbers, summed over all rows, could overflow.
const LARGEST: f64 = 1e100;

/// How programs write a missing label. Among words, `none` and `-` may well be classes.
const NO_LABEL: [&str; 8] = ["na", "n/a", "#n/a", "#nv", "<na>", "nan", "null", "\\n"];

/// Rows of features, each with its class.
pub(in crate::federated) struct Data {
    /// Row after row. Each ends with a 1, whose weight is the bias.
    features: Vec<f64>,
    pub(super) width: usize,
    pub(super) labels: Vec<usize>,
    pub(super) classes: Vec<String>,
    /// The client of each row, if the file names it.
    pub(super) owners: Option<Vec<usize>>,
    /// What was skipped, was filled in or looks wrong, if the data is from a file.
    pub(super) repairs: Option<String>,
}

impl Load {
    pub(super) fn is_test(&self, row: usize) -> bool {
        (row + 1).is_multiple_of(self.test_every as usize)
    }
}

impl Data {
    pub(in crate::federated) fn of(load: &Load) -> Result<Arc<Self>, CsvError> {
        let Some(text) = &load.data else { return Ok(Arc::new(Self::clusters(load))) };
        let key = (text, &load.label, &load.client, &load.ignore, load.test_every, load.scale as u8);
        remembered(&key, || Self::read(text, load).map(Arc::new))
    }

    /// How many clients the file names.
    pub(in crate::federated) fn clients(&self) -> Option<usize> {
        Some(self.owners.as_ref()?.iter().max()? + 1)
    }

    /// The size of a model.
    pub(in crate::federated) fn weights(&self) -> usize {
        self.classes.len() * self.width
    }

    pub(super) fn row(&self, row: usize) -> &[f64] {
        &self.features[row * self.width..][..self.width]
    }

    /// Each class is a Gaussian cloud around a random centre. All features of a row also share one large random term, as the pixels of a
    /// photo share its brightness. The model needs several rounds to learn to ignore it.
    fn clusters(load: &Load) -> Self {
        let rng = &mut Stream::new(load.layout_seed.into(), Domain::Plan, 0);
        // Rows are about equally long with any number of features, so one learning rate suits all.
        let size = libm::sqrt(2.0 / f64::from(load.features));
        let centre = |_| (0..load.features).map(|_| normal(rng)).collect();
        let centres: Vec<Vec<f64>> = (0..load.classes).map(centre).collect();
        let labels: Vec<usize> = (0..load.rows).map(|_| rng.below(load.classes.into()) as usize).collect();
        let mut features = Vec::new();
        for label in &labels {
            let brightness = 1.5 * normal(rng);
            features.extend(centres[*label].iter().map(|centre| size * (centre + brightness + 0.4 * normal(rng))));
            features.push(1.0);
        }
        let classes = (1..=load.classes).map(|class| class.to_string()).collect();
        Self { features, width: load.features as usize + 1, labels, classes, owners: None, repairs: None }
    }

    fn read(text: &str, load: &Load) -> Result<Self, CsvError> {
        let csv = &Csv::parse(text)?;
        let refuse = |cause: String, cure: &str| Err(CsvError::new(csv.header_line(), cause, cure));
        let label = csv.column(&load.label).map_err(|error| explain(error, "label"))?;
        let client = load.client.as_ref().map(|name| csv.column(name).map_err(|error| explain(error, "client")));
        let client = client.transpose()?;
        let (classes, labels) = categories(csv, label, &NO_LABEL);
        if !(2..=MOST_CLASSES).contains(&classes.len()) {
            let cause = format!("the column `{}` has {} different values", load.label, classes.len());
            return refuse(cause, "set `label` to a column with 2 to 100 classes");
        }
        // A row without a class teaches nothing.
        let kept: Vec<usize> = (0..labels.len()).filter(|row| labels[*row].is_some()).collect();
        if kept.len() < load.test_every as usize {
            return refuse(format!("{} rows leave none for the test", kept.len()), "add rows, or lower `test_every`");
        }
        let mut ignored: Vec<usize> = [label].into_iter().chain(client).collect();
        for name in &load.ignore {
            ignored.push(csv.column(name).map_err(|error| explain(error, "ignore"))?);
        }
        let indexes: Vec<(usize, &str)> = indexes(csv).filter(|(column, _)| !ignored.contains(column)).collect();
        ignored.extend(indexes.iter().map(|(column, _)| *column));
        let mut columns = Vec::new();
        let mut readings = Vec::new();
        let mut conversions = Vec::new();
        let mut filled = 0;
        let max_features = (MAX_VALUES / kept.len()).min(MAX_WEIGHTS / classes.len());
        for (column, name) in csv.names().enumerate().filter(|(column, _)| !ignored.contains(column)) {
            let features = features_of(csv, column, name)?;
            refuse_two_readings(csv, column, &features)?;
            readings.extend(reading(csv, column, name, &features));
            conversions.extend(conversion(csv, column, &features));
            for values in features {
                if columns.len() == max_features {
                    let size = format!("{} rows of {} classes", kept.len(), classes.len());
                    let cause =
                        format!("{size} allow {max_features} features, and the first {} columns have more", column + 1);
                    return refuse(
                        cause,
                        "remove columns, or write numbers for words: each different word is a feature",
                    );
                }
                let values: Vec<_> = kept.iter().map(|row| values[*row]).collect();
                filled += values.iter().filter(|value| value.is_none()).count();
                let mean = training_mean(values.iter().copied(), load);
                columns.push(values.iter().map(|value| value.unwrap_or(mean)).collect());
            }
        }
        if columns.is_empty() {
            return refuse("no column is left as a feature".into(), "add a column with numbers");
        }
        scale(&mut columns, load);
        let counts =
            [(labels.len() - kept.len(), "rows without a label skipped"), (filled, "empty cells filled with the mean")];
        let mut repairs = csv.repairs(text, &counts);
        repairs.extend(indexes.iter().filter_map(|(column, name)| left_out(csv, *column, name)));
        repairs.extend([label].into_iter().chain(client).filter_map(|column| single_row(csv, column)));
        let of_words = (0..csv.names().len()).filter(|column| !ignored.contains(column) && !csv.has_numbers(*column));
        let merges = [label].into_iter().chain(client).chain(of_words).filter_map(|column| merged(csv, column));
        repairs.extend([merges.collect(), readings, conversions].map(first_remarks));
        let width = columns.len() + 1;
        let mut features = Vec::with_capacity(kept.len() * width);
        for row in 0..kept.len() {
            features.extend(columns.iter().map(|values| values[row]).chain([1.0]));
        }
        Ok(Self {
            features,
            width,
            labels: labels.into_iter().flatten().collect(),
            classes,
            owners: client.map(|column| owners(csv, column, &kept)).transpose()?,
            repairs: Some(repairs),
        })
    }
}

/// The columns that only number the rows. After `groupby`, pandas writes one behind the key.
fn indexes<'c>(csv: &'c Csv) -> impl Iterator<Item = (usize, &'c str)> {
    let leading = csv.names().enumerate().take_while(|(column, name)| is_index(csv, *column, name)).count();
    csv.names().enumerate().filter(move |(column, name)| {
        let is_unnamed = name.is_empty() || name.starts_with("Unnamed: ") || name.starts_with("level_");
        *column < leading || is_unnamed && numbers_rows(csv, *column)
    })
}

/// pandas and R write their index as a first column without a name. They name it when they save the file again.
fn is_index(csv: &Csv, column: usize, name: &str) -> bool {
    const NAMES: [&str; 9] = ["index", "level_0", "...1", "#", "row", "id", "no", "nr", "nr."];
    let is_usual =
        NAMES.contains(&&*name.to_lowercase()) || ["_id", " id", "Id", "ID"].iter().any(|end| name.ends_with(end));
    name.is_empty() && column == 0 || name.starts_with("Unnamed: 0") || is_usual && numbers_rows(csv, column)
}

fn numbers_rows(csv: &Csv, column: usize) -> bool {
    let numbers: Option<OrderedSet<u64>> = csv.texts(column).map(|cell| cell?.parse().ok()).collect();
    numbers.is_some_and(|numbers| numbers.len() == csv.lines().len())
}

/// What the summary says about an index, which may hold dates or measurements.
fn left_out(csv: &Csv, column: usize, name: &str) -> Option<String> {
    if !name.is_empty() && !name.starts_with("Unnamed") {
        return Some(format!("; `{name}` only numbers the rows, and is left out"));
    }
    let counts_from =
        |first| csv.texts(column).zip(first..).all(|(cell, row): (_, u64)| cell == Some(&row.to_string()));
    (column > 0 || !counts_from(0) && !counts_from(1))
        .then(|| format!("; column {} has no name, and is left out", column + 1))
}

/// Adds the setting that names the column.
fn explain(error: CsvError, setting: &str) -> CsvError {
    CsvError::new(error.line, error.cause, format!("for `{setting}`, {}", error.cure))
}

/// The different values of a column in order, and the place of each cell among them. Case and spacing are ignored, and `1.0` is `1`.
fn categories(csv: &Csv, column: usize, gaps: &[&str]) -> (Vec<String>, Vec<Option<usize>>) {
    let is_given = |cell: &&str| !gaps.iter().any(|gap| cell.eq_ignore_ascii_case(gap));
    let cells: Vec<_> = csv.texts(column).map(|cell| cell.filter(is_given)).collect();
    let words = |cell: &str| cell.to_lowercase().split_whitespace().collect::<Vec<_>>().join(" ");
    let key = |(row, cell): (usize, &Option<&str>), numbers: &Option<Vec<Option<f64>>>| match numbers {
        Some(numbers) => numbers[row].map(|number| (Real::new(number), String::new())),
        None => cell.map(|cell| (Real::ZERO, words(cell))),
    };
    let are_exact = |numbers: &Vec<Option<f64>>| numbers.iter().flatten().all(|number| number.abs() < INEXACT);
    let numbers = csv.numbers(column).ok().filter(|numbers| csv.has_numbers(column) && are_exact(numbers));
    let keys: Vec<_> = cells.iter().enumerate().map(|cell| key(cell, &numbers)).collect();
    let mut names = OrderedMap::new();
    for (key, cell) in keys.iter().zip(&cells) {
        if let Some((key, cell)) = key.as_ref().zip(*cell) {
            names.entry(key).or_insert(cell);
        }
    }
    let order: Vec<_> = names.keys().copied().collect();
    let places = keys.iter().map(|key| order.binary_search(&key.as_ref()?).ok()).collect();
    (names.values().map(|name| shown(name)).collect(), places)
}

/// A class or a client with a single row is often a misspelling of another one.
fn single_row(csv: &Csv, column: usize) -> Option<String> {
    let (names, places) = categories(csv, column, &[]);
    let mut rows = vec![0; names.len()];
    for place in places.iter().flatten() {
        rows[*place] += 1;
    }
    let (line, place) =
        csv.lines().zip(places).find_map(|(line, place)| Some((line, place.filter(|it| rows[*it] == 1)?)))?;
    Some(format!("; `{}` occurs only in line {line}", names[place]))
}

/// Two spellings that count as one value. `Aa` and `AA` may be two genotypes, and `1.1` and `1.10` two versions.
fn merged(csv: &Csv, column: usize) -> Option<String> {
    let (names, places) = categories(csv, column, &[]);
    let mut first = vec![None; names.len()];
    let cells = csv.texts(column).zip(places).filter_map(|(cell, place)| cell.zip(place));
    let others: OrderedMap<&str, usize> =
        cells.filter(|(cell, place)| first[*place].get_or_insert(*cell) != cell).collect();
    let named = others
        .iter()
        .take(MOST_NAMED)
        .map(|(cell, place)| format!("; `{}` counts as `{}`", shown(cell), names[*place]));
    let more = others
        .len()
        .checked_sub(MOST_NAMED)
        .filter(|more| *more > 0)
        .map(|more| format!(", and so do {more} more spellings"));
    (!others.is_empty()).then(|| named.chain(more).collect())
}

/// Refuses a column whose cells can mean two things that give different features.
fn refuse_two_readings(csv: &Csv, column: usize, features: &[Vec<Option<f64>>]) -> Result<(), CsvError> {
    let cells = || csv.lines().zip(csv.texts(column)).filter_map(|(line, cell)| Some((line, cell?)));
    let ends_in_cents =
        |cell: &str| cell.rsplit_once(['.', ',']).is_some_and(|(_, end)| end.len() == 2 && end.parse::<u8>().is_ok());
    let is_version = |cell: &str| cell.split('.').filter(|part| part.len() <= 2).count() == 3;
    let is_list = |cell: &str| cell.split_once(',').is_some_and(|(_, end)| end.len() < 3 && end.parse::<u8>().is_ok());
    let (is_doubtful, readings, cure): (&dyn Fn(&str) -> bool, _, _) = match features {
        [_] if has_times(csv, column) => (&is_version, "a date or a version", "write years with four digits"),
        [_] if cells().all(|(_, cell)| may_be_date(cell)) => {
            (&may_be_date, "a number or a date", "write dates as in 2026-03-01, and numbers as in 202603.0")
        }
        [_] if csv.has_commas_between() => (&is_list, "a number or a list", "write numbers with a decimal point"),
        [_] => return Ok(()),
        _ if cells().any(|(_, cell)| !cell.contains(char::is_numeric)) => return Ok(()),
        _ => (&ends_in_cents, "a word or an amount", "write amounts as plain numbers, and words without decimals"),
    };
    let Some((line, cell)) = cells().find(|(_, cell)| is_doubtful(cell)) else { return Ok(()) };
    let cause = format!("`{}` can be {readings}", shown(cell));
    Err(CsvError::new(line, cause, format!("{cure}, or name the column in `ignore`")))
}

/// What the summary says about a column with digits that is not read as a named number.
fn reading(csv: &Csv, column: usize, name: &str, features: &[Vec<Option<f64>>]) -> Option<String> {
    let cell = csv.texts(column).flatten().find(|cell| cell.contains(char::is_numeric))?;
    let meaning = match features {
        [_] if is_amount(cell) && has_times(csv, column) => "a time",
        [_] if name.is_empty() => "a feature, although its column has no name",
        _ if features.len() > FEW_CODES && !is_range(cell) => "a word",
        _ => return None,
    };
    Some(format!("; `{}` is read as {meaning}", shown(cell)))
}

/// Whether a number may be a month such as `05.2024`, or a day such as `20240531` or `31052024`.
fn may_be_date(cell: &str) -> bool {
    let is_year = |year: Option<&str>| year.is_some_and(|year| matches!(year.parse(), Ok(1900..2100_u16)));
    let is_month = |month: Option<&str>| month.is_some_and(|month| matches!(month.parse(), Ok(1..=12_u8)));
    match cell.split_once('.') {
        Some((one, other)) => {
            is_month(Some(one)) && is_year(Some(other)) || is_year(Some(one)) && is_month(Some(other))
        }
        None => {
            let has_year_first = is_year(cell.get(..4)) && is_month(cell.get(4..6));
            let has_year_last = is_year(cell.get(4..)) && (is_month(cell.get(2..4)) || is_month(cell.get(..2)));
            matches!(cell.len(), 6 | 8) && (has_year_first || has_year_last)
        }
    }
}

/// How a cell was read that is more than a plain number. `3G` may be a code.
fn conversion(csv: &Csv, column: usize, features: &[Vec<Option<f64>>]) -> Option<String> {
    let [values] = features else { return None };
    let (cell, value) = csv.texts(column).zip(values).find_map(|(cell, value)| cell.zip(*value))?;
    let is_plain = cell.replacen(',', ".", 1).parse::<f64>().is_ok();
    (is_amount(cell) && !is_plain && !has_times(csv, column)).then(|| format!("; `{}` is read as {value}", shown(cell)))
}

fn first_remarks(remarks: Vec<String>) -> String {
    match remarks.split_at_checked(MOST_NAMED) {
        Some((first, rest @ [_, ..])) => format!("{}, and likewise in {} more columns", first.concat(), rest.len()),
        _ => remarks.concat(),
    }
}

fn shown(cell: &str) -> String {
    printable(&cell.chars().take(40).collect::<String>()).replace('\n', " ")
}

/// One feature for a column of numbers or dates, and one for each word of a column of words.
fn features_of(csv: &Csv, column: usize, name: &str) -> Result<Vec<Vec<Option<f64>>>, CsvError> {
    let name = name.escape_debug();
    let or_ignore = |error: CsvError| {
        CsvError::new(error.line, error.cause, format!("{}; or name the column in `ignore`", error.cure))
    };
    let has_ranges = csv.texts(column).flatten().any(is_range);
    if has_ranges || !csv.has_numbers(column) {
        let (words, places) = categories(csv, column, &[]);
        // As words, `12 kg` and `13 kg` would have nothing in common.
        let has_amounts = !has_ranges && csv.texts(column).flatten().any(is_amount);
        if !has_amounts && words.len() <= MOST_CATEGORIES {
            let one_hot = |word| places.iter().map(|place| Some(f64::from(u8::from(*place == Some(word))))).collect();
            return Ok((0..words.len()).map(one_hot).collect());
        }
        if has_times(csv, column) {
            let times = csv.times(column).map_err(or_ignore)?;
            return Ok(vec![times.into_iter().map(|time| Some(time?.as_nanos() as f64 / 1e9)).collect()]);
        }
        if !has_amounts {
            let cause = format!("the column `{name}` has {} different words", words.len());
            return Err(or_ignore(CsvError::new(
                csv.header_line(),
                cause,
                "write numbers, or up to 30 different words",
            )));
        }
    }
    let numbers = csv.quantities(column).map_err(or_ignore)?;
    match csv.lines().zip(&numbers).find(|(_, number)| number.is_some_and(|number| number.abs() > LARGEST)) {
        Some((line, _)) => {
            Err(CsvError::new(line, format!("the number in the column `{name}` exceeds 1e100"), "scale it down"))
        }
        None => Ok(vec![numbers]),
    }
}

/// Whether a column is read as times. `12 days` is an amount, in the user's unit.
fn has_times(csv: &Csv, column: usize) -> bool {
    csv.has_timestamps(column) && csv.quantities(column).is_err()
}

/// Whether a cell names a class such as `18-24`. A month such as `2024-01` is none.
fn is_range(cell: &str) -> bool {
    let bound = |text: &str| text.trim().parse::<u32>().ok();
    cell.split_once(['-', '–'])
        .and_then(|(low, high)| bound(low).zip(bound(high)))
        .is_some_and(|(low, high)| low < high)
}

fn owners(csv: &Csv, column: usize, kept: &[usize]) -> Result<Vec<usize>, CsvError> {
    // `NA` may be a region.
    let (names, places) = categories(csv, column, &["null", "\\n", "nan"]);
    let lines: Vec<usize> = csv.lines().collect();
    let owner =
        |row: &usize| places[*row].ok_or_else(|| CsvError::new(lines[*row], "this row has no client", "name one"));
    let owners: Vec<usize> = kept.iter().map(owner).collect::<Result<_, _>>()?;
    if names.len() >= MAX_CLIENTS as usize || owners.iter().all(|owner| *owner == owners[0]) {
        let cause = format!("the column of clients has {} different values", names.len());
        return Err(CsvError::new(
            csv.header_line(),
            cause,
            "set `client` to a column with 2 to 999 owners of labelled rows",
        ));
    }
    Ok(owners)
}

/// The test rows must not influence the model, so they count for no statistic.
fn training_mean(values: impl Iterator<Item = Option<f64>>, load: &Load) -> f64 {
    let known: Vec<f64> =
        values.enumerate().filter(|(row, _)| !load.is_test(*row)).filter_map(|(_, value)| value).collect();
    known.iter().sum::<f64>() / known.len().max(1) as f64
}

fn scale(columns: &mut [Vec<f64>], load: &Load) {
    let training = columns.iter().flat_map(|values| values.iter().enumerate()).filter(|(row, _)| !load.is_test(*row));
    let largest = training.fold(0.0, |largest, (_, value)| value.abs().max(largest));
    for values in columns {
        let (centre, size) = match load.scale {
            Scale::Off => (0.0, 1.0),
            Scale::Max => (0.0, largest),
            Scale::Standard => {
                let mean = training_mean(values.iter().map(|value| Some(*value)), load);
                let variance = training_mean(values.iter().map(|value| Some((value - mean) * (value - mean))), load);
                // In a constant column the deviation is only the rounding error of the mean.
                (mean, Some(libm::sqrt(variance)).filter(|deviation| *deviation > 1e-12 * mean.abs()).unwrap_or(0.0))
            }
        };
        for value in values {
            *value = if size > 0.0 { (*value - centre) / size } else { 0.0 };
        }
    }
}
