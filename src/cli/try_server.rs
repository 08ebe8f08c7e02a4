//! `synod try`: tests a learner's server, and tests it again whenever its files change.

use super::args::{Arguments, TryArguments};
use super::external_server::{self, HandledSignals};
use super::report::{CommandResult, EXIT_INVALID_INPUT, EXIT_UNDECIDED, Failure, print_error};
use super::{is_dumb, lab};
use crate::catalog::{self, DEFAULT_PROTOCOL};
use crate::checkers::grader::levels;
use crate::i18n::MessageCatalog;
use crate::model::Diagnostic;
use crate::storage::settings::Settings;
use crate::tui::app::lab_host;
use crate::tui::lab::Notice;
use crate::util::text::loose_spelling;
use cluster_runs::Demonstration;
use grading::{Grader, TestFailure};
use results::paragraph;
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};
use wait::{UserAction, WatchedFiles};

mod cluster_runs;
mod grading;
mod results;
mod wait;

/// Whether the lab is open. It reacts to signals itself, because it must restore the terminal.
static IN_LAB: AtomicBool = AtomicBool::new(false);

/// What follows a pass of the tests.
#[derive(PartialEq, Eq)]
enum Next {
    Retest,
    Quit,
}

/// Tests the server once, or on a terminal again and again until the user quits.
pub fn run(
    arguments: &TryArguments,
    global: &Arguments,
    settings: &Settings,
    catalog: &'static MessageCatalog,
) -> CommandResult {
    external_server::kill_on_signal(HandledSignals::AllWhile(&IN_LAB));

    let name = arguments.protocol.as_deref().unwrap_or_else(|| protocol_in(&arguments.command));
    let profile = catalog::protocol(name)?.profile;
    let suite = levels::suite_for(profile.name)
        .ok_or_else(|| Diagnostic::unknown_word("written.protocol", name, testable_protocols()))?;
    if arguments.command.trim().is_empty() {
        return Err(Diagnostic::about_word("written.no-command", "synod try").into());
    }

    let mut grader = Grader { arguments, suite, cases: Vec::new(), ascii: global.ascii, catalog };
    if arguments.once || arguments.json || !lab::has_terminal() || is_dumb() {
        return Ok(match grader.run_tests()? {
            None => ExitCode::SUCCESS,
            Some(
                TestFailure::WrongResponse { .. } | TestFailure::FailingClusterRun(_) | TestFailure::Other,
            ) => ExitCode::FAILURE,
            Some(TestFailure::ServerNotStarted) => ExitCode::from(EXIT_INVALID_INPUT),
            Some(TestFailure::Incomplete) => ExitCode::from(EXIT_UNDECIDED),
        });
    }

    watch(&mut grader, global, settings);
    Ok(ExitCode::SUCCESS)
}

/// Tests the server after every change, until the user quits.
fn watch(grader: &mut Grader<'_>, global: &Arguments, settings: &Settings) {
    loop {
        let files = WatchedFiles::of(&grader.arguments.command);
        wait::clear_screen();
        let Some(result) = files.run_until_file_changes(|| grader.run_tests()) else { continue };

        // A server that does not respond is a failure to fix like any other, so keep watching.
        let test_failure = result.unwrap_or_else(|failure| {
            failure.print(grader.catalog);
            Some(TestFailure::Other)
        });

        let next = grader.handle_keys(test_failure.as_ref(), &files, global, settings);
        if next == Next::Quit {
            return;
        }
    }
}

fn testable_protocols() -> impl Iterator<Item = &'static str> {
    catalog::names().filter(|name| levels::suite_for(name).is_some())
}

/// The protocol in a command, as in `python3 paxos.py`.
fn protocol_in(command: &str) -> &'static str {
    let command = loose_spelling(command);
    testable_protocols().find(|name| command.contains(&loose_spelling(name))).unwrap_or(DEFAULT_PROTOCOL)
}

impl Grader<'_> {
    /// Lists the keys, and handles them until it is time to test again or to quit.
    fn handle_keys(
        &self,
        test_failure: Option<&TestFailure>,
        files: &WatchedFiles,
        global: &Arguments,
        settings: &Settings,
    ) -> Next {
        let key_list = match test_failure {
            None | Some(TestFailure::Incomplete | TestFailure::ServerNotStarted | TestFailure::Other) => {
                "try.keys-right"
            }
            Some(TestFailure::WrongResponse { .. }) => "try.keys",
            Some(TestFailure::FailingClusterRun(_)) => "try.keys-cluster",
        };
        print_error(&format!("{}\n", paragraph(self.catalog.get(key_list))));

        loop {
            match (wait::next_action(files), test_failure) {
                (UserAction::Retest, _) => return Next::Retest,
                (UserAction::Quit, _) => return Next::Quit,
                (UserAction::ShowRequest, Some(TestFailure::WrongResponse { failed, .. })) => {
                    let command =
                        external_server::command_to_resend(&failed.request, &self.arguments.command);
                    print_error(&format!("\n{command}\n"));
                }
                (
                    UserAction::OpenLab,
                    Some(shown @ (TestFailure::WrongResponse { .. } | TestFailure::FailingClusterRun(_))),
                ) => match self.open_lab(shown, files, global, settings) {
                    Ok(()) => return Next::Retest,
                    Err(failure) => {
                        failure.print(self.catalog);
                    }
                },
                // The key does not apply to this result.
                _ => {}
            }
        }
    }

    /// Opens the lab with the consequences of the fault, until the user leaves it or saves the server.
    fn open_lab(
        &self,
        test_failure: &TestFailure,
        files: &WatchedFiles,
        global: &Arguments,
        settings: &Settings,
    ) -> Result<(), Failure> {
        let Some(result) = files.run_until_file_changes(|| self.demonstrate(test_failure)) else {
            return Ok(());
        };
        let Some(Demonstration { session, caption }) = result? else { return Ok(()) };

        let settings = Settings::read(settings.folder().map(Into::into));
        let mut state = lab::initial_state(global, settings, self.catalog)?;
        lab_host::open_session(&mut state, session, Some(Notice::PrintedView(caption)));

        IN_LAB.store(true, Ordering::Relaxed);
        let status = lab::run_until(state, global, &|| files.have_changed());
        IN_LAB.store(false, Ordering::Relaxed);
        status.map(drop)
    }
}
