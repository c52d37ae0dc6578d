//! A lesson's folder: its texts, its scenarios as jobs, and the advice for what breaks.

use crate::Lesson;
use crate::generated::GENERATED;
use crate::hunt::Culprit;
use crate::job::{Broke, Scene, Showing, Trial};
use crate::language::Language;
use crate::part::{AnyPart, Mistake};
use crate::syllabus::{Advice, Check, Question, Syllabus};
use faultlab_scenario::Class;
use include_dir::{Dir, include_dir};
use serde::Deserialize;
use std::fs;
use std::ops::Range;
use std::path::PathBuf;

static COURSE: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/course");

/// The advice for a run that fails in a way that no other advice knows.
const ANY_RUN: &str = "a-run-fails";

/// Where the files of the lessons are.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Files {
    /// In the program, as they were when it was compiled.
    Embedded,
    /// In this folder `course`, so that authors see a changed text without compiling.
    At(PathBuf),
}

impl Files {
    /// Reads a file, such as `ping/lesson.md`.
    pub fn text(&self, name: &str) -> Result<String, String> {
        let text = match self {
            Self::Embedded => {
                let text = COURSE.get_file(name).and_then(|file| file.contents_utf8());
                text.map(str::to_owned).ok_or_else(|| format!("the lessons have no file {name}"))
            }
            Self::At(course) => {
                let path = course.join(name);
                fs::read_to_string(&path).map_err(|error| format!("{} cannot be read: {error}", path.display()))
            }
        };
        text.map(|text| text.replace("\r\n", "\n"))
    }
}

/// `advice.toml`: the check that every exercise ends with, and advice for mistakes that every lesson can have.
#[derive(Deserialize)]
struct Common {
    check: Vec<Check>,
    advice: Vec<Advice>,
}

/// A lesson with what its files say.
#[derive(Clone)]
pub struct Folder {
    pub lesson: &'static Lesson,
    pub syllabus: Syllabus,
    common: Vec<Advice>,
    files: Files,
}

impl Folder {
    /// Reads the folder of a lesson.
    ///
    /// # Errors
    /// Names the file, and the line of a mistake.
    pub fn open(files: &Files, lesson: &'static Lesson) -> Result<Self, String> {
        let name = format!("{}/lesson.toml", lesson.module());
        let mut syllabus: Syllabus = toml::from_str(&files.text(&name)?).map_err(|error| format!("{name}: {error}"))?;
        let common = toml::from_str::<Common>(&files.text("advice.toml")?);
        let common = common.map_err(|error| format!("advice.toml: {error}"))?;
        if lesson.part.is_some() {
            syllabus.check.extend(common.check);
        }
        Ok(Self { lesson, syllabus, common: common.advice, files: files.clone() })
    }

    pub fn name(&self) -> &'static str {
        self.lesson.name()
    }

    /// Reads one of its files.
    pub fn text(&self, name: &str) -> Result<String, String> {
        self.files.text(&format!("{}/{name}", self.lesson.module()))
    }

    /// The wrong answers that it knows.
    pub fn mistakes(&self) -> Vec<Mistake> {
        self.lesson.part.map(AnyPart::mistakes).unwrap_or_default()
    }

    pub fn scenarios(&self) -> Vec<&str> {
        self.syllabus.scenario.keys().map(String::as_str).collect()
    }

    /// A scenario, with what all scenarios have.
    ///
    /// # Errors
    /// Names the scenarios that there are.
    pub fn scenario(&self, name: &str) -> Result<toml::Table, String> {
        let own = self.syllabus.scenario.get(name).and_then(toml::Value::as_table);
        let own =
            own.ok_or_else(|| format!("there is no scenario `{name}`: choose one of {}", self.scenarios().join(", ")))?;
        let mut table = self.syllabus.every_scenario.clone();
        overlay(&mut table, own);
        Ok(table)
    }

    /// A scenario with this version in it.
    pub fn scene(&self, scenario: &str, version: &str) -> Result<Scene, String> {
        Ok(Scene { name: scenario.into(), text: self.scenario(scenario)?.to_string(), version: version.into() })
    }

    /// A check as a job for this version.
    ///
    /// # Errors
    /// If it names an unknown scenario or mistake.
    pub fn trial(&self, check: &Check, version: &str, seeds: Range<u64>) -> Result<Trial, String> {
        if !check.cases.is_empty() {
            return Ok(cases(check.cases.clone(), version));
        }
        let culprit = |name: &String| match self.mistakes().into_iter().find(|mistake| mistake.name == name) {
            Some(mistake) => Ok(Culprit { name: name.clone(), about: mistake.about.to_owned() }),
            None => Err(format!("lesson.toml: the check `{}` catches `{name}`, which is no mistake", check.name)),
        };
        Ok(Trial {
            scene: self.scene(&check.scenario, version)?,
            class: check.class,
            seeds,
            every_order: check.every_order,
            catches: check.catches.iter().map(culprit).collect::<Result<_, _>>()?,
            ..cases(Vec::new(), version)
        })
    }

    /// The advice for what broke in a check; none if the lesson knows no mistake that breaks this.
    pub fn advice(&self, check: &Check, broke: &Broke) -> Option<Advice> {
        let listed = |list: &[Advice]| list.iter().find(|advice| advice.fits(&check.name, broke)).cloned();
        let mistake = || self.diagnose(check, broke).as_ref().and_then(advice_of);
        listed(&self.syllabus.advice).or_else(mistake).or_else(|| listed(&self.common))
    }

    /// The same, but general advice in place of none.
    pub fn any_advice(&self, check: &Check, broke: &Broke) -> Option<Advice> {
        self.advice(check, broke).or_else(|| self.advice_named(ANY_RUN))
    }

    /// The advice of this name, or that for the case of this name.
    pub fn advice_named(&self, name: &str) -> Option<Advice> {
        let listed = self.syllabus.advice.iter().chain(&self.common).find(|advice| advice.name == name).cloned();
        let mistakes = self.mistakes();
        let named = mistakes.iter().filter(|mistake| mistake.name == name);
        let of_case = mistakes.iter().filter(|mistake| mistake.case == Some(name));
        listed.or_else(|| named.chain(of_case).find_map(advice_of))
    }

    /// Of the mistakes that break the same, the one that gives the same wrong result, or else the first.
    fn diagnose(&self, check: &Check, broke: &Broke) -> Option<Mistake> {
        let breaks_it = |mistake: &Mistake| match mistake.case {
            Some(case) => check.cases.iter().any(|listed| listed == case) && case == broke.what,
            // An answer that has passed the cases has none of the mistakes that a case refuses.
            None => mistake.fails == Some((&check.name, &broke.what)),
        };
        let suspects: Vec<Mistake> =
            self.mistakes().into_iter().filter(|it| it.look.is_some() && breaks_it(it)).collect();
        // Any mistake can fail with generated inputs, so none of them is the usual one.
        let usual = suspects.first().filter(|_| broke.what != GENERATED);
        suspects.iter().find(|mistake| self.is_alike(mistake, broke)).or(usual).copied()
    }

    /// Whether a mistake gives the same wrong result in the case that broke.
    pub(crate) fn is_alike(&self, mistake: &Mistake, broke: &Broke) -> bool {
        let finding = cases(vec![broke.what.clone()], mistake.name).run(self.lesson);
        finding.is_ok_and(|finding| finding.broke.is_some_and(|own| own.story == broke.story))
    }

    /// Runs the scenario of a question, and reads the answer off it.
    pub fn answer(&self, question: &Question) -> Result<String, String> {
        let scene = self.scene(&question.scenario, &question.version)?;
        let shown = Showing { scene, seed: None, page: None }.run(self.lesson)?;
        if question.answer == "broke" {
            return Ok(shown.broke.unwrap_or_else(|| "nothing".into()));
        }
        let number = shown.numbers.get(&question.answer);
        Ok(number.ok_or_else(|| format!("lesson.toml: no run counts `{}`", question.answer))?.to_string())
    }

    /// The functions of the reference in another language than Rust, if `solutions/` has them.
    pub fn solution(&self, language: Language) -> Option<String> {
        let text = self.files.text(&format!("solutions/{}.md", self.lesson.module())).ok()?;
        let (_, rest) = text.split_once(&format!("```{}\n", language.name()))?;
        rest.split_once("```").map(|(code, _)| code.to_owned())
    }

    /// The declaration of its exercise in Rust, as its text shows it; none if it has no exercise.
    pub fn declaration(&self) -> Option<String> {
        let code = self.text("mod.rs").ok()?;
        let lines = code.lines().skip_while(|line| *line != "exercise! {").skip(1).take_while(|line| *line != "}");
        let lines = lines.map(|line| line.strip_prefix("    ").unwrap_or(line));
        let text: String = lines.filter(|line| !line.starts_with("#[derive")).flat_map(|line| [line, "\n"]).collect();
        (!text.is_empty()).then_some(text)
    }
}

/// The job of trying these cases.
fn cases(cases: Vec<String>, version: &str) -> Trial {
    let scene = Scene { name: String::new(), text: String::new(), version: version.into() };
    let class = Class::Written;
    Trial { scene, cases, class, seeds: 0..0, every_order: false, page: None, judge: None, catches: Vec::new() }
}

fn advice_of(mistake: &Mistake) -> Option<Advice> {
    Some(Advice {
        name: mistake.name.to_owned(),
        broke: Vec::new(),
        checks: Vec::new(),
        yours: String::new(),
        look: mistake.look?.to_owned(),
        hints: mistake.hints.iter().map(|hint| (*hint).to_owned()).collect(),
    })
}

/// Puts the settings of `top` over those of `base`, table by table.
pub(crate) fn overlay(base: &mut toml::Table, top: &toml::Table) {
    for (key, value) in top {
        match (base.get_mut(key), value) {
            (Some(toml::Value::Table(inner)), toml::Value::Table(top)) => overlay(inner, top),
            _ => drop(base.insert(key.clone(), value.clone())),
        }
    }
}
