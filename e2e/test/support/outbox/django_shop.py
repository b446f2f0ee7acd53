"""Orders with both decorators. `way` is `commit`, `rollback`, `savepoint` or `refused`."""

import contextlib
import os
from urllib.parse import urlsplit

import django
from django.conf import settings
from django.core.management import call_command
from django.db import connection, transaction
from django.tasks import task

import gomq

url = urlsplit(os.environ['DATABASE_URL'])
database = {'ENGINE': f'django.db.backends.{url.scheme}', 'NAME': url.path[1:]}
settings.configure(
    INSTALLED_APPS=['gomq.django'],
    DATABASES={'default': {**database, 'HOST': url.hostname, 'PORT': url.port, 'USER': url.username}},
    TASKS={'default': {'BACKEND': 'gomq.django.backend.TaskBackend', 'OPTIONS': {'urls': os.environ['GOMQ_URL']}}},
)
django.setup()


@task
def bill():
    pass


@gomq.connect(os.environ['GOMQ_URL']).queue('default').task(key='shop')
def ship():
    pass


def create():
    call_command('migrate', verbosity=0)
    connection.cursor().execute('create table if not exists orders (job text)')


def place(way):
    with contextlib.closing(connection), transaction.atomic():
        if way == 'refused':
            return ship.using(tenant='a/b').enqueue()
        for each in (bill, ship):
            connection.cursor().execute('insert into orders values (%s)', [each.enqueue().id])
        if way == 'savepoint':
            with contextlib.suppress(KeyError), transaction.atomic():
                raise KeyError(bill.enqueue(), ship.enqueue())
        if way == 'rollback':
            raise KeyError


def read(sql):
    with contextlib.closing(connection), connection.cursor() as cursor:
        cursor.execute(sql)
        return [row[0] for row in cursor.fetchall()]
