"""Tasks: functions that are called later. A task is a kind of job whose payload is its arguments by name."""

from __future__ import annotations

import functools
import inspect
import sys
from collections.abc import Callable, Coroutine, Iterable, Mapping
from typing import TYPE_CHECKING, Any, Concatenate, Generic, Literal, ParamSpec, Protocol, TypeVar, cast, overload

from ._arguments import Arguments
from ._async_handle import AsyncJobHandle, add_async
from ._declared_schedules import declared_schedule
from ._handle import JobHandle
from ._job import AsyncJob, BaseJob, Handlers, Job
from ._options import JobOptions, NewJob, ScheduleTimes, TaskOptions, fields_of, job_options_in
from ._producer import Producer
from ._program import is_async
from ._results import result_hints
from ._transport import Transport
from ._work import WorkOptions, work

if TYPE_CHECKING:
    from typing_extensions import Unpack

_P = ParamSpec('_P')
_Result = TypeVar('_Result')
_Function = TypeVar('_Function')

_queues: dict[Queue, None] = {}

# Each yields the queues and handlers of a framework that has its own tasks, so that a test can run those too.
other_tasks: list[Callable[[], Iterable[tuple[Queue, Mapping[str, Any]]]]] = []


def queues_with_tasks() -> list[Queue]:
    """Every queue of this process that has a task."""
    return list(_queues)


def handlers_of(name: str) -> dict[str, Any]:
    """The handlers of all tasks whose queue has this name, by kind."""
    pairs = [*(pair for find in other_tasks for pair in find()), *((queue, queue._tasks) for queue in list(_queues))]
    return {kind: each for queue, handlers in pairs if queue.name == name for kind, each in handlers.items()}


class Queue(Producer):
    """Adds jobs, and works on them. Get it from `Client.queue`."""

    def __init__(self, transport: Transport, timeout: float, name: str, settings: Mapping[str, object]) -> None:
        super().__init__(transport, timeout, name, settings)
        self._tasks: dict[str, Any] = {}

    @overload
    def task(
        self, function: Callable[_P, Coroutine[Any, Any, _Result]], /
    ) -> Declared[_P, _Result, Callable[_P, Coroutine[Any, Any, _Result]]]: ...

    @overload
    def task(self, function: Callable[_P, _Result], /) -> Declared[_P, _Result, Callable[_P, _Result]]: ...

    @overload
    def task(self, *, takes_job: Literal[False] = False, **options: Unpack[TaskOptions]) -> Decorator: ...

    @overload
    def task(self, *, takes_job: Literal[True], **options: Unpack[TaskOptions]) -> DecoratorWithJob: ...

    def task(self, function: Any = None, *, takes_job: bool = False, **options: Any) -> Any:
        """Decorates a function or an `async def` at the top level of a module, and makes it a `Task` of this queue.

        Args:
            takes_job: The function's first parameter gets the `Job`, or the `AsyncJob`.
            options: Those of each job that the task enqueues, and more. The `kind` is the function's name by default.
        """
        decorator = functools.partial(declare, self, takes_job, cast(TaskOptions, options))
        return decorator if function is None else decorator(function)

    def work(self, handler: Handlers | None = None, **options: Unpack[WorkOptions]) -> None:
        """Runs the jobs of this queue, as `gomq.work` does.

        Args:
            handler: A function or an `async def` at the top level of a module; or one for each kind of job. It returns
                the job's result, or raises to fail the attempt. By default, the queue's tasks are the handlers.
        """
        work(self if handler is None else (self, handler), **options)

    def _is_same(self, other: Queue) -> bool:
        return self.name == other.name and self._transport.addresses == other._transport.addresses


class Task(Generic[_P, _Result]):
    """A function that a worker runs. Get it from `Queue.task`. Calling it runs the function here and now.

    Attributes:
        queue: The queue of its jobs.
        kind: The kind of its jobs; by default the name of the function.
    """

    def __init__(self, queue: Queue, arguments: Arguments, options: JobOptions) -> None:
        functools.update_wrapper(self, arguments.function, updated=())
        self.queue = queue
        self.kind = options['kind']
        self._arguments = arguments
        self._options = options

    def __repr__(self) -> str:
        return f'<Task {self.kind} of {self.queue.name}>'

    def __reduce__(self) -> str:
        """A task is pickled by its name, as a function is."""
        return self._arguments.function.__qualname__

    def __call__(self, /, *args: Any, **kwargs: Any) -> Any:
        return self._arguments.function(*args, **kwargs)

    def enqueue(self, /, *args: _P.args, **kwargs: _P.kwargs) -> JobHandle[_Result]:
        """Adds a job that calls the function with these arguments. Returns and raises as `Queue.add` does.

        Inside a transaction of Django, the job exists exactly if that commits.

        Raises:
            TypeError: An argument is missing or unknown.
            InvalidValueError: An argument cannot be stored, or does not fit its annotation.
        """
        hint = self._arguments.result_hint
        return self.queue.add(self.prepare(*args, **kwargs))._returning(hint)

    async def enqueue_async(self, /, *args: _P.args, **kwargs: _P.kwargs) -> AsyncJobHandle[_Result]:
        """Like `enqueue`, for asyncio."""
        hint = self._arguments.result_hint
        added = await add_async(self.queue, self.prepare(*args, **kwargs))
        return AsyncJobHandle(added._returning(hint))

    def using(self, **options: Unpack[JobOptions]) -> Task[_P, _Result]:
        """Returns a copy whose jobs have these options too: `refund.using(delay_ms=5000).enqueue(order)`.

        Raises:
            ValueError: `max_attempts` is above that of the task's declaration, which its workers apply.
        """
        fields_of(dict.fromkeys(options), JobOptions.__annotations__)
        declared = self.queue._tasks[self.kind].task_options if self.kind in self.queue._tasks else {}
        if (most := declared.get('max_attempts')) and (options.get('max_attempts') or 0) > most:
            raise ValueError(f'the task {self.kind} has max_attempts={most}, and using can only lower that')
        return Task(self.queue, self._arguments, {**self._options, **options})

    def prepare(self, /, *args: _P.args, **kwargs: _P.kwargs) -> NewJob[_Result]:
        """Describes a call for `Job.call`, `Queue.add_all` or `Job.suspend`. It stores nothing."""
        return self.queue.prepare(self._arguments.payload_of(args, kwargs), **self._options)._of_task()

    def schedule(self, name: str, when: ScheduleTimes, /, *args: _P.args, **kwargs: _P.kwargs) -> None:
        """Creates or replaces a schedule that calls the function with these arguments. See `Queue.schedule`.

        Raises:
            TypeError: The task has an option that is not among the `ScheduledJobOptions`.
        """
        options: Mapping[str, Any] = self._options
        self.queue.schedule(name, when, self._arguments.payload_of(args, kwargs), **options)

    def job(self, id: str) -> JobHandle[_Result]:
        """Like `Queue.job`, for a job of this task. Its result has the task's type."""
        return self.queue.job(id)._returning(self._arguments.result_hint)

    def job_async(self, id: str) -> AsyncJobHandle[_Result]:
        """Like `job`, for asyncio."""
        return AsyncJobHandle(self.job(id))

    def _handler(self) -> _Handler:
        return handler_of(self, self._arguments.takes_job, {})


class Declared(Task[_P, _Result], Generic[_P, _Result, _Function]):
    """Tells a type checker that calling a task is calling its function. No object has this class."""

    __call__: _Function  # type: ignore[assignment]


class Decorator(Protocol):
    """What `Queue.task` returns for options."""

    @overload
    def __call__(
        self, function: Callable[_P, Coroutine[Any, Any, _Result]], /
    ) -> Declared[_P, _Result, Callable[_P, Coroutine[Any, Any, _Result]]]: ...

    @overload
    def __call__(self, function: Callable[_P, _Result], /) -> Declared[_P, _Result, Callable[_P, _Result]]: ...


class DecoratorWithJob(Protocol):
    """What `Queue.task` returns for `takes_job=True`."""

    @overload
    def __call__(
        self, function: Callable[Concatenate[AsyncJob, _P], Coroutine[Any, Any, _Result]], /
    ) -> Declared[_P, _Result, Callable[Concatenate[AsyncJob, _P], Coroutine[Any, Any, _Result]]]: ...

    @overload
    def __call__(
        self, function: Callable[Concatenate[Job, _P], _Result], /
    ) -> Declared[_P, _Result, Callable[Concatenate[Job, _P], _Result]]: ...


def declare(queue: Queue, takes_job: bool, options: TaskOptions, function: Any) -> Task[..., Any]:
    """Makes the function a task of the queue. Raises TypeError, or ValueError if another function has its kind."""
    of_jobs = job_options_in(options)
    if isinstance(function, Task):
        function = function._arguments.function
    if not callable(function) or not hasattr(function, '__qualname__'):
        raise TypeError(f"the task {function!r} is not a function; to name a task, write task(kind='name')")
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f'the task {function.__name__} is a generator; give takes_job=True, and call job.write')
    task: Task[..., Any] = Task(queue, Arguments(function, takes_job), {'kind': function.__name__, **of_jobs})
    if options.get('schedule') is not None:
        declared_schedule(queue.name, task.kind, options, task._arguments.payload_of((), {}))
    # A module may be loaded twice, and two modules may each have their own object for one queue.
    for other in (each for each in _queues if each._is_same(queue) and task.kind in each._tasks):
        if (place := _place_of(other._tasks[task.kind].arguments.function)) != _place_of(function):
            message = f'the queue {queue.name} has a task {task.kind} already, in {place[0]}'
            raise ValueError(f"{message}; give one of them another name, with task(kind='name')")
    queue._tasks[task.kind] = handler_of(task, takes_job, options)
    result_hints[queue.name, task.kind] = lambda: task._arguments.result_hint
    _queues[queue] = None
    return task


def handler_of(task: Any, takes_job: bool, options: TaskOptions) -> _Handler:
    """The handler for a task, or for its bare function."""
    function = task._arguments.function if isinstance(task, Task) else task
    return (_AsyncHandler if is_async(function) else _Handler)(Arguments(function, takes_job), options)


class _Handler:
    """Calls a task's function with the arguments in a job's payload.

    Attributes:
        task_options: A worker applies those of any handler that has this attribute. A child gets only `retry_for`.
    """

    def __init__(self, arguments: Arguments, options: TaskOptions) -> None:
        self.arguments = arguments
        self.task_options = options

    def __repr__(self) -> str:
        return f'<Task {self.arguments.function.__qualname__}>'

    def __reduce__(self) -> tuple[Any, ...]:
        """The function's name leads to its task if `task` was used as a decorator."""
        function = self.arguments.function
        named = functools.reduce(
            lambda owner, name: getattr(owner, name, None),
            function.__qualname__.split('.'),
            sys.modules.get(function.__module__),
        )
        is_task = isinstance(named, Task) and named._arguments.function is function
        options = {'retry_for': self.task_options.get('retry_for')}
        return handler_of, (named if is_task else function, self.arguments.takes_job, options)

    def __call__(self, job: BaseJob[Any]) -> Any:
        return self.arguments.stored_result(self._call(job))

    def _call(self, job: BaseJob[Any]) -> Any:
        call = self.arguments.call_of(job)
        return self.arguments.function(*call.args, **call.kwargs)


class _AsyncHandler(_Handler):
    async def __call__(self, job: BaseJob[Any]) -> Any:
        return self.arguments.stored_result(await self._call(job))


def _place_of(function: Any) -> tuple[str, str]:
    """The name of a module would not do: a program is both `__main__` and what others import."""
    code = getattr(inspect.unwrap(function), '__code__', None)
    return code.co_filename if code else function.__module__, function.__qualname__
