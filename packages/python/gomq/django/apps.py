"""The application in INSTALLED_APPS."""

from django.apps import AppConfig
from django.db import connections

from .._outbox import frameworks, tables
from ._table import SweptTable
from ._transactions import add_task_on_commit


class GomqConfig(AppConfig):
    name = 'gomq.django'
    label = 'gomq'

    def ready(self) -> None:
        # A test that changes INSTALLED_APPS calls this again.
        if add_task_on_commit not in frameworks:
            frameworks.append(add_task_on_commit)
            tables.extend(map(SweptTable, connections))
