"""Prints every mutant of a Python file, one JSON object per line: its `name` and its `source`.

A mutant changes one comparison, condition, bound or loop, or leaves out one statement. The tests of the grader use
them to check that `synod try` has a case at each boundary of a rule. Usage: python3 tests/mutate.py FILE
"""
from __future__ import annotations

import ast
import copy
import json
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

ORDERINGS: list[type[ast.cmpop]] = [ast.Lt, ast.LtE, ast.Gt, ast.GtE, ast.Eq, ast.NotEq]
OPPOSITES: dict[type[ast.cmpop], type[ast.cmpop]] = {
    ast.In: ast.NotIn, ast.NotIn: ast.In, ast.Is: ast.IsNot, ast.IsNot: ast.Is, ast.Eq: ast.NotEq, ast.NotEq: ast.Eq,
}
# The first item only, all but the first, all but the last, and the opposite order.
PARTS_OF_LOOPS = ["[:1]", "[1:]", "[:-1]", "[::-1]"]


def expression(text: str) -> ast.expr:
    return ast.parse(text, mode="eval").body


def comparisons(node: ast.Compare) -> Iterator[ast.AST]:
    is_text = any(isinstance(side, ast.Constant) and isinstance(side.value, str) for side in node.comparators)
    for place, operator in enumerate(node.ops):
        is_ordered = type(operator) in ORDERINGS and not is_text
        for other in ORDERINGS if is_ordered else [OPPOSITES[type(operator)]]:
            if not isinstance(operator, other):
                yield ast.Compare(node.left, [*node.ops[:place], other(), *node.ops[place + 1:]], node.comparators)
    yield from (ast.Constant(True), ast.Constant(False))
    if isinstance(node.left, ast.Tuple) and isinstance(node.comparators[0], ast.Tuple):
        pairs = [ast.Compare(left, node.ops, [right]) for left, right in zip(node.left.elts, node.comparators[0].elts)]
        yield from (*pairs, ast.BoolOp(ast.And(), [*pairs]), ast.BoolOp(ast.Or(), [*pairs]))


def bounds(node: ast.AST) -> Iterator[ast.AST]:
    if isinstance(node, ast.Constant) and type(node.value) is int:
        yield from (ast.Constant(node.value - 1), ast.Constant(node.value + 1))
    elif isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in ("min", "max"):
        yield ast.Call(ast.Name("max" if node.func.id == "min" else "min"), node.args, [])
        yield from node.args
    elif isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "len":
        yield from (ast.BinOp(node, operator, ast.Constant(1)) for operator in (ast.Add(), ast.Sub()))
    elif isinstance(node, ast.BinOp) and isinstance(node.op, (ast.Add, ast.Sub)):
        yield from (node.left, node.right)
    elif isinstance(node, ast.Slice) and node.lower and not node.upper:
        lower = ast.unparse(node.lower)
        yield from (ast.Slice(expression(f"{lower} {sign} 1")) for sign in "+-")
        yield ast.Slice(node.lower, expression(f"{lower} + 1"))


def loops(node: ast.For | ast.comprehension) -> Iterator[ast.AST]:
    for part in PARTS_OF_LOOPS:
        changed = copy.copy(node)
        changed.iter = expression(f"list({ast.unparse(node.iter)}){part}")
        yield changed


def conditions_in_loops(node: ast.For) -> Iterator[ast.AST]:
    """Apply a condition in the body only to the first item, or only to the last."""
    for place, statement in enumerate(node.body):
        if isinstance(statement, ast.If):
            for end in (0, -1):
                at_end = expression(f"{ast.unparse(node.target)} == list({ast.unparse(node.iter)})[{end}]")
                narrowed = ast.If(ast.BoolOp(ast.And(), [at_end, statement.test]), statement.body, statement.orelse)
                changed = copy.copy(node)
                changed.body = [*node.body[:place], narrowed, *node.body[place + 1:]]
                yield changed


def replacements(node: ast.AST) -> Iterator[ast.AST]:
    yield from bounds(node)
    if isinstance(node, ast.Compare):
        yield from comparisons(node)
    elif isinstance(node, ast.BoolOp):
        yield ast.BoolOp(ast.Or() if isinstance(node.op, ast.And) else ast.And(), node.values)
        for place in range(len(node.values)):
            if not isinstance(node.values[place], ast.Compare):  # which becomes a constant anyway
                rest = node.values[:place] + node.values[place + 1:]
                yield ast.BoolOp(node.op, rest) if len(rest) > 1 else rest[0]
    elif isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
        yield node.operand
    elif isinstance(node, (ast.For, ast.comprehension)):
        yield from loops(node)
        yield from conditions_in_loops(node) if isinstance(node, ast.For) else ()
    elif changes_state(node):
        yield ast.Pass()


def changes_state(node: ast.AST) -> bool:
    is_call = isinstance(node, ast.Expr) and isinstance(node.value, ast.Call)
    sets_item = isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Subscript)
    return is_call or sets_item or isinstance(node, (ast.AugAssign, ast.Delete))


def changes(parent: ast.AST) -> Iterator[tuple[ast.AST, ast.AST]]:
    """Make each change below this node in turn. While it is in place, yield the old and the new node."""
    for field, value in ast.iter_fields(parent):
        children = value if isinstance(value, list) else [value]
        for place, child in enumerate(children):
            if not isinstance(child, ast.AST):
                continue
            for new in replacements(child):
                setattr(parent, field, [*value[:place], new, *value[place + 1:]] if isinstance(value, list) else new)
                yield child, new
            setattr(parent, field, value)
            yield from changes(child)


def main() -> None:
    tree = ast.parse(Path(sys.argv[1]).read_text(encoding="utf-8"))
    sources = {ast.unparse(tree)}
    names: Counter[str] = Counter()
    for function in tree.body:
        for old, new in changes(function):
            source = ast.unparse(ast.fix_missing_locations(tree))
            if source not in sources:
                sources.add(source)
                before, after = (ast.unparse(node).strip().splitlines()[0] for node in (old, new))
                name = f"{getattr(function, 'name', '')}: {before}  =>  {after}"
                names[name] += 1
                print(json.dumps({"name": name + (f"  #{names[name]}" if names[name] > 1 else ""), "source": source}))


if __name__ == "__main__":
    main()
