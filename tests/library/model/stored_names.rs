//! The names under which scripts, traces, lessons and reports store the variants of an enum. They are derived from the
//! variants' names, so renaming a variant would otherwise change a file format unnoticed.

use synod::model::{MessageAction, QuestionArgument, ReadMode};
use synod::protocol::paxos::Phase;
use synod::protocol::raft::Role;
use synod::teaching::lesson::article::StatementVerdict;
use synod::teaching::lesson::format::Level;
use synod::teaching::progress::status::LessonStatus;

#[test]
fn scripts_keep_their_words() {
    use MessageAction::{Deliver, Drop, Duplicate, Hold, Release};
    use QuestionArgument::{Node, Requester, Value};
    use ReadMode::{Index, Leader, Lease, Local, Log};

    let actions = [Deliver, Drop, Duplicate, Hold, Release];
    let names = ["deliver", "drop", "duplicate", "hold", "release"];
    assert_eq!(actions.map(MessageAction::name), names);
    assert_eq!(names.map(MessageAction::from_name), actions.map(Some));

    let modes = [Index, Local, Leader, Log, Lease];
    assert_eq!(modes.map(ReadMode::name), ["index", "local", "leader", "log", "lease"]);

    let arguments = [Node, Requester, QuestionArgument::Index, Value];
    assert_eq!(arguments.map(QuestionArgument::name), ["node", "from", "index", "value"]);
}

#[test]
fn facts_and_traces_keep_their_words() {
    let roles = [Role::Follower, Role::Candidate, Role::Leader];
    assert_eq!(roles.map(Role::name), ["follower", "candidate", "leader"]);

    let phases = [Phase::Prepare, Phase::Propose, Phase::Done];
    assert_eq!(phases.map(Phase::name), ["prepare", "propose", "done"]);

    let profiles = [
        &synod::protocol::raft::PROFILE,
        &synod::protocol::paxos::PROFILE,
        &synod::protocol::passive::PROFILE,
    ];
    assert_eq!(profiles.map(|profile| profile.epoch_name()), ["term", "round", "view"]);
}

#[test]
fn lessons_and_reports_keep_their_words() {
    use LessonStatus::{Begun, Finished, Known, New};
    use StatementVerdict::{Half, Right, Vague, Wrong};

    assert_eq!([Level::Easy, Level::Medium, Level::Hard].map(Level::name), ["easy", "medium", "hard"]);
    assert_eq!([Wrong, Half, Right, Vague].map(StatementVerdict::name), ["wrong", "half", "right", "vague"]);
    assert_eq!([New, Begun, Known, Finished].map(LessonStatus::name), ["new", "begun", "known", "finished"]);
}
