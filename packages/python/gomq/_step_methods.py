"""The methods of a job for named steps. Their frames stay on the stack, so they are not in `_job`: see `_stop`."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Coroutine, Iterable
from datetime import datetime, timedelta
from typing import Any, ParamSpec, TypeVar, overload

from ._step_runners import AsyncSteps, PlainSteps
from ._step_waits import Called, Notify

_P = ParamSpec('_P')
_A = TypeVar('_A')
_B = TypeVar('_B')
_C = TypeVar('_C')
_Later = Coroutine[Any, Any, _A]


class PlainStepMethods:
    """A part of `Job`. Several threads may take steps at once."""

    _steps: PlainSteps

    def step(self, name: str, function: Callable[_P, _A], /, *args: _P.args, **kwargs: _P.kwargs) -> _A:
        """Calls the function with these arguments, unless the job has stored a step of this name.

        Returns the stored result, also the first time. The function's return annotation brings it back from JSON. If it
        would not come back equal, the step is done all the same, and using its result raises InvalidValueError.

        In a closing worker it raises JobStopped, and another worker goes on from here.
        """
        result: _A = self._steps.run(self._steps.step(name, function, args, kwargs))
        return result

    @overload
    def call(
        self, name: str, children: Called[_A], /, *, notify: Notify | None = None, exclusive: bool | None = None
    ) -> _A: ...

    @overload
    def call(  # type: ignore[overload-overlap]
        self, name: str, children: tuple[Called[_A], Called[_B]], /, *, exclusive: bool | None = None
    ) -> tuple[_A, _B]: ...

    @overload
    def call(  # type: ignore[overload-overlap]
        self, name: str, children: tuple[Called[_A], Called[_B], Called[_C]], /, *, exclusive: bool | None = None
    ) -> tuple[_A, _B, _C]: ...

    @overload
    def call(  # type: ignore[overload-overlap]
        self, name: str, children: tuple[Called[_A], ...], /, *, exclusive: bool | None = None
    ) -> tuple[_A, ...]: ...

    @overload
    def call(self, name: str, children: Iterable[Called[_A]], /, *, exclusive: bool | None = None) -> list[_A]: ...

    def call(self, name: str, children: Any, /, *, notify: Notify | None = None, exclusive: bool | None = None) -> Any:
        """Returns the result of a child, or the results of several. Raises JobDeadError or JobCancelledError.

        The first time it raises JobStopped, which ends this run. The handler runs again when the children have ended.

        Args:
            children: Jobs from `prepare`, which are added once, or the handles of jobs that exist.
            notify: Gets the id of the one child, and prepares a job that is stored with it, as for an approval.
            exclusive: Whether the job keeps its key and its `unique` name meanwhile. A job with a key must say.
        """
        return self._steps.run(self._steps.call(name, children, notify, exclusive))

    def sleep(self, name: str, time: timedelta | datetime, /, *, exclusive: bool | None = None) -> None:
        """Waits for so long, or until that time, without holding a slot. It ends this run as `call` does."""
        self._steps.run(self._steps.sleep(name, time, exclusive))


class AsyncStepMethods:
    """A part of `AsyncJob`. Each method starts at once, and returns a coroutine, which a `TaskGroup` needs."""

    _steps: AsyncSteps

    @overload
    def step(
        self, name: str, function: Callable[_P, Awaitable[_A]], /, *args: _P.args, **kwargs: _P.kwargs
    ) -> _Later[_A]: ...

    @overload
    def step(self, name: str, function: Callable[_P, _A], /, *args: _P.args, **kwargs: _P.kwargs) -> _Later[_A]: ...

    def step(self, name: str, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> _Later[Any]:
        """See `Job.step`. A function that is not async runs in the event loop."""
        return self._steps.run(self._steps.step(name, function, args, kwargs))

    @overload
    def call(
        self, name: str, children: Called[_A], /, *, notify: Notify | None = None, exclusive: bool | None = None
    ) -> _Later[_A]: ...

    @overload
    def call(  # type: ignore[overload-overlap]
        self, name: str, children: tuple[Called[_A], Called[_B]], /, *, exclusive: bool | None = None
    ) -> _Later[tuple[_A, _B]]: ...

    @overload
    def call(  # type: ignore[overload-overlap]
        self, name: str, children: tuple[Called[_A], Called[_B], Called[_C]], /, *, exclusive: bool | None = None
    ) -> _Later[tuple[_A, _B, _C]]: ...

    @overload
    def call(  # type: ignore[overload-overlap]
        self, name: str, children: tuple[Called[_A], ...], /, *, exclusive: bool | None = None
    ) -> _Later[tuple[_A, ...]]: ...

    @overload
    def call(
        self, name: str, children: Iterable[Called[_A]], /, *, exclusive: bool | None = None
    ) -> _Later[list[_A]]: ...

    def call(
        self, name: str, children: Any, /, *, notify: Notify | None = None, exclusive: bool | None = None
    ) -> _Later[Any]:
        """See `Job.call`."""
        return self._steps.run(self._steps.call(name, children, notify, exclusive))

    def sleep(self, name: str, time: timedelta | datetime, /, *, exclusive: bool | None = None) -> _Later[None]:
        """See `Job.sleep`."""
        return self._steps.run(self._steps.sleep(name, time, exclusive))
