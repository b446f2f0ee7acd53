"""A job whose handler has returned is done. If it has no result, the reader of that result gets the reason."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TypeVar

from ._annotations import restored
from ._errors import GomqError, InvalidValueError
from ._values import encode

if TYPE_CHECKING:
    import typing_extensions

    # Before Python 3.13, only type checkers know defaults.
    Result_co = typing_extensions.TypeVar('Result_co', default=Any, covariant=True)
else:
    Result_co = TypeVar('Result_co', covariant=True)

# The annotation of each task's result, by queue and kind. A call evaluates it.
result_hints: dict[tuple[str, str], Callable[[], object]] = {}


@dataclass(frozen=True)
class NoResult:
    """Stands for a result that cannot be stored."""

    error: GomqError


class GuardsResult:
    """For a dataclass whose `result` may be a `NoResult`. Reading that field raises the error."""

    def __getattribute__(self, name: str) -> Any:
        value = super().__getattribute__(name)
        if isinstance(value, NoResult):
            raise value.error
        return value

    def __repr__(self) -> str:
        fields = ', '.join(f'{name}={value!r}' for name, value in vars(self).items() if not name.startswith('_'))
        return f'{type(self).__name__}({fields})'


def encoded_result(result: object) -> bytes | NoResult:
    """What a handler has returned, as JSON."""
    try:
        return result if isinstance(result, NoResult) else encode(result, 'the result')
    except InvalidValueError as error:
        return NoResult(error)


def missing_result(id: str, reason: str | None, code: str) -> NoResult:
    """For a job that is done and has a `code`. The broker answers a wait for it with the same error."""
    known = code if code == 'MESSAGE_TOO_LARGE' else 'INVALID_ARGUMENT'
    return NoResult(InvalidValueError(f'job {id} is done, but has no result: {reason}', known))


def result_in(job: Mapping[str, Any]) -> Any:
    """The result of a job in an answer, or a `NoResult`. The job's task restores it, if this process has that task."""
    if job['state'] == 'done' and job['code'] is not None:
        return missing_result(job['id'], job['error'], job['code'])
    hint = result_hints.get((job.get('queue', ''), job.get('kind', '')))
    return restored_if_fit(job['result'], hint if job['state'] == 'done' else None)


def restored_if_fit(result: object, hint: Callable[[], object] | None) -> Any:
    """The result as its annotation says, or else as JSON."""
    try:
        return result if hint is None else restored(result, hint(), 'the result')
    except Exception:
        # The result does not fit, as after `complete`, or only a type checker can evaluate the annotation.
        return result
