"""Your two-phase commit server. synod simulates the network, timers, crashes and clients. This file needs Python 3.9 or later.

Start with on_prepare, and test it with: synod try "python3 two_phase_commit.py"
Each handler receives the node's whole state, updates it, and returns a list of messages to send. For example:
  {"type": "no", "to": message["from"], "transaction": message["transaction"]}

Every message has "type", "from" and "transaction" (a number). The other fields depend on its type:
  prepare  text: the change to vote on, such as "balance-=30"
  yes, no  a participant's vote; a repeated prepare gets the same vote
  commit   all participants voted yes, so apply the change
  abort    discard the change
  done     acknowledges a commit (optional)
  inquire  a participant that voted yes asks for the outcome

synod shows your debug output when a test fails: print("here")
"""
from __future__ import annotations

import json
import sys
from typing import Any, TypedDict

Message = dict[str, Any]


class Prepared(TypedDict):
    transaction: int
    change: int


class Open(TypedDict):
    participants: list[str]
    yes: list[str]  # the participants that voted yes


class State(TypedDict):
    # A participant has the first three fields, and the coordinator the last two.
    balance: int  # must never be negative
    prepared: Prepared | None  # the transaction in doubt, which locks the account
    transactions: dict[str, str]  # the status of each transaction: "open", "yes", "no", "commit" or "abort"
    open: dict[str, Open]  # the transactions that the coordinator has not decided


def change(text: str) -> int:
    """Parse a change: "balance-=30" is -30."""
    return int(text.split("=")[1]) * (-1 if "-=" in text else 1)


def persistent(me: str, state: State) -> dict[str, Any]:
    """Return the state that survives a crash. It is saved before any message is sent."""
    if me == "n1":
        # With presumed abort, the coordinator needs to remember only its commits.
        return {"transactions": {number: status for number, status in state["transactions"].items() if status == "commit"}}
    return {"balance": state["balance"], "prepared": state["prepared"], "transactions": state["transactions"]}


def on_restart(me: str, nodes: list[str], state: State) -> list[Message]:
    """The node restarts after a crash. Its state is that of a new node, except for the fields that persistent returned."""
    return []


# The handlers begin here.


def on_prepare(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """The coordinator asks for a vote on a change. Reply with yes or no."""
    return []


def on_commit(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """The transaction has committed. Apply the change."""
    return []


def on_abort(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """The transaction was aborted. Discard the change."""
    return []


def on_inquire_timeout(me: str, nodes: list[str], state: State) -> list[Message]:
    """This participant voted yes but has not learned the outcome. The coordinator is n1."""
    return []


# Next, write the coordinator, which is n1. Participants ignore client requests.
# synod handles the steps for which you have no handler. These take the same arguments:
#   on_client_request    with {"number": 1, "command": "n2-=30 n3+=30"} instead of a message
#   on_yes, on_no, on_inquire
#   on_patience_timeout  without a message: some votes did not arrive in time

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
        about.append(asked)
    if name not in globals():
        print("null", file=responses, flush=True)  # leaves the step to synod
        continue
    answer = {"sent": globals()[name](*about), "state": asked["state"], "handles_restart": "on_restart" in globals()}
    if "persistent" in globals():
        answer["disk"] = globals()["persistent"](asked["me"], asked["state"])
    print(json.dumps(answer), file=responses, flush=True)
