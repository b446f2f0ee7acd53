"""Tells the caller of `Queue.schedule` if its queue lacks the settings that it was given."""

from __future__ import annotations

from collections.abc import Mapping

from ._errors import GomqError
from ._options import with_python_names
from ._transport import Transport, warn_once

_checked: set[tuple[str, str]] = set()


def check_settings(transport: Transport, queue: str, settings: Mapping[str, object]) -> None:
    """Asks the broker once in each process, so a module that is shared with a running worker causes no warning."""
    if not settings or transport.stand_in() or (key := (queue, repr(settings))) in _checked:
        return
    _checked.add(key)
    try:
        [stored] = transport.request('GET', 'groups', {'name': f'$queues/{queue}'}, deadline=0)['items']
    except GomqError:
        # The schedule is stored, so the call must not fail.
        stored = {}
    if names := ', '.join(name for name, value in settings.items() if not _holds(value, stored.get(name))):
        warn_once(
            f'the settings of the queue {queue} have no effect on a schedule: {with_python_names(names)}; '
            'only work and add apply them, so start a worker that has them, or give schedule its own options'
        )


def _holds(given: object, stored: object) -> bool:
    if isinstance(given, Mapping):
        return isinstance(stored, Mapping) and all(_holds(value, stored.get(name)) for name, value in given.items())
    if given is False:
        return not stored
    return stored == given
