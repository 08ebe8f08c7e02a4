//! Everything that a key or a click can do, as values. [`update`](crate::tui::app::update) performs them.

use crate::model::{InjectedBug, MessageId, NodeId, UiText};
use crate::session::OtherRun;
use crate::session::situations::Situation;
use crate::sim::script::ScriptCommand;
use crate::tui::lab::panes::algorithm::command::AlgorithmCommand;
use crate::tui::lab::panes::explanation::command::ExplanationCommand;
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::terminal::KeyCode;
use crate::tui::theme::ThemeName;
use crate::tui::tradeoffs::command::Command;

/// A command that a key or a click stands for. What it does may depend on the screen.
#[derive(Clone, Debug, PartialEq)]
pub enum UiCommand {
    Quit,
    Suspend,
    /// Pick a file to open, where there is no command line.
    ChooseFile,
    /// Save the progress as a file.
    ExportProgress,
    /// Offer a link to the current screen.
    ShareLink,
    /// Close everything, and show the main list of the home screen.
    Home,
    /// Act like this key. A text that names a key can be clicked.
    PressKey(KeyCode),
    /// Open or close the help.
    Help,
    /// Show the page of the help with this index.
    ShowHelpPage {
        index: usize,
    },
    /// Switch to the next language.
    NextLanguage,
    /// Switch the level of detail.
    ToggleDetail,
    /// Switch to the next theme.
    NextTheme,
    SetTheme(ThemeName),
    /// Let the program have the mouse, or give it back to the terminal.
    ToggleMouse,
    /// Close a window, or skip an animation.
    Close,
    /// Move the selection down by this many items, or up if the number is negative.
    MoveSelection {
        by: isize,
    },
    /// Select the item or the option with this index.
    SelectIndex(usize),
    /// Open the menu item with this index, as its digit or a click does. In practice, a digit answers.
    OpenIndex(usize),
    /// Open the selected item.
    OpenSelected,
    /// Start typing a search on the home screen.
    StartSearch,
    /// Scroll to the rest of the text.
    ScrollDown,
    /// Continue to the next beat, page or task. For a question, submit the answer.
    Continue,
    /// Deliver the selected message in a lesson.
    Deliver,
    SelectNode(NodeId),
    SelectMessage {
        id: u64,
    },
    /// Act on the selected node or message, with this script verb.
    ApplyVerb(&'static str),
    /// Deliver the selected message and the others of its phase.
    DeliverPhase,
    /// Acknowledge a move for which the lab would have asked for `enter`.
    AcknowledgeMove,
    /// Take back the learner's last move in a lesson.
    UndoLastMove,
    /// Take back all moves of the learner's last key.
    UndoLastKey,
    /// Show or hide the inside of the selected message or node.
    ToggleInspector,
    /// Start the exercise over.
    RestartExercise,
    /// Open the lesson's exam question.
    OpenExam,
    /// Go back to the previous beat or page, or to the menu that has opened this one.
    Back,
    SkipPage,
    /// Show the next hint, or offer the solution after the last hint.
    Hint,
    /// Play the offered solution.
    AcceptSolution,
    /// Only end that offer, as any other command does too.
    DeclineSolution,
    /// Explain the last event, and then earlier ones.
    Why,
    /// Show or hide the fields of the messages that a question is about.
    ToggleMessageFields,
    /// Play the animation again.
    ReplayAnimation,
    /// Turn the pages of the lesson automatically.
    AutoplayLesson,
    /// Open the lab: from a lesson with the run that is shown, and from the home screen with a prompt.
    OpenLab,
    /// Open the lab from the first page of a mission, and press this key there.
    PressInLab(KeyCode),
    /// Continue to the next lesson, or to the next question of a test.
    NextLesson,
    /// Close everything, and open the lesson with this id.
    OpenLesson(&'static str),
    /// Watch what goes wrong without the lesson's rule.
    WatchRuleBroken,
    /// Go from a lesson to Raft beside Multi-Paxos.
    CompareProtocols,
    /// Practice what the lesson has taught.
    Practice,
    /// Open the trade-off that belongs to the lesson.
    OpenTradeoff,
    Tradeoff(Command),
    LabCommand(LabCommand),
}

/// A command that only the lab has.
#[derive(Clone, Debug, PartialEq)]
pub enum LabCommand {
    Run(ScriptCommand),
    /// Parse and run a command.
    RunText(String),
    /// Do nothing, and show this reason.
    Refuse(UiText),
    /// Deliver a message, even one that is held, or fire a timer.
    DeliverOrFire(Target),
    /// Let a message arrive as it would in its phase: the network may delay it or lose it.
    PlayArrival(MessageId),
    /// Leave a solved exercise or mission for the next page of its lesson.
    ContinueLesson,
    NextPhase,
    PreviousPhase,
    /// Go back to before the last key that changed the run.
    Undo,
    /// Go to the branch that was shown before this one.
    PreviousBranch,
    /// Play faster or slower, by this many levels.
    ChangeSpeed {
        levels: isize,
    },
    /// Switch on or off the client that keeps writing during playback.
    ToggleAutomaticWrites,
    StartOver,
    /// Show a hint for the mission's current goal.
    GoalHint,
    /// Do what that hint offers.
    AcceptHintedMove,
    /// Go back to the start of the mission.
    RewindMission,
    /// Go to the start of the run.
    RewindToStart,
    /// Begin a run with a prepared situation.
    OpenSituation(&'static Situation),
    /// Ask what a client should send.
    PromptForRequest,
    /// Inject a bug or undo it, and show its line in the pseudocode.
    ToggleBug(&'static InjectedBug),
    /// Inject a bug, or with `false` fix it, and show the cluster.
    SetBug {
        bug: &'static InjectedBug,
        is_injected: bool,
    },
    /// Play the demo of a featured bug.
    PlayBugDemo(&'static InjectedBug),
    /// Open a new lab of the protocol with this name, with the menu of its featured bugs.
    OpenBugMenuOf(&'static str),
    /// Open that menu again, as `esc` does in a lab that it has led to.
    ReturnToBugList,
    /// Run to the next important change.
    RunToImportantChange,
    /// Run event by event, or stop.
    TogglePlayback,
    /// Select the next or previous item in the focused pane, or scroll it.
    MoveSelection {
        by: isize,
    },
    /// Select something in a pane, and focus it.
    Select(Pane, Option<Target>),
    /// Move the focus on by this many panes, or back if the number is negative.
    MoveFocus {
        by: isize,
    },
    /// Open or close a pane.
    TogglePane(Pane),
    ToggleTimeline,
    /// Switches between the lanes and the ring.
    ToggleMap,
    ToggleSequence,
    /// Open or close a view that is only printed.
    TogglePrintedView(&'static str),
    /// Opens or closes the timeline together with the past leaders.
    ToggleHistory,
    /// Extend the open pane over the map, or shrink it again.
    Zoom,
    /// Open a prompt with this prefix and this initial text.
    OpenPrompt {
        prefix: String,
        text: String,
    },
    Menu(MenuKind),
    /// Open the link matrix.
    OpenLinkMatrix,
    /// Ask for the groups of a partition.
    OpenPartitionEditor,
    /// Open the link matrix, and act there.
    InLinkMatrix(Box<LabCommand>),
    Link(LinkChoice),
    /// Open the form for the logs of a run.
    OpenLogForm,
    Form(FormChoice),
    Algorithm(AlgorithmCommand),
    /// Copy the selection, or the run.
    Copy,
    /// Save the trail as an SVG file.
    SaveTrailAsSvg,
    /// Play the run that the search has found.
    PlayFoundRun,
    /// Play a run in which the injected bugs fail, or the next part of its demo.
    AdvanceBugDemo,
    /// Play a run that leads to the selected row of the outlook.
    PlaySelectedOutcome,
    Explanation(ExplanationCommand),
    /// Show another run beside this one, or stop doing so.
    Compare(Option<OtherRun>),
    /// Begin a run of Raft, with Multi-Paxos beside it.
    CompareProtocols,
}

impl From<LabCommand> for UiCommand {
    fn from(command: LabCommand) -> UiCommand {
        UiCommand::LabCommand(command)
    }
}

/// The menus of the lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MenuKind {
    Palette,
    View,
    NewRun,
    /// Start a new run with another value of one option.
    Options,
    Network,
    /// Watch or inject one of the featured bugs.
    FeaturedBugs,
    /// Search all bugs by name or description.
    FindBug,
    /// Inject a bug into the selected line of the pseudocode.
    LineBugs,
    /// Choose the leader that a node names when its timer fires.
    LeaderToName,
    Compare,
    /// Search for a bug to compare with.
    CompareBug,
    Why,
    /// Search all questions.
    FindQuestion,
    /// Choose the protocol of a new run.
    Protocol,
    /// Choose the number of nodes of a new run.
    ClusterSize,
}

/// A choice in the link matrix. Nodes are zero-based indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkChoice {
    /// Select the link between two nodes.
    Link { from: usize, to: usize },
    /// Divide the nodes into groups, or go back to the matrix.
    TogglePartitionEditor,
    /// Move this node on to the next group.
    MoveToNextGroup { node: usize },
    /// Move this node to the other of two groups.
    MoveToOtherSide { node: usize },
}

/// A choice in the log form. Nodes are zero-based indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FormChoice {
    /// Select the cell in this row and column.
    Cell { row: usize, column: usize },
    /// Add this many nodes, or remove some if the number is negative.
    AddNodes { count: isize },
    /// Begin a run from the state in the form.
    Start,
}

/// The label of a key in the footer and the help, and what the key does.
pub type Binding = (UiText, UiCommand);

/// Binds a key to a command. `label` is a catalog key.
pub fn bind(label: &'static str, command: UiCommand) -> Option<Binding> {
    Some((UiText::plain(label), command))
}

/// The index that a digit from `1` to `9` selects in a list.
pub(crate) fn digit_index(digit: char) -> usize {
    usize::from(digit as u8 - b'1')
}
