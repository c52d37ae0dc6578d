//! The reader's election, log and commitment, together in one cluster: that of [`crate::raft`], with clients.
//!
//! There is nothing to write here. The lesson compiles what was written for the other three, and puts it through the same runs as the
//! reference.

use crate::Lesson;
use crate::raft::RAFT;

/// The lesson.
pub static LESSON: Lesson = Lesson::of_parts("together", &RAFT, &["election", "append", "commit"]);
