//! Describes the outcomes that are still reachable: exactly where that is possible, and otherwise by a bounded search.

use super::{Session, show};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::search::exact::{ExactOutlook, Inexact};
use crate::search::outlook::{Outlook, OutlookSearch, ProspectStatus};
use crate::search::parse::{describe_bounds, describe_coverage};

pub(crate) mod verdicts;

/// Describes the status of one outcome.
pub fn describe_prospect(outlook: &Outlook, index: usize, catalog: &MessageCatalog) -> String {
    let prospect = &outlook.prospects[index];
    let outage = || ("outage", outlook.outage.map(|outage| outage.describe(catalog)).into());
    let bounds = || ("bounds", describe_bounds(&outlook.bounds, outlook.from.profile(), catalog).into());
    let (suffix, value) = match outlook.standings[index] {
        ProspectStatus::Open => ("open", None),
        ProspectStatus::Now => ("now", None),
        ProspectStatus::Cannot => ("cannot", Some(bounds())),
        ProspectStatus::Can(events) => ("can", Some(("count", events.into()))),
        ProspectStatus::NotSoon(events) => ("not-soon", Some(("count", u64::from(events).into()))),
        ProspectStatus::Waits => ("waits", Some(outage())),
        ProspectStatus::Blocked => ("blocked", Some(outage())),
    };
    let values: Vec<_> = prospect.values.iter().cloned().chain(value).collect();
    catalog.fill(&format!("outlook.{}-{suffix}", prospect.name), &values)
}

/// The conclusion: an outcome is inevitable, or there are no outcomes to ask about.
pub fn summary(outlook: &Outlook) -> Option<UiText> {
    let profile = outlook.from.profile();
    if outlook.prospects.is_empty() {
        return Some(UiText::plain(format!("outlook.empty-{}", profile.name)));
    }
    if !profile.purpose.one {
        return None;
    }

    // The values that the search has not ruled out.
    let mut wanted: Vec<_> =
        outlook.prospects.iter().zip(&outlook.standings).filter(|(it, _)| it.wanted).collect();
    let count = wanted.len();
    wanted.retain(|(_, status)| **status != ProspectStatus::Cannot);
    if wanted.len() == count {
        return None;
    }
    match wanted[..] {
        [] => Some(UiText::plain("outlook.none")),
        [(only, ProspectStatus::Can(_))] => {
            Some(UiText { key: "outlook.inevitable".into(), values: only.values.clone() })
        }
        _ => None,
    }
}

/// Describes how many states were explored and what the search did not cover.
pub fn effort(outlook: &Outlook, catalog: &MessageCatalog) -> Vec<String> {
    let lost = outlook.from.facts().lost_majority().map(|lost| catalog.format(&lost));
    let mut all = Vec::from_iter(lost);
    if !outlook.prospects.is_empty() {
        all.push(describe_coverage(outlook.states, &outlook.bounds, outlook.from.profile(), catalog));
        all.extend(outlook.standings.iter().find_map(|status| {
            let ProspectStatus::NotSoon(events) = status else { return None };
            Some(catalog.fill("outlook.soon", &[("count", u64::from(*events).into())]))
        }));
    }
    all
}

/// Why the outlook comes from a bounded search, if the protocol has an exact one.
pub(crate) fn caveat(why: Inexact) -> Option<UiText> {
    Some(UiText::plain(match why {
        Inexact::Protocol => return None,
        Inexact::Bugs => "outlook.bounded-bugs",
        Inexact::Members => "outlook.bounded-members",
        Inexact::LostDisk => "outlook.bounded-disk",
        Inexact::State => "outlook.bounded-state",
        Inexact::TooLarge => "outlook.bounded-size",
    }))
}

impl Session {
    /// The verdict of every entry or value at the current moment, or why only a bounded search is possible.
    pub fn exact_outlook(&self) -> Result<ExactOutlook, Inexact> {
        let past = self.history.moments_to(self.history.cursor()).map(|moment| &moment.event);
        match ExactOutlook::of(self.present(), past) {
            Err(Inexact::Protocol) => Err(Inexact::Protocol),
            _ if self.setup.recording.is_some() || self.setup.program.is_some() => Err(Inexact::Bugs),
            Ok(_) if self.is_inconsistent() => Err(Inexact::State),
            result => result,
        }
    }

    /// Prints `show outlook`.
    pub(super) fn outlook(&self, catalog: &MessageCatalog) -> String {
        let outlook = match self.exact_outlook() {
            Ok(outlook) => outlook,
            Err(why) => return self.bounded_outlook(why, catalog),
        };
        let rows = verdicts::listed(&outlook).iter().map(|finding| verdicts::row(finding, catalog));
        let mut all = Vec::from_iter(self.warning(catalog));
        all.extend(verdicts::omitted(&outlook).map(|text| catalog.format(&text)));
        all.extend(rows.map(|(start, reason)| start + &reason));
        all.push(catalog.format(&verdicts::footnote(&outlook)));
        let notes = [self.facts().lost_majority(), self.origin_hint()];
        all.extend(notes.iter().flatten().map(|text| catalog.format(text)));
        show::lines(all)
    }

    fn bounded_outlook(&self, why: Inexact, catalog: &MessageCatalog) -> String {
        let mut search = OutlookSearch::of(self.history(), 1);
        while search.advance(u64::MAX) {}
        let outlook = &search.outlook;
        let mut all = Vec::from_iter(self.warning(catalog));
        all.extend((0..outlook.prospects.len()).map(|index| describe_prospect(outlook, index, catalog)));
        all.extend(summary(outlook).into_iter().chain(caveat(why)).map(|text| catalog.format(&text)));
        all.extend(effort(outlook, catalog));
        show::lines(all)
    }
}

old_names!(session::outlook);
