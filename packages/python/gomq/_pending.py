"""New jobs that wait for the commit of their transaction."""

from __future__ import annotations

import secrets
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ._errors import GomqError, UnavailableError, WaitTimeoutError
from ._handle import JobHandle, Wait
from ._outbox import SWEEP_SECONDS, TABLE_NAME, Row, Table, job_id, jobs_in, rows_of, transports
from ._row_order import names_of
from ._transport import Transport
from ._values import encode

_LOOK_SECONDS = 0.5


class Pending:
    """A request whose jobs have their ids and handles before the broker has them."""

    def __init__(self, transport: Transport, timeout: float, request: Mapping[str, Any]) -> None:
        id, queue = job_id(secrets.token_hex(12), 0), request['queue']
        jobs = [{**job, 'id': job_id(id, index)} for index, job in enumerate(jobs_in(request))]
        body = {**request, 'jobs': jobs} if 'jobs' in request else jobs[0]
        # A worker may send the row, as another user.
        owner = {'owner': transport.owner} if transport.owner else {}
        self.row = Row(id, queue, encode(body | owner).decode(), time.time() + SWEEP_SECONDS, names=names_of(request))
        self.transport = transports[queue] = transport
        self._handles = [_Handle(transport, timeout, job['id']) for job in jobs]
        self.handles: list[JobHandle] = list(self._handles)

    def handle_stored(self, added: Sequence[Mapping[str, Any]]) -> None:
        """The broker has answered this for each job."""
        for handle, each in zip(self._handles, added, strict=True):
            handle.is_duplicate, handle.id = each['id'] != handle.id, each['id']

    def handle_left(self, table: Table) -> None:
        """The transaction has ended, and only the table tells what becomes of the jobs."""
        for handle in self._handles:
            handle._table = table


class _Handle(JobHandle):
    _table: Table | None = None
    # A parent of this job must wait for the commit too.
    _has_task = True

    def _stored_id(self, wait: Wait | None = None) -> str:
        own = wait or Wait(self._timeout)
        while (table := self._table) is not None:
            row = table.apart(lambda each: rows_of(each, [self.id])).get(self.id)
            if row is None:
                self._table = None
            elif not row.request:
                self.id, self.is_duplicate, self._table = row.duplicate_of, True, None
            elif row.refusal:
                raise GomqError(f'job {self.id} is set aside in {TABLE_NAME}: {row.refusal}', 'NO_SUCH_JOB')
            elif own.is_over():
                message = f'job {self.id} still waits in {TABLE_NAME} for a broker'
                raise WaitTimeoutError(message, 'TIMEOUT') if wait else UnavailableError(message, 'UNAVAILABLE')
            else:
                time.sleep(max(0, min(_LOOK_SECONDS, own.deadline - time.monotonic())))
        return self.id
