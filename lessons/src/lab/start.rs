//! `start`: the story, the exercise, and the first thing that fails.

use super::{Lab, Result, text};
use crate::graph::Graph;
use crate::language::Language;

impl Lab<'_> {
    pub(super) fn start(&mut self, named: &str) -> Result {
        let mut name = named;
        if Graph::read(self.files)?.paths().contains_key(named) {
            self.progress.path = Some(named.to_owned());
            name = self.next()?.ok_or_else(|| format!("you have passed all lessons of the path {named}"))?.name();
        }
        let chosen = self.choose(Some(name))?;
        self.prepare(&chosen)?;
        self.begin_plan(&chosen)?;
        self.note(&chosen, |_| ())?;
        let syllabus = &chosen.syllabus;
        let needs = if syllabus.requires.is_empty() { self.tr("nothing") } else { syllabus.requires.join(", ") };
        self.say(text::strong(&self.tr(&syllabus.title)));
        self.say(self.fill("{1} minutes; needs {2}", &[&syllabus.minutes.to_string(), &needs]) + "\n");
        self.say(text::wrap(&self.tr(&syllabus.story)));
        // In other languages the types are in the reader's own file.
        if let Some(declaration) = chosen.declaration().filter(|_| chosen.language() == Some(Language::Rust)) {
            let lines = syllabus.lines.to_string();
            let heading = self.fill("What you write, some {1} lines, and the types it needs", &[&lines]);
            self.say(text::strong(&heading) + "\n");
            declaration.lines().for_each(|line| self.say(format!("  {line}").trim_end()));
            self.say("");
        }
        let copy = self.write_handout(&chosen)?;
        self.say(text::strong(&self.tr("Where")));
        self.say(format!("  {}", self.fill("Read the lesson:   {1}", &[&self.shown(&copy)])));
        self.say(format!("  {}\n", self.fill("Write your answer: {1}", &[&self.places(&chosen)])));
        self.say(text::strong(&self.tr("What holds so far")));
        self.check(Some(chosen.name()))
    }
}
