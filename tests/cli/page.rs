//! `synod page`: a run or a lesson as a web page. `tests/browser.py` tests such pages in a browser.

use crate::commands::{ELECTION, Place};
use crate::common::tier::Thin;

/// The page in the README.
const SHOWN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/images/one-server.html");

/// Checks that each element is closed properly; returns the text.
fn words(page: &str) -> String {
    let (body, _) = page.split_once("<script>").unwrap();
    let (mut open, mut words) = (Vec::new(), String::new());
    for piece in body.split('<').skip(1) {
        let (tag, text) = piece.split_once('>').unwrap_or_else(|| panic!("<{piece} has no end"));
        let name = tag.split_whitespace().next().unwrap_or_default();
        match name.strip_prefix('/') {
            Some(name) => assert_eq!(open.pop(), Some(name), "before {text}"),
            None if tag.ends_with('/') || ["!DOCTYPE", "meta"].contains(&name) => {}
            None => open.push(name),
        }
        words.push_str(text);
    }
    assert_eq!(open, ["html", "body"]);
    words
}

#[test]
fn the_page_of_the_readme_is_what_the_program_writes() {
    let page = Place::new().synod(&["page", "one-server"]).good();
    if std::env::var_os("UPDATE_GOLDENFILES").is_some() {
        std::fs::write(SHOWN, &page).unwrap();
    }
    let renew = "tests/regenerate";
    assert!(std::fs::read_to_string(SHOWN).unwrap() == page, "{SHOWN} is old; renew it: {renew}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_lesson_is_a_page_with_all_its_answers_in_each_language() {
    for lesson in ["quorum", "old-leader", "broken-request-vote", "golf-two-leaders"] {
        let page = Place::new().synod(&["page", lesson]).good();
        let (read, steps) = (words(&page), page.matches("class=\"step\"").count());
        let languages = page.matches("<article ").count();
        assert!(
            steps > 8 && steps.is_multiple_of(languages),
            "{lesson}: {steps} steps in {languages} languages"
        );
        assert!(!read.contains("{{") && !read.contains("[["), "{lesson}: something is not filled in");
        let (asked, answered) =
            (page.matches("<li><button>").count(), page.matches("<li class=\"right\">").count());
        assert_eq!(answered, page.matches("class=\"options\"").count(), "{lesson}: one answer is right");
        assert_eq!(asked - answered, page.matches("<li class=\"wrong\">").count(), "{lesson}");
    }
}

#[test]
fn a_run_is_a_page_with_its_comments_and_its_branches() {
    let place = Place::new();
    place.write(
        "s",
        format!("# Who <b>leads</b> & why?\n{ELECTION}back 2\n# Another \"future\".\ncrash n1\n"),
    );
    assert_eq!(place.synod(&["page", "s", "-o", "run.html"]).good(), "");
    let page = place.read("run.html");
    let words = words(&page);
    for said in ["Who &lt;b&gt;leads&lt;/b&gt; &amp; why?", "Another &quot;future&quot;.", "back 2"] {
        assert!(words.contains(said), "{said}: {words}");
    }
    assert_eq!(page.matches("class=\"fork\"").count(), 2, "one branch in each language");
    assert!(!page.contains("://"), "a page needs no network");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_folder_is_a_course_in_the_order_of_its_lessons() {
    let place = Place::new();
    for (name, id) in [("a.toml", "quorum"), ("b.toml", "one-server")] {
        let file = format!("{}/lessons/agree/{id}.toml", env!("CARGO_MANIFEST_DIR"));
        place.write(name, std::fs::read_to_string(file).unwrap());
    }
    let page = place.synod(&["page", "."]).good();
    let read = words(&page);
    let at = |title: &str| read.find(title).unwrap_or_else(|| panic!("{title}"));
    assert!(
        at("Contents") < at("Why replicas must agree on an order")
            && at("Why replicas must agree on an order") < at("Why a majority")
    );
    // As a chapter it also begins with the first lesson.
    assert!(place.synod(&["learn", ".", "--plain"]).out.starts_with("Why replicas must agree on an order\n"));
    assert!(page.contains("href=\"#en-2\"") && page.contains("synod learn a.toml"), "{read}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_handout_has_its_answers_on_the_last_page() {
    let page = Place::new().synod(&["page", "one-server", "--handout"]).good();
    let english = &page[..page.find("<article lang=\"zh\"").unwrap()];
    let (paper, answers) = english.split_once("class=\"key\"").unwrap();
    assert!(
        paper.contains("It depends, and they may even disagree.") && !paper.contains("The replicas disagree")
    );
    assert!(
        answers.contains("✓ It depends, and they may even disagree.")
            && answers.contains("The replicas disagree")
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn all_answers_are_a_page_to_revise_from() {
    let place = Place::new();
    assert_eq!(place.synod(&["page", "--revise", "-o", "revise.html"]).good(), "");
    let page = place.read("revise.html");
    let at = |text: &str| page.find(text).unwrap_or_else(|| panic!("{text}"));
    assert!(
        at("<article lang=\"en\"") < at("<article lang=\"zh\"")
            && at("<article lang=\"zh\"") < at("什么是选票瓜分")
    );
    assert!(
        at("Raft: leader election</h2>") < at("What is a split vote")
            && at("What is a split vote") < at("Raft: log replication</h2>")
    );
    assert_eq!(page.matches("class=\"answer\"").count(), 2 * synod::teaching::lesson::library().len());
    assert!(!page.contains("://") && !page.contains("[["), "it needs no network, and has no marks");
    assert_ne!(place.synod(&["page", "--revise", "quorum"]).code, Some(0));
}

#[test]
fn a_page_is_written_completely_or_not_at_all() {
    let place = Place::new();
    place.write("s", ELECTION);
    place.synod(&["page", "s", "-o", "kept.html"]).good();
    let old = place.read("kept.html");
    for (script, why) in [
        (format!("{ELECTION}expect leaders == []\n"), "s:8:1"),
        (format!("{ELECTION}run 100000s\n"), "A page can show at most 5000 events."),
        (String::from("crash n1\n"), "does not specify a protocol"),
    ]
    .thin(2)
    {
        place.write("s", script);
        let done = place.synod(&["page", "s", "-o", "kept.html"]);
        assert!(done.code != Some(0) && done.err.contains(why), "{done:?}");
        assert_eq!((place.read("kept.html").as_str(), place.names().len()), (old.as_str(), 2));
    }
    let done = place.synod(&["page", "s", "-o", "s"]);
    assert!(done.code == Some(2) && place.read("s") == "crash n1\n", "{done:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn an_incident_is_the_story_that_a_lesson_tells() {
    let page = Place::new().synod(&["page", "cloudflare-2020"]).good();
    let (english, chinese) = page.split_at(page.find("<article lang=\"zh\"").unwrap());
    assert!(english.contains("class=\"options\"") && chinese.contains("class=\"options\""));
    for mark in ["#zh ", "#expect", "#show", "# ? "] {
        assert!(!page.contains(mark), "{mark}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_printed_course_is_complete() {
    let page = Place::new().synod(&["page", "one-server", "quorum", "--handout"]).good();
    // Such a page has no scripts, so its classes say what is printed.
    let classes = ["contents-page mine", " mine", " mine"];
    let articles = page.split("<article lang=\"en\"").skip(1).map(|rest| rest.split('>').next().unwrap());
    let articles: Vec<&str> = articles.collect();
    assert_eq!(articles.len(), classes.len());
    for (article, class) in articles.iter().zip(classes) {
        assert!(article.ends_with(&format!("class=\"{class}\"")), "{article}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_long_log_is_described_by_its_end_even_on_a_node_that_lags() {
    let writes = |range: std::ops::Range<u32>| -> String {
        range.map(|number| format!("request n1 x={number}\nsettle\n")).collect::<Vec<_>>().concat()
    };
    let script = format!(
        "cluster raft nodes=3\nfire n1 election\nsettle\n{}crash n3\n{}",
        writes(1..4),
        writes(4..31)
    );
    let place = Place::new();
    place.write("long.synod", &script);
    let page = place.synod(&["page", "long.synod", "--lang", "en"]).good();
    let label = page.split("aria-label=\"").filter(|label| label.starts_with("n1 Leader")).last().unwrap();
    let nodes: Vec<&str> = label.split('"').next().unwrap().split("; ").collect();
    assert!(nodes[0].contains(" x=3  … t1 x=11 ") && nodes[0].ends_with(" x=30"), "{nodes:?}");
    assert!(nodes[2].ends_with("t1 x=1 t1 x=2 t1 x=3"), "{nodes:?}");
}

/// The page of a script, and its English slides.
fn slides_of(script: &str) -> (String, Vec<String>) {
    steps_of(script, &["page", "s"])
}

/// The same for a command that names the script `s`.
fn steps_of(script: &str, command: &[&str]) -> (String, Vec<String>) {
    let place = Place::new();
    place.write("s", script);
    let page = place.synod(command).good();
    let (english, _) = page.split_once("</article>").unwrap();
    let slides = english.split("<div class=\"step\"").skip(1).map(String::from).collect();
    (page, slides)
}

/// The markup of each row in the picture of a slide.
fn rows<'a>(page: &'a str, slide: &str) -> impl Iterator<Item = &'a str> {
    let ids = slide.split("<use href=\"#").skip(1).filter_map(|rest| rest.split('"').next());
    ids.filter_map(|id| page.split_once(&format!("id=\"{id}\""))?.1.split("</g>").next())
}

/// The text in the picture of a slide.
fn picture(page: &str, slide: &str) -> String {
    let texts =
        rows(page, slide).flat_map(|row| row.split('<')).filter_map(|piece| Some(piece.split_once('>')?.1));
    texts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ")
}

#[test]
fn no_slide_gives_the_answer_before_or_during_a_pause() {
    let script = "cluster raft nodes=3\ntimeout n1\nsettle\nisolate n1\nwrite n1 seat=Alice\ntimeout n2\nsettle\n\
                  write n2 seat=Bob\nsettle\n# Can it still commit?\nshow logs\n# No.\n";
    let (page, slides) = slides_of(script);
    let answers = slides.iter().map(|slide| (picture(&page, slide) + slide).contains("never"));
    assert!(answers.eq(slides.iter().map(|slide| slide.contains("No."))), "{slides:#?}");
    assert!(slides[slides.len() - 2].contains("Can it still commit?"));
}

#[test]
fn a_slide_shows_the_promises_and_keeps_its_caption_until_the_next() {
    let (page, slides) =
        slides_of("cluster paxos\n# One.\npropose n1 tea\ndeliver n1>n2 prepare\n# Two.\nkill n1\n");
    let captions: Vec<_> =
        slides.iter().map(|slide| ["One.", "Two."].map(|text| slide.contains(text))).collect();
    assert_eq!(captions, [[false, false], [true, false], [true, false], [false, true]]);

    let [before, after] = [1, 2].map(|index| picture(&page, &slides[index]));
    assert!(!before.contains("promised 1.n1") && after.contains("promised 1.n1"), "{after}");
    assert!(!after.contains("[n1]"), "nothing is selected: {after}");
}

#[test]
fn a_handout_gives_each_caption_one_picture_and_all_its_commands() {
    let script = "cluster paxos\n# One.\npropose n1 tea\ndeliver n1>n2 prepare\nkill n3\n# Two.\nkill n1\n";
    let (page, steps) = steps_of(script, &["page", "s", "--handout"]);
    assert!(steps.len() == 3 && steps.concat().matches("One.").count() == 1, "{steps:?}");

    let texts = ["One.", "propose n1 tea", "deliver n1&gt;n2 prepare", "kill n3", "n3 crashes"];
    let positions = texts.map(|text| steps[1].find(text).unwrap_or_else(|| panic!("{text}: {}", steps[1])));
    assert!(positions.is_sorted(), "{}", steps[1]);
    assert!(picture(&page, &steps[1]).contains("promised 1.n1"));
}

#[test]
fn a_page_has_what_show_prints_in_each_language() {
    let start = "cluster paxos\ngiven n1 1:<b>; n2 1:<b>\n";
    for view in ["show outcomes", "# Why?\nshow logs"].thin(2) {
        let place = Place::new();
        place.write("s", format!("{start}{view}\n"));
        let page = words(&place.synod(&["page", "s", "--handout"]).good());

        for language in ["en", "zh"] {
            let mut play = place.bare();
            play.args(["--lang", language, "play", "-q", "s"]);
            let printed = crate::common::program::run_to_end(play, "").good();
            let last_line = printed.lines().rfind(|line| line.contains("<b>")).unwrap();
            assert!(page.contains(&format!("{}\n", last_line.replace("<b>", "&lt;b&gt;"))), "{last_line}");
        }
    }
    assert!(slides_of(&format!("{start}show logs\n")).1[0].contains("<pre"));

    let place = Place::new();
    place.write("s", "cluster raft\nshow lgos\n");
    assert!(place.synod(&["page", "s"]).refused().contains("s:2:6"));
}

#[test]
fn a_handout_promises_a_solution_only_if_its_answers_have_the_commands() {
    const PROMISE: &str = "One solution is in the answers";
    let handout = |lesson: &str| {
        let place = Place::new();
        place.write("mission.toml", lesson);
        place.synod(&["page", "mission.toml", "--handout"]).good()
    };

    let mission = include_str!("../fixtures/mission.toml");
    let page = handout(mission);
    let (paper, answers) = page.split_once("class=\"key\"").unwrap();
    assert!(paper.contains(PROMISE) && !paper.contains("kill n3"));
    assert!(["timeout n1", "settle", "kill n3", "kill n2"].iter().all(|command| answers.contains(command)));

    let (unsolved, _) = mission.split_once("[[task.beat]]").unwrap();
    let page = handout(&format!("{unsolved}[[task]]\nid = 'last'\ntext.en = 'The next task.'\n"));
    assert!(!page.contains(PROMISE) && page.contains("The next task."));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_slide_shows_terms_and_votes_and_sums_up_its_events() {
    let (page, slides) =
        slides_of("cluster raft\ngiven n1 1 term=6 vote=n2\ntimeout n1\nsettle\ncluster paxos\n");
    let given = picture(&page, &slides[0]);
    assert!(given.contains("term 6") && given.contains("voted n2"), "{given}");

    let (_, text) = slides[2].split_once("</figure>").unwrap();
    let (shown, folded) = text.split_once("<details>").unwrap();
    assert!(shown.contains("leader") && shown.len() < 400 && folded.matches("<li>").count() > 6, "{text}");
    assert!(picture(&page, &slides[3]).contains("acceptor"));
}

#[test]
fn every_background_has_a_color_even_behind_chinese_text() {
    let (page, _) = slides_of("cluster raft\n");
    assert!(page.contains("任期"));
    // A path without a color would be black.
    for class in page.split("<path class=\"").skip(1).filter_map(|rest| rest.split('"').next()) {
        assert!(page.contains(&format!(".{class}{{fill:")), "{class}");
    }
}

#[test]
fn the_first_comment_is_the_title_and_the_last_one_a_conclusion() {
    let (page, slides) = slides_of("# A crash\ncluster raft\n# Watch.\nkill n1\n# The moral.\n");
    assert!(page.contains("<h1>A crash</h1>") && slides[2].contains("The moral."));

    let (page, slides) = slides_of("cluster raft\nkill n1\n# Found a run.\n");
    assert!(page.contains("<h1>s</h1>") && slides.len() == 2);
}

#[test]
fn a_slide_names_the_injected_bug() {
    let (page, slides) = slides_of("cluster paxos bug=own-value\n");
    assert!(picture(&page, &slides[0]).contains("own-value"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_slide_before_the_last_gives_the_lessons_rule_away() {
    const RULE: &str = "no lower ballot can choose a different value";
    assert!(include_str!("../../lessons/paxos/paxos-adopt.toml").contains(RULE));

    let page = Place::new().synod(&["page", "paxos-adopt"]).good();
    let (english, _) = page.split_once("</article>").unwrap();
    let (earlier_slides, _) = english.rsplit_once("class=\"step\"").unwrap();
    assert!(earlier_slides.contains("What should n5 do?") && !earlier_slides.contains(RULE));
}

/// The words beside the picture of a slide, without those that are folded.
fn caption(slide: &str) -> &str {
    slide.split_once("</figure>").unwrap().1.split("<details>").next().unwrap()
}

const SAVED_ELECTION: &str =
    "at 100ms\ntimeout n1\nat 105ms\ndeliver n1>n2 vote\nat 106ms\ndeliver n1>n3 vote
at 110ms\ndeliver n2>n1 vote-reply\nexpect leaders|length == 1\ndeliver n3>n1 vote-reply\n";

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn a_saved_run_advances_by_phases_and_only_the_newest_row_is_bright() {
    let (page, slides) = slides_of(&format!("cluster raft nodes=3\n{SAVED_ELECTION}"));
    assert_eq!(slides.len(), 4);
    assert!(caption(&slides[2]).contains("n2 and n3 vote for n1"), "{}", slides[2]);
    assert!(caption(&slides[3]).contains("n1 becomes the leader"), "{}", slides[3]);

    let is_bold = |slide: &str, label: &str| {
        let row = rows(&page, slide).find(|row| row.contains(label) && row.contains('─')).unwrap();
        row.split('<').any(|element| element.contains(label) && element.contains(" b\""))
    };
    assert!(is_bold(&slides[2], "RequestVote") && !is_bold(&slides[3], "RequestVote"));
    assert!(is_bold(&slides[3], "vote granted"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_slide_shows_a_time_or_an_expectation_as_its_command() {
    for comment in ["", "# Watch.\n"] {
        let (page, _) = slides_of(&format!("cluster raft nodes=3\n{comment}{SAVED_ELECTION}"));
        assert!(!page.contains(">at 1") && !page.contains(">expect"));
    }
}

#[test]
fn phases_keep_the_branches_and_the_earlier_runs_of_a_script() {
    let (_, slides) = slides_of("cluster raft\nkill n1\nback 1\nkill n2\ncluster paxos\nkill n3\n");
    let texts = ["", "n1 crashes", "back 1", "n2 crashes", "cluster paxos", "n3 crashes"];
    assert_eq!(slides.len(), texts.len());
    for (slide, text) in slides.iter().zip(texts) {
        assert!(caption(slide).contains(text), "{text}: {slide}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn on_paper_a_question_ends_its_page_and_nothing_asks_to_continue() {
    let page = Place::new().synod(&["page", "paxos-adopt", "--handout"]).good();
    let (paper, _) = page.split_once("class=\"key\"").unwrap();
    let questions: Vec<&str> =
        paper.split("<section>").filter(|task| task.contains("class=\"options\"")).collect();
    assert!(questions.len() > 1 && questions.iter().all(|task| task.contains("answer-first")));
    assert!(paper.contains("hands-on") && !paper.contains("continue to") && !paper.contains("Press space"));
}

#[test]
fn a_page_with_the_extension_of_another_format_is_said_to_be_html() {
    let place = Place::new();
    place.write("s", "cluster raft\n");
    let done = place.synod(&["page", "s", "-o", "a.pdf"]);
    assert!(done.code == Some(0) && done.err.contains("Wrote a.pdf as HTML"), "{done:?}");
    assert_eq!(place.synod(&["page", "s", "-o", "a.HTM"]).err, "");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_messages_that_the_user_drops_get_a_slide() {
    let (_, slides) = slides_of(
        "cluster raft nodes=3\ntimeout n1\nkill n1\ndrop n1>n2 vote\ndrop n1>n3 vote\ntimeout n2\n",
    );
    assert!(slides.len() == 5 && caption(&slides[3]).contains("dropped"), "{}", slides[3]);
}

#[test]
fn a_screen_reader_gets_a_value_with_a_colon_as_it_is() {
    let place = crate::commands::Place::new();
    for (protocol, show, start, entry) in [
        ("paxos", r#""accepted","decided""#, "", "1.n1 12:30;"),
        ("paxos", r#""decided""#, "", " 12:30;"),
        ("multi-paxos", r#""accepted""#, "", " 12:30;"),
        ("raft", r#""log""#, r#""timeout n1","settle","#, "t1 12:30;"),
    ]
    .thin(2)
    {
        let lesson = include_str!("../fixtures/colon.toml")
            .replace("protocol = \"paxos\"", &format!("protocol = \"{protocol}\""))
            .replace(r#""promised","accepted","decided""#, show)
            .replace("start = [", &format!("start = [{start}"));
        place.write("colon.TOML", lesson);
        place.synod(&["page", "colon.TOML", "-o", "colon.html"]).good();

        let page = place.read("colon.html");
        assert!(page.contains(entry) && !page.contains("t12 30"), "{protocol}: {show}");
    }
}

#[test]
fn a_handout_has_the_whole_title_and_no_folder_of_its_author() {
    let place = Place::new();
    place.synod(&["new-lesson", "mine"]).good();
    let title = r#"title.en = 'Why "n/2 < votes" in a\b'"#;
    let lesson = place.read("mine.toml");
    let old_title = lesson.lines().find(|line| line.starts_with("title.en")).unwrap();
    std::fs::create_dir(place.path("private")).unwrap();
    place.write("private/mine.toml", lesson.replace(old_title, title));

    let page = place.synod(&["page", "--handout", place.path("private/mine.toml").to_str().unwrap()]).good();
    assert!(page.contains(r#"content:"Why \22 n/2 \3c  votes\22  in a\5c b""#), "{page}");
    assert!(page.contains("synod learn mine.toml --task") && !page.contains("private"), "{page}");
}
