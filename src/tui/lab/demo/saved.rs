//! What makes the current run a demo or a [trial](super::trial), in a form that outlasts a reload of the web page. The
//! commands of a run do not tell.

use super::trial::BugTrial;
use super::{BugDemo, DemoSubject, DemoVersion, featured};
use crate::session::compare::Variation;
use crate::session::{OtherRun, Session, situations};
use crate::sim::history::MomentId;
use crate::tui::lab::Lab;
use crate::tui::lab::run::phases::OpenSituation;
use serde::{Deserialize, Serialize};

/// What the current run is for. The demo of a bug in a timer is a situation beside a correct run.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct SavedPurpose {
    is_trial: bool,
    demo: Option<SavedDemo>,
    situation: Option<SavedSituation>,
    comparison: Option<Variation>,
}

/// A [`BugDemo`], without the search that may have found it.
#[derive(Debug, Serialize, Deserialize)]
struct SavedDemo {
    end: MomentId,
    decisive_step: Option<u64>,
    version: DemoVersion,
    bugs: Vec<String>,
    violated_guarantee: Option<String>,
    prevention: Option<MomentId>,
}

/// An [`OpenSituation`].
#[derive(Debug, Serialize, Deserialize)]
struct SavedSituation {
    name: String,
    learner_joins_at: MomentId,
    script_ends_at: MomentId,
}

impl SavedPurpose {
    pub fn of(lab: &Lab) -> SavedPurpose {
        let run = &lab.run;
        SavedPurpose {
            is_trial: run.trial_of_run().is_some(),
            demo: run.demo_of_run().map(SavedDemo::of),
            situation: run.phases().situation.map(SavedSituation::of),
            comparison: match run.compared_run().map(|other| &other.kind) {
                Some(OtherRun::SameFaults(variation)) => Some(*variation),
                _ => None,
            },
        }
    }

    /// Gives the purpose back to a lab that has replayed the same commands.
    pub fn restore(self, lab: &mut Lab) {
        lab.run.set_situation(self.situation.and_then(SavedSituation::restore));
        if let Some(variation) = self.comparison {
            lab.compare(Some(OtherRun::SameFaults(variation)));
        }

        lab.change_run(|editor| {
            if self.is_trial
                && let Some(trial) = trial_in(editor.session())
            {
                editor.set_bug_trial(trial);
            }
            if let Some(demo) = self.demo {
                editor.set_bug_demo(demo.restore(editor.session()));
            }
            editor.refresh();
        });
    }
}

/// The trial of the bug with which the current run begins.
fn trial_in(session: &Session) -> Option<BugTrial> {
    let setup = session.setup();
    let featured = featured::find(setup.profile(), setup.injected_bugs.first()?)?;

    let mut trial = BugTrial::of(featured).ok()?;
    trial.setup = setup.clone();
    Some(trial)
}

impl SavedDemo {
    fn of(demo: &BugDemo) -> SavedDemo {
        SavedDemo {
            end: demo.end,
            decisive_step: demo.decisive_step,
            version: demo.version,
            bugs: demo.subject.bugs.iter().map(|bug| bug.name.into()).collect(),
            violated_guarantee: demo.subject.violated_guarantee.map(String::from),
            prevention: demo.subject.prevention,
        }
    }

    fn restore(self, session: &Session) -> BugDemo {
        let profile = session.setup().profile();
        let mut guarantees = profile.guarantees.iter().map(|guarantee| guarantee.id);
        let subject = DemoSubject {
            bugs: self.bugs.iter().filter_map(|name| profile.bug(name)).collect(),
            violated_guarantee: guarantees.find(|id| Some(*id) == self.violated_guarantee.as_deref()),
            prevention: self.prevention,
            failing_run: None,
        };
        BugDemo::new(session, self.end, subject, self.version, self.decisive_step)
    }
}

impl SavedSituation {
    fn of(OpenSituation { name, learner_joins_at, script_ends_at }: OpenSituation) -> SavedSituation {
        SavedSituation { name: name.into(), learner_joins_at, script_ends_at }
    }

    fn restore(self) -> Option<OpenSituation> {
        let SavedSituation { name, learner_joins_at, script_ends_at } = self;
        Some(OpenSituation { name: situations::named(&name)?.name, learner_joins_at, script_ends_at })
    }
}
