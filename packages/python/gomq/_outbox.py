"""The outbox: a table in the application's database, in which a job commits with the rows of its transaction."""

from __future__ import annotations

import contextlib
import threading
import weakref
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import Any, Protocol, TypeVar

from ._handle import JobHandle
from ._options import NewJob
from ._transport import Transport

TABLE_NAME = 'gomq_outbox'
# The rows that one query of a sweep reads.
BATCH_ROWS_MAX = 100
# Other processes leave a new row to its producer for so long, and look at the table as often.
SWEEP_SECONDS = 5

_Answer = TypeVar('_Answer')


@dataclass(frozen=True)
class Row:
    """A request that the broker may not have yet, or the note that a job was a duplicate.

    Attributes:
        id: That of the request's first job, or of the duplicate.
        request: The JSON body of `POST /v1/jobs` or `POST /v1/jobs/add-all`; empty in a note.
        due_at: From when on a sweep sends the request or deletes the note, in seconds since 1970.
        refusal: Why the broker has refused the request; empty if it has not.
        duplicate_of: In a note, the id of the earlier job; empty if the broker no longer keeps that.
        names: Words for the keys and names of its jobs. It is sent after the earlier rows that have one of them.
        position: Counts up in the order of insertion; None until the database has chosen it.
    """

    id: str
    queue: str
    request: str
    due_at: float
    refusal: str = ''
    duplicate_of: str = ''
    names: str = ''
    position: int | None = None

    @property
    def columns(self) -> dict[str, Any]:
        """What to insert."""
        return {name: value for name, value in vars(self).items() if value is not None}


class Table(Protocol):
    """The outbox of one database."""

    @property
    def has_one_lock(self) -> bool:
        """Whether a write locks the whole database for other processes, as in a file of SQLite."""

    def find(self, ids: Collection[str]) -> list[Row]:
        """The rows with these ids."""

    def due(self, time: float, queues: Collection[str] | None) -> list[Row]:
        """A batch of the rows that are due at this time, the oldest first. Without `queues`, those of all queues."""

    def first_with(self, names: Collection[str], before: int | None, without: Collection[str]) -> Row | None:
        """The row with the lowest position below `before` that has one of the names, and none of the ids."""

    def delete(self, ids: Collection[str]) -> None:
        """Deletes the rows with these ids, in one statement."""

    def replace(self, row: Row, others: Collection[Row]) -> bool:
        """Does so in one transaction. Returns False instead if the row is gone, or has another `due_at`."""

    def wait_for(self, call: Callable[[], _Answer]) -> _Answer:
        """Makes a slow call without holding up the event loop that uses the table."""

    def apart(self, work: Callable[[Table], _Answer]) -> _Answer:
        """Lets any thread without an event loop use the table, and leaves no connection open for that thread."""


@dataclass(frozen=True)
class Sent:
    """A row whose jobs the broker has stored, and the notes that will replace it."""

    table: Table
    row: Row
    notes: list[Row]


class Framework(Protocol):
    """Knows the open transactions of its caller."""

    def add(self, transport: Transport, timeout: float, request: Mapping[str, Any], /) -> list[JobHandle] | None:
        """Returns the jobs that the commit will add; None if no transaction is open."""

    async def add_async(
        self, transport: Transport, timeout: float, request: Mapping[str, Any], /
    ) -> list[JobHandle] | None:
        """Like `add`."""


frameworks: list[Framework] = []
# The tables that the workers of this process sweep.
tables: list[Table] = []
# The rows that this process has sent and will soon delete, by their ids.
sent_rows: dict[str, Sent] = {}
# A row names only its queue. This has the client of each queue that the process knows.
transports: weakref.WeakValueDictionary[str, Transport] = weakref.WeakValueDictionary()


def frameworks_for(jobs: Collection[NewJob]) -> list[Framework]:
    """Only the jobs of tasks wait for a commit, with the others of their request."""
    return frameworks if frameworks and any(job._has_task for job in jobs) else []


def start_timer(seconds: float, call: Callable[..., None], *args: object) -> threading.Timer:
    """Makes the call later, in a thread that does not keep the program running."""
    timer = threading.Timer(seconds, call, args)
    timer.name, timer.daemon = 'gomq outbox', True
    # The program is ending, or the system has no more threads.
    with contextlib.suppress(RuntimeError):
        timer.start()
    return timer


def job_id(row_id: str, index: int) -> str:
    """The id of a row's job. Its last three digits are the index, so it leads back to the row."""
    return f'{row_id[:21]}{index:03x}'


def rows_of(table: Table, ids: Collection[str]) -> dict[str, Row]:
    """For each of these jobs that has one: the row that will add it, or the note that it was a duplicate."""
    wanted = {*ids, *(job_id(id, 0) for id in ids)}
    notes = {id: sent.notes for id in wanted if (sent := sent_rows.get(id))}
    found = table.find(wanted) if wanted else []
    rows = {row.id: row for each in found for row in notes.get(each.id, [each])}
    unsent = {id: row for id in ids if (row := rows.get(job_id(id, 0))) and row.request}
    return unsent | {id: rows[id] for id in ids if id in rows}


def jobs_in(request: Mapping[str, Any]) -> list[Any]:
    """The jobs for which the broker answers a request."""
    return list(request.get('jobs', [request]))


def path_of(request: Mapping[str, Any]) -> str:
    return 'jobs/add-all' if 'jobs' in request else 'jobs'


def children_of(request: Mapping[str, Any]) -> set[str]:
    """The ids that a request names in `after`."""
    return {id for job in _parents_in(request) for id in job['after'] if isinstance(id, str)}


def follow_duplicates(request: Mapping[str, Any], earlier: Mapping[str, str]) -> None:
    """Changes the request: in place of a child that was a duplicate, its parents wait for the earlier job."""
    for job in _parents_in(request):
        if borrowed := [earlier[id] for id in job['after'] if earlier.get(id)]:
            job['after'] = [earlier.get(id) or id for id in job['after']]
            job['duplicates'] = [*job.get('duplicates', []), *borrowed]


def _parents_in(request: Mapping[str, Any]) -> list[Any]:
    return [job for job in (*jobs_in(request), *request.get('children', [])) if 'after' in job]
