//! The judge judged: textbook histories, broken databases, brute force, bad input.

mod brute_force;
mod engines;
mod every_order;
mod formats;
mod published;
mod reading;
mod textbook;
