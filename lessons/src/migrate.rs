//! Opens what readers of the first release have stored: progress that names lessons by number, and answers in the lessons' folders.
//!
//! They wrote in `lessons/00-ping/exercise.rs` and so on, which git tracks. These eight files stay where and as they were, so that
//! `git pull` has no reason to stop at a changed one, and what was written there is taken over.

use crate::progress::fingerprint;
use std::path::Path;

/// The folders that lessons had while they were numbered. Both a folder and its number still name the lesson.
const NUMBERED: &[&str] = &[
    "w-warm-up",
    "00-ping",
    "01-registry",
    "05-breaker",
    "10-election",
    "11a-append",
    "11b-commit",
    "11c-together",
    "13-two-phase-commit",
    "14-tcc",
    "15-saga",
];

/// The files of the first release as they were before a reader changed them.
const ORIGINALS: &[(&str, u64)] = &[
    ("00-ping", 0x6781_565a_e946_7c12),
    ("01-registry", 0x2dd3_13f5_ea9f_a3f6),
    ("10-election", 0x732c_1dad_25e7_dade),
    ("11a-append", 0x275d_b8dc_94b5_ae38),
    ("11b-commit", 0x34b1_b835_dc2e_c3b1),
    ("13-two-phase-commit", 0x39af_651b_ff66_3991),
    ("14-tcc", 0x3959_f816_4d77_ea5d),
    ("15-saga", 0x666f_a111_00e7_bc75),
];

/// The present name of the lesson that had this number or folder.
pub(crate) fn lesson_name(former: &str) -> Option<&'static str> {
    NUMBERED.iter().find_map(|folder| {
        let (number, lesson) = folder.split_once('-')?;
        [*folder, number, number.strip_prefix('0').unwrap_or(number)].contains(&former).then_some(lesson)
    })
}

/// What a reader wrote in the former folder of a lesson, in the clone at `root`.
pub(crate) fn answer(root: &Path, lesson: &str) -> Option<String> {
    let (folder, original) = ORIGINALS.iter().find(|(folder, _)| lesson_name(folder) == Some(lesson))?;
    let text = std::fs::read_to_string(root.join("lessons").join(folder).join("exercise.rs")).ok()?;
    (fingerprint(&text.replace("\r\n", "\n")) != *original).then_some(text)
}
