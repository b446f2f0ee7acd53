"""The named steps of one run of a handler (docs/decisions/0126)."""

from __future__ import annotations

import contextlib
import re
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, Literal, NoReturn

from ._answers import Parent, value_of
from ._errors import GomqError, InvalidValueError, JobStopped, NoRoomError
from ._hooks import inside_hooks
from ._messages import BeginStep, ResumeSteps, StoreError, StoreStep
from ._results import restored_if_fit
from ._step_errors import StepErrors, members_of
from ._step_results import encoded_step_result, error_of_call, result_hint_of, value_in_step
from ._step_waits import Notify, StepWait, call_of, called_in, sleep_of, suspension_for
from ._stop import Stop

_NAME_LENGTH_MAX = 256
_SURROGATE = re.compile('[\ud800-\udfff]')

_NO_RESULT = {'result': None, 'code': None}


@dataclass
class _RunningStep:
    """A step whose function runs."""

    steps: Steps
    name: str
    is_over: bool = False
    has_decided: bool = False
    refusal: GomqError | None = None


# Tells what a step's function does from what another branch of the handler does meanwhile.
_in_step: ContextVar[_RunningStep] = ContextVar('gomq.step')


class Steps:
    """The rules of steps, for plain and async handlers. Their subclasses say how to wait.

    A call or a sleep that is not stored yet is only noted. When no branch of the handler has a step to run, the run
    _stops_: these calls raise JobStopped, and so does every later step. `suspend` then sends what was noted.

    Attributes:
        suspends: Whether the run has stopped for its calls and sleeps.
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
        self._error_store: Future[Any] | None = None
        # One for each step that a suspension waits for, and how many of those have ended.
        self._running: set[Future[None]] = set()
        self._ended_count = 0
        self._waits: list[StepWait] = []
        self.suspends = False
        # What further steps raise.
        self._end: BaseException | None = None
        self._has_ended = self._has_failed = False
        self._errors = StepErrors()
        # The errors of failed calls after which the handler has taken no step.
        self._uncaught: dict[BaseException, StepWait] = {}

    async def step(
        self, name: str, function: Callable[..., object], args: Sequence[object], kwargs: Mapping[str, object]
    ) -> Any:
        if not callable(function):
            raise TypeError(f'the step {name!r} has no function; write job.step(name, pay, order), and do not call it')
        hint = result_hint_of(function)
        if (step := await self._find(name, None)) is not None:
            stored = next(iter(step['results']), _NO_RESULT)
        else:
            with self._new(name), self._while_running():
                # A step that was cancelled while it was being stored must not run again.
                if name not in self._stores:
                    await self._begin()
                    await self._store_caught(name)
                    begun_at = time.monotonic()
                    with inside_hooks(lambda hook: hook.around_step(name)):
                        result = await self._call_function(name, lambda: function(*args, **kwargs))
                    duration_ms = round((time.monotonic() - begun_at) * 1000)
                    request = StoreStep(name, encoded_step_result(result, hint), duration_ms)
                    self._stores[name] = self._parent.ask(self._receipt, request)
                stored = await self._answer(self._stores[name])
                self._errors.handle_succeeded()
        return value_in_step(name, stored, lambda value: restored_if_fit(value, lambda: hint), self._refusals)

    async def call(self, name: str, given: object, notify: Notify | None, exclusive: bool | None) -> Any:
        with self._refusing():
            children = called_in(given)
        step = await self._find(name, exclusive)
        if step is None:
            with self._new(name):
                if children:
                    await self._stop_for(name, lambda: call_of(name, children, notify, exclusive))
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
                await self._stop_for(name, lambda: sleep_of(name, time, exclusive))

    def handle_decision(self) -> None:
        """Called when the program settles, postpones or suspends the job. A step that does so is not finished."""
        if (step := self._enclosing()) is not None:
            step.has_decided = True

    def would_raise_again(self, error: BaseException) -> bool:
        """Whether the handler's error is a stored one, which makes the job dead."""
        return self._errors.stored_in(error) is not None

    async def end(self, error: BaseException | None) -> bool:
        """Called when the handler has ended, inside `around`. Returns whether its error is no failure."""
        self._has_failed = error is not None
        unseen = await self._end_steps()
        # A step's error reaches the handler late if that first waits for its threads, or cleans up.
        if error is not None and self._errors.is_from_step(error):
            self.suspends = False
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
        if error is None or (failed := self._errors.stored_in(error)) is None:
            return False
        try:
            if any(failed is each for each in self._uncaught):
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

    def _branch_of_step(self) -> object:
        """The branch that has taken the current step."""
        raise NotImplementedError

    async def _end_steps(self) -> BaseException | None:
        """Sets `_has_ended`, and waits for the steps that still run. Returns an error that the handler has missed."""
        raise NotImplementedError

    # The parts of a step

    async def _find(self, name: str, exclusive: bool | None) -> Mapping[str, Any] | None:
        """The stored step of this name. Raises its stored error."""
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
        if step is None or step['thrown'] is None:
            return step
        if (error := self._errors.error_of_try(name, step['thrown'])) is None:
            return None
        self._names.discard(name)
        raise error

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
        await self._ask_to_go_on(self._parent.ask(self._receipt, BeginStep()))

    async def _ask_to_go_on(self, answer: Future[Any]) -> None:
        try:
            await self._answer(answer)
        except JobStopped as stop:
            self._end = stop
            raise

    async def _store_caught(self, next_name: str) -> None:
        """Also waits for an error that another branch has begun to store."""
        with self._lock:
            for name, thrown in self._errors.take_caught(next_name).items():
                self._steps_left -= 1
                self._error_store = self._parent.ask(self._receipt, StoreError(name, thrown))
        if self._error_store is not None:
            await self._ask_to_go_on(self._error_store)

    async def _call_function(self, name: str, function: Callable[[], object]) -> object:
        token = _in_step.set(step := _RunningStep(self, name))
        try:
            result = await self._result_of(function())
        except Exception as error:
            if not step.has_decided:
                self._errors.handle_raised(name, error, self._branch_of_step())
            raise
        finally:
            step.is_over = True
            _in_step.reset(token)
        if step.refusal is not None:
            raise step.refusal
        if step.has_decided:
            # Raises JobStopped, unless the broker has refused a suspension.
            await self._begin()
        return result

    def _enclosing(self) -> _RunningStep | None:
        step = _in_step.get(None)
        return step if step is not None and step.steps is self and not step.is_over else None

    @contextlib.contextmanager
    def _while_running(self) -> Iterator[None]:
        """Lets a suspension wait for this work, and for what the handler does next."""
        ended: Future[None] = Future()
        self._running.add(ended)
        try:
            yield
        finally:
            with self._lock:
                self._ended_count += 1
                self._running.remove(ended)
            ended.set_result(None)

    async def _stop_for(self, name: str, describe: Callable[[], StepWait]) -> NoReturn:
        if (outer := self._enclosing()) is not None:
            fault = f'{name!r} would suspend the job inside the step {outer.name!r}, whose function would run again'
            outer.refusal = InvalidValueError(f'{fault}; call or sleep outside of steps', 'INVALID_ARGUMENT')
            self._end_for_good(outer.refusal)
        with self._refusing():
            wait = describe()
        with self._while_running():
            await self._store_caught(name)
        self._waits.append(wait)
        try:
            await self._until_idle()
        except BaseException:
            if not self.suspends:
                self._waits.remove(wait)
            raise
        with self._lock:
            if self._end is None and self._has_failed:
                self._end = GomqError('the handler of this job has failed', 'ABORTED')
            elif self._end is None:
                self._end = JobStopped(f'the job is suspended at {name!r}; let this exception end the handler')
                self.suspends = True
        raise self._end

    async def _until_idle(self) -> None:
        count = None
        while self._running or count != self._ended_count:
            for ended in self._running.copy():
                await self._wait(ended)
            count = self._ended_count
            await self._let_others_run()

    async def _raise_failure(self, call: Mapping[str, Any], exclusive: bool | None) -> NoReturn:
        if (failure := call['failure'])['code'] == 'NO_SUCH_JOB':
            self._end_for_good(GomqError(failure['error'], failure['code']))
        # Other branches first get their stored steps. So a step after the error is one of its `except`.
        with self._while_running():
            await self._let_others_run()
        self._errors.add_stored(error := error_of_call(failure))
        self._uncaught[error] = StepWait({'name': call['name'], 'children': call['children']}, exclusive)
        raise error

    @contextlib.contextmanager
    def _refusing(self) -> Iterator[None]:
        """Each attempt would give the same wrong time or child, so that makes the job dead."""
        try:
            yield
        except (TypeError, InvalidValueError) as error:
            self._refusals.append(error)
            raise

    def _end_for_good(self, error: GomqError) -> NoReturn:
        """No `except` may take this error for the failure of the step, and compensate."""
        self._refusals.append(error)
        self._end = error
        raise error

    async def _send(self, waits: Sequence[StepWait], on_child_failure: Literal['run', 'fail']) -> None:
        # JobStopped means that an earlier decision counts.
        with contextlib.suppress(JobStopped), self._refusing():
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


def _is_only_stop(error: BaseException) -> bool:
    members = members_of(error)
    return all(map(_is_only_stop, members)) if members else isinstance(error, JobStopped)
