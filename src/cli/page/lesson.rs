//! A lesson as the steps of a page: all texts and all answers. Where the learner acts, the page shows the lesson's own
//! solution.

use super::Sheet;
use super::picture::{DiagramRenderer, PictureMarkup, Room, board};
use crate::cli::learn::{located_failure, named};
use crate::cli::report::Failure;
use crate::diagram::Diagram;
use crate::diagram::animation::Begins;
use crate::diagram::board::Parts;
use crate::i18n::MessageCatalog;
use crate::lesson::format::{Task, TaskKind};
use crate::lesson::{Page, Runner, markup::Block, sheet::Tone};
use crate::model::{Event, Facts};
use crate::sim::Simulation;
use crate::tui::view::cluster_diagram::Scene;
use minijinja::{Value, context};
use serde_json::json;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The maximum number of cluster states in a task that can be solved on the page.
const MAX_STATES: usize = 150;

/// Plays a lesson to its end. The solutions of a handout are on its last page.
pub fn steps(
    file: &str,
    renderer: &mut DiagramRenderer,
    is_handout: bool,
    with_detail: bool,
) -> Result<Sheet, Failure> {
    let (lesson, file) = named(file)?;
    let runner = Runner::new(lesson.clone(), lesson.languages[0]);
    let mut runner = runner.map_err(|fault| located_failure(file.as_deref(), fault))?;
    let name = file.unwrap_or_else(|| lesson.id.get_ref().clone());
    let name = if name.contains(' ') { format!("\"{name}\"") } else { name };
    let languages = lesson.languages.iter().map(|language| language.with_detail(with_detail));
    let mut sheet = Sheet::new(languages, |language| {
        runner.language = language;
        let objective = if lesson.setup.config.secret { String::new() } else { runner.objective() };
        (runner.title(), objective)
    });
    let mut task = None;
    loop {
        runner.prove(true);
        let position = runner.position();
        let place = [("task", (position.task + 1).into()), ("tasks", position.tasks.into())];
        if task.replace(position.task) != Some(position.task) {
            sheet.part(&|catalog| catalog.fill("story.place", &place));
        }
        let is_shown = match position.page {
            Page::Text | Page::Turn | Page::Exam => true,
            Page::End if lesson.exam().is_some() => false,
            _ => runner.task().kind == TaskKind::Read,
        };
        let command = format!("synod learn {name} --task {}", runner.task().id.get_ref());
        match is_handout && !is_shown {
            false => write(&mut sheet, &mut runner, renderer, &command),
            true if position.page == Page::End && lesson.exam().is_none() => {}
            true => sheet.answer(&mut |catalog| {
                runner.language = catalog.language;
                let title = match position.page {
                    Page::End => catalog.get("exam.title").into(),
                    _ => catalog.fill("story.place", &place),
                };
                (title, text(&runner, "", false, false))
            }),
        }
        let goes = match position.page {
            Page::End => false,
            Page::Turn => runner.show_solution(),
            // Every answer is printed, and all continue in the same way.
            _ => runner.skip().is_ok(),
        };
        if !goes {
            return Ok(sheet);
        }
    }
}

/// Adds the current page of the lesson.
fn write(sheet: &mut Sheet, runner: &mut Runner, renderer: &mut DiagramRenderer, command: &str) {
    let (lesson, position, facts) = (runner.lesson().clone(), runner.position(), runner.facts());
    let (views, parts) = (runner.views(), runner.parts());
    let has_twin = views.len() > 1;
    let animation =
        runner.animation().filter(|(it, _)| facts.chart.is_none() && !has_twin && !it.rounds.is_empty());
    let place = sheet.place_of(runner.checkpoint().moment, runner.playthrough().run.history());
    let own = runner.turn().filter(|_| position.page == Page::Turn && !has_twin);
    let own = own.and_then(|turn| reach(turn.run.present().fork(), runner.task()));
    let (diagrams, overviews) = (runner.diagrams(), runner.task_overviews());
    let quote = lesson.quote(position.task);
    sheet.step(place, &mut |catalog| {
        runner.language = catalog.language;
        let quoted = quote.into_iter().flat_map(|quote| quote.excerpt.lines(catalog.language));
        let room = if has_twin { Room::HALF } else { Room::SINGLE }.beside_article(quoted);
        let boards = diagrams.iter().zip(&overviews).map(|(diagrams, (has_table, overviews))| {
            board(*has_table, diagrams.iter().collect(), overviews, room, catalog)
        });
        let boards: Vec<_> = boards.collect();
        let shown = match (&own, &animation) {
            (Some(own), _) => draw_turn(renderer, own, &parts, room, catalog),
            (None, Some(animation)) => renderer.animation(&boards[0], animation, true, catalog),
            (None, None) => {
                let names =
                    lesson.twin_at(position.task).and_then(|beside| beside.sides.get(catalog.language));
                let mut names = names.into_iter().flatten().map(|name| name.written.get_ref().clone());
                let sides = boards.iter().zip(&views).map(|(board, view)| {
                    let name = has_twin.then(|| names.next().unwrap_or_default());
                    (name, renderer.still(board, (&view.diagram, &view.overview), catalog))
                });
                PictureMarkup { sides: sides.collect(), frames: String::new() }
            }
        };
        let is_back = animation.as_ref().is_some_and(|(animation, _)| animation.begins == Begins::Earlier);
        (text(runner, command, own.is_some(), is_back), shown)
    });
}

/// The text beside the diagram, and the part of the article for the task.
fn text(runner: &Runner, command: &str, is_own: bool, is_back: bool) -> Value {
    let (place, page, task) = (runner.position().task, runner.position().page, runner.task());
    let (is_animation, is_turn) = (matches!(page, Page::Film(_)), page == Page::Turn);
    let choices = if page == Page::Text { "options" } else { "answers" };
    let mut paragraphs: Vec<(&str, Vec<Block>)> = Vec::new();
    for mut item in runner.items().into_iter().filter(|_| page != Page::End) {
        // Keys of the terminal do not work here.
        item.blocks
            .retain(|block| !is_turn || !block.spans.iter().any(|span| span.style.key && !span.style.value));
        let class = match item.tone {
            Tone::Aim(_) => "aim",
            tone if tone.is_block() => choices,
            Tone::Hint | Tone::Message(_) => continue,
            // After an animation, only its question is still shown.
            Tone::Was if is_animation && task.kind != TaskKind::Predict => continue,
            _ if item.blocks.is_empty() => continue,
            Tone::Was => "was",
            Tone::Tell => "tell",
            Tone::Keep => "keep",
            _ => "say",
        };
        // All options are printed where the first one is.
        if !item.tone.is_block() || paragraphs.last().is_none_or(|(last, _)| *last != class) {
            paragraphs.push((class, item.blocks));
        }
    }
    let exam = runner.exam().into_iter().filter(|_| page == Page::End);
    paragraphs.extend(exam.map(|(tone, blocks)| match tone {
        Tone::Was => ("was", blocks),
        Tone::Tell => ("tell", blocks),
        _ => ("say", blocks),
    }));
    paragraphs.extend(is_animation.then(|| ("say", runner.caption())));
    let scene = &runner.playthrough().scenes[place];
    let truth = scene.correct_option(task);
    // Each possible answer, and why it is wrong.
    let options = task.options.iter().enumerate().filter(|_| page == Page::Answer);
    let answers = options.map(|(place, option)| {
        let text = runner.fill(&option.text, &scene.begin.facts);
        context! { is_right => truth == Some(place), text, why => runner.fill(&option.why, &scene.end().facts) }
    });
    let key = if is_own { "page.own" } else { "page.turn" };
    let way = runner.language.catalog().fill(key, &[("command", command.to_string().into())]);
    let ran = runner.executed_lines();
    let article = runner.lesson().quote(place).map(|quote| {
        let lines = quote.excerpt.lines(runner.language).zip(1..).filter(|(line, _)| !line.trim().is_empty());
        lines.map(|(line, place)| (line, ran.contains(&place))).collect::<Vec<_>>()
    });
    context! {
        said => paragraphs, is_back, is_turn, is_own, command, article, is_end => page == Page::End && runner.lesson().exam().is_none(), objective => runner.objective(),
        options => runner.options(), answers => answers.collect::<Vec<_>>(), sources => runner.sources(),
        hints => runner.every_hint(), way => way.split(command).collect::<Vec<_>>(),
    }
}

/// If a task can be solved by delivering messages, the page contains every reachable cluster with its diagram and the
/// deliverable messages. So the reader can play the network.
struct Reachable {
    facts: Arc<Facts>,
    /// The deliverable messages, each with the index of the resulting cluster.
    next: Vec<(u64, usize)>,
    is_done: bool,
}

/// All reachable clusters, the current one first. Returns `None` if there are too many, or if none solves the task.
fn reach(from: Box<dyn Simulation>, task: &Task) -> Option<Vec<Reachable>> {
    let mut known = BTreeMap::from([(from.fingerprint(), 0)]);
    let (mut open, mut found) = (VecDeque::from([from]), Vec::new());
    while let Some(sim) = open.pop_front() {
        let facts = Arc::new(sim.facts());
        let is_done = task.expect.iter().all(|asked| asked.is_true(&facts));
        let mut next = Vec::new();
        for event in sim.enabled().into_iter().filter(|_| !is_done) {
            let Event::Deliver(message) = event else { continue };
            let (mut after, count) = (sim.fork(), known.len());
            after.apply(&event, sim.time()).ok()?;
            let place = *known.entry(after.fingerprint()).or_insert(count);
            if place == count {
                open.push_back(after);
            }
            next.push((message.0, place));
        }
        found.push(Reachable { facts, next, is_done });
        if known.len() > MAX_STATES {
            return None;
        }
    }
    let is_free = task.goal.as_ref().is_none_or(|goal| goal.avoid.is_none());
    (is_free && found.iter().any(|cluster| cluster.is_done)).then_some(found)
}

/// The diagram of the first cluster, and the data of all of them for the script: rows, whether the task is solved, and
/// the next clusters.
fn draw_turn(
    renderer: &mut DiagramRenderer,
    clusters: &[Reachable],
    parts: &Parts,
    room: Room,
    catalog: &'static MessageCatalog,
) -> PictureMarkup {
    let diagrams: Vec<Diagram> =
        clusters.iter().map(|cluster| Diagram::of(&cluster.facts, &parts.show)).collect();
    let overviews: Vec<_> = clusters.iter().map(|cluster| parts.of(&cluster.facts)).collect();
    let board = board(parts.has_table(), diagrams.iter().collect(), &overviews, room, catalog);
    let all = clusters.iter().zip(&diagrams).zip(&overviews).map(|((cluster, picture), overview)| {
        let message = |(id, to): &(u64, usize)| {
            let note = picture.notes.iter().find(|note| note.id == *id)?;
            Some(json!([note.description(catalog), to]))
        };
        let next: Vec<_> = cluster.next.iter().filter_map(message).collect();
        json!([renderer.scene(&board, &Scene::of_diagram(picture), overview, catalog), cluster.is_done, next])
    });
    let all = json!(all.collect::<Vec<_>>()).to_string().replace('<', "\\u003c");
    let data = format!("<script type=\"application/json\">{all}</script>\n");
    let picture = renderer.still(&board, (&diagrams[0], &overviews[0]), catalog) + &data;
    PictureMarkup { sides: vec![(None, picture)], frames: String::new() }
}
