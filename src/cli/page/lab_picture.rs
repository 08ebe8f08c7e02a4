//! The picture on a script's slide. It is drawn by a lab without a screen, and moves as the lab does after a key.

use super::picture::{DiagramRenderer, Frames, PictureMarkup, alt_text, image};
use crate::diagram::Visibility;
use crate::diagram::board::ShownParts;
use crate::i18n::Language;
use crate::tui::lab::{Lab, slide};
use std::collections::BTreeMap;
use std::time::Duration;

/// How far the animation of the lab's messages advances between two frames.
const LAB_FRAME: Duration = Duration::from_millis(25);
/// How long a frame is shown. A class needs more time than the one who has pressed the key.
const SLIDE_FRAME_MS: u64 = 80;

/// The picture in each language. It is animated if the lab has begun a transition.
pub fn draw(
    lab: &mut Lab,
    languages: &[Language],
    renderer: &mut DiagramRenderer,
) -> BTreeMap<Language, PictureMarkup> {
    let mut films: Vec<(Language, Frames)> =
        languages.iter().map(|language| (*language, Frames::default())).collect();
    let mut time = 0;
    while lab.advance_transition(LAB_FRAME) {
        lab.swap_with_transition_frame();
        for (language, frames) in &mut films {
            frames.push(time, renderer.lab(lab, &lab.catalog(*language)));
        }
        lab.swap_with_transition_frame();
        time += SLIDE_FRAME_MS;
    }

    // Screen readers get the description of a lesson's page that shows everything.
    let history = lab.run.session().history();
    let everything = Visibility::all(lab.run.facts().profile, lab.run.facts().config.nodes);
    let parts = ShownParts::new(Visibility { node_names: lab.run.facts().names.clone(), ..everything });
    let parts = ShownParts { hides_verdicts: lab.run.hides_verdicts(), ..parts };
    let (still, states) = parts.animate(history, (history.cursor(), history.cursor()), &|_| usize::MAX);

    let mut pictures = BTreeMap::new();
    for (language, frames) in films {
        let catalog = &lab.catalog(language);
        let svg = image(
            slide::MAX_PICTURE_AREA,
            &renderer.lab(lab, catalog),
            &alt_text(&still.first_diagram, &states[0], catalog),
        );
        pictures.insert(
            language,
            PictureMarkup { frames: frames.encoded.join(";"), ..PictureMarkup::single(svg) },
        );
    }
    pictures
}
