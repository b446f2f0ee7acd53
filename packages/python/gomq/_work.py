"""Starts a worker."""

from __future__ import annotations

import difflib
import os
import threading
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any, Protocol, TypedDict

from ._declared_schedules import DeclaredSchedules
from ._job import Handlers
from ._program import Around, OnDead, Program
from ._relay import sweeping
from ._source import Source
from ._transport import Transport

if TYPE_CHECKING:
    from typing_extensions import Unpack


class WorkOptions(TypedDict, total=False):
    """The options of a worker.

    Attributes:
        processes: The number of children; 1 by default.
        concurrency: The number of jobs that run at once in each child; 1 by default.
        close_timeout: Seconds that running jobs get after the signal; 20 by default. A job is handed over to another
            worker at its next checkpoint, or else after this time. None waits until they have finished.
        until: Closes the worker as a signal does, for a worker outside the main thread.
        setup: Runs once in each child, before it imports the handlers' modules and before it takes a job. If it
            returns a context manager, plain or async, the child runs inside that.
        preload: On Linux, one process imports the handlers' modules before any `setup`, and each child is a copy of
            it. A function also runs before those imports.
        around: Is called with each job, and returns a context manager in which the handler runs. For an async
            handler, that may be an async one.
        on_dead: Is called in a child with a job that is dead, and with its handler's exception or else a JobDeadError.
            It may be called again for the same death.
        timeout: The time limit in seconds for jobs that have no `attempt_timeout_ms`.
        max_jobs: A child is replaced when it has run so many jobs.
        health_file: Is touched each second while the worker has a child that has loaded the handlers.
    """

    processes: int
    concurrency: int
    close_timeout: float | None
    until: threading.Event | None
    setup: Callable[[], object] | None
    preload: bool | Callable[[], object]
    around: Around | None
    on_dead: OnDead | None
    timeout: float | None
    max_jobs: int | None
    health_file: str | os.PathLike[str] | None


class Servable(Protocol):
    """What a worker needs of a `Queue`."""

    name: str
    _transport: Transport
    _settings: Mapping[str, object]
    _tasks: dict[str, Any]


def work(*queues: Servable | tuple[Servable, Handlers], **options: Unpack[WorkOptions]) -> None:
    """Runs the jobs of some queues in child processes, until SIGTERM or Ctrl-C.

    Each child imports your program, so call this below `if __name__ == '__main__':`.

    Args:
        queues: Each is a queue with tasks, or a pair of a queue and its handlers. They take turns at the free slots.

    Raises:
        GomqError: The broker refuses the worker, or a child cannot load a handler.
    """
    # Producers need not load multiprocessing and asyncio.
    from ._worker import Worker

    for name in options.keys() - WorkOptions.__annotations__.keys():
        [guess] = difflib.get_close_matches(name, WorkOptions.__annotations__, 1, 0)
        raise TypeError(f'work has no option {name}; did you mean {guess}?')
    if not queues:
        raise ValueError('work got no queue; give it queues with tasks, or pairs of a queue and its handlers')
    sources = [_source_of(queue, options.get('around')) for queue in queues]
    for same in _by_queue(sources):
        transport, name = same[0].transport, same[0].name
        handlers = {kind: handler for source in same for kind, handler in source.program.handlers.items()}
        same[0].preparations.append(DeclaredSchedules(transport, name, same[0].settings, handlers).start)
    worker = Worker(
        sources,
        setup=options.get('setup'),
        preload=options.get('preload', False),
        on_dead=options.get('on_dead'),
        processes=options.get('processes', 1),
        concurrency=options.get('concurrency', 1),
        timeout=options.get('timeout'),
        max_jobs=options.get('max_jobs'),
        health_file=options.get('health_file'),
    )
    served = [each[0] if isinstance(each, tuple) else each for each in queues]
    with sweeping({queue.name: queue._transport for queue in served}):
        worker.run(options.get('close_timeout', 20), options.get('until'))


def _by_queue(sources: list[Source]) -> list[list[Source]]:
    """Two modules may each have their own object for one queue."""
    by_queue: dict[object, list[Source]] = {}
    for source in sources:
        by_queue.setdefault((source.name, repr(source.transport.addresses)), []).append(source)
    return list(by_queue.values())


def _source_of(given: Servable | tuple[Servable, Handlers], around: Around | None) -> Source:
    queue, handlers = given if isinstance(given, tuple) and len(given) == 2 else (given, None)
    if not hasattr(queue, '_tasks'):
        raise TypeError(f'work got {given!r}; give it a queue with tasks, or a pair of a queue and its handlers')
    if handlers is None and not queue._tasks:
        raise ValueError(f'the queue {queue.name} has no task; import the modules with its tasks, or give a handler')
    program = Program(queue._tasks if handlers is None else handlers, around)
    return Source(queue._transport, queue.name, queue._settings, program)
