//! Grades the installed answer to a lesson, with the checks and seeds of `faultlab lab check`.

use faultlab_check::{Verdict};
use faultlab_lessons::Lesson;
use faultlab_lessons::folder::{Files, Folder};
use faultlab_lessons::part::YOURS;

/// Panics at the first check that does not pass.
pub fn grade(course: &str, lesson: &'static Lesson) {
    let folder = Folder::open(&Files::At(course.into()), lesson).unwrap();
    for check in &folder.syllabus.check {
        let finding = folder.trial(check, YOURS, 0..check.seeds).unwrap().run(lesson).unwrap();
        assert_eq!(finding.verdict, Verdict::Pass, "{}", check.name);
    }
}
