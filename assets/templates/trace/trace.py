"""Writes a trace for `synod judge`, with one line for each step of a node.

    trace = Trace("run.jsonl", nodes=[0, 1, 2])    # once for the whole cluster

If each node has its own process, give it its own file, and judge the files together. Say whether the node is restarting within a
run, because the file is emptied otherwise:

    trace = Trace(f"node{me}.jsonl", nodes=[0, 1, 2], restarting=is_restart)

Call it after each step, before the node sends its messages and before anything else can change its state:

    trace("timeout", self.me, self.state())                          # it has started an election
    trace("client_request", self.me, self.state())                   # it has appended a command
    trace("deliver", self.me, self.state(), message, sent=[reply])   # it has handled a message
    trace("restart", self.me, self.state())                          # it has loaded its persistent state
    trace.step(self.me, self.state())                                # any other change, such as a new commit_index

A state is a dictionary with role, current_term, voted_for, log, commit_index, last_applied, next_index and match_index. A log entry
has term, index and command. A message has type (request_vote, request_vote_response, append_entries or append_entries_response),
from, to, term and the fields of Figure 2. `python trace.py` prints an example.
"""

from __future__ import annotations

import json
import sys
import threading
import time
from collections.abc import Iterable
from typing import Any, TextIO


class Trace:
    def __init__(self, file: str | TextIO, nodes: list[Any], restarting: bool = False) -> None:
        self.lock = threading.Lock()
        mode = "a" if restarting else "w"
        self.file = open(file, mode, encoding="utf-8") if isinstance(file, str) else file  # noqa: SIM115 (open until the end)
        self.write({"schema": "consensus-trace/1", "protocol": "raft", "nodes": nodes})

    def __call__(
        self, kind: str, node: Any, state: dict[str, Any], message: dict[str, Any] | None = None, sent: Iterable[dict[str, Any]] = ()
    ) -> None:
        self.write({
            "time": time.time() * 1000, "kind": kind, "node": node, "message": message, "sent": list(sent),
            "states": {str(node): state},
        })

    def step(self, node: Any, state: dict[str, Any], sent: Iterable[dict[str, Any]] = ()) -> None:
        """Records a step that no message, timer or client caused."""
        self("", node, state, sent=sent)

    def write(self, line: dict[str, Any]) -> None:
        with self.lock:
            self.file.write(json.dumps(line) + "\n")
            self.file.flush()


def example() -> None:
    trace = Trace(sys.stdout, nodes=[0, 1, 2])

    def state(role: str, vote: int, log: Iterable[dict[str, Any]] = ()) -> dict[str, Any]:
        return {"role": role, "current_term": 1, "voted_for": vote, "log": list(log), "commit_index": 0}

    request = {"type": "request_vote", "from": 0, "to": 1, "term": 1, "last_log_index": 0, "last_log_term": 0}
    reply = {"type": "request_vote_response", "from": 1, "to": 0, "term": 1, "vote_granted": True}
    trace("timeout", 0, state("candidate", 0), sent=[request])
    trace("deliver", 1, state("follower", 0), request, sent=[reply])
    trace("deliver", 0, state("leader", 0), reply)
    no_op = {"term": 1, "index": 1, "command": None}
    trace.step(0, state("leader", 0, [no_op]))
    trace("client_request", 0, state("leader", 0, [no_op, {"term": 1, "index": 2, "command": "x=1"}]))


if __name__ == "__main__":
    example()
