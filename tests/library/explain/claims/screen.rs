//! Tries to refute what the lab's screen says: its status line, tracker, clients, cards, table, hint and stall notice.
//!
//! Random runs continue in the lab, by `→` and `space`, with further faults in between. After each action, every text is
//! compared with the [`raw`] run, by code that shares nothing with the lab's. The keys of a hint are also pressed, and
//! must have the effect that it names. [`released`] shows that these checks catch the false sentences of synod 0.6.0.

use super::Results;
use super::runs::{self, Run};
use crate::common::random::Rng;
use crate::common::tier::{FULL, Thin, by_tier};
use crate::screen::driver::press_without_frames;
use crate::screen::harness::{App, app, lab, session, until_quiet};
use crate::screen::picture::overview::argument;
use raw::Raw;
use synod::i18n::Language;
use synod::model::overview::TrackedRound;
use synod::model::{Datum, Facts, NodeFacts, NodeSet, UiText};
use synod::session::Session;
use synod::tui::lab::Notice;

mod cards;
mod clients;
mod exchange;
mod hints;
mod observations;
mod offers;
pub(super) mod raw;
mod released;
mod stalls;
mod tracker;

/// The number of actions after each random run.
const ACTIONS: usize = 16;

/// Whether a text is true.
type Check = fn(Claim<'_>) -> bool;

/// One text on the screen.
#[derive(Clone, Copy)]
struct Claim<'a> {
    raw: &'a Raw,
    text: &'a UiText,
    /// The round that it is about. Only its title and its node are trusted.
    round: Option<&'a TrackedRound>,
}

impl<'a> Claim<'a> {
    fn now(self) -> &'a Facts {
        &self.raw.now
    }

    /// An argument of the text, or else of its round's title.
    fn value(self, name: &str) -> Datum {
        match (argument(self.text, name), self.round) {
            (Datum::Nothing, Some(round)) => argument(&round.title, name),
            (value, _) => value,
        }
    }

    fn number(self, name: &str) -> u64 {
        let Datum::Number(number) = self.value(name) else { panic!("{:?} has no {name}", self.text) };
        number
    }

    fn is(self, name: &str, count: usize) -> bool {
        self.value(name) == count.into()
    }

    fn node(self, name: &str) -> &'a NodeFacts {
        let Datum::Node(node) = self.value(name) else { panic!("{:?} has no {name}", self.text) };
        self.raw.node(node)
    }

    /// The node that drives the round.
    fn owner(self) -> &'a NodeFacts {
        self.raw.node(self.round.and_then(|round| round.owner).unwrap())
    }

    fn names(self) -> NodeSet {
        raw::nodes_in(&self.value("names"))
    }

    /// Whether the text lists some nodes, and each passes a test.
    fn each(self, test: impl Fn(&NodeFacts) -> bool) -> bool {
        self.each_of("names", test)
    }

    fn each_of(self, name: &str, test: impl Fn(&NodeFacts) -> bool) -> bool {
        let nodes = raw::nodes_in(&self.value(name));
        !nodes.is_empty() && nodes.iter().all(|node| test(self.raw.node(node)))
    }

    /// Whether the text is true; `None` if it has no check.
    fn holds(self) -> Option<bool> {
        Some(check_of(&self.text.key)?(self))
    }
}

/// The check of a text, which also covers its forms for narrow screens and touch screens.
fn check_of(key: &str) -> Option<Check> {
    let key = key.trim_end_matches("-short").trim_end_matches("-touch");
    hints::check(key)
        .or_else(|| stalls::check(key))
        .or_else(|| tracker::check(key))
        .or_else(|| observations::check(key))
}

/// A lab whose screen is checked after every action.
struct Audit<'a> {
    app: App,
    results: &'a mut Results,
}

impl Audit<'_> {
    fn new(session: Session, results: &mut Results) -> Audit<'_> {
        Audit { app: app(session, Language::En), results }
    }

    fn raw(&self) -> Raw {
        Raw::of(lab(&self.app).run.session().history())
    }

    fn press(&mut self, keys: &str) {
        press_without_frames(&mut self.app, keys);
    }

    /// Runs a command, unless it is impossible.
    fn command(&mut self, line: &str) {
        let lab = self.app.screens.lab_mut().unwrap();
        lab.notice = None;
        if let Ok(Some(command)) = lab.run.session().parse(line) {
            lab.run_command(command);
        }
    }

    fn record(&mut self, name: &str, texts: &[UiText], verdict: Option<bool>) {
        let session = lab(&self.app).run.session();
        self.results.record(name, verdict == Some(true), || {
            let problem = if verdict.is_some() { "false" } else { "no check" };
            let sentences: Vec<String> =
                texts.iter().map(|text| Language::En.catalog().format(text)).collect();
            let context = ["node", "index"].map(|name| format!("{name} {}", argument(&texts[0], name)));
            format!("{problem}: {} {context:?}\n{}", sentences.join(" "), session.script())
        });
    }

    fn check(&mut self, claim: Claim<'_>) {
        self.record(&claim.text.key, std::slice::from_ref(claim.text), claim.holds());
    }

    /// The text that tells the user what to press: the end of a notice about the run, or else the hint.
    fn advice(&self) -> Option<UiText> {
        let lab = lab(&self.app);
        match &lab.notice {
            Some(Notice::Info(text)) if text.key.starts_with("phase.") => Some(text.clone()),
            Some(Notice::Stall(stall)) => stall.texts().last().cloned(),
            _ => lab.hint.clone(),
        }
    }

    fn check_screen(&mut self) {
        let raw = &self.raw();
        let lab = lab(&self.app);
        let rounds = lab.run.cache().overview.rounds.clone();

        let mut texts = Vec::from_iter(lab.hint.clone());
        texts.extend(observations::texts(&lab.run.cache().overview.table.grid));
        let card_texts = cards::texts(&lab.run.cache().overview);
        let mut stalled = None;
        let mut stall = Vec::new();
        match &lab.notice {
            Some(Notice::Stall(notice)) => {
                stall.extend(notice.texts().cloned());
                stalled = rounds
                    .iter()
                    .rfind(|round| round.title == notice.title && round.owner == Some(notice.owner));
            }
            Some(Notice::Info(_) | Notice::Hint(_)) => texts.extend(self.advice()),
            _ => {}
        }

        for text in &texts {
            self.check(Claim { raw, text, round: None });
        }
        for text in &card_texts {
            let verdict = cards::check(&text.key).map(|check| check(Claim { raw, text, round: None }));
            self.record(&text.key, std::slice::from_ref(text), verdict);
        }
        for round in rounds.iter().map(TrackedRound::round_to_show) {
            for text in &tracker::texts(round) {
                self.check(Claim { raw, text, round: Some(round) });
            }
        }
        for (name, verdict) in stalls::verdicts(&stall, stalled, raw) {
            self.record(&name, &stall, verdict);
        }
        self.check_clients(raw);
    }

    fn check_clients(&mut self, raw: &Raw) {
        for node in raw.now.config.node_ids() {
            let shown = lab(&self.app).client_status_at(node, Language::En.catalog());
            if let Some(required) = clients::required(node, raw) {
                let is_shown = shown.as_ref().is_some_and(|(number, _)| {
                    *number == required
                        || clients::is_ahead_in_queue(*number, required, raw)
                        || clients::is_tracked(*number, lab(&self.app).tracker().most_relevant_round(), raw)
                });
                self.record(
                    "client shown",
                    &[UiText::plain("lanes.client").with("node", node)],
                    Some(is_shown),
                );
            }
            if let Some((number, text)) = shown {
                let is_true = clients::is_true(&text, raw.now.clients.get(number - 1).unwrap(), node, raw);
                self.record(&text.key, std::slice::from_ref(&text), Some(is_true));
            }
        }
    }

    /// Takes one random action.
    fn act(&mut self, number: usize, random: &mut Rng) {
        match random.below(20) {
            0..7 => self.press("→"),
            7..9 => self.press("space"),
            9 => self.press("←"),
            10..14 => self.follow_advice(random),
            _ => self.command(&disturbance(lab(&self.app).run.facts(), number, random)),
        }
    }
}

/// A command that starts a round or gets in its way.
fn disturbance(facts: &Facts, number: usize, random: &mut Rng) -> String {
    let count = facts.nodes.len();
    let node = 1 + random.below(count);
    let leader = facts.newest_leader().map_or(1, |leader| usize::from(leader.id.number()));
    let message = random.pick(&facts.messages).map_or(String::new(), |it| it.message.id().to_string());
    let third_group: Vec<String> = (3..=count).map(|node| format!("n{node}")).collect();

    match random.below(18) {
        0..3 => runs::request(facts.profile.name, leader, 100 + number),
        3 => runs::request(facts.profile.name, node, 100 + number),
        4 => format!("timeout n{node}"),
        5 => format!("cut n{node}>n{leader}"),
        6 => format!("cut n{leader}>n{node}"),
        7 => format!("isolate n{leader}"),
        8 => format!("partition n1 | n2 | {}", third_group.join(",")),
        9 | 10 => format!("kill n{node}"),
        11 => format!("kill n{leader}"),
        12 => format!("pause n{node}"),
        13 => format!("delay {message}"),
        14 => format!("wipe n{node}"),
        _ => format!("drop {message}"),
    }
}

/// Fails if a text was refuted, or if one of `expected` never occurred.
fn conclude(results: &Results, expected: &[&str]) {
    let reports: Vec<String> =
        results.refuted.iter().map(|(key, report)| format!("## {key}: {report}")).collect();
    assert!(reports.is_empty(), "\n{}", reports.join("\n"));

    let missing: Vec<_> = expected.iter().filter(|key| !results.checked.contains(**key)).collect();
    assert!(missing.is_empty() && !results.checked.is_empty(), "{missing:?} did not occur");
}

/// Checks random runs. The texts in `expected` must occur in the full tier, so that the test cannot pass vacuously.
fn refute(protocol: &str, count: u64, expected: &[&str]) {
    let mut results = Results::default();
    for seed in runs::seeds(count).thin(3) {
        let random = &mut Rng(seed);
        let mut audit = Audit::new(Run::random(protocol, seed, random).session, &mut results);
        for number in 0..ACTIONS {
            audit.check_screen();
            audit.act(number, random);
        }
    }
    conclude(&results, if FULL { expected } else { &[] });
}

#[test]
fn the_screen_of_raft_is_true() {
    refute("raft", by_tier(1, 40), &[stalls::COMPLETE, "round.reply-cut", "hint.no-majority"]);
}

#[test]
fn the_screen_of_joint_consensus_is_true() {
    refute(runs::JOINT_RAFT, by_tier(1, 40), &[stalls::COMPLETE, "tracker.joint"]);
}

#[test]
fn the_screen_of_paxos_is_true() {
    refute("paxos", by_tier(2, 40), &[stalls::COMPLETE, "round.chosen", "tracker.preempted"]);
}

#[test]
fn the_screen_of_separate_roles_is_true() {
    refute(runs::SEPARATE_PAXOS, by_tier(1, 12), &[stalls::COMPLETE]);
}

#[test]
fn the_screen_of_multi_paxos_is_true() {
    refute("multi-paxos", by_tier(1, 40), &[stalls::COMPLETE, "tracker.count-know"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_screen_of_multi_paxos_with_elections_is_true() {
    refute(super::runs::ELECTING_PAXOS, by_tier(2, 40), &["tracker.count-promises"]);
}

#[test]
fn the_screen_of_two_phase_commit_is_true() {
    refute("two-phase-commit", by_tier(2, 40), &[stalls::COMPLETE, "round.blocked"]);
}

#[test]
fn the_screen_of_simple_replication_is_true() {
    refute("passive", by_tier(1, 40), &[stalls::COMPLETE, "round.unreplicated"]);
    refute("active", by_tier(1, 40), &["round.unapplied"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_hints_that_guide_a_newcomer_do_what_they_say() {
    let partitioned = ["timeout n1", "settle", "isolate n1"];
    let mut results = Results::default();
    for (protocol, script) in
        [("raft", &[][..]), ("raft", &partitioned), ("paxos", &[]), ("multi-paxos", &[])]
    {
        let mut audit = Audit::new(session(protocol, &[], script), &mut results);
        for _ in 0..30 {
            audit.check_screen();
            audit.follow_offer(0);
        }

        audit.press("p");
        audit.check_screen();
        audit.follow_offer(0);
    }
    conclude(
        &results,
        &["hint.write: Request", "hint.kill: Kill", "hint.restart: Restart", "hint.minority: Request"],
    );
}

#[test]
fn the_overlap_and_the_clients_are_true_whichever_promises_are_lost() {
    for protocol in ["paxos", "multi-paxos"] {
        let mut results = Results::default();
        for lost in ["n1", "n2", "n3", "n1,n2"].thin(2) {
            let chosen = ["kill n3", "request n1 X", "request n1 Z", "settle", "restart n3", "request n3 Y"];
            let mut audit = Audit::new(session(protocol, &[], &chosen), &mut results);
            let drop = format!("drop {lost}>n3 promise");
            for command in
                ["deliver n3>n1,n2,n3 prepare", &drop, "step", "step", "kill n1", "settle", "kill n3"]
            {
                audit.command(command);
                audit.check_screen();
            }
        }
        conclude(&results, &["observed.in-both", "client shown", "fate.confirmed", "fate.waiting"]);
    }
}

#[test]
fn what_is_said_about_a_late_promise_is_true() {
    let script = "propose n1 X; step 6; deliver n1>n2 propose; propose n3 Y; deliver n3>n1 prepare; \
                  deliver n3>n2 prepare; deliver n3>n3 prepare; deliver n1>n3 promise; deliver n3>n3 promise; \
                  deliver n2>n3 promise";
    let mut results = Results::default();
    let mut audit = Audit::new(session("paxos", &[], &script.split("; ").collect::<Vec<_>>()), &mut results);

    audit.check_screen();
    audit.follow_offer(0);
    conclude(&results, &["hint.late-promise: Back"]);
}

#[test]
fn the_hints_of_a_failing_run_are_true() {
    let mut results = Results::default();
    let mut audit = Audit::new(session("paxos", &["own-value"], &[]), &mut results);
    for _ in 0..2 {
        audit.press("g");
        until_quiet(&mut audit.app);
        audit.check_screen();
    }
    audit.press("→");
    audit.check_screen();
    conclude(&results, &["hint.bug-acts", "phase.violated"]);
}

#[test]
fn every_hint_notice_and_count_in_the_catalog_has_a_check() {
    let claims = ["hint.", "phase.", "tracker.count-", "observed."];
    let mut keys: Vec<String> = Language::En.catalog().all().map(|(key, _)| key).collect();
    // The speed of playback is no claim about the run.
    keys.retain(|key| claims.iter().any(|start| key.starts_with(start)) && !key.starts_with("phase.speed"));

    // Practice shares the section `round`. Only answers have counts.
    let rounds: toml::Table = include_str!("../../../../assets/i18n/en/rounds.toml").parse().unwrap();
    let stalls = rounds["round"].as_table().unwrap().keys().filter(|name| !name.starts_with("has-"));
    keys.extend(stalls.map(|name| format!("round.{name}")));

    let unchecked: Vec<&String> = keys.iter().filter(|key| check_of(key).is_none()).collect();
    assert!(keys.len() > 100 && unchecked.is_empty(), "{unchecked:?}");
}
