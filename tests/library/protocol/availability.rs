//! Calculations: `availability(n, p)` has the published values, and explains its arguments if they are invalid;
//! `moved(n, m, way)` moves as few keys as possible.

use synod::catalog::{Setup, protocol};
use synod::i18n::Language;
use synod::session::{CommandError, Session};

/// Evaluates an expression in a new cluster; `Ok` if it holds.
fn expect(name: &str, expression: &str) -> Result<(), String> {
    let mut session = Session::new(Setup::new(protocol(name).unwrap())).unwrap();
    let words = Language::En.catalog();
    let done = session.read(&format!("expect {expression}"), &mut |_| {});
    done.map(|_| ()).map_err(|stop| match stop {
        CommandError::Invalid(error) => words.format(&error.message),
        CommandError::ExpectationFailed(failed_expectation) => words.format(&failed_expectation.message),
    })
}

#[test]
fn availability_has_the_published_values() {
    for (nodes, down, digits, value) in [
        (1, 0.01, 6, 0.99),
        (2, 0.01, 6, 0.9801),
        (3, 0.01, 6, 0.999702),
        (4, 0.01, 6, 0.999408),
        (5, 0.01, 8, 0.99999015),
        (7, 0.01, 9, 0.999999658),
        (1, 0.1, 6, 0.9),
        (3, 0.1, 6, 0.972),
        (4, 0.1, 6, 0.9477),
        (5, 0.1, 6, 0.99144),
        (7, 0.1, 6, 0.997272),
        (4, 0.5, 6, 0.3125),
        (5, 0.5, 6, 0.5),
        (7, 0.6, 3, 0.29),
        (9, 0.0, 6, 1.0),
        (9, 1.0, 6, 0.0),
    ] {
        for name in ["raft", "paxos"] {
            let asked = format!("availability({nodes}, {down})|round({digits}) == {value}");
            assert_eq!(expect(name, &asked), Ok(()), "{asked}");
        }
    }
    assert_eq!(expect("paxos", "availability(nodes|length, 0.01) > availability(quorum, 0.01)"), Ok(()));
}

#[test]
fn invalid_arguments_explain_the_valid_ones() {
    for wrong in [
        "availability(0, 0.5)",
        "availability(10, 0.5)",
        "availability(2.5, 0.5)",
        "availability(5, 1.01)",
        "availability(5, -0.01)",
        "availability('five', 0.5)",
        "availability(n1, none)",
    ] {
        let said = expect("raft", wrong).unwrap_err();
        assert!(said.contains("1 to 9 nodes") && said.contains("availability(5, 0.01)"), "{wrong}: {said}");
    }
    let said = expect("raft", "availability > 0.5").unwrap_err();
    assert!(said.contains("needs valid arguments in parentheses"), "{said}");
}

#[test]
fn modulo_moves_most_keys_and_a_ring_only_the_new_groups_share() {
    // With `modulo`, a key stays if both remainders are equal.
    for (from, to, way, least, most) in [
        (3, 4, "modulo", 7_300, 7_700),
        (4, 3, "modulo", 7_300, 7_700),
        (4, 8, "modulo", 4_800, 5_200),
        (5, 5, "modulo", 0, 0),
        (5, 5, "ring", 0, 0),
        (1, 2, "ring", 3_500, 7_000),
        (3, 4, "ring", 1_750, 3_500),
        (9, 10, "ring", 700, 1_400),
    ] {
        let moved = |from: u64, to: u64| format!("moved({from}, {to}, '{way}')");
        let asked = format!("{least} <= {} <= {most} and {0} == {}", moved(from, to), moved(to, from));
        assert_eq!(expect("raft", &asked), Ok(()), "{asked}");
    }
}
