"""Collects the jobs of a test, and runs them."""

from __future__ import annotations

import contextlib
import contextvars
import json
import sys
from collections.abc import Iterator, Mapping
from typing import Any

from ._errors import WaitTimeoutError
from ._handle import ENDS
from ._job import AsyncJob, Handlers, Job
from ._memory import Enqueued, Memory, Stored
from ._program import Around, Program, is_async
from ._recorder import Recorder, Run
from ._results import NoResult
from ._stand_in import standing_in
from ._task import handlers_of

# Stops jobs that enqueue each other for ever.
_ROUNDS_MAX = 1000


class Capture:
    """What a test's code has enqueued. Get it from `capture`."""

    def __init__(self, broker: FakeBroker) -> None:
        self._broker = broker

    @property
    def jobs(self) -> list[Enqueued]:
        """All jobs in the order of their arrival, also those that have run."""
        return [stored.job for stored in list(self._broker.memory.jobs.values())]

    @property
    def schedules(self) -> list[Enqueued]:
        """The schedules that are stored. They add no jobs."""
        return self._broker.memory.schedules

    def run(self) -> list[Run]:
        """Runs the waiting jobs that have a handler, and those that they add, one by one and without their delays.

        A parent runs after its children. Each job gets one attempt, and a postponed one waits for the next call.
        Raises what a handler raises; its job is dead then.
        """
        return self._broker.run(None)

    async def run_async(self) -> list[Run]:
        """Like `run`, for a test that has an event loop already."""
        return await self._broker.run_async(None)


class FakeBroker:
    """The stand-in of a capture.

    Attributes:
        added: The jobs that have come through this object. A run has its own, which shares the `memory`.
    """

    def __init__(self, memory: Memory, handlers: Mapping[str, Handlers], around: Around | None) -> None:
        self.memory = memory
        self.added: list[Enqueued] = []
        self._handlers = handlers
        self._around = around

    def request(self, method: str, path: str, content: bytes | Mapping[str, Any]) -> Any:
        if isinstance(content, Mapping) and 'waitMs' in content:
            stored = self.memory.find(content['id'])
            self.run(stored)
            _check_finished(stored)
        answer = self.memory.answer(method, path, content)
        if method == 'POST':
            self.added += [
                self.memory.jobs[each['id']].job for each in answer.get('jobs', [answer]) if not each['isDuplicate']
            ]
        return answer

    async def finish(self, id: str) -> None:
        await self.run_async(stored := self.memory.find(id))
        _check_finished(stored)

    def run(self, goal: Stored | None) -> list[Run]:
        """Runs what the `goal` needs; without one, all jobs."""
        runs = []
        for stored, program in self._due(goal):
            with self._attempt(stored) as recorder:
                runs.append(self.call(program, recorder))
        return runs

    async def run_async(self, goal: Stored | None) -> list[Run]:
        """Like `run`."""
        runs = []
        for stored, program in self._due(goal):
            with self._attempt(stored) as recorder:
                runs.append(await self.call_async(program, recorder))
        return runs

    def call(self, program: Program, recorder: Recorder) -> Run:
        """Runs one attempt. An async handler gets a new event loop."""
        if is_async(program.handler_of(recorder.item.get('kind'))):
            import asyncio

            # Django's ORM then runs in the test's thread, which has the test's transaction.
            if asgiref := sys.modules.get('asgiref.sync'):
                run: Run = asgiref.async_to_sync(self.call_async)(program, recorder)
                return run
            return asyncio.run(self.call_async(program, recorder))
        with self._noting_jobs(recorder.run):
            job: Job = Job(recorder, recorder.queue, recorder.item)
            return recorder.end(contextvars.copy_context().run(program.call, job))

    async def call_async(self, program: Program, recorder: Recorder) -> Run:
        """Like `call`. As in a worker, a plain function runs outside the event loop."""
        import asyncio

        if not is_async(program.handler_of(recorder.item.get('kind'))):
            # Django's test database belongs to the thread that asgiref chooses.
            if asgiref := sys.modules.get('asgiref.sync'):
                run: Run = await asgiref.sync_to_async(self.call)(program, recorder)
                return run
            return await asyncio.to_thread(self.call, program, recorder)
        with self._noting_jobs(recorder.run):
            job: AsyncJob = AsyncJob(recorder, recorder.queue, recorder.item)
            return recorder.end(await asyncio.create_task(program.call_async(job)))

    @contextlib.contextmanager
    def _noting_jobs(self, run: Run) -> Iterator[None]:
        own = FakeBroker(self.memory, self._handlers, self._around)
        run.enqueued = own.added
        with standing_in(own):
            yield

    def _due(self, goal: Stored | None) -> Iterator[tuple[Stored, Program]]:
        postponed: set[str] = set()
        for _ in range(_ROUNDS_MAX):
            has_changed = False
            for stored in self._needed_by(goal) if goal else list(self.memory.jobs.values()):
                state = stored.state
                if state in ENDS or stored.job.id in postponed or (program := self._program_of(stored.job)) is None:
                    continue
                if self.memory.begin(stored):
                    yield stored, program
                    has_changed = True
                    if stored.state in ('delayed', 'retrying'):
                        postponed.add(stored.job.id)
                has_changed |= stored.state != state
            if not has_changed:
                return
        raise RuntimeError(f'the jobs still add others after {_ROUNDS_MAX} rounds; run one with gomq.testing.run')

    def _needed_by(self, goal: Stored) -> list[Stored]:
        """The job and its open descendants, children first."""
        needed, ids = {}, [goal.job.id]
        while ids:
            if (id := ids.pop()) not in needed and (stored := self.memory.jobs.get(id)) and stored.state not in ENDS:
                needed[id] = stored
                ids += stored.children
        return list(reversed(needed.values()))

    def _program_of(self, job: Enqueued) -> Program | None:
        tasks, given = handlers_of(job.queue), self._handlers.get(job.queue, {})
        handlers: dict[Any, object] = {**tasks, **given} if isinstance(given, Mapping) else {job.kind: given}
        return Program(handlers[job.kind], self._around) if job.kind in handlers else None

    @contextlib.contextmanager
    def _attempt(self, stored: Stored) -> Iterator[Recorder]:
        job = stored.job
        fields: Any = {name: job.options[name] for name in job.options.keys() & {'key', 'tenant', 'headers'}}
        fields.update(id=job.id, queue=job.queue, kind=job.kind, checkpoint=stored.checkpoint)
        fields.update(attempt=stored.attempt, max_attempts=stored.max_attempts, postponements=stored.postponements)
        children = [self.memory.jobs[id].status() for id in stored.children]
        recorder = Recorder(job.value, children, self.memory.steps_of(stored), fields)
        try:
            yield recorder
        except BaseException as error:
            stored.state, stored.error = 'dead', f'{type(error).__name__}: {error}'
            raise
        finally:
            stored.output += recorder.run.output
            stored.steps += recorder.new_steps
        if stored.state == 'inWork':
            self._settle(stored, recorder)

    def _settle(self, stored: Stored, recorder: Recorder) -> None:
        run = recorder.run
        stored.checkpoint, stored.result, stored.error = run.checkpoint, vars(run)['result'], run.reason
        if isinstance(lost := stored.result, NoResult):
            stored.result, stored.error, stored.code = None, lost.error.message, lost.error.code
        if terms := recorder.suspension:
            added = [self.memory.add(child)['id'] for child in json.loads(terms.children or b'[]')]
            stored.children = (
                self.memory.add_waits(stored, json.loads(terms.steps)) if terms.steps else run.after + added
            )
            stored.state, stored.on_child_failure = 'blocked', str(terms.fields['onChildFailure'] or 'fail')
        elif run.outcome == 'postponed':
            stored.state, stored.postponements = 'delayed', stored.postponements + 1
        elif run.outcome == 'failed' and stored.attempt < stored.max_attempts:
            stored.state, stored.attempt = 'retrying', stored.attempt + 1
        else:
            stored.state = 'done' if run.outcome == 'done' else 'dead'


def _check_finished(stored: Stored) -> None:
    """No worker could finish the job later, so a wait would never end."""
    if stored.state not in ENDS:
        why = 'it or a child is postponed, or has no task; give capture the handlers of its queue'
        raise WaitTimeoutError(f'job {stored.job.id} cannot finish in this test: {why}', 'TIMEOUT')
