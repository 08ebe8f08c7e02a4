"""Your Paxos server. synod simulates the network, timers, crashes and clients. This file needs Python 3.9 or later.

Start with on_prepare, and test it with: synod try "python3 paxos.py"
Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
  {"type": "promise", "to": message["from"], "ballot": message["ballot"], "accepted_ballot": None, "accepted_value": None}

Every message has "type", "from" and "ballot". The other fields depend on its type:
  prepare   no other fields; asks for a promise to reject lower ballots
  promise   accepted_ballot, accepted_value: the last accepted proposal, or None
  accept    value: the proposed value (synod calls this message Propose)
  accepted  value
  nack      promised: an optional reply to a ballot that is too low

synod shows your debug output when a test fails: print("here")
"""
from __future__ import annotations

import json
import sys
from typing import Any, TypedDict

Message = dict[str, Any]


class Ballot(TypedDict):
    round: int
    proposer: str


class Proposer(TypedDict):
    phase: str  # "prepare", "propose" or "done"
    ballot: Ballot
    value: str  # the value to propose, initially the client's
    wish: str  # the value that the client requested


class State(TypedDict):
    # The acceptor
    promised: Ballot | None  # the highest ballot promised or accepted
    accepted_ballot: Ballot | None
    accepted_value: str | None
    # The proposer and learner
    highest_round: int  # a new ballot needs a higher round; synod raises this to any round received or promised
    proposer: Proposer | None
    promises: list[str]  # the acceptors that promised the current ballot
    reported_ballot: Ballot | None  # the highest-numbered proposal in their promises
    reported_value: str | None
    acceptances: list[str]  # the acceptors that accepted the current ballot
    decided: str | None  # the chosen value, once it is known


def number(ballot: Ballot | None) -> tuple[int, str]:
    """Return a sort key for a ballot. None is lower than every ballot."""
    return (ballot["round"], ballot["proposer"]) if ballot else (0, "")


def persistent(state: State) -> dict[str, Any]:
    """Return the state that survives a crash. It is saved before any message is sent."""
    return {"promised": state["promised"], "accepted_ballot": state["accepted_ballot"],
            "accepted_value": state["accepted_value"], "highest_round": state["highest_round"]}


def on_restart(me: str, nodes: list[str], state: State) -> list[Message]:
    """The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned."""
    return []


# The handlers begin here.


def on_prepare(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """A proposer asks for a promise. Reply with promise, unless a higher ballot was promised."""
    return []


def on_accept(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """A proposer proposes a value. Reply with accepted, unless a higher ballot was promised."""
    return []


# Next, write the proposer. synod handles the steps for which you have no handler. These take the same arguments:
#   on_client_request   with the client's value instead of a message
#   on_retry_timeout    without a message: no value was chosen in time
#   on_promise, on_accepted, on_decide (a proposer sends the chosen value to the other nodes)
# Every node is also an acceptor, so send prepare and accept to yourself too.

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
    if name not in globals():
        print("null", file=responses, flush=True)  # leaves the step to synod
        continue
    answer = {"sent": globals()[name](*about), "state": asked["state"], "handles_restart": "on_restart" in globals()}
    if "persistent" in globals():
        answer["disk"] = globals()["persistent"](asked["state"])
    print(json.dumps(answer), file=responses, flush=True)
