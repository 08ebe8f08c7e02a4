//! Diagrams and animations of real runs.

use synod::catalog::{Setup, protocol};
use synod::diagram::animation::AnimationStart;
use synod::diagram::contents::Diagram;
use synod::diagram::{Animation, Visibility, change, chart, show};
use synod::i18n::Language;
use synod::model::{Distribution, NodeNames};
use synod::session::Session;

/// A run, and what its diagrams show.
struct Run(Session, Visibility);

impl Run {
    fn raft(nodes: u8, show: &[&str]) -> Run {
        let mut setup = Setup::new(protocol("raft").unwrap());
        setup.config.nodes = nodes;
        let show = Visibility::parse(show.iter().copied(), setup.profile(), nodes).unwrap();
        Run(Session::new(setup).unwrap(), show)
    }

    /// Runs the commands, and returns their animation.
    fn animate(&mut self, lines: &[&str]) -> Animation {
        let from = self.0.history().cursor();
        for line in lines {
            self.0.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop:?}"));
        }
        Animation::between(self.0.history(), from, self.0.history().cursor(), &self.1)
    }

    fn picture(&self) -> Diagram {
        Diagram::of(&self.0.facts(), &self.1)
    }
}

/// The text of the messages in each round: `n1>n2 RequestVote`, with `x` after lost ones.
fn said(animation: &Animation) -> Vec<Vec<String>> {
    let words = Language::En.catalog();
    let one = |passed: &synod::diagram::animation::AnimatedMessage| {
        let message = &passed.message;
        let lost = if passed.lost { " x" } else { "" };
        format!("{}>{} {}{lost}", message.from, message.to, words.format(&message.label))
    };
    animation.waves.iter().map(|round| round.messages.iter().map(one).collect()).collect()
}

#[test]
fn an_election_is_a_round_of_requests_and_a_round_of_replies() {
    let mut run = Run::raft(3, &["role", "votes"]);
    let animation = run.animate(&["crash n3", "fire n1 election", "settle"]);
    let expected: [&[&str]; 4] =
        [&[], &["n1>n2 RequestVote", "n1>n3 RequestVote x"], &["n2>n1 vote granted"], &[]];
    assert_eq!(said(&animation)[..3], expected[..3], "{animation:#?}");
    assert_eq!(run.picture().cards[0].status.unwrap().role_key, "word.leader");
}

#[test]
fn a_tally_counts_votes_and_then_copies() {
    let mut setup = Setup::new(protocol("raft").unwrap());
    setup.set("option", "members=3").unwrap();
    let show = Visibility::parse(["members"], setup.profile(), 3).unwrap();
    let mut run = Run(Session::new(setup).unwrap(), show);
    let mut tally = |lines: &[&str]| {
        run.animate(lines);
        let tally = run.picture().cards.remove(0).quorum_tally.unwrap();
        (tally.label_key, tally.agreed)
    };
    assert_eq!(tally(&["fire n1 election"]), ("tally.votes", 1));
    assert_eq!(
        tally(&["deliver n1>n2 vote", "deliver n1>n3 vote", "deliver n2>n1 vote-reply"]),
        ("tally.won", 2),
        "it leads, and has written nothing"
    );
    assert_eq!(tally(&["request n1 x=1"]), ("tally.written", 1));
    assert_eq!(tally(&["settle"]), ("tally.written", 3));
}

#[test]
fn what_the_diagram_does_not_show_takes_no_time() {
    let mut run = Run::raft(5, &["role"]);
    let animation = run.animate(&["fire n1 election", "settle"]);
    assert!(animation.waves.len() <= 3, "{:?}", said(&animation));
    let idle = run.animate(&["fire n1 heartbeat", "settle"]);
    assert_eq!(idle.waves.len(), 1, "where nothing changes, the last round plays");
}

#[test]
fn a_changed_entry_says_what_it_was() {
    let mut run = Run::raft(3, &["role", "term", "log", "commit"]);
    run.animate(&["fire n1 election", "settle", "cut n1 | n2,n3", "request n1 X", "settle"]);
    let apart = run.picture();
    assert_eq!(apart.partition_groups.len(), 2);
    assert_eq!(apart.cards[0].table_row[0].text, "1:X");
    let animation = run.animate(&[
        "fire n2 election",
        "settle",
        "request n2 Y",
        "settle",
        "heal",
        "fire n2 heartbeat",
        "settle",
    ]);
    assert!(animation.waves.len() <= 10, "{}", animation.waves.len());
    let lines = change::changed_node_lines(&apart, &run.picture(), Language::En.catalog());
    assert!(lines[0].starts_with("n1  follower   term 1 → 2   log[1] 1:X → 2:Y"), "{lines:?}");
    assert!(run.picture().same_state_as(&animation.waves.last().unwrap().diagram));
}

#[test]
fn plain_text_names_the_index_of_a_new_entry_and_who_knows_of_its_commit() {
    let mut run = Run::raft(3, &["log", "commit_index"]);
    run.animate(&["fire n1 election", "settle", "request n1 X", "settle", "fire n1 heartbeat", "settle"]);
    let mut changes = |commands: &[&str]| {
        let before = run.picture();
        run.animate(commands);
        change::changed_node_lines(&before, &run.picture(), Language::En.catalog())
    };

    assert_eq!(changes(&["request n1 Y"]), ["n1  log[2] – → 1:Y"]);
    assert_eq!(
        changes(&["deliver n1>n2", "deliver n2>n1"]),
        ["n1  entries known to be committed 1 → 2", "n2  log[2] – → 1:Y"]
    );
    assert_eq!(changes(&["kill n1"]), ["n1  crashed"]);
}

#[test]
fn going_back_is_visible() {
    let mut run = Run::raft(3, &["role"]);
    assert_eq!(run.animate(&["fire n1 election", "settle"]).start_point, AnimationStart::WherePreviousEnded);
    let animation = run.animate(&["back 3", "fire n2 election"]);
    assert_eq!(animation.start_point, AnimationStart::EarlierMoment);
    assert_eq!(animation.waves.last().unwrap().diagram, run.picture());
}

#[test]
fn after_going_back_the_animation_skips_the_setup_of_the_scene() {
    let mut run = Run::raft(3, &["role", "votes", "log"]);
    run.animate(&["crash n3"]);
    let animation =
        run.animate(&["goto 0", "fire n1 election", "settle", "request n1 X", "deliver n1>n2 append"]);
    assert_eq!(
        (animation.start_point, animation.first_diagram.cards[0].role_key()),
        (AnimationStart::NewRun, "word.leader")
    );
    assert_eq!(animation.waves.len(), 2, "{:?}", said(&animation));
}

#[test]
fn a_candidate_has_the_votes_that_it_has_heard_of() {
    let mut run = Run::raft(5, &["role", "votes"]);
    let mut count = |lines: &[&str]| {
        run.animate(lines);
        run.picture().cards.remove(0).quorum_tally.unwrap().agreed
    };
    assert_eq!(count(&["fire n1 election", "deliver n1>n2 vote"]), 1, "the answer is on its way");
    assert_eq!(count(&["deliver n2>n1 vote-reply"]), 2);
}

#[test]
fn only_the_requested_fields_and_nodes_are_shown() {
    let Run(_, show) = Run::raft(3, &["log", "role", "n1", "n3"]);
    assert_eq!(show.fields.iter().map(|field| field.why_name).collect::<Vec<_>>(), ["role", "log"]);
    assert_eq!((show.nodes.len(), Run::raft(3, &["role"]).1.nodes.len()), (2, 3));
}

#[test]
fn a_command_label_omits_a_long_key_name() {
    let said = ["balance+=20", "balance*=2", "balance=100", "x=1", "Momo", "socks+=1"];
    assert_eq!(
        said.map(|command| show::short_command(command, NodeNames::STANDARD)),
        ["+20", "×2", "100", "x=1", "Momo", "socks +1"]
    );
}

#[test]
fn an_assignment_is_shown_as_it_was_typed() {
    for typed in ["pays=Paris", "价格=3", "价=3", "größe=1", "城市=北京", "max_size=2"] {
        assert_eq!(show::short_command(typed, NodeNames::STANDARD), typed);
    }
}

#[test]
fn client_requests_are_described_in_words() {
    let asked = |name: &str, lines: &[&str]| {
        let setup = Setup::new(protocol(name).unwrap());
        let show = Visibility::parse(["clients"], setup.profile(), setup.config.nodes).unwrap();
        let mut run = Run(Session::new(setup).unwrap(), show);
        run.animate(lines);
        let client = run.picture().clients.pop().unwrap();
        ["en", "zh"].map(|code| {
            Language::all().find(|known| known.code() == code).unwrap().catalog().format(&client.command)
        })
    };
    let transfer = |command: &str| asked("two-phase-commit", &[&format!("request n1 {command}")]);
    assert_eq!(transfer("n2-=30 n3+=30"), ["30 from n2 to n3", "n2 向 n3 转账 30"]);
    assert_eq!(transfer("n2-=20 n4-=20 n3+=40"), ["40 from n2, n4 to n3", "n2、n4 向 n3 转账 40"]);
    assert_eq!(
        transfer("n2-=30 n3+=20"),
        ["n2-=30 n3+=20"; 2],
        "where it does not add up, nothing is made up"
    );
    assert_eq!(transfer("n2+=30"), ["n2+=30"; 2]);
    let most = u64::MAX;
    assert_eq!(transfer(&format!("n2-={most} n3-={most} n4+=1")).map(|said| said.len() > 40), [true; 2]);
    let read = ["fire n1 election", "settle", "request n1 balance=100", "settle", "read n1 balance log"];
    assert_eq!(asked("raft", &read), ["balance", "余额"]);
    assert_eq!(asked("raft", &[&read[..], &["settle"]].concat()), ["balance: 100", "余额：100"]);
}

#[test]
fn measurements_have_names_and_units() {
    let runs: Vec<_> = (1..=100).map(|value| Some(f64::from(value))).collect();
    let spread = Distribution::of(String::from("majority"), &runs, false);
    let words = Language::En.catalog();
    let said = |spread: &Distribution| {
        format!("{}: {}", chart::variant_name(spread, words), words.format(&chart::bar_label(spread)))
    };
    assert_eq!(said(&spread), "majority: 50–99");
    let spread = Distribution { setting: String::from("ack=majority"), is_time: true, ..spread };
    assert_eq!(said(&spread), "majority: 50–99 ms");
}
