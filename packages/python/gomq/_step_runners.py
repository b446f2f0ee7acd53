"""Runs the coroutines of `Steps`: in the threads of a plain handler, or as tasks of an async one."""

from __future__ import annotations

import inspect
import threading
import time
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, TypeVar

from ._answers import Parent, end_of, wait_for
from ._steps import Steps
from ._stop import Stop

if TYPE_CHECKING:
    import asyncio

# Branches have had their turn when none has begun a step for so long, or for so many rounds of the event loop.
_QUIET_SECONDS = 0.05
_QUIET_ROUNDS = 32
_CHECK_SECONDS = 0.005

_Result = TypeVar('_Result')


class PlainSteps(Steps):
    """Its waits block, so its coroutines never pause, and need no event loop."""

    def __init__(self, parent: Parent, receipt: str, stop: Stop, refusals: list[BaseException]) -> None:
        super().__init__(parent, receipt, stop, refusals)
        self.handler_thread = 0
        # The thread of each step that has not ended.
        self._threads: list[int] = []
        self._has_other_threads = False

    def run(self, step: Coroutine[Any, Any, _Result]) -> _Result:
        if not (is_handler := threading.get_ident() == self.handler_thread):
            self._has_other_threads = True
        # The thread of a pool goes on with other work after an error, so only an `except` block counts there.
        self._errors.handle_taken(lambda _: is_handler)
        self._threads.append(threading.get_ident())
        try:
            return _finish(step)
        finally:
            self._threads.remove(threading.get_ident())

    async def _wait(self, answer: Future[Any]) -> None:
        wait_for(answer, self._stop)

    async def _result_of(self, returned: object) -> object:
        if inspect.iscoroutine(returned):
            returned.close()
            raise TypeError('the function of the step is async; make the handler async def too, and await the step')
        return returned

    async def _let_others_run(self) -> None:
        """Most handlers have one thread, and need not wait."""
        count = None
        while self._has_other_threads and count != self._asked_count:
            count = self._answered_count
            time.sleep(_QUIET_SECONDS)

    def _branch_of_step(self) -> object:
        return threading.get_ident()

    async def _end_steps(self) -> None:
        self._has_ended = True
        while any(thread != self.handler_thread for thread in self._threads.copy()):
            time.sleep(_CHECK_SECONDS)


class AsyncSteps(Steps):
    """Each step is a task, which may outlive the task that awaits it."""

    def __init__(self, parent: Parent, receipt: str, stop: Stop, refusals: list[BaseException]) -> None:
        super().__init__(parent, receipt, stop, refusals)
        self.handler_task: object = None
        # Each step that has not ended, with the task that has taken it.
        self._open: dict[asyncio.Task[Any], object] = {}
        # The calls and sleeps that wait for the other branches.
        self._idle: set[object] = set()
        self._unawaited: dict[asyncio.Task[Any], None] = {}
        self._failed_count = 0

    def run(self, step: Coroutine[Any, Any, _Result]) -> Coroutine[Any, Any, _Result]:
        import asyncio

        caller = asyncio.current_task()
        self._errors.handle_taken(lambda branch: caller in (branch, self.handler_task))
        task = asyncio.create_task(step)
        self._open[task] = caller
        self._unawaited[task] = None
        task.add_done_callback(self._handle_ended)
        return self._join(task, self._failed_count)

    def _handle_ended(self, task: asyncio.Task[Any]) -> None:
        del self._open[task]
        self._failed_count += _error_of(task) is not None

    async def _join(self, task: asyncio.Task[_Result], failed_count: int) -> _Result:
        import asyncio

        self._unawaited.pop(task, None)
        try:
            await asyncio.wait([task])
        except asyncio.CancelledError:
            # When a step raises, a task group cancels the others. Their work must be stored all the same.
            if self._stop.is_requested or self._failed_count == failed_count or task in self._idle:
                task.cancel()
            await asyncio.wait([task])
            raise
        return task.result()

    async def _wait(self, answer: Future[Any]) -> None:
        await end_of(answer)

    async def _result_of(self, returned: object) -> object:
        return await returned if inspect.isawaitable(returned) else returned

    async def _let_others_run(self) -> None:
        import asyncio

        count = None
        while count != self._asked_count:
            count = self._answered_count
            for _ in range(_QUIET_ROUNDS):
                await asyncio.sleep(0)

    async def _until_idle(self) -> None:
        import asyncio

        self._idle.add(asyncio.current_task())
        await super()._until_idle()

    def _branch_of_step(self) -> object:
        import asyncio

        # A task factory may run a step eagerly, before it is noted.
        return self._open.get(task) if (task := asyncio.current_task()) else None

    async def _end_steps(self) -> BaseException | None:
        import asyncio

        try:
            if self._open:
                # The task of a step that the handler has just started has not run yet.
                await asyncio.sleep(0)
            self._has_ended = True
            while self._open and not self._stop.is_requested:
                await asyncio.wait(self._open)
        finally:
            for task in self._open:
                task.cancel()
            if self._open:
                await asyncio.wait(self._open)
        return next((error for task in self._unawaited if (error := _error_of(task)) is not None), None)


class AtExit:
    """A context manager for `Steps.end` or `Steps.suspend`. It is a plain one for `PlainSteps`."""

    def __init__(self, call: Callable[[BaseException | None], Coroutine[Any, Any, bool]]) -> None:
        self._call = call

    def __enter__(self) -> None:
        pass

    def __exit__(self, _: object, error: BaseException | None, __: object) -> bool:
        return _finish(self._call(error))

    async def __aenter__(self) -> None:
        pass

    async def __aexit__(self, _: object, error: BaseException | None, __: object) -> bool:
        return await self._call(error)


def _finish(coroutine: Coroutine[Any, Any, _Result]) -> _Result:
    try:
        coroutine.send(None)
    except StopIteration as end:
        result: _Result = end.value
        return result
    raise AssertionError('a step of a plain handler has paused')


def _error_of(task: asyncio.Task[Any]) -> BaseException | None:
    return None if task.cancelled() else task.exception()
