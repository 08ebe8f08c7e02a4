//! Warns of an `isolate` that heals a link.
//!
//! In a lesson file, `isolate n1` is a partition, which replaces all cuts. In a script and in the lab, it keeps them. So
//! each list of commands that has one is played, to find the places where the two meanings differ.

use crate::model::{Diagnostic, Event};
use crate::session::Session;
use crate::session::isolate::{heals_a_cut, is_isolate};
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::file::LessonProblem;
use crate::teaching::lesson::format::{Lesson, SpannedCommand, StartPoint};
use crate::teaching::lesson::playthrough::Playthrough;

/// The warnings about a lesson that has been played to its end.
pub(super) fn warnings(lesson: &Lesson, playthrough: &Playthrough) -> Vec<LessonProblem> {
    let mut warnings = Vec::new();

    let commands_of_task =
        |index: usize| lesson.tasks[index].setup_commands.iter().chain(lesson.tasks[index].commands());
    let all_commands = (0..lesson.tasks.len()).flat_map(commands_of_task).chain(&lesson.setup_commands);
    if has_isolate(all_commands)
        && let Ok(mut run) = Session::new(lesson.setup.clone())
    {
        warnings.extend(play(lesson, &mut run, &lesson.setup_commands));
        let start = ScriptCommand::Goto(run.history().cursor());
        for (index, task) in lesson.tasks.iter().enumerate() {
            if task.goal.as_ref().is_some_and(|goal| goal.start_point == StartPoint::BeforeFirstTask) {
                run.run(start.clone(), &mut |_| {}).expect("the run has been there");
            }
            warnings.extend(play(lesson, &mut run, commands_of_task(index)));
        }
    }

    for measure in lesson.measurements().filter(|measure| has_isolate(&measure.commands)) {
        if let Ok(mut run) = Session::new(lesson.setup.clone()) {
            warnings.extend(play(lesson, &mut run, &measure.commands));
        }
    }

    if let (Some(goal), Some((_, played))) = (lesson.goal(), playthrough.last_task(lesson)) {
        for commands in goal.wrong_solutions.iter().filter(|commands| has_isolate(*commands)) {
            // A wrong solution may have commands that the goal forbids, and no limit applies to them here.
            let task = lesson.tasks.len() - 1;
            let allowed =
                commands.iter().take_while(|command| lesson.check_allowed(task, &command.command).is_ok());
            warnings.extend(play(
                lesson,
                &mut playthrough.run.copy_until(played.start_state.moment),
                allowed,
            ));
        }
    }
    warnings
}

fn has_isolate<'a>(commands: impl IntoIterator<Item = &'a SpannedCommand>) -> bool {
    commands.into_iter().any(|command| is_isolate(command.source.get_ref()))
}

/// Plays commands, and returns a warning for each `isolate` that heals a link.
fn play<'a>(
    lesson: &Lesson,
    run: &mut Session,
    commands: impl IntoIterator<Item = &'a SpannedCommand>,
) -> Vec<LessonProblem> {
    let mut warnings = Vec::new();
    for SpannedCommand { command, source } in commands {
        if let ScriptCommand::Event(Event::Partition(groups)) = command
            && is_isolate(source.get_ref())
            && heals_a_cut(groups, &run.facts())
        {
            let warning = Diagnostic::about_word("check.isolate-heals", source.get_ref().trim());
            warnings.push(lesson.file.problem_in_string(
                source,
                0,
                warning.with("groups", groups.to_string()),
            ));
        }
        // The checker reports a command that fails.
        let _ = run.run(command.clone(), &mut |_| {});
    }
    warnings
}
