"""The exceptions of steps that later runs must get again (docs/decisions/0126)."""

from __future__ import annotations

import contextlib
import sys
import threading
from collections import Counter
from collections.abc import Callable, Mapping
from typing import Any

from ._error_fields import fields_of, restore_fields
from ._errors import GomqError
from ._outcomes import attribute_of, text_of

# The broker counts a character as up to two, and refuses longer texts.
_NAME_LENGTH_MAX = 128
_MESSAGE_LENGTH_MAX = 500


class StepErrors:
    """The errors of the steps of one run. Threads may share it.

    If the handler catches one and goes on with another step, each later run must get that error too. Otherwise one run
    would compensate for a step, and the next one would do it after all. A _branch_ is a thread or a task of a handler.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        # By name: how often a step has raised in this run, and its last error unless that is stored.
        self._counts: Counter[str] = Counter()
        self._unstored: dict[str, Exception] = {}
        # The steps that have raised since the last success, each with the branch that has taken it.
        self._recent: dict[str, object] = {}
        self._caught: set[str] = set()
        self._stored: list[BaseException] = []

    def handle_raised(self, name: str, error: Exception, branch: object) -> None:
        with self._lock:
            self._counts[name] += 1
            self._unstored[name], self._recent[name] = error, branch

    def handle_succeeded(self) -> None:
        """The next step may then follow that success, and no `except`."""
        with self._lock:
            self._recent.clear()

    def handle_taken(self, gets_errors_of: Callable[[object], bool]) -> None:
        """Called in the branch that takes a step, a call or a sleep, at that moment."""
        handled = causes_of(error) if (error := sys.exc_info()[1]) is not None else []
        with self._lock:
            self._caught.update(name for name, branch in self._recent.items() if gets_errors_of(branch))
            if handled:
                self._caught.update(name for name, error in self._unstored.items() if _is_among(error, handled))

    def take_caught(self, next_name: str) -> dict[str, dict[str, object]]:
        """By name, the errors to store before a new step begins. Another try of the same step stores none."""
        with self._lock:
            names, self._caught = self._caught | {next_name}, set()
            errors = {name: self._unstored.pop(name) for name in sorted(names) if name in self._unstored}
            for name in names:
                self._recent.pop(name, None)
            errors.pop(next_name, None)
            self._stored += errors.values()
            return {name: thrown_of(error, self._counts[name]) for name, error in errors.items()}

    def error_of_try(self, name: str, thrown: Mapping[str, Any]) -> Exception | None:
        """What this try of a step has raised in an earlier run. None if it is a further try."""
        with self._lock:
            if thrown['times'] <= self._counts[name]:
                return None
            self._counts[name] += 1
        self.add_stored(error := _error_from(thrown))
        return error

    def add_stored(self, error: BaseException) -> None:
        self._stored.append(error)

    def stored_in(self, error: BaseException) -> BaseException | None:
        """The stored error that the handler has raised, perhaps as a cause. None if a retry may get further."""
        return next((each for each in causes_of(error) if _is_among(each, self._stored)), None)

    def is_from_step(self, error: BaseException) -> bool:
        """Whether the error comes from a step that a retry would run again."""
        with self._lock:
            return any(_is_among(each, list(self._unstored.values())) for each in causes_of(error))


def thrown_of(error: Exception, times: int) -> dict[str, object]:
    """As `POST /v1/jobs/steps` takes it."""
    code = attribute_of(error, 'code')
    return {
        'name': _cut(f'{type(error).__module__}:{type(error).__qualname__}', _NAME_LENGTH_MAX),
        'message': _cut(text_of(error), _MESSAGE_LENGTH_MAX),
        **({'code': _cut(code, _NAME_LENGTH_MAX)} if isinstance(code, str) else {}),
        'fields': fields_of(error),
        'times': times,
    }


def members_of(error: BaseException) -> tuple[BaseException, ...]:
    """Empty unless it is a group of exceptions, which Python 3.10 has only from a library."""
    members = getattr(type(error), 'exceptions', None) and getattr(error, 'exceptions', None)
    return members if isinstance(members, tuple) else ()


def causes_of(error: BaseException) -> list[BaseException]:
    """Without `__context__`: a compensation that fails in an `except` block must be tried again."""
    causes = [error]
    for each in causes:
        found = (*members_of(each), each.__cause__)
        causes += [cause for cause in found if cause is not None and not _is_among(cause, causes)]
    return causes


def _is_among(error: BaseException, errors: list[Any]) -> bool:
    """An exception that is a dataclass compares by its fields."""
    return any(error is each for each in errors)


def _cut(text: str, length_max: int) -> str:
    return text[:length_max].encode(errors='replace').decode()


def _error_from(thrown: Mapping[str, Any]) -> Exception:
    """A stored name must run no code, so nothing is imported, and no `__init__` is called."""
    module, _, path = thrown['name'].partition(':')
    found: Any = sys.modules.get(module)
    for part in path.split('.'):
        found = getattr(found, '__dict__', {}).get(part)
    if isinstance(found, type) and issubclass(found, Exception):
        with contextlib.suppress(Exception):
            return _instance_of(found, thrown)
    return GomqError(f'{thrown["name"]}: {thrown["message"]}', thrown.get('code') or 'ABORTED')


def _instance_of(kind: type[Exception], thrown: Mapping[str, Any]) -> Exception:
    error, message, code = kind.__new__(kind), thrown['message'], thrown.get('code')
    error.args = (message,)
    if code is not None:
        vars(error)['code'] = code
    if isinstance(error, GomqError):
        vars(error).update(message=message, subcode=None)
    restore_fields(error, thrown.get('fields') or '{}')
    if _cut(text_of(error), _MESSAGE_LENGTH_MAX) == message:
        return error
    # Its `__str__` needs attributes that are not stored.
    members = {'__str__': lambda _: message, '__module__': kind.__module__, '__qualname__': kind.__qualname__}
    return _instance_of(type(kind.__name__, (kind,), members), thrown)
