//! The final project: the reader's limiter, balancer, breaker and retries together in one [shop](crate::worlds::shop).

use crate::Lesson;
use crate::worlds::shop::SHOP;

/// The lesson.
pub static LESSON: Lesson =
    Lesson::of_parts("black-friday", &SHOP, &["rate-limiting", "load-balancing", "breaker", "backoff"]);
