"""The command line: `python -m gomq work shop.tasks`, and `python -m gomq broker`."""

from __future__ import annotations

import argparse
import functools
import importlib
import logging
import math
import pkgutil
import re
import sys
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ._broker import run_broker
from ._errors import GomqError
from ._program import InOrder, check_setup
from ._task import queues_with_tasks
from ._work import work

_HOOKS = ('setup', 'around', 'on_dead')
_LOG_FORMAT = '%(asctime)s %(levelname)s %(name)s[%(process)d]: %(message)s'


class UsageError(Exception):
    """A mistake in the arguments."""


def main() -> None:
    """Exits with 2 after a mistake in the arguments, and with 1 if the worker fails."""
    parser = argparse.ArgumentParser(prog='python -m gomq')
    commands = parser.add_subparsers(required=True, metavar='command')
    commands.add_parser('broker', help='run a broker')
    if sys.argv[1:2] == ['broker']:
        # The broker reads its own arguments, also --help.
        try:
            run_broker(sys.argv[2:])
        except GomqError as error:
            sys.exit(f'{parser.prog} broker: {error}')
    command = commands.add_parser(
        'work',
        help='run tasks',
        description='Runs the tasks of some modules, until SIGTERM or Ctrl-C.',
        argument_default=argparse.SUPPRESS,
    )
    command.add_argument('modules', nargs='+', metavar='module', help='a module with tasks, such as shop.tasks')
    add_work_options(command)
    levels, note = ['debug', 'info', 'warning', 'error'], 'unless your modules configure logging'
    command.add_argument('--log-level', type=str.lower, choices=levels, default='info', help=note)
    options = vars(parser.parse_args())
    modules, names, level = options.pop('modules'), options.pop('queues', None), options.pop('log_level')
    try:
        _load(modules, level)
        queues = _choose_queues(modules, names)
        options.update(find_hooks(options))
    except UsageError as error:
        command.error(str(error))
    try:
        check_setup(options.get('setup'))
        # A module may have no task of its own, and still configure logging or Sentry.
        options['setup'] = InOrder(options.get('setup'), functools.partial(_load, modules, level))
        options['preload'] = 'preload' in options and functools.partial(_import_all, modules)
        work(*queues, **options)
    except (GomqError, TypeError) as error:
        sys.exit(f'{command.prog}: {error}')


def add_work_options(command: argparse.ArgumentParser) -> None:
    """The options that Django's command has too."""
    add = command.add_argument
    add('-q', '--queues', type=_names, action='extend', metavar='A,B', help='serve only these queues')
    add('-p', '--processes', type=_count, metavar='N', help='child processes (default: 1)')
    add('-c', '--concurrency', type=_count, metavar='N', help='jobs at once in each process (default: 1)')
    add('--timeout', type=_time_limit, metavar='SECONDS', help='the time limit of jobs that have none')
    add('--max-jobs', type=_count, metavar='N', help='replace a process after so many jobs')
    add('--close-timeout', type=_seconds, metavar='SECONDS', help='time for jobs after a signal, or inf (default: 20)')
    add('--preload', action='store_true', help='import the tasks once, and fork each process from there')
    add('--health-file', metavar='PATH', help='a file to touch each second, for probes')
    add('--setup', metavar='MODULE:NAME', help='a function or a context manager for each process')
    add('--around', metavar='MODULE:NAME', help='a function of the job that returns a context manager')
    add('--on-dead', metavar='MODULE:NAME', help='a function of a dead job and its error')


def find_hooks(options: Mapping[str, Any]) -> dict[str, Any]:
    """The functions that the options name. Raises UsageError."""
    return {name: _find_hook(name, options[name]) for name in _HOOKS if name in options}


def check_queue_names(names: Sequence[str] | None, known: Collection[str]) -> None:
    """Raises UsageError unless `--queues` names only known queues."""
    for name in names or ():
        if name not in known:
            raise UsageError(f'the queue {name!r} has no task; the queues with tasks are {", ".join(sorted(known))}')


def _names(text: str) -> list[str]:
    return [name.strip() for name in text.split(',')]


def _count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f'{text!r} is not a whole number from 1 on')
    return int(text)


def _seconds(text: str) -> float:
    try:
        if float(text) >= 0:
            return float(text)
    except ValueError:
        pass
    raise argparse.ArgumentTypeError(f'{text!r} is not a number of seconds')


def _time_limit(text: str) -> float:
    if not 0 < _seconds(text) < math.inf:
        raise argparse.ArgumentTypeError(f'{text!r} is not a time limit; for none, leave the option out')
    return float(text)


def _load(modules: Sequence[str], level: str) -> None:
    _import_all(modules)
    logging.basicConfig(level=level.upper(), format=_LOG_FORMAT)


def _import_all(modules: Sequence[str]) -> None:
    """An error inside a module keeps its traceback."""
    for module in modules:
        if module.endswith('.py') or not re.fullmatch(r'[\w-]+(\.[\w-]+)*', module):
            raise UsageError(f'{module} is not the name of a module; for shop/tasks.py, write shop.tasks')
        try:
            importlib.import_module(module)
        except ModuleNotFoundError as error:
            if not f'{module}.'.startswith(f'{error.name}.'):
                raise
            raise UsageError(f'there is no module {module}; start in the folder from which you import it') from None


def _choose_queues(modules: Sequence[str], names: Sequence[str] | None) -> list[Any]:
    queues = list(queues_with_tasks())
    if not queues:
        raise UsageError(f'there is no task in {", ".join(modules)}; put @queue.task above a function')
    check_queue_names(names, {queue.name for queue in queues})
    return [queue for queue in queues if names is None or queue.name in names]


def _find_hook(option: str, name: str) -> object:
    try:
        return pkgutil.resolve_name(name)
    except (ValueError, ImportError, AttributeError) as error:
        advice = 'name a function as in shop.hooks:each_job'
        raise UsageError(f'argument --{option.replace("_", "-")}: {error}; {advice}') from None
