//! The `plant` command for Raft, which sets the disk and the memory of a server before a run starts.

use crate::model::{Entry, Log, NodeId, NodeSet};
use crate::protocol::PlantError;
use crate::protocol::plant::{EMPTY_SLOT, split_item};
use crate::protocol::raft::{Disk, Out, Raft, Role};
use crate::util::text::parse_number;

/// The fields that can be set. The first three are on disk.
const FIELDS: &[&str] = &["term", "vote", "log", "commit", "role", "next_index", "match_index"];

/// The highest term that a user may set, so that every later one can still be counted.
const MAX_TERM: u64 = 1_000_000_000;

/// Applies one field of `term=7 vote=n2 log=1:a,1:b,4:c` to a disk. The default term is that of the last entry.
pub(crate) fn plant(disk: &mut Disk, field: &str, value: &str) -> Result<(), PlantError> {
    match field {
        "term" => disk.current_term = parse_term(value).ok_or(PlantError::BadValue("term=7"))?,
        "vote" => disk.voted_for = Some(value.parse().map_err(|()| PlantError::BadValue("vote=n2"))?),
        "log" => disk.log = parse_log(value).ok_or(PlantError::BadValue("log=1:a,1:b,4:c"))?,
        _ => return Err(PlantError::UnknownField(FIELDS)),
    }

    let last_term = disk.log.last_term();
    if field == "log" && disk.current_term == 0 {
        disk.current_term = last_term;
    }
    if disk.current_term < last_term {
        return Err(PlantError::TermBelowLog(last_term));
    }
    Ok(())
}

/// Sets the memory of a server that starts in the middle of a run: its commit index, its role or a leader's progress.
pub(crate) fn plant_memory(
    raft: &mut Raft,
    field: &str,
    value: &str,
    out: &mut Out,
) -> Result<(), PlantError> {
    match field {
        "next_index" => plant_progress(raft, Progress::NextIndex, value),
        "match_index" => plant_progress(raft, Progress::MatchIndex, value),
        "commit" => plant_commit(raft, value, out),
        // Only `role` is left of the fields in memory.
        _ => plant_role(raft, value, out),
    }
}

/// Applies `commit=2`: the server commits and applies its log up to that index.
fn plant_commit(raft: &mut Raft, value: &str, out: &mut Out) -> Result<(), PlantError> {
    let commit = parse_number(value).ok_or(PlantError::BadValue("commit=2"))?;
    let entries = raft.last_index();
    if commit > entries {
        return Err(PlantError::OutsideLog { range: (0, entries), entries });
    }

    raft.buggy_commit_and_apply(commit, out);
    Ok(())
}

/// Applies `role=leader`, `role=candidate` or `role=follower` to a server that has just started as a follower.
fn plant_role(raft: &mut Raft, value: &str, out: &mut Out) -> Result<(), PlantError> {
    let role = match value {
        "follower" => return Ok(()),
        "candidate" => Role::Candidate,
        "leader" => Role::Leader,
        _ => return Err(PlantError::BadValue("role=leader")),
    };

    // A candidate or leader has started a term and voted for itself.
    raft.disk.current_term = raft.term().max(1);
    raft.disk.voted_for = raft.disk.voted_for.or(Some(raft.id));
    raft.role = role;
    raft.votes_granted.insert(raft.id);
    out.persist(&raft.disk);

    if role == Role::Leader {
        raft.init_leader_state(out);
    }
    Ok(())
}

/// One of the two indexes that a leader keeps for each peer.
#[derive(Clone, Copy)]
enum Progress {
    NextIndex,
    MatchIndex,
}

/// Applies `next_index` or `match_index` to a leader.
fn plant_progress(raft: &mut Raft, field: Progress, value: &str) -> Result<(), PlantError> {
    if raft.role != Role::Leader {
        return Err(PlantError::NotLeader);
    }

    let example = match field {
        Progress::NextIndex => "next_index=n2:3,n3:1",
        Progress::MatchIndex => "match_index=n2:2,n3:0",
    };
    let indexes = parse_progress(value, raft.peers().collect()).ok_or(PlantError::BadValue(example))?;

    // nextIndex may be just beyond the log, and matchIndex just before it.
    let entries = raft.last_index();
    let (progress, valid) = match field {
        Progress::NextIndex => (&mut raft.next_index, 1..=entries + 1),
        Progress::MatchIndex => (&mut raft.match_index, 0..=entries),
    };
    for (peer, index) in indexes {
        if !valid.contains(&index) {
            return Err(PlantError::OutsideLog { range: valid.into_inner(), entries });
        }
        progress.set(peer, index);
    }
    Ok(())
}

/// Parses `n2:3,n3:1`, or one number for all peers. Returns `None` unless the text names only peers, and at least one.
pub(crate) fn parse_progress(text: &str, peers: NodeSet) -> Option<Vec<(NodeId, u64)>> {
    if peers.is_empty() {
        return None;
    }
    if let Some(index) = parse_number(text) {
        return Some(peers.iter().map(|peer| (peer, index)).collect());
    }

    let mut indexes = Vec::new();
    for pair in text.split(',') {
        let (name, index) = pair.split_once(':')?;
        let peer: NodeId = name.parse().ok()?;
        if !peers.contains(peer) {
            return None;
        }
        indexes.push((peer, parse_number(index)?));
    }
    Some(indexes)
}

fn parse_term(text: &str) -> Option<u64> {
    parse_number(text).filter(|term| *term <= MAX_TERM)
}

/// Parses `1:a,1:b,4:c`. Terms start at 1 and never fall. A dash is an empty log.
pub(crate) fn parse_log(text: &str) -> Option<Log> {
    let mut log = Log::default();
    if text.is_empty() || text == EMPTY_SLOT {
        return Some(log);
    }

    for entry in text.split(',') {
        let (term, command) = split_item(entry)?;
        let term = parse_term(term)?;
        if term < log.last_term().max(1) {
            return None;
        }
        log.push(Entry { term, command: Some((*command).into()), request_number: 0 });
    }
    Some(log)
}
