def is_majority(count: int, nodes: list[str]) -> bool:
    return 2 * count > len(nodes)


def nack(state: State, message: Message) -> list[Message]:
    return [{"type": "nack", "to": message["from"], "ballot": message["ballot"], "promised": state["promised"]}]


def start_ballot(me: str, nodes: list[str], state: State, wish: str) -> list[Message]:
    """Phase 1a: ask every acceptor to promise a ballot that is higher than all known ones."""
    state["highest_round"] += 1
    ballot: Ballot = {"round": state["highest_round"], "proposer": me}
    state["proposer"] = {"phase": "prepare", "ballot": ballot, "value": wish, "wish": wish}
    state.update({"promises": [], "reported_ballot": None, "reported_value": None, "acceptances": []})
    return [{"type": "prepare", "to": node, "ballot": ballot} for node in nodes]


def on_client_request(me: str, nodes: list[str], state: State, value: str) -> list[Message]:
    """Propose the client's value, unless this node is already proposing or knows the chosen value."""
    if state["proposer"] or state["decided"] is not None:
        return []
    return start_ballot(me, nodes, state, value)


def on_retry_timeout(me: str, nodes: list[str], state: State) -> list[Message]:
    """No value was chosen in time, so try again with a higher ballot."""
    return start_ballot(me, nodes, state, state["proposer"]["wish"]) if state["proposer"] else []


def on_prepare(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Phase 1b: promise to reject lower ballots, and report the last accepted proposal."""
    if number(message["ballot"]) < number(state["promised"]):
        return nack(state, message)
    state["promised"] = message["ballot"]
    return [{"type": "promise", "to": message["from"], "ballot": message["ballot"],
             "accepted_ballot": state["accepted_ballot"], "accepted_value": state["accepted_value"]}]


def on_promise(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Phase 2a: with a majority of promises, propose the value of the highest reported ballot, or else the client's."""
    own = state["proposer"]
    if not own or own["phase"] != "prepare" or message["ballot"] != own["ballot"]:
        return []
    if message["from"] not in state["promises"]:
        state["promises"].append(message["from"])
    if number(message["accepted_ballot"]) > number(state["reported_ballot"]):
        state["reported_ballot"] = message["accepted_ballot"]
        state["reported_value"] = message["accepted_value"]
    if not is_majority(len(state["promises"]), nodes):
        return []
    own["phase"] = "propose"
    own["value"] = own["wish"] if state["reported_value"] is None else state["reported_value"]
    return [{"type": "accept", "to": node, "ballot": own["ballot"], "value": own["value"]} for node in nodes]


def on_accept(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Phase 2b: accept the proposal, unless a higher ballot was promised."""
    if number(message["ballot"]) < number(state["promised"]):
        return nack(state, message)
    state.update({"promised": message["ballot"], "accepted_ballot": message["ballot"], "accepted_value": message["value"]})
    return [{"type": "accepted", "to": message["from"], "ballot": message["ballot"], "value": message["value"]}]


def on_accepted(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """A value is chosen once a majority has accepted it in the same ballot. Tell the other nodes."""
    own = state["proposer"]
    if not own or state["decided"] is not None or message["ballot"] != own["ballot"]:
        return []
    if message["from"] not in state["acceptances"]:
        state["acceptances"].append(message["from"])
    if not is_majority(len(state["acceptances"]), nodes):
        return []
    on_decide(me, nodes, state, message)
    return [{"type": "decide", "to": node, "ballot": own["ballot"], "value": message["value"]} for node in nodes if node != me]


def on_decide(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Learn the chosen value, and stop proposing."""
    if state["decided"] is None:
        state["decided"] = message["value"]
    state["acceptances"] = []
    if state["proposer"]:
        state["proposer"]["phase"] = "done"
    return []


def on_nack(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Remember the higher ballot, so that the next attempt exceeds it."""
    state["highest_round"] = max(state["highest_round"], message["promised"]["round"])
    return []
