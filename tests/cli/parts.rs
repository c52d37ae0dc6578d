//! Parts of a sweep as the arrays of schedulers number them, and merged again.

use crate::support::{Place, code, steady};

const QUIET: &str = "title = 'Calm'\npattern = 'echo'\nduration = '1s'\n";

/// What the environment has.
type Variables = &'static [(&'static str, &'static str)];

/// After `sbatch --array=3`.
const THIRD_AGAIN: Variables =
    &[("SLURM_ARRAY_TASK_ID", "3"), ("SLURM_ARRAY_TASK_MIN", "3"), ("SLURM_ARRAY_TASK_MAX", "3")];

#[test]
fn a_scheduler_says_which_part_to_run() {
    let place = Place::with(&[("calm.toml", QUIET)]);
    let arrays: [(Variables, &str, &str); 7] = [
        (
            &[
                ("SLURM_ARRAY_TASK_ID", "14"),
                ("SLURM_ARRAY_TASK_MIN", "10"),
                ("SLURM_ARRAY_TASK_MAX", "16"),
                ("SLURM_ARRAY_TASK_STEP", "2"),
            ],
            "auto",
            "3of4",
        ),
        (THIRD_AGAIN, "auto/8", "3of8"),
        (&[("AWS_BATCH_JOB_ARRAY_INDEX", "0"), ("AWS_BATCH_JOB_ARRAY_SIZE", "5")], "auto", "1of5"),
        (&[("CI_NODE_INDEX", "2"), ("CI_NODE_TOTAL", "2")], "auto", "2of2"),
        (&[("JOB_COMPLETION_INDEX", "3")], "auto/8", "4of8"),
        (&[("PBS_ARRAY_INDEX", "8")], "auto/8", "8of8"),
        (&[], "1/3", "1of3"),
    ];
    for (variables, typed, part) in arrays {
        let arguments = ["sweep", "calm.toml", "--seeds", "16", "--part", typed, "--quiet"];
        place.run_with(&arguments, variables).exits(code::PASSED);
        assert!(place.tree().iter().any(|path| path.contains(&format!("sweep-{part}/"))), "{part}: {:?}", place.tree());
    }
}

#[test]
fn an_array_that_does_not_fit_is_refused() {
    let place = Place::with(&[("calm.toml", QUIET)]);
    let mut said = String::new();
    let arrays: [(Variables, &str); 4] = [
        (&[], "auto"),
        (&[("JOB_COMPLETION_INDEX", "3")], "auto"),
        (&[("PBS_ARRAY_INDEX", "9")], "auto/8"),
        (&[], "some"),
    ];
    for (variables, typed) in arrays {
        let ran = place.run_with(&["sweep", "calm.toml", "--part", typed], variables).exits(code::BAD_INPUT);
        said.push_str(&ran.err);
    }
    place.run_with(&["sweep", "calm.toml", "--part", "auto"], THIRD_AGAIN).exits(code::BAD_INPUT);
    steady(|| insta::assert_snapshot!("parts", said));
}

#[test]
fn a_folder_of_parts_is_merged_into_what_one_process_finds() {
    let place = Place::with(&[("calm.toml", QUIET)]);
    for part in ["1/3", "3/3", "2/3"] {
        place.run(&["sweep", "calm.toml", "--seeds", "20", "--part", part, "--quiet"]).exits(code::PASSED);
    }
    place.run(&["merge", "out/echo/calm", "--quiet"]).exits(code::PASSED);
    place.run(&["sweep", "calm.toml", "--seeds", "20", "--out", "whole", "--quiet"]).exits(code::PASSED);
    assert_eq!(place.read("out/echo/calm/sweep/sweep.jsonl"), place.read("whole/echo/calm/sweep/sweep.jsonl"));
}

#[test]
fn a_variant_that_fails_in_its_parts_fails_the_merge() {
    let text = "title = 'T'\npattern = 'services'\nduration = '2s'\nconfig.services.api.time = '5ms'
        expect.success_rate = '>= 99%'\nvariants.bad.config.services.api.errors = '50%'";
    let place = Place::with(&[("s.toml", text)]);
    let sweep = ["sweep", "s.toml", "--seeds", "4", "--mix", "written"];
    for part in ["1/2", "2/2"] {
        place.run(&[&sweep[..], &["--part", part]].concat()).exits(code::VIOLATED);
    }
    let whole = place.run(&[&sweep[..], &["--out", "whole"]].concat()).exits(code::VIOLATED);
    assert_eq!(place.run(&["merge", "out/services/s"]).exits(code::VIOLATED).out, whole.out);
    place.run(&["merge", "out/services/s", "--out", "both"]).exits(code::VIOLATED);
    assert_eq!(
        place.read("both/variants/bad/sweep.jsonl"),
        place.read("whole/services/s/variants/bad/sweep/sweep.jsonl")
    );
}

#[test]
fn a_journal_that_a_sweep_has_continued_does_not_count_as_edited() {
    let place = Place::with(&[("calm.toml", QUIET)]);
    for part in ["1/2", "2/2"] {
        place.run(&["sweep", "calm.toml", "--seeds", "16", "--part", part]).exits(code::PASSED);
    }
    place.run(&["merge", "out/echo/calm"]).exits(code::PASSED);
    place.run(&["sweep", "calm.toml", "--seeds", "20"]).exits(code::PASSED);
    place.run(&["merge", "out/echo/calm"]).exits(code::PASSED);
}
