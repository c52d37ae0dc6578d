//! Grades the installed answer to a lesson, with the checks and seeds of `cargo lab check`.

use faultlab::check::Verdict;
use faultlab_lessons::Lesson;
use faultlab_lessons::part::YOURS;
use faultlab_lessons::syllabus::Folder;

/// Panics at the first check that does not pass.
pub fn grade(lessons: &str, lesson: &Lesson) {
    let folder = Folder::of(lessons.as_ref(), lesson);
    for check in folder.syllabus().unwrap().check {
        let finding = check.trial(&folder, YOURS, 0..check.seeds).unwrap().run(lesson).unwrap();
        assert_eq!(finding.verdict, Verdict::Pass, "{}", check.name);
    }
}
