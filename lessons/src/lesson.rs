//! A lesson as a program sees it. What it says to people is in its [folder](crate::folder).

use crate::part::{AnyPart, REFERENCE};
use crate::worlds::shop::{Plug, SHOP};
use crate::{ALL, migrate};
use faultlab_scenario::AnyPattern;

#[derive(Clone, Copy)]
pub struct Lesson {
    name: &'static str,
    /// Its world.
    pub pattern: &'static dyn AnyPattern,
    /// What the reader writes; none if it only runs the exercises of other lessons.
    pub part: Option<&'static dyn AnyPart>,
    /// The other lessons whose exercises it runs, by name.
    pub parts: &'static [&'static str],
    /// How its part becomes a policy of the shop.
    pub(crate) plug: Option<Plug>,
}

impl Lesson {
    /// A lesson with an exercise and a world.
    pub const fn new(name: &'static str, pattern: &'static dyn AnyPattern, part: &'static dyn AnyPart) -> Self {
        Self { name, pattern, part: Some(part), parts: &[], plug: None }
    }

    /// A lesson whose exercise is a policy of the shop.
    pub const fn in_shop(name: &'static str, part: &'static dyn AnyPart, plug: Plug) -> Self {
        Self::new(name, &SHOP, part).with_policy(plug)
    }

    /// A lesson that runs what the reader wrote for other lessons.
    pub const fn of_parts(
        name: &'static str,
        pattern: &'static dyn AnyPattern,
        parts: &'static [&'static str],
    ) -> Self {
        Self { name, pattern, part: None, parts, plug: None }
    }

    /// Lets scenarios of the shop use the exercise as a policy.
    pub const fn with_policy(self, plug: Plug) -> Self {
        Self { plug: Some(plug), ..self }
    }

    /// The lesson of this name, or of this former number or folder.
    pub fn named(name: &str) -> Option<&'static Self> {
        let name = migrate::lesson_name(name).unwrap_or(name).replace('_', "-");
        ALL.iter().copied().find(|lesson| lesson.name == name)
    }

    /// Its name, such as `rate-limiting`.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// The name of its module and its folder, such as `rate_limiting`.
    pub fn module(&self) -> String {
        self.name.replace('-', "_")
    }

    /// The lessons whose exercises it runs: itself, or its parts.
    pub fn exercises(&self) -> Vec<&'static Self> {
        let names = if self.part.is_some() { std::slice::from_ref(&self.name) } else { self.parts };
        names.iter().filter_map(|name| Self::named(name)).collect()
    }

    /// The versions that need no reader: those that all of its exercises have.
    pub fn versions(&self) -> Vec<&'static str> {
        let mut each = self.exercises().into_iter().filter_map(|lesson| lesson.part).map(AnyPart::names);
        let first = each.next().unwrap_or_else(|| vec![REFERENCE]);
        each.fold(first, |all, names| all.into_iter().filter(|name| names.contains(name)).collect())
    }
}
