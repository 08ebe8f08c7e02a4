//! Everything that a key or a click can do, as values. [`update`](crate::tui::update) performs them.

use super::pane::{Pane, Target};
use crate::model::{InjectedBug, NodeId, UiText};
use crate::session::OtherRun;
use crate::session::situations::Situation;
use crate::sim::script::ScriptCommand;
use crate::why::question::Question;

#[derive(Clone, Debug, PartialEq)]
pub enum UiCommand {
    Quit,
    Suspend,
    ChooseFile,     // open a file without a command line
    ExportProgress, // save the progress as a file
    Help,
    Language,
    ToggleDetail, // switch the level of detail
    Theme,
    Close, // close a window, or skip an animation
    MoveSelection(isize),
    SelectIndex(usize), // select an item or an option, from 0
    Choose(usize),      // open a menu item by its digit, from 0
    Open,
    Find,
    ScrollDown, // scroll to the rest of the text
    Continue,   // the next beat, page or task; for a question, submit the answer
    Deliver,
    SelectNode(NodeId),
    SelectMessage(u64),
    Do(&'static str), // act on the selected node or message, with this script verb
    Undo,
    Back, // to the last beat or page
    SkipPage,
    Hint, // after the last hint, the solution
    Why,  // explain the last event, and then earlier ones
    Replay,
    Play,
    Lab,
    NextLesson, // or the next question of a test
    Practice,   // practice what the lesson has taught
    Action(Action),
}

#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    Run(ScriptCommand),
    RunText(String), // parse and run a command
    Refuse(UiText),
    Trigger(Target), // deliver the selected message, also a held one, or let the timer fire
    NextPhase,
    PreviousPhase,
    Undo,         // go back to before the last action
    Speed(isize), // play faster or slower, by this many levels
    ToggleWrites, // whether a client keeps writing during playback
    StartOver,
    Situation(&'static Situation),
    Lesson(&'static str),            // leave the lab for the lesson with this id
    Request,                         // ask what a client should send
    ToggleBug(&'static InjectedBug), // inject or undo it, and show its line
    RunToChange,                     // run to the next important change
    Play,                            // run event by event, or stop
    MoveSelection(isize),            // select the next or previous item in the focused pane, or scroll it
    Select(Pane, Option<Target>),    // select something in a pane, and focus it
    NextPane,
    TogglePane(Pane), // open or close a pane
    ToggleTimeline,
    ToggleSequence,
    TogglePrintedView(&'static str), // open or close a view that is only printed
    Zoom,                            // extend the open pane over the map, or shrink it again
    Prompt(String, String),          // open a prompt, with the text before it and a suggestion
    Menu(MenuKind),
    Links,                 // open the link matrix
    InMatrix(Box<Action>), // open the link matrix, and act there
    Link(LinkChoice),
    Logs, // open the form for the logs of a run
    Form(FormChoice),
    Code(CodeChoice),
    Copy, // copy the selection, or the run
    PlayFound,
    Watch,        // play the run in which the injected bugs fail
    PlayProspect, // play the run to a prospect
    FollowLink,   // explain the event at the end of the selected link
    Explain,
    Ask(Question),
    Compare(Option<OtherRun>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuKind {
    Palette,
    View,
    NewRun,
    Network,
    BreakRule, // the most instructive bugs
    FindBug,   // search all bugs by name or description
    LineBugs,  // inject a bug into the selected line of the pseudocode
    Leader,    // choose the leader that a node names when its timer fires
    Compare,
    Why,
    FindQuestion, // search all questions
    Protocol,     // the protocol of a new run
}

/// A choice in the link matrix. Nodes are zero-based indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkChoice {
    Link { from: usize, to: usize },
    Groups,       // divide the nodes into groups, or go back to the matrix
    Group(usize), // move this node on to the next group
    Side(usize),  // move this node to the other of two groups
}

/// A choice in the algorithm pane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CodeChoice {
    NextChangeable, // open the pane at a line that a bug can change
    Toggle(usize),  // open or fold the handler with this index
    Extensions,     // show or hide the lines that this cluster does not usually run
}

/// A choice in the log form. Nodes are zero-based indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FormChoice {
    Cell(usize, usize),
    Resize(isize), // change their number
    Start,
}

/// The label of a key in the footer and the help, and what the key does.
pub type Binding = (UiText, UiCommand);

pub fn bind(label: &'static str, command: UiCommand) -> Option<Binding> {
    Some((UiText::plain(label), command))
}

/// Moves an index within a list of `count` items. A single step wraps around; a larger one stops at the end.
pub fn step_wrapping(index: usize, by: isize, count: usize) -> usize {
    let last = count.saturating_sub(1);
    match by {
        -1 if index == 0 => last,
        1 if index >= last => 0,
        _ => index.min(last).saturating_add_signed(by).min(last),
    }
}
