//! Free play: seeded keys of a user who has left the tour, with several open requests and several faults.
//!
//! A seed decides the whole run: the protocol, its options, the screen and the keys. To repeat one or try others:
//!
//! ```sh
//! SYNOD_WALK_SEED=500 SYNOD_WALK_RUNS=20 cargo test --test library a_sample_of_free_play
//! ```

use super::LARGE;
use super::findings::Findings;
use super::rule::{ACTIVE, MULTI_PAXOS, PASSIVE, PAXOS, RAFT, TWO_PHASE_COMMIT};
use super::user::{Fault, User};
use crate::common::random::Rng;
use crate::common::seeds::Seed;
use crate::common::sessions::session;
use crate::common::tier::{by_size, in_parallel};
use crate::screen::harness::{NARROW, WIDE, is_cut, lab};
use std::ops::Range;
use synod::i18n::Language;
use synod::model::{NodeId, RequestStatus};

/// Consecutive seeds take these in turn. Raft has the most options.
const PROTOCOLS: [&str; 8] = [RAFT, PAXOS, MULTI_PAXOS, TWO_PHASE_COMMIT, RAFT, PASSIVE, ACTIVE, RAFT];
const SIZES: [(u16, u16); 6] = [NARROW, NARROW, (120, 30), (120, 30), WIDE, LARGE];
const MOVES: usize = 30;
const SELECTIONS: usize = 3;
const MAX_OPEN_REQUESTS: usize = 3;

struct Player {
    user: User,
    random: Rng,
    changes_members: bool,
}

impl Player {
    fn new(seed: u64) -> Player {
        let mut random = Rng(seed);
        let protocol = PROTOCOLS[seed as usize % PROTOCOLS.len()];
        let nodes = random.one_of(&[3, 3, 4, 5, 5, 6, 7]);
        let options = options(protocol, nodes, &mut random);
        let changes_members = options.iter().any(|option| option.starts_with("members"));

        let mut settings = vec![("nodes", nodes.to_string()), ("seed", random.below(1000).to_string())];
        settings.extend(options.into_iter().map(|option| ("option", option)));
        let settings: Vec<_> = settings.iter().map(|(name, value)| (*name, value.as_str())).collect();

        let language = random.one_of(&[Language::En, Language::Zh]);
        let mut user = User::in_lab(session(protocol, &settings), random.one_of(&SIZES), language);
        let flags: String = settings.iter().map(|(name, value)| format!(" --{name} {value}")).collect();
        user.keys.push(format!("(seed {seed}: {protocol}{flags}, {:?})", user.app.size));
        Player { user, random, changes_members }
    }

    fn play(mut self) -> Findings {
        let mut faults = 2 + self.random.below(3);
        for moves_left in (1..=MOVES).rev() {
            if self.random.below(moves_left) < faults {
                faults -= 1;
                self.cause_fault();
            } else {
                self.make_move();
            }
        }
        self.user.undo();
        self.play_selected_messages();
        self.user.findings.into_run()
    }

    /// Presses `→` after a selection. This comes last, so that each seed keeps the screens for which it was noted.
    fn play_selected_messages(&mut self) {
        for _ in 0..SELECTIONS {
            if lab(&self.user.app).run.facts().messages.len() < 2 {
                self.cause_fault();
                self.make_move();
            }
            let arrows = 1 + self.random.below(lab(&self.user.app).run.facts().messages.len().max(1));
            self.user.press(&format!("↓*{arrows} →"));
        }
        self.user.undo();
    }

    fn make_move(&mut self) {
        let keys = match self.random.below(20) {
            0..4 => self.request(),
            4..6 => self.repair(),
            6..8 => Some("space".into()),
            8 => self.change_of_members(),
            9..11 => return self.user.make_moves(1),
            _ => None,
        };
        self.user.press(keys.as_deref().unwrap_or("→"));
    }

    /// Each kind of fault is as likely as any other, however many messages there are to drop. Crashes that last count
    /// as two more kinds, because it takes several to lose a majority.
    fn cause_fault(&mut self) {
        let mut kinds = self.user.faults_by_kind().to_vec();
        let lasting: Vec<Fault> = kinds[0].iter().filter(|it| it.is_lasting_crash()).cloned().collect();
        kinds.extend([lasting.clone(), lasting]);
        kinds.retain(|faults| !faults.is_empty());
        let faults = self.random.one_of(&kinds);
        self.user.inject(&self.random.one_of(&faults));
    }

    fn any_node(&mut self) -> NodeId {
        self.random.one_of(&lab(&self.user.app).run.facts().nodes).id
    }

    fn request(&mut self) -> Option<String> {
        let requests = lab(&self.user.app).run.facts().clients.newest_first();
        let open = requests.filter(|(_, request)| matches!(request.status, RequestStatus::Pending)).count();
        let to_any_node = format!("{} c", self.any_node().number());
        (open < MAX_OPEN_REQUESTS).then(|| self.random.one_of(&["c".into(), to_any_node]))
    }

    fn repair(&mut self) -> Option<String> {
        let down = lab(&self.user.app).run.facts().down();
        let mut repairs: Vec<String> = down.iter().map(|node| format!("{} r", node.number())).collect();
        if is_cut(&self.user.app) {
            repairs.push("x enter".into());
        }
        self.random.pick(&repairs)
    }

    fn change_of_members(&mut self) -> Option<String> {
        let members = lab(&self.user.app).run.session().members().ok().filter(|_| self.changes_members)?;
        let node = self.any_node();
        let verb = if members.contains(node) { "remove" } else { "promote" };
        Some(format!("`:{verb} {node}` enter"))
    }
}

/// Each option that a cluster of this size can have is set in one run of three.
fn options(protocol: &str, nodes: usize, random: &mut Rng) -> Vec<String> {
    let mut options = match protocol {
        RAFT => vec!["prevote=on".into(), "check_quorum=on".into(), format!("members={}", 3.max(nodes - 2))],
        PAXOS if nodes >= 5 => {
            return Vec::from_iter(random.one_of(&[None, Some(format!("acceptors={}", nodes - 2))]));
        }
        MULTI_PAXOS => return Vec::from_iter(random.one_of(&[None, Some("elections=on".into())])),
        PASSIVE => vec!["ack=majority".into()],
        TWO_PHASE_COMMIT => vec!["resend=on".into()],
        _ => Vec::new(),
    };
    options.retain(|_| random.below(3) == 0);
    options
}

fn number(variable: &str) -> Option<u64> {
    std::env::var(variable).ok().map(|text| text.parse().unwrap())
}

fn play(seeds: Range<u64>) -> Findings {
    play_each(seeds, |seed| Player::new(seed).play())
}

/// Plays a run for each of these seeds, unless the environment asks for others.
pub fn play_each(seeds: Range<u64>, play_run: fn(u64) -> Findings) -> Findings {
    let first = number("SYNOD_WALK_SEED").unwrap_or(seeds.start);
    let runs = number("SYNOD_WALK_RUNS").unwrap_or(seeds.end - seeds.start);
    let play_one =
        |seed| std::panic::catch_unwind(|| play_run(seed)).unwrap_or_else(|_| panic!("seed {seed} panics"));

    let mut findings = Findings::default();
    for found in in_parallel(first..first + runs, play_one) {
        findings.merge(found);
    }
    findings
}

#[test]
fn a_sample_of_free_play_leaves_the_screen_consistent() {
    play(0..by_size(2, PROTOCOLS.len() as u64)).assert_none("free play");
}

/// Each of these seeds has shown a fault that the first 400 do not.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn rare_runs_of_free_play_leave_the_screen_consistent() {
    let seeds = [
        560,
        736,
        800,
        807,
        923,
        1184,
        1244,
        1305,
        1350,
        1384,
        1440,
        1844,
        1858,
        1971,
        2108,
        2216,
        2245,
        2273,
        2360,
        2371,
        990_362,
        3_000_285,
        3_000_463,
        3_000_739,
        3_001_099,
        3_001_127,
        4_001_443,
        4_001_495,
        4_001_602,
        5_000_104,
        5_001_328,
        5_001_480,
        177_515_930,
        177_517_026,
        462_540_178,
        519_799_338,
        644_770_298,
        644_770_808,
        939_519_066,
        968_149_786,
    ];
    let mut findings = Findings::default();
    for found in in_parallel(seeds, |seed| Player::new(seed).play()) {
        findings.merge(found);
    }
    findings.assert_none("free play");
}

/// Takes about two minutes unoptimized.
#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn every_rule_applies_and_holds_in_free_play() {
    let mut findings = play(0..400);
    findings.merge(super::cases::rare_screens());
    findings.assert_none("free play");
    findings.assert_every_rule_applied();
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_free_play_with_new_seeds_leaves_the_screen_consistent() {
    let seed = Seed::new_or(400);
    play(seed.number..seed.number + 2_000).assert_passes(seed, "free play");
}
