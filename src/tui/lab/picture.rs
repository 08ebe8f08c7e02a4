//! The lab's picture of the cluster: the [`tracker`], the cards and lanes of the [`map`] , and the
//! [`table`] below them. A [`comparison`] shows two such pictures, and [`figure`] and `slide` export one.

pub(crate) mod comparison;
pub(crate) mod figure;
pub(crate) mod map;
pub(crate) mod marks;
#[cfg(feature = "terminal")]
pub(crate) mod slide;
pub(crate) mod table;
pub mod tracker;
