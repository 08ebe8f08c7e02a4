//! Turns a part of a run into the commands that repeat it in another run, which has no branches.

use super::{History, MomentId};
use crate::sim::script::ScriptCommand;

/// The most scheduled events in one `step` command.
const MAX_STEPS: u64 = 1_000;

/// How to write the events that the scheduler chose.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ScheduledEventStyle {
    /// Like the user's events, so that they do not depend on the schedule of the other run.
    Explicit,
    /// As `step 3`, which keeps a long run small.
    StepCount,
}

impl History {
    /// The commands for some consecutive moments, each at its time.
    pub(crate) fn commands_for(
        &self,
        path: &[MomentId],
        scheduled: ScheduledEventStyle,
    ) -> Vec<ScriptCommand> {
        let mut commands = Vec::new();
        for moment in path.iter().filter_map(|id| self.moment(*id)) {
            if moment.is_scheduled && scheduled == ScheduledEventStyle::StepCount {
                match commands.last_mut() {
                    Some(ScriptCommand::Step(count @ ..MAX_STEPS)) => *count += 1,
                    _ => commands.push(ScriptCommand::Step(1)),
                }
                continue;
            }

            let previous_time = self.moment(moment.parent).map_or(0, |parent| parent.time);
            if moment.time > previous_time {
                commands.push(ScriptCommand::SetClock { time_ms: moment.time });
            }
            commands.push(match moment.command {
                // Without the other branches, the id of a moment is the number of its step.
                ScriptCommand::Restore { node, moment: backup } => {
                    ScriptCommand::Restore { node, moment: self.depth(backup) as MomentId }
                }
                _ => moment.command.clone(),
            });
        }
        commands
    }
}
