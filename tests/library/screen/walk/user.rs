//! Presses the keys of a walk, and checks the screen after each.

use super::findings::{Example, Findings};
use super::frame::{Frame, RawRun, Shown};
use super::steadiness::{Footer, KeyPress};
use super::{MOVES_AFTER_FAULT, Setting, rule};
use crate::common::seeds::Kind;
use crate::screen::driver::{menu, parse, press_without_frames, send};
use crate::screen::harness::{App, lab, new_state, render};
use crate::screen::words::tour::keys_in;
use std::time::Duration;
use synod::catalog;
use synod::i18n::Language;
use synod::session::Session;
use synod::storage::settings::Settings;
use synod::tui::app::State;
use synod::tui::app::lab_host;
use synod::tui::lab::Notice;

/// The moves between a kill and a late restart.
const MOVES_WHILE_DOWN: usize = 3;

#[derive(Clone)]
pub struct Fault {
    /// Each element changes the run once.
    keys: Vec<String>,
    /// The keys of a restart, after this many moves.
    restart: Option<(usize, String)>,
}

pub struct User {
    pub app: App,
    pub keys: Vec<String>,
    pub findings: Findings,
    run: RawRun,
    /// What was shown before each key that has moved the run.
    earlier: Vec<Shown>,
    last_key: Option<KeyPress>,
    last_footer: Option<Footer>,
}

impl Fault {
    fn of(keys: String) -> Fault {
        Fault { keys: vec![keys], restart: None }
    }

    /// Whether it is a kill without a restart.
    pub fn is_lasting_crash(&self) -> bool {
        self.keys[0].ends_with('k') && self.restart.is_none()
    }
}

/// The program without animations.
fn still_app(size: (u16, u16), language: Language) -> App {
    App(State { size, reduced_motion: true, ..new_state(language, Settings::default()) })
}

impl User {
    pub fn of(app: App) -> User {
        let run = RawRun::new(lab(&app).run.session().history());
        User {
            app,
            keys: Vec::new(),
            findings: Findings::default(),
            run,
            earlier: Vec::new(),
            last_key: None,
            last_footer: None,
        }
    }

    pub fn in_lab(session: Session, size: (u16, u16), language: Language) -> User {
        let mut app = still_app(size, language);
        lab_host::open_session(&mut app, session, None);
        User::of(app)
    }

    /// A home lab after keys whose screens have been checked before.
    pub fn after(setting: Setting, keys: &[String]) -> User {
        let mut app = still_app(setting.size, setting.language);
        lab_host::open(&mut app, catalog::protocol(setting.protocol).unwrap());
        press_without_frames(&mut app, &keys.join(" "));
        User { keys: keys.to_vec(), ..User::of(app) }
    }

    /// Presses keys that change the run at most once. Returns whether they did.
    pub fn press(&mut self, keys: &str) -> bool {
        let before = Shown::by(lab(&self.app));
        for input in parse(keys) {
            self.last_key = KeyPress::of(input, &self.app);
            send(&mut self.app, input);
        }
        self.keys.push(keys.into());
        if self.app.screens.overlay().is_some() {
            press_without_frames(&mut self.app, "enter");
            self.keys.push("enter".into());
        }
        self.check_move_from(before)
    }

    /// Lets playback take its next step or phase.
    pub fn watch(&mut self) {
        let before = Shown::by(lab(&self.app));
        while lab(&self.app).playback.playing && lab(&self.app).run.facts().step == before.facts.step {
            self.app.tick(Duration::from_millis(50));
        }
        self.check_move_from(before);
    }

    fn check_move_from(&mut self, before: Shown) -> bool {
        let has_moved = lab(&self.app).run.facts().step > before.facts.step;
        if has_moved {
            self.earlier.push(before);
        }
        self.check(None);
        has_moved
    }

    /// Undoes the last move. The screen must be about the move before it again.
    pub fn undo(&mut self) {
        let Some(expected) = self.earlier.pop() else { return };
        press_without_frames(&mut self.app, "u");
        self.keys.push("u".into());

        let is_restored = Shown::by(lab(&self.app)).is_same_as(&expected);
        self.check((!is_restored).then_some("Undo: the earlier screen is not restored"));
    }

    fn check(&mut self, known_fault: Option<&'static str>) {
        let key = self.last_key.take();
        // Even without a screen to check, the second cluster must notice an undo.
        self.run.follow(lab(&self.app).run.session().history());

        // A violation stops a phase. The key that finishes it tells of the whole phase.
        let began = lab(&self.app).run.cache().trail.recent_after_step;
        let is_interruption = |shown: &&Shown| {
            began < shown.facts.step
                && shown.facts.safety.violations.iter().any(|it| it.step == shown.facts.step)
        };
        let Some(before) = self.earlier.iter().rfind(|shown| !is_interruption(shown)) else { return };
        let buffer = render(&mut self.app);
        let earlier_footer = self.last_footer.take();
        let frame = Frame {
            key: key.as_ref(),
            earlier_footer: earlier_footer.as_ref(),
            ..Frame::new(&self.app, buffer, &self.run, before)
        };
        self.last_footer = Some(Footer::of(&frame));

        let protocol = frame.lab.run.facts().profile.name;
        let mut faults = Vec::from_iter(known_fault.map(|fault| (fault, Kind::False)));
        for rule in rule::chosen() {
            let Some(passes) = (rule.check)(&frame) else { continue };
            self.findings.count((rule.fault, protocol), 1);
            self.findings.count((rule.fault, self.app.language.code()), 1);
            faults.extend((!passes).then_some((rule.fault, rule.kind)));
        }

        self.findings.frames += 1;
        self.findings.faulty_frames += usize::from(!faults.is_empty());
        self.findings.states.insert(frame.lab.run.session().cluster().fingerprint());
        for (fault, kind) in faults {
            let example = Example { kind, count: 1, keys: self.keys.clone(), screen: frame.whole_text() };
            self.findings.add((fault, protocol), example);
        }
    }

    /// Follows the hint once the network is quiet, and otherwise presses `→`. Returns whether the run has moved.
    pub fn make_move(&mut self) -> bool {
        let lab = lab(&self.app);
        let texts = match &lab.notice {
            Some(Notice::Stall(stall)) => stall.texts().collect(),
            Some(Notice::Info(text) | Notice::Hint(text)) => vec![text],
            _ => Vec::from_iter(&lab.hint),
        };
        let advice: String = texts.iter().map(|text| Language::En.catalog().format(text) + " ").collect();
        let keys = keys_in(&advice.replace('`', "")).join(" ");

        let is_busy = lab.run.facts().messages.iter().any(|flight| lab.run.will_arrive(flight));
        let leaves_run = ["b", "N", "w", "u", "g"].contains(&keys.as_str());
        if is_busy || leaves_run {
            return self.press("→");
        }

        // A hint to kill a node and restart it changes the run twice.
        if let Some(kill) = keys.strip_suffix(" r").filter(|first| first.ends_with('k')) {
            self.press(kill);
            return self.press("r");
        }
        self.press(&keys)
    }

    pub fn make_moves(&mut self, count: usize) {
        // After one idle move, the screen may have new advice.
        for _ in 0..count {
            if !self.make_move() && !self.make_move() {
                return;
            }
        }
    }

    pub fn possible_faults(&mut self) -> Vec<Fault> {
        self.faults_by_kind().concat()
    }

    /// Each kill, rival, drop and partition.
    pub fn faults_by_kind(&mut self) -> [Vec<Fault>; 4] {
        let facts = lab(&self.app).run.facts().clone();
        let (mut crashes, mut rivals) = (Vec::new(), Vec::new());
        for node in facts.nodes.iter().filter(|node| node.up) {
            let digit = node.id.number();
            let mut kills = vec![vec![format!("{digit} k")]];
            if facts.messages.iter().any(|flight| flight.message.from() == node.id) {
                kills.push(vec![format!("{digit} k"), "k".into()]);
            }
            for keys in kills {
                for moves in [None, Some(0), Some(MOVES_WHILE_DOWN)] {
                    let restart = moves.map(|moves| (moves, format!("{digit} r")));
                    crashes.push(Fault { keys: keys.clone(), restart });
                }
            }

            if node.timers.iter().any(|(timer, _)| !timer.is_heartbeat) {
                rivals.push(Fault::of(format!("{digit} t")));
            } else if !(facts.profile.refuses_requests)(node) {
                rivals.push(Fault::of(format!("{digit} c")));
            }
        }
        let drops = (0..facts.messages.len()).map(|position| Fault::of(format!("↓*{position} d")));

        // The partitions come before the entry for groups of the user's choice.
        press_without_frames(&mut self.app, "x");
        let presets = menu(&self.app).items.iter().take_while(|item| item.label.key != "network.groups");
        let enabled = presets.filter(|item| !item.disabled);
        let partitions = enabled.map(|item| Fault::of(format!("x {}", item.key))).collect();
        press_without_frames(&mut self.app, "esc");
        [crashes, rivals, drops.collect(), partitions]
    }

    pub fn inject(&mut self, fault: &Fault) {
        for keys in &fault.keys {
            self.press(keys);
        }
        if let Some((moves, keys)) = &fault.restart {
            self.make_moves(*moves);
            self.press(keys);
        }
    }

    pub fn finish(mut self) -> Findings {
        self.make_moves(MOVES_AFTER_FAULT);
        self.undo();
        self.findings.into_run()
    }
}
