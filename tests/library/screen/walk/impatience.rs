//! Impatient play: seeded keys of a beginner who never waits for a round to end.
//!
//! Each run begins in one of the home screen's two labs, and uses only the README's keys and `enter`.

use super::findings::Findings;
use super::free_play::play_each;
use super::user::User;
use super::{HOME_LABS, Setting};
use crate::common::random::Rng;
use crate::common::seeds::Seed;
use crate::common::tier::by_size;
use crate::screen::harness::{NARROW, WIDE, lab};
use synod::i18n::Language;
use synod::model::Activity;

const MOVES: usize = 24;

/// Eight consecutive seeds have each lab at each size in each language.
fn setting(seed: u64) -> Setting {
    let bit = |position: u64| (seed >> position) as usize % 2;
    Setting {
        protocol: HOME_LABS[bit(0)],
        size: [NARROW, WIDE][bit(1)],
        language: [Language::En, Language::Zh][bit(2)],
    }
}

fn play(seed: u64) -> Findings {
    let mut random = Rng(seed);
    let mut user = User::after(setting(seed), &[]);
    user.keys.push(format!("(seed {seed}: {:?})", setting(seed)));

    // Most runs have a leader or a ballot before the first disturbance.
    for _ in 0..random.below(5) {
        user.press("→");
    }
    for _ in 0..MOVES {
        make_move(&mut user, &mut random);
    }
    user.findings.into_run()
}

fn make_move(user: &mut User, random: &mut Rng) {
    let facts = lab(&user.app).run.facts();
    let node = random.one_of(&facts.nodes).id.number();
    let leader = facts.nodes.iter().rfind(|node| node.up && node.status.activity == Activity::Leading);

    let keys = match random.below(22) {
        0..3 => leader.map_or("c".into(), |leader| format!("{} c", leader.id.number())),
        3 => format!("{node} c"),
        4 => format!("c `{}`", random.below(1_000_000_000)),
        5 => "k".into(),
        6 | 7 => format!("{node} k"),
        8 | 9 => "r".into(),
        10 | 11 => "space".into(),
        12 => "enter".into(),
        13 => return user.undo(),
        14 | 15 => return kill_and_restart(user),
        _ => "→".into(),
    };
    user.press(&keys);
}

/// Restarts the selected node at once, so that the replies to its earlier requests still reach it.
fn kill_and_restart(user: &mut User) {
    user.press("k");
    user.press("r");
}

#[test]
fn a_sample_of_impatient_play_leaves_the_screen_consistent() {
    play_each(0..by_size(1, 4), play).assert_none("impatient play");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn impatient_play_leaves_the_screen_consistent() {
    play_each(0..80, play).assert_none("impatient play");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_impatient_play_with_new_seeds_leaves_the_screen_consistent() {
    let seed = Seed::new_or(80);
    play_each(seed.number..seed.number + 1_000, play).assert_passes(seed, "impatient play");
}
