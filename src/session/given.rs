//! What a session says about an initial state that the user has set, and how it writes a state as `given`.

use super::Session;
use super::show::lines;
use crate::i18n::MessageCatalog;
use crate::model::text::join;
use crate::model::{Activity, Diagnostic, NodeFacts, NodeId, NodeSet, UiText};
use crate::search::exact::occurrence::{MAX_ROUND_OF_RUN, Occurrence, Typed, Witness, occurrence};
use crate::sim::script::InitialFields;
use crate::sim::script::resolve::line_of;

/// The fields of an initial state that several nodes can have in common.
const STORED_FIELDS: [&str; 4] = ["log", "term", "accepted", "promised"];

impl Session {
    /// Why no run of the correct protocol leads to the state in which this run began, if a reason is known.
    pub fn contradiction(&self) -> Option<UiText> {
        match self.occurrence()? {
            Occurrence::Impossible(reason) | Occurrence::Unreachable(reason) => Some(reason.clone()),
            Occurrence::Possible(_) | Occurrence::Unknown(_) => None,
        }
    }

    /// Whether the initial state contradicts an invariant on which the exact outlook relies.
    pub(super) fn is_inconsistent(&self) -> bool {
        matches!(self.occurrence(), Some(Occurrence::Impossible(_)))
    }

    /// Whether the state in which this run began can occur. `None` if no state was given.
    fn occurrence(&self) -> Option<&Occurrence> {
        if self.setup.plants.is_empty() {
            return None;
        }
        Some(self.occurrence.get_or_init(|| self.check_occurrence()))
    }

    fn check_occurrence(&self) -> Occurrence {
        let facts = self.history.start().facts();
        let fields = || {
            self.setup.plants.iter().flat_map(|(node, fields)| fields.iter().map(move |field| (*node, field)))
        };
        let promised =
            fields().filter(|(_, (field, ..))| field == "promised").map(|(node, _)| node).collect();
        let mut ballots =
            fields().flat_map(|(_, (_, value, _))| value.split(',')).filter_map(|it| it.split(':').next());
        let has_plain_ballots = ballots.all(|ballot| !ballot.contains('.') || ballot.contains(".."));
        let found = occurrence(&facts, Typed { promised, has_plain_ballots });

        // Completing the votes assumes that every node is a member.
        let may_lack_votes =
            matches!(found, Occurrence::Unknown(_)) && facts.quorum() == facts.config.quorum().into();
        if may_lack_votes && let Err(reason) = self.setup.clone().complete() {
            return Occurrence::Impossible(reason);
        }
        found
    }

    /// The sentences that say that the initial state cannot occur, and why.
    pub(crate) fn warning(&self, catalog: &MessageCatalog) -> Option<String> {
        let reason = catalog.format(&self.contradiction()?);
        let warning = match self.unnamed_nodes_to_blame() {
            Some(nodes) => UiText::plain("given.cannot-occur-with-empty").with("nodes", nodes),
            None => UiText::plain("given.cannot-occur"),
        };
        Some(catalog.format(&warning.with("reason", reason)))
    }

    /// The nodes that the initial state does not name, if it could occur were they like one of the others.
    fn unnamed_nodes_to_blame(&self) -> Option<NodeSet> {
        let plants = &self.setup.plants;
        let is_unnamed = |node: &NodeId| plants.iter().all(|(named, _)| named != node);
        let unnamed: NodeSet = self.setup.config.all().filter(is_unnamed).collect();
        if unnamed.is_empty() {
            return None;
        }

        for (_, fields) in plants {
            let mut stored = fields.clone();
            stored.retain(|(field, ..)| STORED_FIELDS.contains(&field.as_str()));
            let mut setup = self.setup.clone();
            setup.plants.extend(unnamed.iter().map(|node| (node, stored.clone())));

            if Session::new(setup).is_ok_and(|session| session.contradiction().is_none()) {
                return Some(unnamed);
            }
        }
        None
    }

    /// Unless there is a warning, the sentence that says that the initial state can occur, or how far that was checked.
    pub(crate) fn reassurance(&self) -> Option<UiText> {
        let promises = match self.occurrence()? {
            Occurrence::Impossible(_) | Occurrence::Unreachable(_) => return None,
            Occurrence::Unknown(text) => return Some(text.clone()),
            Occurrence::Possible(witness) => witness.further_promises(),
        };
        let key = if promises.is_empty() { "given.can-occur" } else { "given.needs-promises" };
        let promises = promises.iter().map(|(node, ballot)| format!("{node} promised={ballot}"));
        Some(UiText::plain(key).with("promises", join(promises, "; ")))
    }

    /// Whether the initial state can occur: yes, no and why, or not checked.
    pub(crate) fn given_verdict(&self, catalog: &MessageCatalog) -> Option<String> {
        self.warning(catalog).or_else(|| Some(catalog.format(&self.reassurance()?)))
    }

    /// The sentence that offers a run to the initial state, while that is the current one.
    pub(crate) fn origin_hint(&self) -> Option<UiText> {
        let is_offered = self.present().step() == 0 && matches!(self.occurrence()?, Occurrence::Possible(_));
        if is_offered { Some(UiText::plain("given.see-run")) } else { None }
    }

    /// Prints `show given`: the verdict as a comment, then a script that reaches the state, if one is known.
    pub(super) fn show_given(&self, catalog: &MessageCatalog) -> String {
        let Some(verdict) = self.given_verdict(catalog) else {
            return lines([catalog.get("given.none").to_string()]);
        };
        let Some(Occurrence::Possible(witness)) = self.occurrence() else { return lines([verdict]) };
        let too_long = || {
            vec![verdict.clone(), catalog.fill("given.run-too-long", &[("most", MAX_ROUND_OF_RUN.into())])]
        };
        let comment = format!("# {}", catalog.get("given.run"));
        lines(self.script_to(witness).map_or_else(too_long, |script| [vec![comment], script].concat()))
    }

    fn script_to(&self, witness: &Witness) -> Option<Vec<String>> {
        let mut setup = self.setup.clone();
        setup.plants.clear();
        setup.broken.clear();
        setup.program = None;

        let mut sim = setup.start().ok()?;
        let mut script = vec![setup.line()];
        for event in witness.events(&*sim)? {
            script.push(line_of(&event, &*sim).to_string());
            sim.apply(&event, 0).ok()?;
        }
        Some(script)
    }

    /// The note for a script whose `given` named more nodes than the cluster had.
    pub(crate) fn note_on_size(&self, before: u8) -> Option<UiText> {
        let nodes = self.setup.config.nodes;
        if nodes <= before {
            return None;
        }
        Some(UiText::plain("given.new-cluster").with("count", u64::from(nodes)))
    }

    /// Refuses a `given` that names a node outside the cluster. Only scripts may do that, and get a new cluster.
    pub(crate) fn check_size(&self, given: &[(NodeId, InitialFields)]) -> Result<(), Diagnostic> {
        let last = given.iter().map(|(node, _)| *node).max();
        let Some(node) = last.filter(|node| node.number() > self.setup.config.nodes) else { return Ok(()) };
        Err(Diagnostic::plain("given.too-small").with("node", node).with("count", u64::from(node.number())))
    }

    /// The commands that begin a Raft run with the present logs, terms, votes and leaders, in which every AppendEntries
    /// carries at most one entry.
    pub(crate) fn with_single_entries(&self) -> [String; 2] {
        let state = |node: &NodeFacts| {
            let terms = node.log().unwrap_or_default().entries().into_iter().map(|(_, entry)| entry.term);
            let vote = node.vote().filter(|vote| vote.is_truthy()).map(|vote| format!(" vote={vote}"));
            let role = if node.status.doing == Activity::Leads { " leader" } else { "" };
            format!("{} {} term={}{}{role}", node.id, join(terms, ","), node.epoch, vote.unwrap_or_default())
        };
        [
            "cluster option=batch=1".into(),
            format!("given {}", join(self.facts().nodes.iter().map(state), "; ")),
        ]
    }
}
