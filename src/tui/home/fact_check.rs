//! The fact-check: the learner judges one of the tutorial's [`statements_with_runs`], reads the verdict, and opens the
//! run that settles it. The answers last until the program ends.

use super::{HomeItem, Section};
use crate::i18n::MessageCatalog;
use crate::teaching::lesson::article::{Statement, StatementVerdict, statements_with_runs};
use crate::teaching::lesson::cards::card;
use crate::teaching::lesson::sheet::{SheetItem, TextRole};
use std::collections::BTreeMap;

/// The possible answers, each with its key.
const OPTIONS: [(char, StatementVerdict); 3] =
    [('1', StatementVerdict::Right), ('2', StatementVerdict::Half), ('3', StatementVerdict::Wrong)];

#[derive(Clone, Debug, Default)]
pub(crate) struct FactCheck {
    /// The index of the claim that is shown.
    pub claim_index: usize,
    /// The learner's answers, by the index of their claims.
    answers: BTreeMap<usize, StatementVerdict>,
}

impl FactCheck {
    pub fn claim(&self) -> &'static Statement {
        statements_with_runs()[self.claim_index]
    }

    pub fn record_judgment(&mut self, answer: StatementVerdict) {
        self.answers.insert(self.claim_index, answer);
    }

    /// Whether the learner has yet to judge a statement, so that its verdict must not show.
    pub fn is_unjudged(&self, statement: &Statement) -> bool {
        statement.claim_index().is_some_and(|index| !self.answers.contains_key(&index))
    }

    /// The next claim to judge. Those that the learner has skipped come last.
    fn next(&self) -> Option<usize> {
        (self.claim_index..statements_with_runs().len())
            .chain(0..self.claim_index)
            .find(|index| !self.answers.contains_key(index))
    }

    /// The choices below the text.
    pub fn items(&self) -> Vec<HomeItem> {
        let whole_list = HomeItem::Section(Section::Statements);
        if self.is_unjudged(self.claim()) {
            let options = OPTIONS.map(|(key, verdict)| HomeItem::ClaimVerdict(key, verdict));
            return options.into_iter().chain([whole_list]).collect();
        }

        let mut items = vec![
            HomeItem::OpenClaimRun,
            self.next().map_or(whole_list, |index| HomeItem::NextClaim { index }),
        ];
        items.extend(self.claim().lesson.as_deref().and_then(card).map(HomeItem::RelatedLesson));
        items
    }

    pub fn title(&self, catalog: &MessageCatalog) -> String {
        catalog.fill(
            "article.title",
            &[("number", (self.claim_index + 1).into()), ("count", statements_with_runs().len().into())],
        )
    }

    /// The claim, the verdict once it is judged, and the score once all are.
    pub fn text(&self, catalog: &MessageCatalog) -> Vec<SheetItem> {
        let claim = self.claim();
        let heading = catalog.fill("article.says", &[("section", section_title(claim, catalog).into())]);
        let mut items = vec![
            SheetItem::plain(TextRole::EarlierText, heading),
            SheetItem::plain(TextRole::Important, claim.text(catalog.language)),
        ];
        let Some(&answer) = self.answers.get(&self.claim_index) else { return items };

        let is_right = answer == claim.verdict;
        let values = [("verdict", claim.verdict), ("answer", answer)]
            .map(|(name, verdict)| (name, verdict_name(verdict, catalog).into()));
        let result = catalog.fill(if is_right { "article.agreed" } else { "article.disagreed" }, &values);
        items.push(SheetItem::with_role_marker(TextRole::Answer { is_correct: is_right }, result));
        items.push(SheetItem::plain(TextRole::Explanation, claim.correct_fact(catalog.language)));
        items.push(SheetItem::plain(TextRole::EarlierText, claim.source.clone()));

        if self.next().is_none() {
            let right = self
                .answers
                .iter()
                .filter(|(index, answer)| statements_with_runs()[**index].verdict == **answer);
            let values = [("right", right.count().into()), ("count", self.answers.len().into())];
            items.push(SheetItem::plain(TextRole::Important, catalog.fill("article.score", &values)));
        }
        items
    }
}

/// The number and the subject of a statement's section.
pub fn section_title(statement: &Statement, catalog: &MessageCatalog) -> String {
    let key = format!("article.section-{}", statement.section.replace('.', "-"));
    format!("§{} {}", statement.section, catalog.get(&key))
}

pub fn verdict_name(verdict: StatementVerdict, catalog: &MessageCatalog) -> String {
    catalog.get(&format!("article.{}", verdict.name())).into()
}
