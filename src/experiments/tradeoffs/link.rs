//! An experiment as text, for a link and for the user's settings.
//!
//! ```text
//! more-nodes/seed=2/b.nodes=5/2000=kill-n1.n2/3000=slow-all-60-80/4000=heal-all/end
//! ```
//!
//! The question's id is followed by the seed, the settings that were changed, and all faults. Without the last word, a
//! link that was cut off would open another experiment.

use super::{DURATION_MS, Experiment, Fault, FaultAction, Question, Target};
use crate::model::Diagnostic;

const END: &str = "/end";
const DESIGNS: [&str; 2] = ["a", "b"];
/// Over a slower link, every reply would come after the client's timeout.
const MAX_LATENCY_MS: u64 = 120;

impl Question {
    /// The link to an experiment. That of the unchanged one is the id alone.
    pub fn link(&self, experiment: &Experiment) -> String {
        let original = self.experiment();
        if *experiment == original {
            return self.id.clone();
        }

        let mut parts = vec![self.id.clone(), format!("seed={}", experiment.seed)];
        for (index, design) in experiment.designs.iter().enumerate() {
            for setting in design.settings() {
                let value = design.get(setting);
                if value != original.designs[index].get(setting) {
                    // In a URL, a plus sign stands for a space.
                    parts.push(format!("{}.{}={}", DESIGNS[index], setting.name(), value.replace('+', "-")));
                }
            }
        }
        parts.extend(experiment.faults.iter().map(write_fault));
        parts.join("/") + END
    }

    /// The experiment of a link that begins with this question's id.
    pub fn read_link(&self, link: &str) -> Result<Experiment, Diagnostic> {
        let mut experiment = self.experiment();
        if link == self.id {
            return Ok(experiment);
        }

        let parts = link.strip_suffix(END).ok_or_else(|| Diagnostic::from_key("tradeoffs.link-cut-off"))?;
        experiment.faults.clear();
        for part in parts.split('/').skip(1) {
            experiment.apply(part).ok_or_else(|| Diagnostic::about_word("tradeoffs.link-damaged", part))?;
        }
        Ok(experiment)
    }
}

impl Experiment {
    /// Applies one part of a link. Returns `None` if it is invalid.
    pub(super) fn apply(&mut self, part: &str) -> Option<()> {
        let (key, value) = part.split_once('=')?;
        if key == "seed" {
            self.seed = value.parse().ok()?;
        } else if let Some((letter, name)) = key.split_once('.') {
            let design = &mut self.designs[DESIGNS.iter().position(|known| *known == letter)?];
            let setting = design.settings().into_iter().find(|setting| setting.name() == name)?;
            design.set(setting, &value.replace('-', "+"))?;
        } else {
            let at = key.parse().ok().filter(|at| *at < DURATION_MS)?;
            self.add_fault(read_fault(at, value)?);
        }
        Some(())
    }
}

fn write_fault(fault: &Fault) -> String {
    let Fault { at, action, target } = fault;
    // A URL would escape a comma.
    let target = target.to_string().replace(',', ".");
    match action {
        FaultAction::Kill => format!("{at}=kill-{target}"),
        FaultAction::Restart => format!("{at}=restart-{target}"),
        FaultAction::Isolate => format!("{at}=isolate-{target}"),
        FaultAction::Cut => format!("{at}=cut-{target}"),
        FaultAction::Slow { low, high } => format!("{at}=slow-{target}-{low}-{high}"),
        FaultAction::Heal => format!("{at}=heal-{target}"),
    }
}

fn read_fault(at: u64, text: &str) -> Option<Fault> {
    let words: Vec<&str> = text.split('-').collect();
    let (action, target) = match words[..] {
        ["kill", target] => (FaultAction::Kill, target),
        ["restart", target] => (FaultAction::Restart, target),
        ["isolate", target] => (FaultAction::Isolate, target),
        ["cut", target] => (FaultAction::Cut, target),
        ["heal", target] => (FaultAction::Heal, target),
        ["slow", target, low, high] => {
            let high = high.parse().ok().filter(|high| *high <= MAX_LATENCY_MS)?;
            let low = low.parse().ok().filter(|low| (1..=high).contains(low))?;
            (FaultAction::Slow { low, high }, target)
        }
        _ => return None,
    };
    Some(Fault { at, action, target: Target::try_from(target.replace('.', ",")).ok()? })
}
