//! The bugs to try first. Each breaks a rule of the basic algorithm, and has a short script in `assets/demos`.
//!
//! A script marks the step at which the correct rule prevents the harm, and its last line names the violated guarantee.
//! A replay would repeat the timeouts, so the script of a timer bug is one of the [`situations`] instead.

use super::DemoSubject;
use crate::model::{InjectedBug, Profile, UiText};
use crate::session::{CommandError, Session, situations};
use include_dir::{Dir, include_dir};

static SCRIPTS: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/assets/demos");

const PREVENTION_MARK: &str = "# Without the bug, the next step prevents the harm.";

struct Group {
    heading: &'static str,
    bug_names: &'static [&'static str],
}

/// The headings of the menu, with their bugs. A protocol features those for which it has a script.
const GROUPS: [Group; 7] = [
    Group {
        heading: "failure.elections",
        bug_names: &["vote-for-all", "forget-vote", "late-vote", "no-up-to-date", "length-only"],
    },
    Group { heading: "failure.logs", bug_names: &["commit-at-once", "append-at-end", "commit-old-term"] },
    Group { heading: "failure.timers", bug_names: &["refusal-resets-timer"] },
    Group {
        heading: "failure.proposers",
        bug_names: &["own-value", "adopt-lowest", "reuse-number", "count-old-promise", "quorum-half"],
    },
    Group {
        heading: "failure.acceptors",
        bug_names: &["no-promise", "forget-promise", "accept-keeps-promise"],
    },
    Group { heading: "failure.coordinator", bug_names: &["commit-early", "tell-before-write"] },
    Group { heading: "failure.participants", bug_names: &["abort-alone", "forget-yes"] },
];

#[derive(Clone, Copy, Debug)]
pub struct FeaturedBug {
    pub bug: &'static InjectedBug,
    /// The catalog key of its heading in the menu.
    pub(crate) heading_key: &'static str,
    pub script: &'static str,
}

/// The featured bugs of a protocol, in the order of the menu.
pub fn of(profile: &'static Profile) -> impl Iterator<Item = FeaturedBug> {
    GROUPS.into_iter().flat_map(move |Group { heading, bug_names }| {
        bug_names.iter().filter_map(move |name| {
            let bug = profile.bug(name)?;
            let script = match situations::of_timer_bug(bug) {
                Some(situation) => situation.script,
                None => SCRIPTS.get_file(format!("{}/{name}.synod", profile.name))?.contents_utf8()?,
            };
            Some(FeaturedBug { bug, heading_key: heading, script })
        })
    })
}

pub(crate) fn find(profile: &'static Profile, bug: &InjectedBug) -> Option<FeaturedBug> {
    of(profile).find(|featured| featured.bug == bug)
}

impl FeaturedBug {
    /// What can go wrong, in one sentence about the changed line.
    pub fn consequence(&self) -> UiText {
        UiText::plain(format!("consequence.{}", self.bug.name))
    }

    /// Runs the script in a session of its own.
    pub(super) fn run(&self) -> Result<(Session, DemoSubject), CommandError> {
        let mut prevention = None;
        let (session, stop) = Session::from_script_with(self.script, |line, session| {
            if line == PREVENTION_MARK {
                prevention = Some(session.history().len() + 1);
            }
        })?;
        if let Some(stop) = stop {
            return Err(stop);
        }

        let violated_guarantee =
            self.script.lines().find_map(|line| line.strip_circumfix("expect '", "' in violated"));
        Ok((session, DemoSubject { violated_guarantee, prevention, ..DemoSubject::default() }))
    }
}
