//! Data files that a scenario names. A setting of `[workload]` that ends in `.csv` stands for the text of that file.

use crate::reading::diagnostic::Problem;
use crate::reading::encoding::{self, MOST_BYTES};
use crate::reading::sandbox;
use std::fs::{self, File};
use std::io::Read;
use std::path::Path;
use toml::de::{DeTable, DeValue};

/// Replaces the names of data files by their text. They lie beside the scenario file `name`.
pub(super) fn include(tree: &mut DeTable<'_>, name: &str) -> Result<(), Vec<Problem>> {
    let Some(DeValue::Table(workload)) = tree.get_mut("workload").map(|table| table.get_mut()) else { return Ok(()) };
    for (_, value) in workload.iter_mut() {
        let at = value.span();
        let DeValue::String(text) = value.get_mut() else { continue };
        if text.to_ascii_lowercase().ends_with(".csv") && !text.contains('\n') {
            let path = Path::new(name).parent().unwrap_or(Path::new("")).join(&**text);
            let wrong = |(cause, help): (String, &str)| {
                vec![Problem::new(at.clone(), format!("cannot read {}: {cause}", path.display()), help.to_owned())]
            };
            let decoded = encoding::decode(&path.display().to_string(), &read(&path).map_err(wrong)?);
            let decoded = decoded.map_err(|error| vec![Problem::new(at, error.message, error.help)])?;
            // The line feed tells a text from a name, even if the file is empty.
            *text = (decoded + "\n").into();
        }
    }
    Ok(())
}

/// The bytes of a file, or the cause and the cure.
fn read(path: &Path) -> Result<Vec<u8>, (String, &'static str)> {
    if let Some((cause, help)) = sandbox::refusal(path) {
        return Err((cause.into(), help));
    }
    let missing = |error: std::io::Error| {
        (error.to_string(), "give the path from the folder of the scenario file, or write the data into the scenario")
    };
    // A pipe or a device might never end.
    if !fs::metadata(path).map_err(missing)?.is_file() {
        return Err(("it is no regular file".into(), "name a CSV file"));
    }
    let mut bytes = Vec::new();
    File::open(path).and_then(|file| file.take(MOST_BYTES as u64 + 1).read_to_end(&mut bytes)).map_err(missing)?;
    if bytes.len() > MOST_BYTES {
        return Err((format!("it is larger than {} MiB", MOST_BYTES >> 20), "export fewer lines"));
    }
    Ok(bytes)
}
