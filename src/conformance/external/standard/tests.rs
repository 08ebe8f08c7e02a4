//! The fast reader agrees with the general one, on standard responses and on every small change to them.

use super::super::{RAFT_SERVER, Response, StepInput};
use crate::model::{Entry, NodeId, NodeSet};
use crate::protocol::Message;
use crate::protocol::external::extra_fields;
use crate::protocol::raft::Raft;
use serde_json::{Value, json};

fn standard_response() -> Value {
    let entry =
        |term: u64, index: u64, command: &str| json!({"term": term, "index": index, "command": command});
    let log = json!([entry(1, 1, "x=1"), entry(2, 2, "x=3")]);
    json!({
        "state": {
            "role": "leader", "current_term": 2, "voted_for": "n1", "log": log, "commit_index": 1,
            "votes_granted": ["n1", "n2"], "next_index": {"n1": 3, "n2": 3, "n3": 2}, "match_index": {"n2": 2},
        },
        "sent": [
            {"type": "request_vote", "to": "n3", "term": 2, "last_log_index": 2, "last_log_term": 2},
            {"type": "request_vote_response", "to": "n2", "term": 2, "vote_granted": true},
            {"type": "append_entries", "to": "n3", "term": 2, "prev_log_index": 1, "prev_log_term": 1,
             "entries": [entry(2, 2, "x=3")], "leader_commit": 1},
            {"type": "append_entries_response", "to": "n2", "term": 2, "success": true, "match_index": 2},
            {"type": "append_entries_response", "to": "n3", "term": 2, "success": false},
        ],
        "disk": {"current_term": 1, "voted_for": "n2", "log": log},
        "handles_restart": true,
    })
}

/// Copies of a value in which one part is replaced, removed or added.
fn changed(value: &Value) -> Vec<Value> {
    let others =
        json!([null, 0, 1, 3, 2.0, -1, 2_000_000, "", "2", "n3", "n7", "follower", true, false, [], {}]);
    let others = others.as_array().unwrap();
    let mut copies = others.clone();

    if let Value::Object(fields) = value {
        for (name, field) in fields {
            let mut without_field = fields.clone();
            without_field.shift_remove(name);
            copies.push(without_field.into());
            copies.extend(changed(field).into_iter().map(|new| with_part(value, name, new)));
        }
        for name in ["match_index", "success", "entries", "hint"] {
            copies.extend(others.iter().map(|new| with_part(value, name, new.clone())));
        }
    }

    if let Value::Array(items) = value {
        for (index, item) in items.iter().enumerate() {
            let mut without_item = items.clone();
            without_item.remove(index);
            copies.push(without_item.into());
            copies.extend(changed(item).into_iter().map(|new| with_part(value, index, new)));
        }
    }
    copies
}

/// A copy of an object or array with a new field or item.
fn with_part(value: &Value, index: impl serde_json::value::Index, new: Value) -> Value {
    let mut copy = value.clone();
    copy[index] = new;
    copy
}

#[test]
fn both_readers_agree() {
    let mut before = Raft::default();
    for command in ["x=1", "x=2"] {
        before.disk.log.push(Entry { term: 1, command: Some(command.into()), request_number: 0 });
    }
    before.disk.voted_for = NodeId::new(3);
    let request = json!({"me": "n1", "nodes": ["n1", "n2", "n3"], "state": RAFT_SERVER.state_of(&before)});
    let read =
        |response: &Value| super::read(&response.to_string(), &before, StepInput::Other, NodeSet::full(3));
    assert!(read(&standard_response()).is_some());

    let mut compared = 0;
    for response in changed(&standard_response()) {
        let Some(fast) = read(&response) else { continue };
        let general = RAFT_SERVER.parse_standardized(&request, &response.to_string()).unwrap().unwrap();
        let slow = Response::read(&request, &general).unwrap();
        let disk = |read: &Response| {
            read.persisted_state.as_ref().map(|disk| (disk.term, disk.vote, disk.log.clone()))
        };
        assert_eq!(
            (&fast.state, &fast.sent, disk(&fast), fast.handles_restart),
            (&slow.state, &slow.sent, disk(&slow), slow.handles_restart),
            "{response}"
        );
        for (json, (_, message)) in general["sent"].as_array().unwrap().iter().zip(&slow.sent) {
            let is_standard = |name: &str| message.fields().iter().any(|(known, _)| *known == name);
            assert!(extra_fields(json, is_standard).is_empty(), "{response}");
        }
        compared += 1;
    }
    assert!(compared > 100, "{compared}");
}
