//! The list of the lab's actions. Menus, buttons and the footer refer to a row of [`ACTION_ROWS`] by its [`LabAction`].

use super::{ACTION_ROWS, ActionRow};

/// Declares the actions with their names.
macro_rules! lab_actions {
    ($($action:ident = $name:literal,)*) => {
        /// Something that the user can ask of the lab.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum LabAction {
            $($action,)*
        }

        const NAMES: &[&str] = &[$($name,)*];
    };
}

lab_actions! {
    Phase = "phase",
    Step = "step",
    Undo = "undo",
    Back = "back",
    PhaseBack = "phase-back",
    OtherBranch = "other-branch",
    Rewind = "rewind",
    RunToChange = "change",
    Play = "play",
    Faster = "faster",
    Slower = "slower",
    SelectNode = "node",
    DropSent = "drop-sent",
    Crash = "crash",
    Restart = "restart",
    Request = "request",
    TimeOut = "time-out",
    Down = "down",
    Up = "up",
    AcceptOffer = "offer",
    PlayFound = "play-found",
    ChangeLine = "change-line",
    FollowLink = "walk",
    GoToStep = "go-there",
    Deliver = "enter",
    Drop = "drop",
    Network = "links",
    Hint = "hint",
    Inspect = "inspect",
    BreakRule = "break",
    Watch = "watch",
    FindBug = "find-bug",
    Search = "search",
    NextPage = "next-page",
    NextPane = "next-pane",
    Why = "why",
    Sequence = "sequence",
    Algorithm = "algorithm",
    View = "view",
    NewRun = "new-run",
    Close = "close",
    CommandLine = "line",
    Palette = "palette",
    Language = "language",
    Detail = "words",
    Theme = "theme",
    Mouse = "mouse",
    Help = "help",
    Quit = "quit",
    Writes = "writes",
    StartOver = "start-over",
    Size = "size",
    Protocol = "protocol",
    BothProtocols = "both-protocols",
    EditLogs = "logs",
    ChooseOptions = "choose-options",
    Read = "read",
    PauseNode = "pause-node",
    Wipe = "wipe",
    AddNode = "add",
    Promote = "promote",
    Remove = "remove",
    Timeline = "time-line",
    Hold = "hold",
    Duplicate = "duplicate",
    Compact = "compact",
    Transfer = "transfer",
    Map = "map",
    Outlook = "outlook",
    Verdicts = "verdicts",
    Clients = "clients",
    Guarantees = "guarantees",
    Compare = "beside",
    Zoom = "zoom",
    FirstStep = "first",
    NewestStep = "newest",
    Copy = "copy",
    SavePhases = "save-phases",
}

// An action finds its row by its position, so the compiler checks that the two lists agree.
const _: () = {
    assert!(ACTION_ROWS.len() == NAMES.len(), "each action needs exactly one row");
    let mut index = 0;
    while index < ACTION_ROWS.len() {
        assert!(
            ACTION_ROWS[index].action as usize == index,
            "the actions must be in the order of their rows"
        );
        index += 1;
    }
};

impl LabAction {
    /// The action's name in the catalogs, and that of its button on a web page.
    pub fn name(self) -> &'static str {
        NAMES[self as usize]
    }

    /// The action's row in the table.
    pub fn row(self) -> &'static ActionRow {
        &ACTION_ROWS[self as usize]
    }

    /// The catalog key of the action's usual label.
    pub(crate) fn label_key(self) -> String {
        format!("keys.{}", self.name())
    }

    /// The catalog key of the sentence that describes the action.
    pub(crate) fn help_key(self) -> String {
        format!("help.{}", self.name())
    }
}
