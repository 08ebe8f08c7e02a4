//! The lab's other panes and views, such as the algorithm, the inspector and the comparison.

mod algorithm;
mod break_rule;
mod comparison;
mod fair_comparison;
mod inspector;
mod outlook;
mod same_outcomes;
mod search_prompt;
mod sequence;
mod timer_bugs;
mod tree;
mod views;
