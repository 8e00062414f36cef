"""Describes the public API as statements that remain true after compatible changes. As a script, prints them.

It inspects the imported package, because the methods of the blocking classes are generated.
"""

import dis
import inspect
import re
import tomllib
from collections.abc import Callable, Iterator
from importlib import import_module
from pathlib import Path
from types import ModuleType, UnionType
from typing import Any, Literal, Protocol, TypeVar, Union, get_args, get_origin, get_type_hints, is_typeddict

PROJECT = Path(__file__).parent.parent

_PUBLIC_MEMBER = re.compile(r"[^_].*|__(init|call|await|a?enter|a?exit|a?iter|a?next|len|getitem|contains)__")


def describe(project: Path, package: ModuleType) -> set[str]:
    metadata = tomllib.loads((project / "pyproject.toml").read_text())["project"]
    return {
        f"distribution {metadata['name']}",
        f"requires Python {metadata['requires-python']}",
        *(f"typed package {marker.parent.name}" for marker in project.glob("src/*/py.typed")),
        *_Description(package).statements(),
    }


class _Description:
    def __init__(self, package: ModuleType) -> None:
        self._prefix = f"{package.__name__}."
        self._exports = {name: getattr(package, name) for name in package.__all__}
        self._classes: list[type] = []

    def statements(self) -> Iterator[str]:
        for name, value in self._exports.items():
            if inspect.isfunction(value):
                yield from self._function(name, value)
            else:
                yield from (f"export {name}: {each}" for each in self._alternatives(value))
        for cls in self._classes:  # grows as signatures mention further classes
            yield from self._options(cls) if is_typeddict(cls) else self._class(cls)

    def _options(self, cls: Any) -> Iterator[str]:
        yield f"{cls.__name__} requires ({', '.join(sorted(cls.__required_keys__))})"
        for key, hint in get_type_hints(cls).items():
            yield from (f"{cls.__name__}.{key} accepts {each}" for each in self._alternatives(hint))

    def _class(self, cls: type) -> Iterator[str]:
        fields = get_type_hints(cls)
        members = set(fields)
        for base in cls.__mro__:
            if base is not cls and (base in self._exports.values() or base is Exception):
                yield f"{cls.__name__} extends {base.__name__}"
            if self._is_own(base):
                members.update(vars(base), _assigned_attributes(base))
        for name in filter(_PUBLIC_MEMBER.fullmatch, members):
            path, member = f"{cls.__name__}.{name}", getattr(cls, name, None)
            if inspect.isroutine(member):
                if name != "__init__" or self._is_public_constructor(cls, member):
                    yield from self._function(path, member)
                continue
            yield f"{path} is an attribute"
            if hint := get_type_hints(member.fget)["return"] if isinstance(member, property) else fields.get(name):
                yield f"{path}: {self._format(hint)}"

    def _function(self, path: str, function: Callable[..., object]) -> Iterator[str]:
        hints = get_type_hints(function)
        required = []
        parameters = (each for each in inspect.signature(function).parameters.values() if each.name != "self")
        for position, parameter in enumerate(parameters, 1):
            subject = f"{path}({parameter.name})"
            place = f" {position}" if parameter.kind < parameter.KEYWORD_ONLY else ""
            yield f"{subject} is {parameter.kind.description} argument{place}"
            yield from (f"{subject} accepts {each}" for each in self._alternatives(hints[parameter.name]))
            if parameter.default is not parameter.empty:
                yield f"{subject} defaults to {parameter.default!r}"
            elif parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
                required.append(parameter.name)
        yield f"{path} requires ({', '.join(required)})"
        yield f"{path} {self._result(function, hints['return'])}"

    def _result(self, function: Callable[..., object], hint: object) -> str:
        # A generated method has the annotations of its asynchronous counterpart, whose result it may convert.
        if isinstance(wrapper := inspect.getclosurevars(function).nonlocals.get("wrap"), type):
            hint = wrapper
        if inspect.isgeneratorfunction(function):
            return f"yields {self._format(get_args(hint)[0])}"
        return f"{'resolves to' if inspect.iscoroutinefunction(function) else 'returns'} {self._format(hint)}"

    def _is_public_constructor(self, cls: type, constructor: object) -> bool:
        """Users cannot call a constructor that needs an internal object, or that of a protocol."""
        if Protocol in cls.__bases__:  # type: ignore[comparison-overlap]
            return False
        exports = self._exports.values()
        return cls in exports and not any(
            isinstance(hint, TypeVar) or (self._is_own(hint) and hint not in exports)
            for hint in get_type_hints(constructor).values()
        )

    def _is_own(self, hint: object) -> bool:
        return isinstance(hint, type) and hint.__module__.startswith(self._prefix)

    def _alternatives(self, hint: object) -> list[str]:
        if get_origin(hint) in (Union, UnionType, Literal):
            return sorted(each for member in get_args(hint) for each in self._alternatives(member))
        return [self._format(hint)]

    def _format(self, hint: Any) -> str:
        """Omits module names and the spellings that differ between versions of Python."""
        if isinstance(hint, list):
            return f"[{', '.join(map(self._format, hint))}]"
        if get_origin(hint) in (Union, UnionType, Literal):
            return " | ".join(self._alternatives(hint))
        if origin := get_origin(hint):
            return self._format(origin) + self._format(list(get_args(hint)))
        if self._is_own(hint) and hint not in self._classes:
            self._classes.append(hint)
        return "None" if hint is type(None) else str(getattr(hint, "__name__", repr(hint)))


def _assigned_attributes(cls: type) -> list[str]:
    constructor = vars(cls).get("__init__")
    instructions = dis.get_instructions(constructor) if constructor else ()
    return [each.argval for each in instructions if each.opname == "STORE_ATTR"]


if __name__ == "__main__":
    print(*sorted(describe(PROJECT, import_module("holdfast_client"))), sep="\n")
