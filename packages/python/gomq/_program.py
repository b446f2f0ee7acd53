"""The user's code that a worker runs: its handlers and hooks."""

from __future__ import annotations

import contextlib
import inspect
import pickle
import threading
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ._arguments import restore_value
from ._current import as_current
from ._hooks import inside_hooks
from ._job import AsyncJob, Job
from ._step_runners import AtExit

# Returns a context manager. For an async handler, that may be an async one.
Around = Callable[[Any], contextlib.AbstractContextManager[Any] | contextlib.AbstractAsyncContextManager[Any]]
OnDead = Callable[[Job[Any], BaseException], object]

_UNWATCHED = contextlib.nullcontext()


class Program:
    """Calls the handler of a job, inside `around`.

    Attributes:
        handlers: By kind; under None, the handler of all jobs.
    """

    def __init__(self, handler: object, around: Around | None) -> None:
        self.handlers: dict[str | None, Any] = dict(handler) if isinstance(handler, Mapping) else {None: handler}
        self._around: Callable[[Any], Any] = around or contextlib.nullcontext
        if not self.handlers:
            raise ValueError('the dict of handlers is empty; give a handler for each kind of job')
        for each in self.handlers.values():
            if not callable(each):
                raise TypeError(f'the handler {each!r} is not a function')
            if is_generator(each):
                raise TypeError(f'the handler {each!r} is a generator; call job.write for each chunk')
        if not callable(self._around) or is_generator(around) or is_async(around):
            raise TypeError(f'around is {around!r}; give a function with @contextlib.contextmanager')

    def check_can_pass(self, **preparations: object) -> None:
        """Raises TypeError unless a child process can get this program and these hooks, and can call them."""
        for option, function in preparations.items():
            check_setup(function, option)
        handlers = [('the handler', each) for each in self.handlers.values()]
        for what, function in [*handlers, ('around', self._around), *preparations.items()]:
            _check_pickles(what, function)

    def handler_of(self, kind: str | None) -> Any:
        return self.handlers[None if None in self.handlers else kind]

    def call(self, job: Job, watch: contextlib.AbstractContextManager[None] = _UNWATCHED) -> object:
        """Runs the handler in `watch`, inside `around`. Returns None if `around` has swallowed an exception."""
        job._steps.handler_thread = threading.get_ident()
        with (
            as_current(job),
            AtExit(job._steps.suspend),
            _inside_hooks(job),
            self._around(job),
            watch,
            AtExit(job._steps.end),
        ):
            return _checked(self._call_handler(job))
        return None

    async def call_async(self, job: AsyncJob, watch: contextlib.AbstractContextManager[None] = _UNWATCHED) -> object:
        """Like `call`."""
        import asyncio

        job._steps.handler_task = asyncio.current_task()
        async with AtExit(job._steps.suspend), contextlib.AsyncExitStack() as stack:
            stack.enter_context(as_current(job))
            stack.enter_context(_inside_hooks(job))
            if isinstance(manager := self._around(job), contextlib.AbstractAsyncContextManager):
                await stack.enter_async_context(manager)
            else:
                stack.enter_context(manager)
            with watch:
                async with AtExit(job._steps.end):
                    result = await self._call_handler(job)
                    await job._await_rest()
                    return _checked(result)
        return None

    def _call_handler(self, job: Job | AsyncJob) -> Any:
        handler = self.handler_of(job.kind)
        job._retry_for = getattr(handler, 'task_options', {}).get('retry_for')
        restore_value(job, handler)
        return handler(job)


class InOrder:
    """A `setup` of several parts. A child enters a context manager among them before it runs the next part."""

    def __init__(self, *parts: Callable[[], object] | None) -> None:
        self.parts = [part for part in parts if part is not None]

    def __call__(self) -> Iterator[object]:
        for part in self.parts:
            yield from part() if isinstance(part, InOrder) else [part()]


def check_on_dead(on_dead: object) -> None:
    if on_dead is not None and (not callable(on_dead) or is_generator(on_dead)):
        raise TypeError(f'on_dead is {on_dead!r}; give a function of the job and its error')
    _check_pickles('on_dead', on_dead)


def check_setup(setup: object, option: str = 'setup') -> None:
    if setup is not None and (not callable(setup) or is_generator(setup) or is_async(setup)):
        raise TypeError(f'{option} is {setup!r}; give a plain function or one with @contextmanager, and do not call it')


def is_async(function: object) -> bool:
    """Whether a call returns a coroutine, also that of an object with `__call__`."""
    return inspect.iscoroutinefunction(function) or inspect.iscoroutinefunction(type(function).__call__)


def is_generator(function: object) -> bool:
    return inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function)


def _check_pickles(what: str, function: object) -> None:
    try:
        pickle.dumps(function)
    except Exception as error:
        advice = 'define it with def at the top level of a module'
        raise TypeError(f'{what} {function!r} cannot be passed to a child process; {advice}') from error


def _inside_hooks(job: Job | AsyncJob) -> contextlib.AbstractContextManager[None]:
    return inside_hooks(lambda hook: hook.around_job(job))


def _checked(result: object) -> object:
    """A job must not be done if its code has never run."""
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError('the handler has returned a coroutine; make it and its decorators async def, and await that')
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError('the handler has returned a generator; call job.write for each chunk')
    return result
