"""Tells a producer if its queue lacks the settings that it was given. Only `Queue.work` applies them."""

from __future__ import annotations

from collections.abc import Mapping

from ._errors import GomqError
from ._options import with_python_names
from ._transport import Transport, warn_once

_checked: set[tuple[str, str]] = set()


def check_settings(transport: Transport, queue: str, settings: Mapping[str, object]) -> None:
    """Asks the broker once in each process, so a module that is shared with a running worker causes no warning."""
    if not settings or (key := (queue, repr(settings))) in _checked:
        return
    _checked.add(key)
    try:
        [stored] = transport.request('GET', 'groups', {'name': f'$queues/{queue}'}, deadline=0)['items']
    except GomqError:
        # The job is stored, so its `add` must not fail.
        stored = {}
    if names := ', '.join(name for name, value in settings.items() if not _holds(value, stored.get(name))):
        warn_once(
            f'the settings of the queue {queue} have no effect in a producer: {with_python_names(names)}; '
            'only work applies them, so start a worker that has them, or give add its own options'
        )


def _holds(given: object, stored: object) -> bool:
    if isinstance(given, Mapping):
        return isinstance(stored, Mapping) and all(_holds(value, stored.get(name)) for name, value in given.items())
    if given is False:
        return not stored
    return stored == (list(given) if isinstance(given, tuple) else given)
