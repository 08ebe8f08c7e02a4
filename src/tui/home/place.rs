//! A *place* on the home screen: a list and its selected row. `esc` returns to the place that was left.

use super::{Home, HomeItem, HomeSearch, NO_SELECTION, Section};

#[derive(Debug)]
pub(super) struct Place {
    section: Option<Section>,
    practice_protocol: Option<&'static str>,
    search: Option<HomeSearch>,
    selected: usize,
    /// The kind of the selected item, by which it is found if other rows come or go.
    kind: Option<&'static str>,
}

impl Home {
    /// Whether a section is open, or `esc` will return to it.
    pub(super) fn has_place_in(&self, section: Section) -> bool {
        self.section == Some(section)
            || self.earlier_places.iter().any(|place| place.section == Some(section))
    }

    /// The place that is shown. It takes the search with it.
    pub(super) fn take_place(&mut self) -> Place {
        let kind = self.selected_item().map(HomeItem::kind);
        Place {
            section: self.section,
            practice_protocol: self.practice_protocol,
            search: self.search.take(),
            selected: self.selected,
            kind,
        }
    }

    /// Notes the place that is shown, before another list replaces it.
    pub(super) fn remember_place(&mut self) {
        let place = self.take_place();
        self.earlier_places.push(place);
    }

    pub(crate) fn open_section(&mut self, section: Section) {
        if self.section != Some(section) || self.search.is_some() {
            self.remember_place();
        }
        self.section = Some(section);
        self.practice_protocol = None;
        self.reset_selection();
        self.scroll = 0;
    }

    pub(super) fn return_to(&mut self, place: Place) {
        self.section = place.section;
        self.practice_protocol = place.practice_protocol;
        self.search = place.search;

        let items = self.items();
        let has_kind = |item: &HomeItem| Some(item.kind()) == place.kind;
        let is_in_its_row = place.selected == NO_SELECTION || items.get(place.selected).is_some_and(has_kind);
        self.selected = if is_in_its_row {
            place.selected
        } else {
            items.iter().position(has_kind).unwrap_or(place.selected.min(items.len().saturating_sub(1)))
        };
    }

    /// Returns to the earlier place. A section that was not reached through a list leads to the one that has it.
    pub(super) fn go_back(&mut self) {
        if let Some(place) = self.earlier_places.pop() {
            return self.return_to(place);
        }

        self.search = None;
        self.practice_protocol = None;
        if let Some(section) = self.section {
            self.section = section.parent();
            self.select(|item| matches!(item, HomeItem::Section(listed) if *listed == section));
        }
    }

    /// Selects the first item that is wanted, or else the first of all.
    pub fn select(&mut self, is_wanted: impl Fn(&HomeItem) -> bool) {
        self.selected = self.items().iter().position(is_wanted).unwrap_or(0);
    }
}
