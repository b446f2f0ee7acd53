"""The command `gomq_worker`."""

from __future__ import annotations

import argparse
import functools
import pkgutil
from collections.abc import Iterator
from typing import Any

import django
from django.conf import settings
from django.core.management.base import BaseCommand, CommandError
from django.db import connections
from django.utils import autoreload

from gomq import GomqError, Queue, work
from gomq._command import UsageError, add_work_options, check_queue_names, find_hooks
from gomq._program import InOrder, check_setup
from gomq._task import queues_with_tasks
from gomq._work import WorkOptions
from gomq.django._connections import guarded_around, guarded_hook
from gomq.django._declared import declared_handlers, import_project


class Command(BaseCommand):
    help = "Runs the project's tasks, until SIGTERM or Ctrl-C."
    # They run under the reloader, which outlives an error in the code.
    requires_system_checks = ()

    def add_arguments(self, parser: argparse.ArgumentParser) -> None:
        add = parser.add_argument
        add('modules', nargs='*', metavar='module', help="a module with tasks, besides each application's tasks.py")
        add_work_options(parser)
        add('--reload', action=argparse.BooleanOptionalAction, help='restart when code changes (default: DEBUG)')

    def handle(self, *args: str, **options: Any) -> None:
        if settings.DEBUG if options['reload'] is None else options['reload']:
            autoreload.run_with_reloader(self._work, options)
        else:
            self._work(options)

    def _work(self, options: dict[str, Any]) -> None:
        import_project(options['modules'])
        self.check()
        given = {name: options[name] for name in WorkOptions.__annotations__ if options.get(name) is not None}
        try:
            queues, hooks = _choose_queues(options['queues']), find_hooks(given)
            check_setup(hooks.get('setup'))
            setup = functools.partial(_call, given['setup']) if 'setup' in given else None
            # A second `django.setup` would configure logging again, and so undo what the imports have done to it.
            if options['preload']:
                given.update(preload=functools.partial(_preload, options['modules']), setup=setup)
            else:
                given['setup'] = InOrder(functools.partial(_load, options['modules']), setup)
            given['around'] = guarded_around(hooks.get('around'))
            given['on_dead'] = guarded_hook(hooks['on_dead']) if 'on_dead' in hooks else None
            self.stdout.write(f'Serving the queues {", ".join(queue.name for queue, _ in queues)}.')
            work(*queues, **given)
        except (GomqError, TypeError, UsageError) as error:
            raise CommandError(error) from error


def _choose_queues(names: list[str] | None) -> list[tuple[Queue, Any]]:
    if not (queues := list(_all_queues())):
        raise UsageError(
            "there is no task; put tasks into an application's tasks.py, or name their modules. "
            "Django's tasks need the BACKEND 'gomq.django.backend.TaskBackend' in TASKS"
        )
    check_queue_names(names, {queue.name for queue, _ in queues})
    return [(queue, handlers) for queue, handlers in queues if names is None or queue.name in names]


def _all_queues() -> Iterator[tuple[Queue, Any]]:
    # Before Django 6, a project may have no Tasks framework.
    if getattr(settings, 'TASKS', None):
        from gomq.django.backend import served_queues

        yield from served_queues()
    yield from ((queue, queue._tasks) for queue in queues_with_tasks())
    yield from declared_handlers()


def _load(modules: list[str]) -> None:
    django.setup()
    import_project(modules)


def _preload(modules: list[str]) -> None:
    _load(modules)
    for connection in connections.all(initialized_only=True):
        connection.close()
        # A pool keeps the connections that were closed.
        if hasattr(connection, 'close_pool'):
            connection.close_pool()


def _call(setup: str) -> object:
    """`setup` comes by its name, because its module may import models."""
    return pkgutil.resolve_name(setup)()
