"""The outbox in one of the project's databases."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass
from functools import reduce
from operator import or_
from typing import Any, TypeVar

from django.apps import apps
from django.db import connections, router, transaction
from django.db.models import Q

from .._outbox import BATCH_ROWS_MAX, TABLE_NAME, Row

_Answer = TypeVar('_Answer')

# The aliases and names of the databases that have the table. A test runner changes the name.
_migrated: set[tuple[str, str]] = set()
# The aliases of those in which this process has inserted a row.
_written: set[str] = set()


@dataclass(frozen=True)
class Table:
    """See `gomq._outbox.Table`. A project that has not run the migration has none, and so no rows."""

    alias: str

    @property
    def has_one_lock(self) -> bool:
        connection = connections[self.alias]
        return connection.vendor == 'sqlite' and not connection.is_in_memory_db()

    def exists(self) -> bool:
        """Asks without a query that could fail, since that would end the caller's transaction."""
        settings = connections[self.alias].settings_dict
        if (key := (self.alias, str(settings['NAME']))) in _migrated:
            return True
        # A replica has the rows of its primary, and must leave them to that.
        if settings['ENGINE'] == 'django.db.backends.dummy' or settings.get('TEST', {}).get('MIRROR'):
            return False
        if not apps.is_installed('gomq.django') or not router.allow_migrate_model(self.alias, _model()):
            return False
        if TABLE_NAME in connections[self.alias].introspection.table_names():
            _migrated.add(key)
        return key in _migrated

    def insert(self, row: Row) -> None:
        self._rows().create(**row.columns)
        _written.add(self.alias)

    def find(self, ids: Collection[str]) -> list[Row]:
        return _read(self._rows().filter(id__in=ids)) if self.exists() else []

    def due(self, time: float, queues: Collection[str] | None) -> list[Row]:
        if not self.exists():
            return []
        rows = self._rows() if queues is None else self._rows().filter(queue__in=queues)
        return _read(rows.filter(due_at__lte=time).order_by('due_at')[:BATCH_ROWS_MAX])

    def first_with(self, names: Collection[str], before: int | None, without: Collection[str]) -> Row | None:
        if not self.exists():
            return None
        rows = self._rows() if before is None else self._rows().filter(position__lt=before)
        named = reduce(or_, (Q(names__contains=name) for name in names))
        return next(iter(_read(rows.filter(named).exclude(id__in=without).order_by('position')[:1])), None)

    def delete(self, ids: Collection[str]) -> None:
        # Django's `delete` would read first if the project has a receiver, and SQLite then does not wait for its lock.
        self._rows().filter(id__in=ids)._raw_delete(self.alias)

    def replace(self, row: Row, others: Collection[Row]) -> bool:
        with transaction.atomic(self.alias):
            if is_same := bool(self._rows().filter(id=row.id, due_at=row.due_at)._raw_delete(self.alias)):
                self._rows().bulk_create([_model()(**each.columns) for each in others])
        return is_same

    def wait_for(self, call: Callable[[], _Answer]) -> _Answer:
        return call()

    def apart(self, work: Callable[[Table], _Answer]) -> _Answer:
        was_open = connections[self.alias].connection is not None
        try:
            return work(self)
        finally:
            if not was_open:
                connections[self.alias].close()

    def _rows(self) -> Any:
        return _model().objects.using(self.alias)


def tables_in_use() -> list[Table]:
    """The project's main table, and those that this process has used. Any other database may be unrelated, and down."""
    if not apps.is_installed('gomq.django'):
        return []
    return [Table(alias) for alias in {router.db_for_write(_model()), *_written.copy()}]


def _model() -> Any:
    return apps.get_model('gomq', 'OutboxRow')


def _read(rows: Any) -> list[Row]:
    return [Row(**fields) for fields in rows.values()]
