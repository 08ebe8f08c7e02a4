//! Every change that makes a valid lesson wrong is reported with its own message: the location, and what to change.

use crate::teaching::edits::{BASE, changed, faults, found, line_of, run};
use synod::i18n::Language;

/// A text, its replacement, the key of the expected mistake, and a text on its line.
type Mutant = (&'static str, &'static str, &'static str, &'static str);

const MUTANTS: &[Mutant] = &[
    // Claims.
    ("n1.role == 'candidate'", "n1.role == 'leader'", "check.claim-false", "claims.alone"),
    ("twin.n2.voted_for == 'n3'", "twin.n2.voted_for == 'n1'", "check.claim-false", "claims.twice"),
    ("[[alone|n1 是候选人]]", "[[ok|n1 是候选人]]", "check.other", "say.zh = \"在任期"),
    ("[[alone|n1 is a", "[[alon|n1 is a", "check.claim", "say.en = \"In term"),
    ("claims.yes =", "claims.more = \"n1.up\"\nclaims.yes =", "check.claim-unused", "claims.more"),
    ("claims.yes = \"n2.voted_for == 'n1'\"", "claims.yes = \"1 == 1\"", "check.asks-nothing", "claims.yes"),
    // Languages.
    ("zh = \"一个任期只投一票\"\n", "", "check.no-language", "en = \"One vote"),
    ("why.zh = \"为什么不呢？\"\n", "", "check.no-language", "why.en"),
    ("hint.zh = [\"谁去拉票？\", \"先让 n1 宕机。\"]\n", "", "check.no-language", "hint.en"),
    ("zh = \"一个任期只投一票\"", "zh = \"\"", "check.no-language", "en = \"One vote"),
    // Statements without proof.
    ("term {{ n1.current_term }},", "term 7,", "check.number", "say.en = \"In term"),
    ("任期 {{ n1.current_term }}，", "任期 7，", "check.number", "say.zh = \"在任期"),
    ("is a candidate]].", "is a candidate]]. n2 is not.", "check.unproved", "say.en = \"In term"),
    ("是候选人]]。", "是候选人]]。n2 不是。", "check.unproved", "say.zh = \"在任期"),
    ("Bring about a leader.", "Bring about a leader, in red.", "check.colour", "text.en = \"Bring"),
    // Questions.
    ("\"n2.voted_for == 'n2'\"", "\"n2.up\"", "check.many-true", "holds = \"n2.up"),
    ("holds = \"n2.voted_for == 'n1'\"", "holds = \"not n2.up\"", "check.none-true", "id = \"guess\""),
    ("why.en = \"Why should it not?\"\nwhy.zh = \"为什么不呢？\"\n", "", "check.no-why", "id = \"no\""),
    (
        "text.zh = \"会。\"\n",
        "text.zh = \"会。\"\nwhy.en = \"So.\"\nwhy.zh = \"是。\"\n",
        "check.why-true",
        "id = \"yes\"",
    ),
    // Commands and pages.
    ("do = [\"deliver n1>n2", "do = [\"deliver n2>n1", "refusal.nothing-of-kind", "do = [\"deliver n2>n1"),
    ("do = [\"deliver n1>n2", "do = [\"delivr n1>n2", "error.verb", "do = [\"delivr"),
    (
        "do = [\"deliver n1>n2 vote\"]",
        "do = [\"deliver n1>n2 vote\", \"back 2\"]",
        "check.none-true",
        "id = \"guess\"",
    ),
    (
        "\nsay.en = \"[[yes|n2 says yes.]]\"\nsay.zh = \"[[yes|n2 同意。]]\"\nclaims.yes = \"n2.voted_for == 'n1'\"",
        "\n[[task.beat]]\ndo = [\"crash n3\", \"restart n3\", \"crash n1\"]\n[[task.beat]]\ndo = [\"restart n1\"]",
        "check.silent",
        "do = [\"crash n3",
    ),
    ("Nobody leads yet.", LONG, "check.page-long", "text.en = \"Nobody"),
    // Hands-on tasks.
    (
        "expect = [\"not n1.up\", \"n2.role == 'leader'\"]",
        "expect = [\"n1.up\", \"n2.up\"]",
        "check.act-done",
        "expect =",
    ),
    ("\"n2.role == 'leader'\"]\n", "\"n3.role == 'leader'\"]\n", "check.expect-false", "expect ="),
    (
        "expect = [\"not n1.up\", \"n2.role == 'leader'\"]",
        "expect = [\"n1.up or not n1.up\", \"messages|length == 0 or n2.role == 'leader'\"]",
        "check.act-by-space",
        "id = \"act\"",
    ),
    (
        "so.en = \"[[next|n2 leads now.]]\"\nso.zh = \"[[next|现在 n2 是领导者。]]\"\nclaims.next = \"n2.role == 'leader'\"\n",
        "",
        "check.no-so",
        "id = \"act\"",
    ),
    (
        "aim.en = [\"n1 is down.\", \"n2 leads.\"]\naim.zh = [\"n1 已宕机。\", \"n2 当选。\"]\n",
        "",
        "check.no-aim",
        "id = \"act\"",
    ),
    ("aim.en = [\"n1 is down.\", ", "aim.en = [", "lesson.aim-count", "aim.en"),
    // The goal.
    ("par = 3\n", "", "check.par-missing", "reach ="),
    ("par = 3", "par = 2", "check.par", "par = 2"),
    ("par = 3", "par = 4", "check.par", "par = 4"),
    (
        "par = 3\npar_kind = \"proven\"\nsolution = [",
        "par = 4\npar_kind = \"proven\"\nsolution = [\"crash n3\", ",
        "check.par-shorter",
        "par = 4",
    ),
    ("leaders|length == 1", "leaders|length == 0", "check.goal-done", "reach ="),
    (", \"deliver n2>n1 vote-reply\"]\nwrong", "]\nwrong", "check.solution-fails", "reach ="),
    ("par = 3", "avoid = \"n1.role == 'candidate'\"\npar = 3", "check.solution-spoiled", "avoid ="),
    (
        "\"crash n2\"]]",
        "\"deliver n1>n2 vote\", \"deliver n2>n1 vote-reply\"]]",
        "check.wrong-reaches",
        "wrong =",
    ),
    ("\"crash n2\"]]", "\"step\"]]", "lesson.by-hand", "wrong ="),
    // The same lesson with an injected bug.
    ("seed = 1", "seed = 1\nbroken = [\"article-request-vote\"]", "check.claim-false", "claims.once"),
    (
        "seed = 1",
        "seed = 1\nsecret = true\nbroken = [\"no-up-to-date\"]\noptions = { batch = \"no-up-to-date\" }",
        "error.option-value",
        "options =",
    ),
    // Searches.
    (
        "always = \"leaders|length < 2\"",
        "always = \"leaders|length < 1\"",
        "check.explore-always",
        "always =",
    ),
    ("always = \"leaders|length < 2\"", "never = \"leaders|length == 1\"", "check.explore-never", "never ="),
    ("timeouts = 1", "timeouts = 1\nstates = 3", "check.explore-unfinished", "always ="),
    ("{{ states }} states", "the states", "check.other", "text.en = \"At most"),
    // The question of an exam.
    ("\"majority-of-votes\"", "\"leader-removed\"", "exam.unplayed", "rule = \"leader-removed"),
    ("\"majority-of-votes\"", "\"majority-of-vots\"", "lesson.word", "rule = \"majority-of-vots"),
    (
        "after = \"act\"\nholds = \"leaders|length == 1\"",
        "after = \"act\"\nholds = \"leaders|length == 2\"",
        "exam.false",
        "holds = \"leaders|length == 2",
    ),
    ("after = \"act\"\nholds", "after = \"guess\"\nholds", "exam.false", "holds = \"leaders|length == 1"),
    ("rule = \"election-timeout\"\n", "", "exam.unproved", "[[exam.answer]]"),
    ("in a new term.\"", "in term {{ n1.current_term }}.\"", "exam.value", "text.en = \"Its election"),
    (
        "[[exam.answer]]\nrule = \"election-timeout\"\ntext.en = \"Its election timeout elapses, and it asks for votes in a new \
         term.\"\ntext.zh = \"选举超时后，它在新的任期里拉票。\"\n",
        "",
        "exam.count",
        "en = \"How does a server",
    ),
    ("text.zh = \"一个任期里至多有一个领导者。\"\n", "", "check.no-language", "text.en = \"There is at most"),
    // Names.
    (
        "n2.voted_for == 'n1'\"\nclaims.twice",
        "n2.voted_fro == 'n1'\"\nclaims.twice",
        "error.fact",
        "claims.once",
    ),
    ("'election-timeout' in", "'election-timeuot' not in", "error.never", "claims.alone"),
    (
        "n2.voted_for == 'n1'\"\nclaims.twice",
        "n2.log == [] and 'unwritten' not in told\"\nclaims.twice",
        "check.string",
        "claims.once",
    ),
    ("[\"article-request-vote\"]", "[\"article-reqest-vote\"]", "error.bug", "twin ="),
    ("[[src:raft]].", "[[src:raf]].", "check.source", "so.en = \"[[first"),
    ("requires = [\"raft-election\"]", "requires = [\"raft-electon\"]", "check.requires", "requires ="),
    ("key(\"crash\") }})", "key(\"crsh\") }})", "check.key", "text.en = 'Stop"),
    ("show = [\"role\"", "show = [\"rol\"", "error.show", "show ="),
    ("fixes = [\"M14\"]", "fixes = [\"M29\"]", "check.misconception", "fixes ="),
    (
        "twin = [\"article-request-vote\"]",
        "twin = [\"article-request-vote\"]\narticle = \"commit\"",
        "check.article-unmarked",
        "article =",
    ),
    // Fields.
    ("minutes = 5", "minutes = 5\nminuts = 5", "lesson.field", "minuts ="),
    ("id = \"act\"", "id = \"guess\"", "lesson.twice", "id = \"guess\"\nkind = \"act\""),
    ("schema = 2", "schema = 1", "lesson.schema-old", "schema ="),
];

/// Too long for a page.
const LONG: &str = "Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. Nobody leads yet. \
    Nobody leads yet. Nobody leads yet.";

#[test]
fn the_unchanged_lesson_is_valid() {
    assert_eq!(found(BASE), []);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn each_mutant_is_rejected_with_its_location_and_a_correction() {
    let mut accepted = Vec::new();
    for (change, to, key, at) in MUTANTS.iter().filter(|(_, _, key, _)| *key != "check.requires") {
        let text = changed(change, to);
        let line = line_of(&text, at);
        let all = faults(text.as_bytes());
        let Some(problem) =
            all.iter().find(|problem| problem.diagnostic.message.key == *key && problem.line == line)
        else {
            accepted.push((key, to, line, found(&text)));
            continue;
        };
        for language in Language::all() {
            let said = language.catalog().diagnostic(&problem.diagnostic);
            assert!(said.chars().count() > 8 && !said.contains("{{ ") && said != *key, "{key}: {said}");
        }
    }
    assert!(accepted.is_empty(), "accepted, or found elsewhere: {accepted:#?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_program_reports_file_line_and_column_and_knows_the_other_lessons() {
    let unknown = changed("\"raft-election\"", "\"raft-electon\"");
    let (code, out, err) = run(&[("a.toml", &unknown)], &["a.toml"]);
    assert_eq!((code, out.as_str()), (Some(1), ""));
    assert!(err.starts_with("a.toml:7:14: ") && err.contains("Did you mean `raft-election`?"), "{err}");
    let lesson = |id: &str, requires: &str| {
        changed("id = \"base\"", &format!("id = \"{id}\"")).replacen("raft-election", requires, 1)
    };
    let (code, _, err) = run(&[("1.toml", &lesson("one", "two")), ("2.toml", &lesson("two", "one"))], &["."]);
    assert!(code == Some(1) && err.contains("These prerequisites form a cycle: one → two → one."), "{err}");
    let (code, _, err) =
        run(&[("1.toml", &lesson("one", "one")), ("2.toml", &lesson("one", "quorum"))], &["."]);
    assert!(
        code == Some(1) && err.contains("1.toml:7:14: These prerequisites form a cycle: one → one."),
        "{err}"
    );
    let first = format!(".{}1.toml", std::path::MAIN_SEPARATOR);
    assert!(err.contains(&format!("2.toml:2:7: The ID `one` is already used by {first}.")), "{err}");
}

#[test]
fn several_mistakes_are_reported_at_once() {
    let text = changed("minutes = 5", "minutes = 5\nminuts = 5\nordr = 1")
        .replacen("n1.role == 'candidate'", "n1.role == 'leader'", 1)
        .replacen("par = 3", "par = 2", 1)
        .replacen("twin.n2.voted_for == 'n3'", "twin.n2.votd_for == 'n3'", 1);
    let keys: Vec<String> = found(&text).into_iter().map(|(key, _)| key).collect();
    assert_eq!(keys, ["lesson.field", "lesson.field", "check.claim-false", "error.fact", "check.par"]);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn statements_need_a_proof() {
    for (written, text, key) in [
        ("say.en = \"In term {{ n1.current_term }}, ", "It takes 3 of them.", "check.number"),
        ("say.en = \"In term {{ n1.current_term }}, ", "All is well. n1 leads. Really.", "check.unproved"),
        ("say.en = \"In term {{ n1.current_term }}, ", "[[ok|n1 asks. n2 says yes.]] Does n3 lead?", ""),
        ("say.en = \"In term {{ n1.current_term }}, ", "[[ok|n1 has {{ n1.log|length }}.]] A hundred.", ""),
        ("say.en = \"In term {{ n1.current_term }}, ", "[[ok|n1]] is back, and n2 too.", ""),
        ("say.zh = \"在任期 {{ n1.current_term }}，", "[[ok|好。]]n1 当选。", "check.unproved"),
        ("say.zh = \"在任期 {{ n1.current_term }}，", "好。n1 当选。真的？", "check.unproved"),
    ] {
        let (field, _) = written.split_once('"').unwrap();
        let text = changed(written, &format!("{field}\"{text} "));
        let keys = found(&text).into_iter().map(|(key, _)| key);
        let keys: Vec<String> =
            keys.filter(|key| ["check.number", "check.unproved"].contains(&&**key)).collect();
        assert_eq!(keys.join(" "), key, "{text}");
    }
}
