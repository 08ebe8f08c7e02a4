"""A whole Raft server, and, by name, common mistakes and right variants."""
import json
import sys

BUG = sys.argv[1] if len(sys.argv) > 1 else ""


def last(state):
    return (state["log"][-1]["term"] if state["log"] else 0, len(state["log"]))


def term_at(state, index):
    return state["log"][index - 1]["term"] if index else 0


def follow(state):
    state.update(role="follower", votes_granted=[], next_index={})
    if BUG != "keeps-match":
        state["match_index"] = {}


def observe(state, term):
    if term > state["current_term"]:
        state["current_term"] = term
        if BUG != "keeps-vote":
            state["voted_for"] = None
        if BUG != "leads-on":
            follow(state)


def append(state, peer, entries=True):
    prev = state["next_index"][peer] - 1
    term = term_at(state, prev)
    if BUG == "right-pipeline":
        state["next_index"][peer] = len(state["log"]) + 1
    if BUG == "wrong-prev-term":
        term = state["current_term"]
    return {"type": "append_entries", "to": peer, "term": state["current_term"], "prev_log_index": prev,
            "prev_log_term": term, "entries": state["log"][prev:] if entries else [], "leader_commit": state["commit_index"]}


def to_all(me, nodes, state):
    return [append(state, peer) for peer in nodes if peer != me]


def on_request_vote(me, nodes, state, message):
    observe(state, message["term"])
    free = state["voted_for"] in (None, message["from"])
    if BUG == "votes-once":
        free = state["voted_for"] is None
    if BUG == "votes-twice":
        free = state["role"] == "follower"
    newer = last(state) > (message["last_log_term"], message["last_log_index"])
    if BUG == "any-log":
        newer = False
    if BUG == "longer-log":
        newer = last(state)[1] > message["last_log_index"]
    if BUG == "both-newer":
        newer = not (message["last_log_term"] >= last(state)[0] and message["last_log_index"] >= last(state)[1])
    yes = free and not newer and message["term"] == state["current_term"]
    if BUG == "old-candidate":
        yes = free and not newer
    if yes:
        state["voted_for"] = message["from"]
    return [{"type": "request_vote_response", "to": message["from"], "term": state["current_term"], "vote_granted": yes}]


def on_append_entries(me, nodes, state, message):
    observe(state, message["term"])
    prev, entries = message["prev_log_index"], message["entries"]
    checked, success = prev + len(entries), False
    if message["term"] == state["current_term"] or BUG == "old-leader":
        if state["role"] == "candidate" and BUG != "asks-on":
            follow(state)
        success = prev <= len(state["log"]) and term_at(state, prev) == message["prev_log_term"]
        if BUG == "higher-prev":
            success = prev <= len(state["log"]) and term_at(state, prev) >= message["prev_log_term"]
        if BUG == "no-check":
            success = prev <= len(state["log"])
        if BUG == "heartbeat-yes" and not entries:
            success = True
    if success:
        log = state["log"]
        if BUG == "cuts-log":
            del log[prev:]
        for entry in entries:
            own = term_at(state, entry["index"]) if len(log) >= entry["index"] else entry["term"]
            if own != entry["term"] and BUG != "keeps-conflict" and not (BUG == "higher-stays" and own > entry["term"]):
                del log[entry["index"] - 1:]
            if len(log) < entry["index"]:
                log.append(entry)
        end = len(log) if BUG == "commits-all" else checked
        commit = min(message["leader_commit"], end)
        falls = BUG == "commit-falls" or BUG == "literal-commit" and message["leader_commit"] > state["commit_index"]
        state["commit_index"] = commit if falls else max(state["commit_index"], commit)
    if BUG == "match-log-end":
        checked = len(state["log"])
    return [{"type": "append_entries_response", "to": message["from"], "term": state["current_term"], "success": success,
             "match_index": checked if success else 0}]


def on_election_timeout(me, nodes, state):
    if BUG != "votes-stay":
        follow(state)
    state.update(role="candidate", current_term=state["current_term"] + 1, voted_for=me)
    state["votes_granted"] = sorted({*state["votes_granted"], me})
    if BUG == "forgets-own-vote":
        state["voted_for"] = None
    term, index = last(state)
    return [{"type": "request_vote", "to": peer, "term": state["current_term"], "last_log_index": index, "last_log_term": term}
            for peer in nodes if peer != me]


def on_request_vote_response(me, nodes, state, message):
    observe(state, message["term"])
    fits = message["term"] == state["current_term"] or BUG == "late-vote"
    if state["role"] != "candidate" or not fits or not message["vote_granted"]:
        return []
    if BUG == "same-vote":
        state["votes_granted"].append(message["from"])
    else:
        state["votes_granted"] = sorted({*state["votes_granted"], message["from"]})
    if 2 * len(state["votes_granted"]) + (BUG == "half-the-votes") <= len(nodes):
        return []
    others = [peer for peer in nodes if peer != me]
    matched = {peer: state["match_index"].get(peer, 0) for peer in others}
    state.update(role="leader", next_index={peer: len(state["log"]) + 1 for peer in others}, match_index=matched)
    if BUG == "right-no-op":
        state["log"].append({"index": len(state["log"]) + 1, "term": state["current_term"], "command": "no-op"})
    return [] if BUG == "silent-winner" else to_all(me, nodes, state)


def on_heartbeat_timeout(me, nodes, state):
    return [] if BUG == "no-heartbeat" else to_all(me, nodes, state)


def on_client_request(me, nodes, state, command):
    if state["role"] != "leader" and BUG != "anybody-writes" or BUG == "ignores-clients":
        return []
    state["log"].append({"index": len(state["log"]) + 1, "term": state["current_term"], "command": command})
    return to_all(me, nodes, state) if state["role"] == "leader" else []


def on_append_entries_response(me, nodes, state, message):
    observe(state, message["term"])
    if state["role"] != "leader" or message["term"] != state["current_term"] and BUG != "late-answer":
        return []
    peer = message["from"]
    if not message["success"]:
        if BUG == "no-back-up":
            return []
        state["next_index"][peer] = max(1, state["next_index"][peer] - 1)
        if BUG == "right-pipeline":
            state["next_index"][peer] = state["match_index"][peer] + 1
        return [append(state, peer)]
    known = 0 if BUG == "match-falls" else state["match_index"][peer]
    state["match_index"][peer] = max(known, message["match_index"])
    state["next_index"][peer] = state["match_index"][peer] + 1
    for index in range(len(state["log"]), state["commit_index"], -1):
        count = 1 + sum(matched >= index for matched in state["match_index"].values())
        enough = 2 * count + (BUG == "half-the-copies") > len(nodes)
        if enough and (BUG == "old-term" or term_at(state, index) == state["current_term"]):
            state["commit_index"] = index
            break
    return []


for line in sys.stdin:
    asked = json.loads(line)
    about = (asked["me"], asked["nodes"], asked["state"])
    if asked["kind"] == "client_request":
        sent = on_client_request(*about, asked["command"])
    elif asked["kind"] == "timeout":
        sent = on_heartbeat_timeout(*about) if asked["timer"] == "heartbeat" else on_election_timeout(*about)
    else:
        sent = globals()["on_" + asked["message"]["type"]](*about, asked["message"])
    answer = {"state": asked["state"], "sent": sent}
    if BUG == "forgets-vote":
        answer["disk"] = {**asked["state"], "voted_for": None}
    if BUG == "forgets-log":
        answer["disk"] = {**asked["state"], "log": []}
    print(json.dumps(answer), flush=True)
