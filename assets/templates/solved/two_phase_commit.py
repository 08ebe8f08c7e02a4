def send(kind: str, to: str, transaction: int) -> Message:
    return {"type": kind, "to": to, "transaction": transaction}


def finish(state: State, transaction: int, outcome: str) -> None:
    """A participant applies or discards its prepared change, and releases the lock."""
    prepared = state["prepared"]
    if prepared and prepared["transaction"] == transaction:
        if outcome == "commit":
            state["balance"] += prepared["change"]
        state["prepared"] = None
        state["transactions"][str(transaction)] = outcome


def decide(state: State, transaction: int, outcome: str, skip: str | None = None) -> list[Message]:
    """The coordinator records the outcome, and then tells the participants."""
    participants = state["open"].pop(str(transaction))["participants"]
    state["transactions"][str(transaction)] = outcome
    return [send(outcome, node, transaction) for node in participants if node != skip]


def on_client_request(me: str, nodes: list[str], state: State, request: Message) -> list[Message]:
    """The coordinator asks each participant to vote on its part, such as "n2-=30"."""
    transaction, parts = request["number"], request["command"].split()
    if me != "n1" or str(transaction) in state["transactions"]:
        return []
    state["transactions"][str(transaction)] = "open"
    state["open"][str(transaction)] = {"participants": [part[:2] for part in parts], "yes": []}
    return [{**send("prepare", part[:2], transaction), "text": "balance" + part[2:]} for part in parts]


def on_prepare(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Vote yes and lock the account if the change can be applied. A repeated prepare gets the same vote."""
    transaction, amount = message["transaction"], change(message["text"])
    if str(transaction) not in state["transactions"]:
        can_apply = not state["prepared"] and state["balance"] + amount >= 0
        state["transactions"][str(transaction)] = "yes" if can_apply else "no"
        if can_apply:
            state["prepared"] = {"transaction": transaction, "change": amount}
    return [send("no" if state["transactions"][str(transaction)] == "no" else "yes", message["from"], transaction)]


def on_yes(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Commit once every participant has voted yes. A late vote is answered with the outcome."""
    votes = state["open"].get(str(message["transaction"]))
    if not votes:
        return on_inquire(me, nodes, state, message)
    if message["from"] not in votes["yes"]:
        votes["yes"].append(message["from"])
    if len(votes["yes"]) < len(votes["participants"]):
        return []
    return decide(state, message["transaction"], "commit")


def on_no(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """A single no aborts the transaction."""
    if str(message["transaction"]) not in state["open"]:
        return []
    return decide(state, message["transaction"], "abort", skip=message["from"])


def on_patience_timeout(me: str, nodes: list[str], state: State) -> list[Message]:
    """Votes are missing. The coordinator may abort, because it has not told anyone to commit."""
    return [sent for transaction in list(state["open"]) for sent in decide(state, int(transaction), "abort")]


def on_commit(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Apply the change, and acknowledge it."""
    transaction = message["transaction"]
    finish(state, transaction, "commit")
    return [send("done", message["from"], transaction)] if state["transactions"].get(str(transaction)) == "commit" else []


def on_abort(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Discard the change."""
    finish(state, message["transaction"], "abort")
    return []


def on_inquire_timeout(me: str, nodes: list[str], state: State) -> list[Message]:
    """A participant that voted yes must not decide alone, so it asks the coordinator."""
    return [send("inquire", "n1", state["prepared"]["transaction"])] if state["prepared"] else []


def on_inquire(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """Report the outcome, if there is one. A transaction without a record counts as aborted."""
    status = state["transactions"].get(str(message["transaction"]), "abort")
    return [] if status == "open" else [send(status, message["from"], message["transaction"])]


def on_done(me: str, nodes: list[str], state: State, message: Message) -> list[Message]:
    """The coordinator keeps every commit, so it needs no acknowledgment."""
    return []
