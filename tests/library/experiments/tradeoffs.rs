//! The experiments of the trade-offs: their claims, their figures, and random changes to them.

use crate::common::random::Rng;
use crate::common::tier::{FULL, Thin, by_tier, in_parallel, sample};
use std::collections::{BTreeMap, BTreeSet};
use synod::experiments::tradeoffs::{
    Experiment, Fault, FaultAction, FinishedRun, Kind, Outage, Run, Site, Target, question, questions,
};
use synod::explain::why::question::AnswerPart;
use synod::i18n::Language;
use synod::model::{Datum, Facts, NodeId};
use synod::session::Session;

fn run(session: &mut Session, line: &str) {
    session.read(line, &mut |_| {}).unwrap_or_else(|error| panic!("{line}: {error}"));
}

fn fault(at: u64, action: FaultAction, target: &str) -> Fault {
    Fault { at, action, target: Target::try_from(target.to_string()).unwrap() }
}

fn with_faults(id: &str, faults: &[Fault]) -> [FinishedRun; 2] {
    Experiment { faults: faults.to_vec(), ..question(id).unwrap().experiment() }.run_both()
}

/// The experiment of a link, without its last word.
fn edited(link: &str) -> Experiment {
    question(link.split('/').next().unwrap()).unwrap().read_link(&format!("{link}/end")).unwrap()
}

#[test]
fn each_conclusion_holds_and_exists_in_both_languages() {
    assert_eq!(questions().len(), 10);
    in_parallel(questions().thin(3), |question| {
        let experiment = question.experiment();
        let records = experiment.run_both();
        assert_eq!(question.failed_claims(&records), [""; 0], "{}", question.id);
        assert!(records.iter().all(|record| record.skipped_faults.is_empty()));
        assert!(synod::teaching::lesson::lesson(&question.lesson).is_ok());
        assert!(
            synod::teaching::lesson::lesson(&question.id).is_err(),
            "a lesson has the name {}",
            question.id
        );

        let [english, chinese] = [Language::En, Language::Zh].map(|language| {
            let conclusion = question.conclusion(&experiment, &records, language).unwrap();
            for seeds in question.variations.iter().filter_map(|variation| variation.holds_for_seeds) {
                assert!(conclusion.caveat.contains(&format!(" {seeds} ")), "{}", conclusion.caveat);
            }
            let [a, b] = question.design_names(&experiment, language.catalog());
            let [title, about] =
                [&question.title, &question.about].map(|text| text.get(language).to_string());
            [title, about, a, b, conclusion.headline, conclusion.explanation, conclusion.caveat]
        });
        assert!(english.iter().zip(&chinese).all(|(english, chinese)| english != chinese));

        let [a, b] = records;
        assert!(!question.failed_claims(&[b, a]).is_empty(), "the claims do not tell the designs apart");
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_claims_hold_for_48_of_50_seeds() {
    let failures = in_parallel(questions(), |question| {
        let failed = (1..=50).filter_map(|seed| {
            let records = Experiment { seed, ..question.experiment() }.run_both();
            let claims = question.failed_claims(&records);
            (!claims.is_empty()).then(|| format!("{} with seed {seed}: {claims:?}", question.id))
        });
        failed.collect::<Vec<_>>()
    });
    println!("{failures:#?}");
    assert!(failures.iter().all(|seeds| seeds.len() <= 2));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn what_a_conclusion_says_about_other_experiments_holds_as_often_as_it_says() {
    in_parallel(sample(questions(), 7), |question| {
        for variation in &question.variations {
            let experiment = variation.experiment(question);
            let holds = |seed: &u64| {
                variation
                    .failed_claims(&Experiment { seed: *seed, ..experiment.clone() }.run_both())
                    .is_empty()
            };
            assert!(holds(&experiment.seed), "{}: {variation:?}", question.id);
            if FULL {
                let count = (1..=50).filter(holds).count();
                let expected = variation.holds_for_seeds.map_or(48..=50, |seeds| seeds..=seeds);
                assert!(expected.contains(&count), "{}: {count} seeds for {variation:?}", question.id);
            }
        }
    });
}

/// Each experiment in which one setting differs, with the index of its design.
fn single_changes(original: &Experiment) -> Vec<(usize, Experiment)> {
    let mut changes = Vec::new();
    for (index, design) in original.designs.iter().enumerate() {
        for setting in design.settings() {
            for value in
                design.offered_values(setting).into_iter().filter(|value| *value != design.get(setting))
            {
                let mut changed = original.clone();
                changed.designs[index].set(setting, &value).unwrap();
                changes.push((index, changed.clone()));

                changed.designs[index].set(setting, &design.get(setting)).unwrap();
                assert_eq!(changed, *original, "changing {setting:?} back restores the question");
            }
        }
    }
    changes
}

#[test]
fn no_change_of_a_setting_escapes_a_fault_or_fails_without_a_reason() {
    let changes = questions().iter().flat_map(|question| {
        single_changes(&question.experiment()).into_iter().map(move |(index, changed)| {
            let link = question.link(&changed);
            assert_eq!(question.read_link(&link).unwrap(), changed);
            (link, index, changed)
        })
    });
    in_parallel(sample(changes, 70), |(link, index, changed)| {
        let design = &changed.designs[index];
        let (record, _) = changed.start().into_iter().nth(index).unwrap().finish();
        let lacks_majority =
            record.outages.iter().any(|(outage, span)| *outage == Outage::NoMajority && span.end.is_none());
        let waits_for_all = design.protocol() == "passive" && !design.can_lose_writes();

        // Two nodes elect no second leader that could be killed.
        assert!(record.skipped_faults.is_empty() || lacks_majority, "{link}");
        assert!(record.figures.unanswered == 0 || lacks_majority || waits_for_all, "{link}");
        assert!(record.figures.lost_writes == 0 || design.can_lose_writes(), "{link}");
        assert!(record.figures.stale_reads == 0 || design.can_read_stale(), "{link}");
    });
}

fn median(mut values: Vec<u64>) -> Option<u64> {
    values.sort_unstable();
    values.get(values.len() / 2).copied()
}

fn outage(facts: &Facts) -> Option<Outage> {
    let running = || facts.nodes.iter().filter(|node| node.up).map(|node| node.id);
    let reaches_majority = |from: NodeId| {
        2 * running().filter(|to| !facts.cut_links[from.index()].contains(*to)).count() > facts.nodes.len()
    };
    let mut leaders = facts.leaders().filter(|node| node.up).map(|node| node.id);

    if facts.profile.name == "passive" {
        leaders.next().is_none().then_some(Outage::NoPrimary)
    } else if running().any(reaches_majority) {
        (!leaders.any(reaches_majority)).then_some(Outage::NoLeader)
    } else {
        Some(Outage::NoMajority)
    }
}

/// When a write is first sent. Its value is its serial number, and next to a reader it is delayed.
fn sent(command: &str) -> u64 {
    let (key, value) = command.split_once('=').unwrap();
    let interval = value.parse::<u64>().unwrap() + 3;
    let delay = if key == "x" { 0 } else { interval * 7 % 50 };
    interval * 50 - 5 + delay
}

/// Recomputes the figures from a replay of the saved run.
fn check_figures(record: &FinishedRun, original: &Session) {
    let mut replay = Session::new(original.setup().clone()).unwrap();
    let mut confirmed = BTreeMap::new();
    let mut outages = BTreeMap::new();
    for line in original.script().lines() {
        run(&mut replay, line);
        outages.insert(replay.now(), outage(&replay.facts()));
    }
    for now in 200..6250 {
        let recorded =
            record.outages.iter().find(|(_, span)| (span.start..span.start + span.length()).contains(&now));
        assert_eq!(
            recorded.map(|(outage, _)| *outage),
            *outages.range(..=now).next_back().unwrap().1,
            "at {now} ms"
        );
    }
    assert_eq!(replay.cluster().fingerprint(), original.cluster().fingerprint());

    let clients = replay.history().clients().clone();
    let answered = || clients.newest_first().filter_map(|(_, request)| Some((request, request.reply()?)));
    for (write, reply) in answered().filter(|(request, _)| request.read_mode.is_none()) {
        confirmed.insert(write.command.to_string(), reply.received_at.time + 5);
    }

    let figures = &record.figures;
    let median_write = |from, until| {
        let writes = confirmed.iter().filter(|(command, _)| (from..until).contains(&(sent(command) + 5)));
        median(writes.map(|(command, at)| at - sent(command)).collect())
    };
    assert_eq!(figures.median_write_ms, median_write(0, 6000));
    for period in figures.after_each_fault.iter().chain([&figures.before_faults]) {
        assert_eq!(period.median_write_ms, median_write(period.from, period.until));
    }

    let mut stale = Vec::new();
    let mut read_replies = Vec::new();
    let mut read_latencies = Vec::new();
    for (read, reply) in answered().filter(|(request, _)| request.read_mode.is_some()) {
        assert!(
            confirmed[&format!("{}={}", read.command, &read.command.as_str()[1..])] < read.made_at.time - 5
        );
        stale.extend((reply.result.value == Datum::Nothing).then_some(read.made_at.time));
        read_replies.push(reply.received_at.time + 5);
        read_latencies.push(reply.received_at.time - read.made_at.time + 10);
    }
    assert_eq!(figures.stale_reads, stale.len());
    assert_eq!(
        figures.before_faults.stale_reads,
        stale.iter().filter(|time| **time < figures.before_faults.until).count()
    );
    assert!(stale.is_empty() || clients.violation.is_some(), "the linearizability check disagrees");

    if record.requests[0].command.as_str().starts_with('x') {
        assert_eq!(figures.unanswered, 116 - confirmed.len());
        check_gaps(record, 200, confirmed.values().copied());
    } else if let Some(first) = record.requests.iter().find(|request| request.kind == Kind::Read) {
        let reads = 120 - first.first_arrival_ms() as usize / 50;
        assert_eq!(figures.unanswered, reads - read_replies.len());
        check_gaps(record, first.first_arrival_ms(), read_replies.into_iter());
    }
    // An attempt at a dead node leaves no trace in the run.
    if !original.script().contains("crash") {
        assert_eq!(figures.median_read_ms, median(read_latencies));
    }

    let kept = writes_after_repair(replay);
    assert_eq!(figures.lost_writes, confirmed.keys().filter(|command| !kept.contains(*command)).count());
}

/// Looks up the silence around each millisecond.
fn check_gaps(record: &FinishedRun, start: u64, replies: impl Iterator<Item = u64>) {
    let times: BTreeSet<u64> = replies.chain([start]).collect();
    let longest = |from: u64, until: u64| {
        let mut longest = 0;
        for now in from..until {
            let last = *times.range(..=now.max(start)).next_back().unwrap();
            match times.range(last + 1..).next() {
                next if next.is_none_or(|next| *next > until) && last + 100 > until => {}
                Some(next) => longest = longest.max(next - last),
                None if record.figures.unanswered > 0 && last <= 6000 => return None,
                None => {}
            }
        }
        Some(longest)
    };

    assert_eq!(record.figures.longest_gap_ms, longest(0, 6500));
    for period in &record.figures.after_each_fault {
        let until = if period.until == 6000 { 6500 } else { period.until };
        assert_eq!(period.longest_gap_ms, longest(period.from, until), "{period:?}");
    }
}

fn writes_after_repair(mut session: Session) -> BTreeSet<String> {
    run(&mut session, "at 6250ms");
    run(&mut session, "heal");
    for node in session.facts().nodes {
        run(&mut session, &format!("slow {}", node.id));
        if !node.up {
            run(&mut session, &format!("restart {}", node.id));
        }
    }
    run(&mut session, "run 2s");

    let mut kept = BTreeSet::new();
    for node in session.facts().nodes {
        let field = node.profile.fields.iter().find(|field| ["log", "writes"].contains(&field.name)).unwrap();
        let entries = node.read(field.whole()).log().unwrap().entries();
        kept.extend(entries.into_iter().filter_map(|(_, entry)| Some(entry.command?.to_string())));
    }
    kept
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_figures_agree_with_a_replay_of_the_saved_run() {
    in_parallel(sample(questions(), 4), |question| {
        for (record, session) in question.experiment().start().map(Run::finish) {
            check_figures(&record, &session);
        }
    });
}

fn edit(experiment: &mut Experiment, random: &mut Rng) {
    if random.below(3) == 0 {
        let design = &mut experiment.designs[random.below(2)];
        let setting = random.one_of(&design.settings());
        design.set(setting, &random.one_of(&design.offered_values(setting))).unwrap();
        return;
    }

    use FaultAction::{Cut, Heal, Isolate, Kill, Restart, Slow};
    let nodes: Vec<NodeId> = NodeId::all(4).collect();
    let [one, two] = [1, 2].map(|count| Target::Nodes((0..count).map(|_| random.one_of(&nodes)).collect()));
    experiment.add_fault(Fault {
        at: 125 * random.below(48) as u64,
        action: random.one_of(&[Kill, Restart, Isolate, Cut, Slow { low: 80, high: 120 }, Heal]),
        target: random.one_of(&[Target::All, Target::Leader, Target::Site(Site::B), one, two]),
    });
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn under_random_edits_runs_end_with_true_figures_and_only_the_announced_failures() {
    in_parallel(0..by_tier(2, 40), |seed| {
        let mut random = Rng(seed + 1);
        let question = &questions()[seed as usize % questions().len()];
        let mut experiment = Experiment { seed, ..question.experiment() };
        for _ in 0..=random.below(14) {
            edit(&mut experiment, &mut random);
        }
        assert_eq!(question.read_link(&question.link(&experiment)).unwrap(), experiment);

        for (design, mut run) in experiment.designs.iter().zip(experiment.start()) {
            assert!(run.advance(200_000), "seed {seed} does not end");
            let (record, session) = run.finish();
            check_figures(&record, &session);
            assert!(design.can_lose_writes() || record.figures.lost_writes == 0, "seed {seed}");
            assert!(design.can_read_stale() || record.figures.stale_reads == 0, "seed {seed}");
            let explained =
                record.requests.iter().filter_map(|request| record.lost_write_question(request, design));
            assert_eq!(explained.count(), record.figures.lost_writes, "seed {seed}");
        }
    });
}

#[test]
fn killing_an_asynchronous_primary_loses_the_write_in_flight() {
    let records = with_faults("wait-or-not", &[fault(2000, FaultAction::Kill, "leader")]);
    assert_eq!(records.map(|record| record.figures.lost_writes), [1, 0]);
}

#[test]
fn a_fault_that_is_impossible_in_one_run_still_happens_in_the_other() {
    // Raft has not elected anyone yet.
    let kill = fault(0, FaultAction::Kill, "leader");
    let [primary_backup, raft] = with_faults("wait-or-not", &[kill]);

    assert!(primary_backup.skipped_faults.is_empty() && primary_backup.requests[0].tried_nodes.len() > 1);
    assert_eq!(raft.skipped_faults[0].0, kill);
    assert_eq!(Language::En.catalog().format(&raft.skipped_faults[0].1), "There is no leader.");
}

#[test]
fn a_healthy_write_costs_an_update_and_a_heartbeat_for_each_backup_with_their_replies() {
    let [primary_backup, _] = with_faults("wait-or-not", &[]);
    assert_eq!(primary_backup.figures.messages_per_write, Some(8));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn after_a_crash_the_gap_follows_the_election_whichever_nodes_are_dead() {
    for dead in ["n1.n2.n3", "n1.n6.n7"] {
        for record in
            edited(&format!("more-nodes/seed=2/a.nodes=7/a.timeouts=60..120/2000=kill-{dead}")).run_both()
        {
            let [(Outage::NoLeader, election)] = record.outages[..] else { panic!("{:?}", record.outages) };
            assert!(record.figures.longest_gap_ms.unwrap() < election.length() + 120, "{:?}", record.figures);
        }
    }
}

#[test]
fn redirects_do_not_trap_the_client_in_a_minority() {
    let [_, seven] = edited("more-nodes/2000=isolate-n1.n2").run_both();
    assert_eq!(seven.figures.unanswered, 0);
}

#[test]
fn a_lease_saves_the_round_trip_and_a_local_read_goes_to_a_follower() {
    let [lease, local] = edited("leader-reads/a.read=lease/b.read=local").run_both();
    assert_eq!((lease.figures.median_read_ms, lease.figures.stale_reads), (Some(10), 0));
    assert!(local.figures.stale_reads > 30);
}

#[test]
fn a_lost_write_has_its_own_causes_in_order_of_time() {
    let cases = [
        (
            "wait-or-not/2000=kill-n1",
            "x=37",
            [
                "n1 confirms x=37 without waiting",
                "n1 is down",
                "n2 takes over",
                "once the cluster is repaired",
            ],
        ),
        (
            "why-elect/2000=isolate-n3/4000=heal-all",
            "x=57",
            ["separates n1 from n3", "n3 takes over", "a majority but not n3", "takes n3's state"],
        ),
    ];
    for (link, command, causes) in cases {
        let experiment = edited(link);
        let [record, _] = experiment.run_both();
        let write = record.requests.iter().find(|write| write.command.as_str() == command).unwrap();
        let answer = record.lost_write_question(write, &experiment.designs[0]).unwrap().answer_parts;

        assert_eq!(answer.len(), causes.len(), "{answer:?}");
        for (part, cause) in answer.iter().zip(causes) {
            let AnswerPart::Sentence(text) = part else { panic!("{part:?}") };
            assert!(Language::En.catalog().format(text).contains(cause), "{text:?}");
        }
    }
}

#[test]
fn a_link_that_is_cut_off_or_damaged_is_refused() {
    let question = question("data-centers").unwrap();
    let link = "data-centers/seed=12/a.sites=2-2-1/500=slow-n1.n2-60-80/3000=kill-B/4000=heal-all/end";
    assert_eq!(question.link(&question.read_link(link).unwrap()), link);

    let error = |link: &str| Language::En.catalog().format(&question.read_link(link).unwrap_err().message);
    for length in question.id.len() + 1..link.len() {
        assert!(error(&link[..length]).contains("cut off"));
    }
    for part in [
        "seed=x",
        "c.prevote=on",
        "a.batch=1",
        "a.nodes=3",
        "a.sites=9-9",
        "6000=kill-A",
        "0=kill-n0",
        "0=slow-all-80-60",
        "0=kill-",
    ] {
        assert!(error(&format!("data-centers/{part}/end")).contains(part));
    }
}
