//! The lab's picture of the cluster: the [`tracker`], the cards and lanes of the [`map`], and the
//! [`table`] below them. A [`comparison`] shows two such pictures, and [`figure`] exports one.

pub(crate) mod comparison;
pub(crate) mod figure;
pub(crate) mod map;
pub(crate) mod marks;
pub(crate) mod table;
pub mod tracker;
