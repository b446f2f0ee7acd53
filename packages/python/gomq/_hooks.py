"""Code that runs for every job of a process, where it is enqueued and where it runs."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from typing import Any


class Hook:
    """Override some methods, and pass an instance to `add_hook`. Their errors reach the producer, or fail the job."""

    def on_new_job(self, queue: str, headers: dict[str, str]) -> None:
        """May change the headers of a job that is about to be enqueued, or is prepared. Schedules do not call this."""

    def around_job(self, job: Any) -> AbstractContextManager[object]:
        """The handler of the `Job` or `AsyncJob` runs inside, and so does the worker's `around`."""
        return contextlib.nullcontext()

    def around_step(self, name: str) -> AbstractContextManager[object]:
        """The function of a step runs inside."""
        return contextlib.nullcontext()


hooks: list[Hook] = []


def add_hook(hook: Hook) -> None:
    """Adds a hook to this process, unless it has an equal one. The first hook is the outermost.

    Call this while a module with tasks is imported, so that the children of a worker have the hook too.
    """
    if not isinstance(hook, Hook):
        raise TypeError(f'the hook is {hook!r}; give an instance of a subclass of gomq.Hook')
    if hook not in hooks:
        hooks.append(hook)


def inside_hooks(enter: Callable[[Hook], AbstractContextManager[object]]) -> AbstractContextManager[None]:
    return _entered(enter) if hooks else contextlib.nullcontext()


@contextlib.contextmanager
def _entered(enter: Callable[[Hook], AbstractContextManager[object]]) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        for hook in hooks:
            stack.enter_context(enter(hook))
        yield
