//! Commands mean what they look like, whatever input method or document they came from.

use crate::common::sessions::session_from_script;
use synod::i18n::Language;
use synod::session::Session;
use synod::sim::script::{ALL_FORMS, LocatedText};

fn session(protocol: &str) -> Session {
    let script = format!("cluster {protocol} nodes=5");
    let (mut session, _) = Session::from_script(&script).unwrap();
    if protocol == "raft" {
        session.read("run until leaders|length == 1", &mut |_| {}).unwrap();
    }
    session
}

fn meaning(session: &Session, line: &str) -> String {
    session.parse(line).unwrap_or_else(|error| panic!("{line}: {error}")).unwrap().to_string()
}

fn full_width(ch: char) -> char {
    if ch == ' ' { '\u{3000}' } else { char::from_u32(ch as u32 + 0xfee0).unwrap() }
}

#[test]
fn every_documented_command_survives_input_methods_and_documents() {
    let rewrites: [fn(&str) -> String; 7] = [
        |line| line.chars().map(full_width).collect(),
        |line| line.chars().map(|ch| if ch.is_ascii_punctuation() { full_width(ch) } else { ch }).collect(),
        |line| format!("：{}。", line.replace('>', "》").replace(',', "、")),
        |line| line.replace('-', "–").replace('>', " → ").replace("fi", "ﬁ").replace(' ', "\u{a0}"),
        |line| line.replace('=', " = ").replace(',', ", ").replace("0ms", "0 ms").replace('>', " -> "),
        |line| format!("\u{200b}{}", line.replace("n1", "𝑛₁")),
        str::to_uppercase,
    ];
    let session = session("raft");
    let has_free_text = |line: &&str| {
        ["write", "propose", "read", "branch", "switch", "save", "expect", "plant", "run until"]
            .iter()
            .any(|verb| line.starts_with(verb))
    };
    for line in ALL_FORMS.iter().flat_map(|(_, forms)| forms.split(" · ")).filter(|line| !has_free_text(line))
    {
        // This cluster has two more nodes than the example.
        let line = &line.replace("| n3", "| n3,n4,n5");
        for rewrite in rewrites {
            assert_eq!(meaning(&session, &rewrite(line)), meaning(&session, line), "{}", rewrite(line));
        }
    }
}

#[test]
fn free_text_stays_as_it_is() {
    for (protocol, typed, meant) in [
        ("raft", "：Request N1 x=你好，Ｗorld。", "request n1 x=你好，Ｗorld。"),
        ("raft", "READ N2 Key LOCAL", "read n2 Key local"),
        ("raft", "Branch Ｂ—１", "branch Ｂ—１"),
        ("raft", "plant n1 log=1:你好，1号；n2,1:B", "plant n1 log=1:你好，1号；n2,1:B"),
        ("raft", "plant n1 log= term=3", "plant n1 log= term=3"),
        (
            "raft",
            "given N1 1:你好，世界，2:Ab；S2：[1, 1], currentTerm = 3",
            "given n1 1:你好，世界,2:Ab; n2 1,1 term=3",
        ),
        ("paxos", "given n1 5.1：红；n2 4: Blue", "given n1 accepted=5.1:红; n2 accepted=4:Blue"),
        ("paxos", "Show Why-Not chosen Red", "show why-not chosen Red"),
        ("raft", "run until n1.role == ‘Leader’ within 2 s", "run until n1.role == ‘Leader’ within 2000ms"),
        ("raft", "show why N2。", "show why n2"),
        ("raft", "slow n2 80–120 ms", "slow n2 80..120ms"),
    ] {
        assert_eq!(meaning(&session(protocol), typed), meant);
    }
}

#[test]
fn every_documented_command_takes_the_names_of_exam_papers() {
    let session = session("raft");
    let forms = ALL_FORMS.iter().flat_map(|(_, forms)| forms.split(" · "));
    // These keep their arguments as text until they run.
    for line in forms.filter(|line| !line.starts_with("show") && !line.starts_with("plant")) {
        let line = line.replace("| n3", "| n3,n4,n5");
        let renamed = (1..=5).fold(line.clone(), |line, n| line.replace(&format!("n{n}"), &format!("S{n}")));
        assert_eq!(meaning(&session, &renamed), meaning(&session, &line), "{renamed}");
    }
    assert_eq!(meaning(&session, "request S1 members=S1,S2"), "request n1 members=S1,S2");

    let show = |view: &str| {
        let view = LocatedText { text: view.into(), column: 1 };
        session.show(Some(&view), Language::En.catalog()).unwrap()
    };
    for view in ["n2", "why n2", "why-not commit n2 1"] {
        assert_eq!(show(&view.replace("n2", "S2")), show(view));
    }
}

#[test]
fn a_log_can_be_typed_as_it_is_printed() {
    let logs = |command: &str| {
        let session = session_from_script(&format!("cluster raft nodes=3\n{command}"));
        Vec::from_iter(session.facts().nodes.iter().map(|node| node.log().unwrap().entries()))
    };
    for (typed, meant) in [
        ("given n1 1,1; n3 -", "given n1 1,1"),
        ("given n3 – term=2; n1 1,1", "given n1 1,1"),
        ("plant n3 log=–", "plant n3 log="),
        ("given n1 1:x=3,2:y=1", "plant n1 log=1:x=3,2:y=1"),
    ] {
        assert_eq!(logs(typed), logs(meant), "{typed}");
    }
    assert!(session("raft").parse("given n1 1,-").is_err());
}

#[test]
fn expressions_mean_what_they_look_like_outside_strings() {
    let mut session = session("raft");
    for line in [
        "request leader 你好，Ｘ",
        "expect leaders［０］。role ＝＝ ‘leader’ AND N1.current_term ≥ 0",
        "expect leaders[0].log|map（attribute=“command”）|last == “你好，Ｘ”",
        "expect leaders[0].log|map（attribute='command'）|last ≠ '你好,X'",
    ] {
        session.read(line, &mut |_| {}).unwrap_or_else(|stop| panic!("{line}: {stop}"));
    }
}

#[test]
fn an_error_quotes_the_original_and_names_a_stray_character() {
    let session = session("raft");
    for (line, column, message) in [
        ("ﬁre  Ｎ９ election", 6, "Ｎ９"),
        ("deliver n1 → n2 Hello", 17, "`Hello`"),
        ("сrash n1", 1, "contains `с` (U+0441)"),
        ("crash n1·n2", 7, "contains `·` (U+00B7)"),
        ("step -1", 6, "`-1`"),
    ] {
        let error = session.parse(line).unwrap_err();
        assert!(
            error.column == Some(column) && error.to_string().contains(message),
            "{line}: {error} {:?}",
            error.column
        );
    }
}
