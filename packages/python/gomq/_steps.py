"""The named steps of one run of a handler (docs/decisions/0126)."""

from __future__ import annotations

import contextlib
import re
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future
from typing import Any, Literal, NoReturn

from ._answers import Parent, value_of
from ._errors import GomqError, InvalidValueError, JobStopped, NoRoomError
from ._messages import BeginStep, ResumeSteps, StoreStep
from ._results import restored_if_fit
from ._step_results import encoded_step_result, error_of_call, result_hint_of, value_in_step
from ._step_waits import Notify, StepWait, call_of, called_in, sleep_of, suspension_for
from ._stop import Stop

_NAME_LENGTH_MAX = 256
_SURROGATE = re.compile('[\ud800-\udfff]')

_NO_RESULT = {'result': None, 'code': None}


class Steps:
    """The rules of steps, for plain and async handlers. Their subclasses say how to wait.

    A call or a sleep that is not stored yet is only noted. When the other branches of the handler have had their turn,
    the run _stops_: these calls raise JobStopped, and so does every later step. `end` then waits for the steps that
    still run, and `suspend` sends what was noted.
    """

    def __init__(self, parent: Parent, receipt: str, stop: Stop, refusals: list[BaseException]) -> None:
        self._parent, self._receipt, self._stop, self._refusals = parent, receipt, stop, refusals
        self._lock = threading.Lock()
        self._resuming: Future[Any] | None = None
        self._stored: dict[str, Mapping[str, Any]] | None = None
        self._steps_left = 0
        # The names of this run, except those of steps that have raised.
        self._names: set[str] = set()
        # How many steps have asked for their stored results, and how many have got an answer.
        self._asked_count = self._answered_count = 0
        self._stores: dict[str, Future[Any]] = {}
        self._waits: list[StepWait] = []
        # What further steps raise.
        self._end: BaseException | None = None
        self._has_ended = False
        # The errors of failed calls. Those after which the handler has taken no step are also in `_uncaught`.
        self._call_errors: list[BaseException] = []
        self._uncaught: dict[BaseException, StepWait] = {}

    @property
    def suspends(self) -> bool:
        return bool(self._waits)

    async def step(
        self, name: str, function: Callable[..., object], args: Sequence[object], kwargs: Mapping[str, object]
    ) -> Any:
        if not callable(function):
            raise TypeError(f'the step {name!r} has no function; write job.step(name, pay, order), and do not call it')
        hint = result_hint_of(function)
        if (step := await self._find(name, None)) is not None:
            stored = next(iter(step['results']), _NO_RESULT)
        else:
            with self._new(name):
                # A step that was cancelled while it was being stored must not run again.
                if name not in self._stores:
                    await self._begin()
                    begun_at = time.monotonic()
                    result = await self._result_of(function(*args, **kwargs))
                    duration_ms = round((time.monotonic() - begun_at) * 1000)
                    request = StoreStep(name, encoded_step_result(result, hint), duration_ms)
                    self._stores[name] = self._parent.ask(self._receipt, request)
                stored = await self._answer(self._stores[name])
        return value_in_step(name, stored, lambda value: restored_if_fit(value, lambda: hint), self._refusals)

    async def call(self, name: str, given: object, notify: Notify | None, exclusive: bool | None) -> Any:
        children = called_in(given)
        step = await self._find(name, exclusive)
        if step is None:
            with self._new(name):
                if children:
                    await self._stop_for(call_of(name, children, notify, exclusive))
        results = [] if step is None else step['results']
        is_one = not isinstance(given, Iterable)
        if step is not None and step['kind'] == 'step' and not is_one and isinstance(results[0]['result'], list):
            # An earlier deployment has done the children's work itself, or a test stands in for them.
            results = [{**_NO_RESULT, 'result': each} for each in results[0]['result']]
        # A deployment may have changed the children, whose types then say nothing about the results.
        readers = [child._typed for child in children] if len(children) == len(results) else [_same] * len(results)
        values = [value_in_step(name, each, read, self._refusals) for each, read in zip(results, readers, strict=True)]
        return next(iter(values), None) if is_one else tuple(values) if isinstance(given, tuple) else values

    async def sleep(self, name: str, time: object, exclusive: bool | None) -> None:
        if await self._find(name, exclusive) is None:
            with self._new(name):
                await self._stop_for(sleep_of(name, time, exclusive))

    async def end(self, error: BaseException | None) -> bool:
        """Called when the handler has ended, inside `around`. Returns whether its error is no failure."""
        unseen = await self._end_steps()
        if self._stop.is_requested:
            return False
        if self.suspends or isinstance(self._end, JobStopped):
            return error is not None and _is_only_stop(error)
        if error is None and (unseen := self._end or unseen) is not None:
            raise unseen
        return False

    async def suspend(self, error: BaseException | None) -> bool:
        """Called after `around`, so that no child runs before that has committed. Returns as `end` does."""
        if self._stop.is_requested:
            return False
        if self.suspends:
            await self._send(self._waits, 'run')
            return True
        if error is None or not (failed := [each for each in _causes_of(error) if each in self._call_errors]):
            return False
        try:
            if failed[0] in self._uncaught:
                await self._send(list(self._uncaught.values()), 'fail')
        except GomqError as refusal:
            if isinstance(refusal, NoRoomError):
                raise
        # Each attempt would get the error again.
        self._refusals.append(error)
        return False

    # How a plain or an async handler waits

    async def _wait(self, answer: Future[Any]) -> None:
        raise NotImplementedError

    async def _result_of(self, returned: object) -> object:
        raise NotImplementedError

    async def _let_others_run(self) -> None:
        raise NotImplementedError

    async def _end_steps(self) -> BaseException | None:
        """Sets `_has_ended`, and waits for the steps that still run. Returns an error that the handler has missed."""
        raise NotImplementedError

    # The parts of a step

    async def _find(self, name: str, exclusive: bool | None) -> Mapping[str, Any] | None:
        """The stored step of this name. Raises if it is a call that has failed."""
        with self._lock:
            if self._end is None and self._has_ended:
                self._end = GomqError('the handler of this job has ended; await each step', 'MESSAGE_REASSIGNED')
            if self._end is not None:
                raise self._end
            self._uncaught.clear()
            self._note(name)
            self._resuming = self._resuming or self._parent.ask(self._receipt, ResumeSteps())
            self._asked_count += 1
        try:
            answer = await self._answer(self._resuming)
        except BaseException:
            self._names.discard(name)
            raise
        finally:
            with self._lock:
                self._answered_count += 1
        with self._lock:
            if self._stored is None:
                self._stored, self._steps_left = {step['name']: step for step in answer['steps']}, answer['stepsLeft']
        step = self._stored.get(name)
        if step is not None and step['failure'] is not None:
            await self._raise_failure(step, exclusive)
        return step

    def _note(self, name: object) -> None:
        if not isinstance(name, str) or _SURROGATE.search(name) or not 0 < _length_of(name) <= _NAME_LENGTH_MAX:
            fault = f'the name of a step is {name!r}; it must be text of 1 to {_NAME_LENGTH_MAX} characters'
        elif name in self._names:
            fault = (
                f'the handler has two steps named {name!r}, so the second would get the result of the first; '
                f"in a loop, add an index, as in f'{name} {{i}}'"
            )
        else:
            return self._names.add(name)
        self._refusals.append(error := InvalidValueError(fault, 'INVALID_ARGUMENT'))
        raise error

    @contextlib.contextmanager
    def _new(self, name: str) -> Iterator[None]:
        """Counts a step that is not stored. If it raises, its name is free again."""
        with self._lock:
            if self._steps_left <= 0:
                advice = 'use a checkpoint for a long loop, or give parts of the work to children'
                message = f'the step {name!r} is refused, because the job has as many steps as it may have; {advice}'
                self._end_for_good(GomqError(message, 'LIMIT_EXCEEDED'))
            self._steps_left -= 1
        try:
            yield
        except BaseException:
            with self._lock:
                self._steps_left += 1
                self._names.discard(name)
            raise

    async def _begin(self) -> None:
        try:
            await self._answer(self._parent.ask(self._receipt, BeginStep()))
        except JobStopped as stop:
            self._end = stop
            raise

    async def _stop_for(self, wait: StepWait) -> NoReturn:
        self._waits.append(wait)
        await self._let_others_run()
        self._end = JobStopped(f'the job is suspended at {wait.fields["name"]!r}; let this exception end the handler')
        raise self._end

    async def _raise_failure(self, call: Mapping[str, Any], exclusive: bool | None) -> NoReturn:
        if (failure := call['failure'])['code'] == 'NO_SUCH_JOB':
            self._end_for_good(GomqError(failure['error'], failure['code']))
        # Other branches first get their stored steps. So a step after the error is one of its `except`.
        await self._let_others_run()
        self._call_errors.append(error := error_of_call(failure))
        self._uncaught[error] = StepWait({'name': call['name'], 'children': call['children']}, exclusive)
        raise error

    def _end_for_good(self, error: GomqError) -> NoReturn:
        """No `except` may take this error for the failure of the step, and compensate."""
        self._refusals.append(error)
        self._end = error
        raise error

    async def _send(self, waits: Sequence[StepWait], on_child_failure: Literal['run', 'fail']) -> None:
        # JobStopped means that an earlier decision counts.
        with contextlib.suppress(JobStopped):
            await self._answer(self._parent.ask(self._receipt, suspension_for(waits, on_child_failure)))

    async def _answer(self, answer: Future[Any]) -> Any:
        if not answer.done():
            await self._wait(answer)
        return value_of(answer, self._stop, self._refusals)


def _length_of(name: str) -> int:
    """As the broker counts."""
    return len(name.encode('utf-16-le')) // 2


def _same(result: object) -> object:
    return result


def _members_of(error: BaseException) -> tuple[BaseException, ...]:
    """Empty unless it is a group of exceptions, which Python 3.10 has only from a library."""
    members = getattr(type(error), 'exceptions', None) and getattr(error, 'exceptions', None)
    return members if isinstance(members, tuple) else ()


def _is_only_stop(error: BaseException) -> bool:
    members = _members_of(error)
    return all(map(_is_only_stop, members)) if members else isinstance(error, JobStopped)


def _causes_of(error: BaseException) -> list[BaseException]:
    """Without `__context__`: a compensation that fails in an `except` block must be tried again."""
    causes = [error]
    for each in causes:
        causes += [cause for cause in (*_members_of(each), each.__cause__) if cause is not None and cause not in causes]
    return causes
