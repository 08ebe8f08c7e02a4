//! The walk over all faults: every part of the lab's screen must tell the same story.
//!
//! A user follows the hints from a home lab, or else presses `→`. At every point of that *tour*, and one or two steps
//! into each phase, the walk branches into each fault, and then plays on. [`frame`] replays the raw steps behind each
//! screen, and each [`rule`] compares the screen with them. [`free_play`] and [`impatience`] leave the tour. No
//! case is excused, but a [new seed](crate::common::seeds) may find a few untidy screens.
//!
//! | Where | Tour | Free play | Impatient play |
//! |---|---|---|---|
//! | `cargo test` | A sample | 2 runs | 1 run |
//! | `.ci/run` | Every single fault | 400 runs, in which every rule must apply | 80 runs |
//! | The soak | Also pairs of faults at other sizes, and the other protocols | 2,000 runs | 1,000 runs |
//!
//! `SYNOD_WALK_STRIDE=20` takes every twentieth branch, `SYNOD_WALK_SEED` and `SYNOD_WALK_RUNS` choose other runs, and
//! `SYNOD_WALK_RULE=Tracker` checks only the rules whose description contains that text.

use crate::common::random::Rng;
use crate::common::seeds::Seed;
use crate::common::tier::{Thin, by_size, in_parallel};
use crate::screen::harness::NARROW;
use findings::Findings;
use synod::i18n::Language;
use user::{Fault, User};

mod accounting;
mod algorithm;
mod ballots;
mod cases;
mod endings;
mod findings;
mod forgeries;
mod frame;
mod free_play;
mod hints;
mod impatience;
pub mod omissions;
mod phases;
mod rounds;
mod rule;
mod status;
pub mod steadiness;
pub mod sweep;
mod tracker;
mod trail;
mod user;
mod words;

/// The size at which all panes are open.
const LARGE: (u16, u16) = (200, 55);
const TOUR_MOVES: usize = 20;
const MOVES_AFTER_FAULT: usize = 10;
const STEPS_INTO_PHASE: usize = 2;

const HOME_LABS: [&str; 2] = ["raft", "paxos"];
const OTHER_LABS: [&str; 4] = ["multi-paxos", "two-phase-commit", "passive", "active"];

/// A lab on a screen.
#[derive(Clone, Copy, Debug)]
struct Setting {
    protocol: &'static str,
    size: (u16, u16),
    language: Language,
}

/// A fault at a point of the tour.
#[derive(Clone)]
struct Branch {
    keys: Vec<String>,
    fault: Fault,
}

impl Setting {
    fn large(protocol: &'static str) -> Setting {
        Setting { protocol, size: LARGE, language: Language::En }
    }

    /// Checks the tour, and lists the faults at each of its points.
    fn branches(self, findings: &mut Findings) -> Vec<Branch> {
        let mut branches = Vec::new();
        let mut tourist = User::after(self, &[]);
        for _ in 0..=TOUR_MOVES {
            let mut user = User::after(self, &tourist.keys);
            for steps in 0..=STEPS_INTO_PHASE {
                if steps > 0 {
                    user.press("space");
                }
                let faults = user.possible_faults();
                branches.extend(faults.into_iter().map(|fault| Branch { keys: user.keys.clone(), fault }));
            }

            findings.merge(user.findings);
            if !tourist.make_move() {
                break;
            }
        }
        findings.merge(tourist.findings);
        branches
    }

    /// Walks every `stride`th branch.
    fn walk(self, stride: usize) {
        let mut findings = Findings::default();
        let branches = self.branches(&mut findings).into_iter().step_by(stride);
        for found in in_parallel(branches, |branch| self.begin(&branch).finish()) {
            findings.merge(found);
        }
        findings.assert_none(&format!("{self:?}"));
    }

    /// Walks branches in which a second fault soon follows the first.
    fn walk_pairs(self, count: u64, seed: Seed) {
        let mut findings = Findings::default();
        let branches = self.branches(&mut findings);
        findings.assert_none(&format!("{self:?}, the tour"));

        let walk_pair = |number: u64| {
            let random = &mut Rng(seed.number.wrapping_mul(count).wrapping_add(number));
            let mut user = self.begin(&random.one_of(&branches));
            user.make_moves(random.one_of(&[0, 1, 2, 3, 4]));
            for _ in 0..random.one_of(&[0, 1, 2]) {
                user.press("space");
            }

            let second = random.one_of(&user.possible_faults());
            user.inject(&second);
            user.finish()
        };
        for found in in_parallel(0..count, walk_pair) {
            findings.merge(found);
        }
        findings.assert_passes(seed, &format!("{self:?}, pairs of faults"));
    }

    fn begin(self, branch: &Branch) -> User {
        let mut user = User::after(self, &branch.keys);
        user.inject(&branch.fault);
        user
    }
}

#[test]
fn a_sample_of_faults_leaves_the_screen_consistent() {
    for protocol in HOME_LABS.thin(2) {
        Setting::large(protocol).walk(by_size(631, 211));
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_single_fault_in_raft_leaves_the_screen_consistent() {
    Setting::large("raft").walk(stride());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_single_fault_in_paxos_leaves_the_screen_consistent() {
    Setting::large("paxos").walk(stride());
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_single_fault_in_the_other_protocols_leaves_the_screen_consistent() {
    in_parallel(OTHER_LABS, |protocol| Setting::large(protocol).walk(stride()));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_pairs_of_faults_leave_screens_of_all_sizes_consistent() {
    let seed = Seed::new_or(1);
    let screens =
        [(LARGE, Language::En), ((120, 30), Language::En), ((120, 36), Language::Zh), (NARROW, Language::En)];
    let settings = HOME_LABS
        .into_iter()
        .flat_map(|protocol| screens.map(|(size, language)| Setting { protocol, size, language }));
    in_parallel(settings.zip(seed.number..), |(setting, number)| {
        setting.walk_pairs(500 / stride() as u64, Seed { number, ..seed });
    });
}

/// `SYNOD_WALK_STRIDE=7` walks only every seventh branch, for a quick look while the screen is being changed.
fn stride() -> usize {
    std::env::var("SYNOD_WALK_STRIDE").map_or(1, |stride| stride.parse().unwrap())
}
