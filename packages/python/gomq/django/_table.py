"""The outbox in one of the project's databases."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Sequence
from typing import Any

from django.apps import apps
from django.db import connections, router, transaction

from .._outbox import BATCH_ROWS_MAX, TABLE_NAME, Row, Send, Sent

# The aliases and names of the databases that have the table. A test runner changes the name.
_migrated: set[tuple[str, str]] = set()


class Table:
    """See `gomq._outbox.Table`. A project that has not run the migration has none, and nothing to relay."""

    def __init__(self, alias: str) -> None:
        self._alias = alias

    def exists(self) -> bool:
        """Asks without a query that could fail, since that would end the caller's transaction."""
        connection = connections[self._alias]
        if (key := (self._alias, str(connection.settings_dict['NAME']))) in _migrated:
            return True
        is_dummy = connection.settings_dict['ENGINE'] == 'django.db.backends.dummy'
        if is_dummy or not apps.is_installed('gomq.django') or not router.allow_migrate_model(self._alias, _model()):
            return False
        if TABLE_NAME in connection.introspection.table_names():
            _migrated.add(key)
        return key in _migrated

    def insert(self, row: Row) -> None:
        self._rows().create(**vars(row))

    def find(self, id: str) -> Row | None:
        return next(iter(_read(self._rows().filter(id=id))), None) if self.exists() else None

    def relay(self, queue: str, ids: Sequence[str] | None, send: Send) -> Sent:
        if not self.exists():
            return Sent()
        rows = self._rows()
        chosen = (rows.filter(due_at__lte=time.time()) if ids is None else rows.filter(id__in=ids)).filter(queue=queue)
        with contextlib.ExitStack() as stack:
            # In SQLite, a transaction would hold up all writers while the broker answers.
            features = connections[self._alias].features
            if features.has_select_for_update_skip_locked and features.supports_select_for_update_with_limit:
                stack.enter_context(transaction.atomic(self._alias))
                chosen = chosen.select_for_update(skip_locked=True)
            sent = send(_read(chosen.order_by('due_at')[:BATCH_ROWS_MAX]))
            if sent.stored:
                rows.filter(id__in=sent.stored).delete()
            for row in sent.refused:
                rows.filter(id=row.id).update(due_at=row.due_at, refusal=row.refusal)
        return sent

    def _rows(self) -> Any:
        return _model().objects.using(self._alias)


class SweptTable(Table):
    """For a worker's thread, in which no request closes a broken connection."""

    def relay(self, queue: str, ids: Sequence[str] | None, send: Send) -> Sent:
        try:
            return super().relay(queue, ids, send)
        finally:
            connections[self._alias].close_if_unusable_or_obsolete()


def _model() -> Any:
    return apps.get_model('gomq', 'OutboxRow')


def _read(rows: Any) -> list[Row]:
    return [Row(**fields) for fields in rows.values()]
