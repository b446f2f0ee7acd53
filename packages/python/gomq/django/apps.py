"""The application in INSTALLED_APPS."""

from django.apps import AppConfig
from django.db import connections

from .._outbox import frameworks, tables
from ._table import Table
from ._transactions import Transactions


class GomqConfig(AppConfig):
    name = 'gomq.django'
    label = 'gomq'

    def ready(self) -> None:
        # A test that changes INSTALLED_APPS calls this again.
        if not any(isinstance(each, Transactions) for each in frameworks):
            frameworks.append(Transactions())
            tables.extend(map(Table, connections))
