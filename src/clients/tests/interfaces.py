"""Checks that the Python and Node clients still have the public interface of every recorded release.

An interface is a set of lines, each of which states one fact that a program can rely on. Every recorded line must
still be true. New lines are allowed, unless they require something more of an existing caller.
"""

from __future__ import annotations

import argparse
import ast
import inspect
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import flomd

CLIENTS = Path(__file__).resolve().parents[1]
RECORDS = CLIENTS.parent / "test/resources/api"
REQUIRES = " requires "

# Programs receive these objects from the library and never create them.
CREATED_BY_LIBRARY = {"HeldLock", "Holder", "Lock"}
SPECIAL_METHODS = {"__aenter__", "__aexit__", "__call__", "__enter__", "__exit__"}


def python_interface() -> Iterator[str]:
    for name in flomd.__all__:
        value = getattr(flomd, name)
        yield name
        if inspect.isclass(value):
            yield from python_class(name, value)
        elif callable(value):
            yield from python_function(name, value)


def python_class(name: str, kind: type) -> Iterator[str]:
    yield from (f"{name} extends {base.__name__}" for base in kind.__mro__[1:-1] if is_public(base.__name__))
    yield from (f"{name}{REQUIRES}{key}" for key in getattr(kind, "__required_keys__", ()))
    if hasattr(kind, "_fields"):
        yield f"{name} unpacks to {', '.join(kind._fields)}"
    for base in kind.__mro__:
        if base.__module__.startswith("flomd"):
            yield from (f"{name}.{field}" for field in python_fields(base) if is_public(field))
    special = SPECIAL_METHODS if name in CREATED_BY_LIBRARY else SPECIAL_METHODS | {"__init__"}
    for member, value in inspect.getmembers(kind):
        if is_public(member) or member in special:
            if isinstance(value, property) and value.fget:
                yield f"{name}.{member}"
                yield f"{name}.{member}: {inspect.signature(value.fget).return_annotation}"
            elif inspect.isfunction(value) or inspect.ismethod(value):
                yield from python_function(f"{name}.{member}", value)


def python_fields(kind: type) -> Iterator[str]:
    """Yield the fields of a class. They are read from its source, because most exist only in instances."""
    definition = ast.parse(inspect.getsource(kind)).body[0]
    declared = list(ast.iter_child_nodes(definition))
    for node in ast.walk(definition):
        if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store) and ast.unparse(node.value) == "self":
            yield node.attr
        elif isinstance(node, ast.AnnAssign) and (node in declared or ast.unparse(node.target).startswith("self.")):
            field = ast.unparse(node.target).removeprefix("self.")
            yield field
            yield f"{field}: {ast.unparse(node.annotation)}"


def python_function(name: str, function: Callable[..., object]) -> Iterator[str]:
    signature = inspect.signature(function)
    yield name
    verb = "resolves to" if inspect.iscoroutinefunction(function) else "returns"
    yield f"{name} {verb} {signature.return_annotation}"
    parameters = [parameter for parameter in signature.parameters.values() if parameter.name != "self"]
    for position, parameter in enumerate(parameters, 1):
        subject = f"{name}({parameter.name})"
        is_positional = parameter.kind < parameter.KEYWORD_ONLY
        yield f"{subject} is {parameter.kind.description}" + (f" at {position}" if is_positional else "")
        yield from (f"{subject} accepts {accepted}" for accepted in split(str(parameter.annotation), "|"))
        if parameter.default is not parameter.empty:
            yield f"{subject} defaults to {parameter.default!r}"
        elif parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
            yield f"{name}{REQUIRES}{parameter.name}"


def is_public(name: str) -> bool:
    return not name.startswith("_")


def node_interface() -> Iterator[str]:
    yield from subprocess.check_output(["node", CLIENTS / "tests/programs/exports.mjs"], text=True).splitlines()
    typings = re.sub(r"/\*.*?\*/|//[^\n]*", "", (CLIENTS / "node/src/api.d.ts").read_text(), flags=re.DOTALL)
    for declaration in re.split(r"^export ", typings, flags=re.MULTILINE)[1:]:
        yield from node_declaration(" ".join(declaration.split()))


def node_declaration(text: str) -> Iterator[str]:
    if alias := re.fullmatch(r"type (\w+) = (.*);", text):
        yield from (f"{alias[1]} includes {included}" for included in split(alias[2], "|"))
    elif block := re.fullmatch(r"((class|interface) (\w+)[^{]*) \{(.*)\}", text):
        head, kind, name, body = block.groups()
        yield from (name, head)
        for member in split(body, ";"):
            yield f"{name} has {member}"
            required = re.match(r"(?:readonly )?(\w+)[:(<]", member)
            if required and kind == "interface" and name not in CREATED_BY_LIBRARY:
                yield f"{name}{REQUIRES}{required[1]}"
    else:
        yield text


def split(text: str, separator: str) -> list[str]:
    """Split the text at each separator that is outside of all brackets."""
    parts = [""]
    depth = 0
    for character in text:
        depth += (character in "([{") - (character in ")]}")
        if character == separator and depth == 0:
            parts.append("")
        else:
            parts[-1] += character
    return [part.strip() for part in parts if part.strip()]


def breaking_changes(released: set[str], today: set[str]) -> list[str]:
    removed = [line for line in released - today if REQUIRES not in line]
    required = [line for line in today - released if REQUIRES in line and line.partition(REQUIRES)[0] in released]
    return sorted(removed + [f"+ {line}" for line in required])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--record", metavar="COMMIT", help="first record today's interfaces as those of this release")
    commit = parser.parse_args().record
    intended = (RECORDS / "changed.txt").read_text().splitlines()
    failures = []
    for file, today in {"python.txt": set(python_interface()), "node.txt": set(node_interface())}.items():
        if commit and not (RECORDS / commit / file).exists():
            (RECORDS / commit / file).write_text("".join(f"{line}\n" for line in sorted(today)))
        records = sorted(RECORDS.glob(f"*/{file}"))
        if not records:
            sys.exit(f"No release in {RECORDS} has the file {file}.")
        for record in records:
            changes = breaking_changes(set(record.read_text().splitlines()), today)
            failures += [
                line for change in changes if (line := f"{record.parent.name} {file} {change}") not in intended
            ]
    if failures:
        print("These parts of a released interface are missing, or (+) newly required:", *failures, sep="\n")
        return 1
    print("The Python and Node clients have the interfaces of all recorded releases.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
