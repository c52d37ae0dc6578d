//! When a measured value is no longer normal: control charts.
//!
//! A service's latency or its share of failures varies all the time. A detector takes one sample after the other and says when the values
//! have left what is [`Normal`]:
//!
//! - [`ThreeSigma`]: one sample far from the mean. It finds large jumps at once and small ones late.
//! - [`EwmaChart`]: an average that forgets. It finds small shifts, and single outliers hardly move it.
//! - [`Cusum`]: the sum of all deviations. It is the quickest for a lasting shift of known size.
//!
//! Each detector also raises *false alarms*. The sooner it finds a shift, the more false alarms it
//! raises. For samples from a normal distribution:
//!
//! | detector | a false alarm every | finds a shift of one deviation after | of three deviations after |
//! |---|--:|--:|--:|
//! | [`ThreeSigma`], both sides | 370 samples | 44 | 2.0 |
//! | [`EwmaChart`], both sides | 559 samples | 11 | 2.4 |
//! | [`Cusum`], both sides | 465 samples | 10 | 2.6 |
//!
//! `faultlab reproduce run-lengths` computes and measures such a table for other settings.
//!
//! ```
//! use faultlab_policy::detecting::{Cusum, Learning};
//!
//! let mut learning = Learning::default();
//! [98, 102, 101, 99, 97, 103].into_iter().for_each(|latency| learning.observe(latency));
//! let mut cusum = Cusum::new(learning.normal());
//! assert!(![101, 99, 102].into_iter().any(|latency| cusum.observe(latency)));
//! // 4 ms more are two deviations. A single one of these samples would be nothing special.
//! let first = (1..).find(|_| cusum.observe(104));
//! assert_eq!(first, Some(4));
//! ```

mod cusum;
mod ewma_chart;
mod normal;
mod three_sigma;

pub use cusum::Cusum;
pub use ewma_chart::EwmaChart;
pub use normal::{Learning, Normal, Side};
pub use three_sigma::ThreeSigma;
