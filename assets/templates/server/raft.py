"""Your Raft server. synod simulates the network, timers, crashes and clients. This file needs Python 3.9 or later.

Start with on_request_vote, and test it with: synod try "python3 raft.py"
The handlers follow Figure 2 of the Raft paper. Each call receives the node's whole state, so keep nothing between calls.

Every message has "type" and "from". The other fields depend on its type:
  request_vote             term, last_log_index, last_log_term
  request_vote_response    term, vote_granted
  append_entries           term, prev_log_index, prev_log_term, entries, leader_commit
  append_entries_response  term, success, match_index (prev_log_index + number of entries; 0 if rejected)

Each handler updates the state and returns a list of messages, which have "to" instead of "from". For example:
  {"type": "request_vote_response", "to": message["from"], "term": state["current_term"], "vote_granted": False}

synod runs the timers and delivers any fields that you add to a message. It shows debug output when a test fails: print("here")
"""
from __future__ import annotations

import json
import sys
from typing import Any, TypedDict

Message = dict[str, Any]


class Entry(TypedDict):
    term: int
    index: int  # the first entry has index 1
    command: str


class State(TypedDict):
    # Persistent state
    current_term: int  # initially 0
    voted_for: str | None  # the vote in the current term
    log: list[Entry]
    # Volatile state: a new node is a follower with a commit index of 0.
    role: str  # "follower", "candidate" or "leader"
    commit_index: int
    votes_granted: list[str]  # on a candidate: the nodes that voted for it, including itself
    next_index: dict[str, int]  # on a leader: both maps have an item for every other node
    match_index: dict[str, int]


def persistent(state: State) -> dict[str, Any]:
    """Return the state that survives a crash. It is saved before any message is sent."""
    return {"current_term": state["current_term"], "voted_for": state["voted_for"], "log": state["log"]}


def on_restart(me: str, nodes: list[str], state: State) -> list[Message]:
    """The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned."""
    return []


# The handlers begin here.


def on_request_vote(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """A candidate asks for this node's vote. Reply with request_vote_response."""
    return []


def on_append_entries(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """A leader sends entries, or none as a heartbeat. Reply with append_entries_response."""
    return []


def on_election_timeout(me: str, nodes: list[str], state: State) -> list[Message]:
    """No leader was heard in time. Start an election."""
    return []


def on_request_vote_response(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """A node grants or refuses its vote. Become leader with a majority."""
    return []


def on_heartbeat_timeout(me: str, nodes: list[str], state: State) -> list[Message]:
    """This node is the leader. Send append_entries to every other node."""
    return []


def on_client_request(me: str, nodes: list[str], state: State, command: str) -> list[Message]:
    """A client sends a command. A leader appends it to its log and replicates it."""
    return []


def on_append_entries_response(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """A follower accepts or rejects entries. Update its indexes, and commit what you can."""
    return []


# The rest of this file connects your handlers to synod. You do not need to change it.
responses, sys.stdout = sys.stdout, sys.stderr  # keeps debug prints apart from responses
for line in sys.stdin:
    asked = json.loads(line)
    about = [asked["me"], asked["nodes"], asked["state"]]
    if asked["kind"] == "deliver":
        name = "on_" + asked["message"]["type"]
        about.append(asked["message"])
    elif asked["kind"] == "timeout":
        name = "on_" + asked["timer"] + "_timeout"
    elif asked["kind"] == "restart":
        name = "on_restart"
    else:
        name = "on_client_request"
        about.append(asked["command"])
    answer = {"sent": globals()[name](*about), "state": asked["state"], "handles_restart": "on_restart" in globals()}
    if "persistent" in globals():
        answer["disk"] = globals()["persistent"](asked["state"])
    print(json.dumps(answer), file=responses, flush=True)
