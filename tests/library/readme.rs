//! What README.md shows is what Faultlab does.

use faultlab::patterns;
use std::path::Path;

/// The table of patterns names all of them, and no other.
#[test]
fn the_table_of_patterns_is_complete() {
    let readme = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("README.md")).unwrap();
    let named: Vec<&str> =
        readme.lines().filter_map(|line| line.strip_prefix("| `")?.split_once("` |")).map(|(name, _)| name).collect();
    let known: Vec<&str> = patterns::ALL.iter().map(|pattern| pattern.name()).collect();
    assert_eq!(named, known);
}
