"""Keeps the order of an outbox's rows where it decides an outcome: within a key, a `unique` name or a `dedupe_id`."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Any

from ._outbox import Row, Table, jobs_in, sent_rows
from ._values import encode

_ORDERED_FIELDS = ('key', 'unique', 'dedupeId')
# SQLite takes at most 1,000 conditions in one query.
_NAMES_PER_QUERY = 200


def names_of(request: Mapping[str, Any]) -> str:
    """The `Row.names` of a request. They are hashes, so that each is one word, and no word is a part of another."""
    names = {
        hashlib.sha256(encode([job.get('queue', request['queue']), field, job[field]])).hexdigest()[:16]
        for job in (*jobs_in(request), *request.get('children', []))
        for field in _ORDERED_FIELDS
        if field in job
    }
    return ' '.join(names)


def first_unsent(table: Table, names: str, before: int | None = None) -> Row | None:
    """The oldest row that has one of these names, and whose position is below `before`."""
    if not (wanted := names.split()):
        return None
    shared = set(wanted).intersection
    sent = [id for id, each in sent_rows.copy().items() if shared(each.row.names.split())]
    parts = (wanted[at : at + _NAMES_PER_QUERY] for at in range(0, len(wanted), _NAMES_PER_QUERY))
    found = [row for part in parts if (row := table.first_with(part, before, sent))]
    return min(found, key=lambda row: row.position or 0, default=None)
