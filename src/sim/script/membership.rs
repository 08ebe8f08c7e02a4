//! Parses the commands that change the members of a cluster: `add`, `members` and `force`.

use super::parse::{CommandWords, Grammar, Word, bad_argument, error_at, expect_rest};
use super::{LocatedText, MemberChange, ScriptCommand};
use crate::model::members::{LEARNER, PREFIX};
use crate::model::{AdminCommand, Diagnostic, Event};

impl Grammar {
    /// Parses `n4` or `n4 learner`. The node is not checked against the cluster size.
    pub(super) fn add(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let node = self.with_all_nodes().expect_node(words)?;
        match words.next() {
            None => Ok(ScriptCommand::AddNode(node)),
            Some(word) if word.text == "learner" => {
                Ok(ScriptCommand::Members(MemberChange::MakeLearner(node)))
            }
            Some(word) => Err(bad_argument("error.too-much", word).suggest_nearest(word.text, ["learner"])),
        }
    }

    /// Parses `n1,n2,n3`, with an optional `members=`. Without a list, the members are shown.
    pub(super) fn members(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let Ok(argument) = expect_rest(words, "members") else {
            return Ok(ScriptCommand::Show(Some(LocatedText { text: "members".into(), column: 1 })));
        };
        let list = member_list(&argument);

        // The list stays text, in which each node has its standard name, because the leader knows no other.
        let mut members = Vec::new();
        let mut column = list.column;
        for item in list.text.split(',') {
            let member = item.trim();
            let name = member.trim_suffix(LEARNER);
            let node = self.parse_node(Word { text: name, column })?;

            members.push(format!("{node}{}", &member[name.len()..]));
            column += item.chars().count() + 1;
        }
        Ok(ScriptCommand::Members(MemberChange::SetAll(members.join(","))))
    }

    /// Parses `n1 members=n1,n2`, or only the list.
    pub(super) fn force(&self, words: &mut CommandWords<'_>) -> Result<ScriptCommand, Diagnostic> {
        let node = self.expect_node(words)?;
        let argument = expect_rest(words, "members")?;

        let list = member_list(&argument);
        if list.text.contains('=') {
            return Err(error_at("error.members", list));
        }
        Ok(Event::Admin(node, AdminCommand::ForceMembers(self.node_set(list)?)).into())
    }
}

/// Returns a list of members without the optional `members=` before it.
fn member_list(argument: &LocatedText) -> Word<'_> {
    match argument.text.strip_prefix(PREFIX) {
        Some(text) => Word { text, column: argument.column + PREFIX.len() },
        None => argument.as_word(),
    }
}
