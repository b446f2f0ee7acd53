"""How the result of a step is stored, and what its handler gets for it."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Mapping
from typing import Any, NoReturn

from ._arrival import result_snapshot
from ._errors import GomqError, InvalidValueError, JobCancelledError, JobDeadError
from ._hints import hint_of, signature_of
from ._values import encode

_ADVICE = (
    "pass a function whose result is annotated with that type, as in job.step('load', load, id), or use plain JSON"
)

_USES = (
    *('bool', 'str', 'format', 'bytes', 'int', 'float', 'index', 'hash', 'call', 'enter', 'fspath', 'setattr'),
    *('len', 'iter', 'contains', 'getitem', 'setitem', 'eq', 'ne', 'lt', 'le', 'gt', 'ge'),
    *(side + name for side in ('', 'r') for name in ('add', 'sub', 'mul', 'truediv', 'floordiv', 'mod', 'or', 'and')),
)


class StepWithoutResult:
    """Stands for a result that could not be stored. Only its use raises, because most such results are never read."""

    def __init__(self, error: GomqError) -> None:
        vars(self)['_error'] = error

    def __repr__(self) -> str:
        return f'<{self._error}>'

    def __getattr__(self, name: str) -> NoReturn:
        # Libraries probe any object for such names.
        raise AttributeError(name) if name.startswith('__') else vars(self)['_error']


def _refuse_use(result: StepWithoutResult, *_: object, **__: object) -> NoReturn:
    raise vars(result)['_error']


for _use in _USES:
    setattr(StepWithoutResult, f'__{_use}__', _refuse_use)


def result_hint_of(function: Callable[..., object]) -> object:
    """`Any` if the function has no annotation that can be evaluated."""
    if inspect.isclass(function):
        return function
    try:
        return hint_of(function, 'the result', signature_of(function).return_annotation)
    except (TypeError, ValueError):
        return Any


def encoded_step_result(result: object, hint: object) -> bytes | InvalidValueError:
    """The JSON of a result that will come back equal, or else the reason."""
    try:
        return encode(result_snapshot(result, hint, _ADVICE), 'the result')
    except InvalidValueError as error:
        return error


def value_in_step(
    name: str, stored: Mapping[str, Any], typed: Callable[[object], object], refusals: list[BaseException]
) -> Any:
    """Reads one result in an answer. The error of a missing one is added to the job's `refusals`."""
    if stored['code'] is None:
        return typed(stored['result'])
    code = 'MESSAGE_TOO_LARGE' if stored['code'] == 'MESSAGE_TOO_LARGE' else 'INVALID_ARGUMENT'
    refusals.append(
        error := InvalidValueError(f'the step {name!r} is done, but has no result: {stored["error"]}', code)
    )
    return StepWithoutResult(error)


def error_of_call(failure: Mapping[str, Any]) -> GomqError:
    """Its cause has the code of the child's error, if that has one."""
    error = (JobCancelledError if failure['code'] == 'JOB_CANCELLED' else JobDeadError)(
        failure['error'], failure['code']
    )
    if failure['childCode'] is not None:
        error.__cause__ = GomqError('the error of the child', failure['childCode'])
    return error
