"""How the arguments of a task become a payload, and how a payload becomes what a handler's annotations say."""

from __future__ import annotations

import contextlib
import functools
import inspect
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator, Mapping
from inspect import Parameter
from typing import Any, get_args, get_origin

from ._annotations import restored
from ._arrival import checked_snapshot, result_snapshot
from ._errors import InvalidValueError
from ._hints import hint_of, signature_of
from ._job import AsyncJob, BaseJob, Job
from ._results import NoResult
from ._values import snapshot

_POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)

_ADVICE = (
    'annotate the parameter with the type that you pass (not in a union with str), or pass the type that the task gets'
)


class Arguments:
    """The parameters of a task's function. Annotations are evaluated at first use, so they may name later classes."""

    def __init__(self, function: Callable[..., Any], takes_job: bool) -> None:
        self.function = function
        self.takes_job = takes_job
        self._whole = signature_of(function)
        parameters = list(self._whole.parameters.values())
        if takes_job and not (parameters and parameters[0].kind in _POSITIONAL):
            raise TypeError(f'the task {function.__name__} has takes_job=True; give it a first parameter for the job')
        self._signature = self._whole.replace(parameters=parameters[takes_job:])
        self._named = {each.name: each for each in parameters[takes_job:] if each.kind is not Parameter.VAR_KEYWORD}
        self._others = next((each.name for each in parameters if each.kind is Parameter.VAR_KEYWORD), None)

    @functools.cached_property
    def result_hint(self) -> object:
        return hint_of(self.function, 'the result', self._whole.return_annotation)

    def payload_of(self, args: tuple[object, ...], kwargs: Mapping[str, object]) -> dict[str, object]:
        """Leaves out defaults, which the worker fills in. Raises TypeError or InvalidValueError."""
        hints = self._hints
        try:
            given = dict(self._signature.bind(*args, **kwargs).arguments)
        except TypeError as error:
            raise TypeError(f'{self.function.__name__}: {error}') from None
        others = given.pop(self._others, {}) if self._others else {}
        for name in others.keys() & self._named:
            raise TypeError(f'{self.function.__name__}: a payload has one {name!r}, so it cannot be a keyword here')
        return {
            name: checked_snapshot(
                value, hints[name if name in self._named else self._others], f'the argument {name}', _ADVICE
            )
            for name, value in {**given, **others}.items()
        }

    def test_payload_of(self, value: object) -> object:
        """Checks each argument as `payload_of` does. Plain JSON passes, because any producer may send that."""
        if not isinstance(value, Mapping):
            return snapshot(value, 'the value')
        payload = {}
        for name, each in value.items():
            try:
                payload[name] = checked_snapshot(each, Any, f'the argument {name}', _ADVICE)
            except InvalidValueError:
                hint = self._hints.get(name if name in self._named else self._others, Any)
                payload[name] = checked_snapshot(each, hint, f'the argument {name}', _ADVICE)
        return payload

    def call_of(self, job: BaseJob[Any]) -> inspect.BoundArguments:
        """Raises InvalidValueError if the job's payload does not fit."""
        try:
            arguments = self._arguments_in({} if job.value is None else job.value, job._has_bytes)
        except InvalidValueError:
            # The job may be of a newer deployment, whose workers can run it.
            job._retry_for = None
            raise
        if self.takes_job:
            arguments[next(iter(self._whole.parameters))] = job
        call = self._whole.bind_partial()
        call.arguments.update(arguments)
        call.apply_defaults()
        return call

    def stored_result(self, result: object) -> object:
        """The result as JSON, or a `NoResult` if its reader would get another value."""
        if result is None or isinstance(result, Coroutine | Generator | AsyncGenerator):
            # The caller fails a job whose code has not run.
            return result
        try:
            hint = self.result_hint
        except TypeError:
            # Only a type checker can evaluate the annotation, so each reader gets JSON.
            return result
        try:
            return result_snapshot(result, hint)
        except InvalidValueError as error:
            return NoResult(error)

    @functools.cached_property
    def _hints(self) -> dict[str | None, Any]:
        hints: dict[str | None, Any] = {}
        for name, parameter in self._signature.parameters.items():
            hint = hint_of(self.function, f'the argument {name}', parameter.annotation)
            if (get_origin(hint) or hint) in (Job, AsyncJob):
                raise TypeError(f'the task {self.function.__name__} wants its job; declare it with takes_job=True')
            hints[name] = tuple[hint, ...] if parameter.kind is Parameter.VAR_POSITIONAL else hint  # type: ignore[valid-type]
        return hints

    def _arguments_in(self, payload: object, has_bytes: bool) -> dict[str, Any]:
        if not isinstance(payload, dict):
            raise self._refusal(f'needs an object with its arguments by name, not a {type(payload).__name__}')
        arguments: dict[str, Any] = {}
        for name, value in payload.items():
            if name in self._named:
                arguments[name] = restored(value, self._hints[name], f'the argument {name}', has_bytes)
            elif self._others:
                other = restored(value, self._hints[self._others], f'the argument {name}', has_bytes)
                arguments.setdefault(self._others, {})[name] = other
            else:
                raise self._refusal(f'has no argument {name!r}; it takes {", ".join(self._named) or "none"}')
        for name, each in self._named.items():
            if name not in arguments and each.default is Parameter.empty and each.kind is not Parameter.VAR_POSITIONAL:
                raise self._refusal(f'needs the argument {name}')
        return arguments

    def _refusal(self, fault: str) -> InvalidValueError:
        return InvalidValueError(f'the task {self.function.__name__} {fault}', 'INVALID_ARGUMENT')


def restore_value(job: BaseJob[Any], handler: Callable[..., object]) -> None:
    """Makes `job.value` an `Order` for a handler that takes a `Job[Order]`. A misfit makes the job dead.

    The value stays JSON if only a type checker can evaluate an annotation.
    """
    try:
        hint = _value_hint(handler)
    except TypeError:
        # The handler is an object that cannot be hashed.
        hint = _value_hint.__wrapped__(handler)
    with job._noting_refusal(), contextlib.suppress(TypeError):
        job.value = restored(job.value, hint, 'job.value', job._has_bytes)


@functools.lru_cache(maxsize=1000)
def _value_hint(handler: Callable[..., object]) -> object:
    with contextlib.suppress(TypeError, ValueError, StopIteration):
        first = next(iter(signature_of(handler).parameters.values()))
        hint = hint_of(handler, first.name, first.annotation)
        if get_origin(hint) in (Job, AsyncJob):
            return get_args(hint)[0]
    return Any
