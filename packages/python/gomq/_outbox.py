"""The outbox: a table in the application's database, in which a job commits with the rows of its transaction.

A row is deleted only after the broker has stored its job. The row has the job's id, so sending it twice makes one job.
"""

from __future__ import annotations

import contextlib
import functools
import secrets
import threading
import time
import weakref
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Protocol

from ._errors import GomqError, UnavailableError
from ._handle import deadline_in
from ._options import NewJob
from ._producer import Producer
from ._transport import PATIENCE_SECONDS, Transport, log
from ._values import encode

TABLE_NAME = 'gomq_outbox'
# The rows that one database transaction locks.
BATCH_ROWS_MAX = 100

# Workers leave a new row to its producer for so long, and look at the table as often.
_SWEEP_SECONDS = 5
# The cause of a refusal may pass: a full broker, a missing permission, a child that another row adds.
_SET_ASIDE_SECONDS = 60
# After a broker has not answered, a producer leaves its rows to the workers for so long.
_REST_SECONDS = 5

_resting_until: weakref.WeakKeyDictionary[Transport, float] = weakref.WeakKeyDictionary()


@dataclass(frozen=True)
class Row:
    """A job that the broker may not have yet.

    Attributes:
        request: The JSON body of `POST /v1/jobs`.
        due_at: From when on workers send it, in seconds since 1970.
        refusal: Why the broker has refused it; empty if it has not.
    """

    id: str
    queue: str
    request: str
    due_at: float
    refusal: str = ''


@dataclass
class Sent:
    """What became of some rows: the ids to delete, and the rows to update. The others stay as they are."""

    stored: list[str] = field(default_factory=list)
    refused: list[Row] = field(default_factory=list)


Send = Callable[[list[Row]], Sent]


class Table(Protocol):
    """The outbox of one database."""

    def relay(self, queue: str, ids: Sequence[str] | None, send: Send) -> Sent:
        """Passes a batch of the queue's committed rows to `send`, the oldest first, and stores what became of them.

        Args:
            ids: The rows to send; None for those that are due. Rows that another process has locked are skipped.
        """


class AddToTransaction(Protocol):
    def __call__(self, queue: Producer, job: NewJob, /) -> str | None:
        """Returns the id of the job that the commit will add; None if no transaction is open."""


# The tables that the workers of this process sweep.
tables: list[Table] = []
# The frameworks that know the open transaction of a thread.
frameworks: list[AddToTransaction] = []


def add_to_transaction(queue: Producer, job: NewJob) -> str | None:
    """See `AddToTransaction`."""
    return next(filter(None, (add(queue, job) for add in frameworks)), None)


def new_row(queue: Producer, job: NewJob) -> Row:
    """Gives the job its id."""
    id = secrets.token_hex(12)
    return Row(id, queue.name, encode({**queue._request_of(job), 'id': id}).decode(), time.time() + _SWEEP_SECONDS)


def send_committed(table: Table, queue: Producer, ids: Sequence[str]) -> None:
    """Tries once to send the rows of a transaction that has ended. It raises nothing, because workers send the rest."""
    for start in range(0, len(ids), BATCH_ROWS_MAX):
        if time.monotonic() < _resting_until.get(queue._transport, 0):
            return
        try:
            table.relay(queue.name, ids[start : start + BATCH_ROWS_MAX], functools.partial(_send, queue, 0))
        except Exception as error:
            log.warning('the outbox of the queue %s is left to the workers: %s', queue.name, error)
            return


@contextlib.contextmanager
def sweeping(queues: Sequence[Producer]) -> Iterator[None]:
    """Within the block, sends the due rows of these queues. A database that hangs holds up only its own thread."""
    ended = threading.Event()
    for table in tables:
        threading.Thread(target=_sweep, args=(table, queues, ended), name='gomq outbox', daemon=True).start()
    try:
        yield
    finally:
        ended.set()


def _sweep(table: Table, queues: Sequence[Producer], ended: threading.Event) -> None:
    is_failing = False
    while not ended.is_set():
        has_more, failure = False, None
        for queue in queues:
            try:
                sent = table.relay(queue.name, None, functools.partial(_send, queue, PATIENCE_SECONDS))
                has_more |= len(sent.stored) + len(sent.refused) == BATCH_ROWS_MAX
            except Exception as error:
                failure = error
        if failure is not None and not is_failing:
            log.warning('the table %s cannot be swept: %s; trying again', TABLE_NAME, failure)
        is_failing = failure is not None
        ended.wait(0 if has_more else _SWEEP_SECONDS)


def _send(queue: Producer, seconds: float, rows: list[Row]) -> Sent:
    sent = Sent()
    for row in rows:
        try:
            queue._handle_of(
                queue._transport.request('POST', 'jobs', row.request.encode(), deadline=deadline_in(seconds))
            )
        except UnavailableError:
            _resting_until[queue._transport] = time.monotonic() + _REST_SECONDS
            break
        except GomqError as error:
            if not row.refusal:
                log.error('the job %s of the queue %s is set aside in %s: %s', row.id, row.queue, TABLE_NAME, error)
            sent.refused.append(replace(row, due_at=time.time() + _SET_ASIDE_SECONDS, refusal=str(error)))
        else:
            sent.stored.append(row.id)
    return sent
