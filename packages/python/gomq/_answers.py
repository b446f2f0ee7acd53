"""How a handler asks the process that holds its job, and waits for the answer."""

from __future__ import annotations

import contextlib
from concurrent import futures
from concurrent.futures import Future
from typing import Any, Protocol

from ._errors import InvalidValueError, JobStopped
from ._messages import Report, Request
from ._stop import Stop

_CHECK_SECONDS = 0.05


class Parent(Protocol):
    """The process that holds the job's lease."""

    def tell(self, receipt: str, report: Report) -> None: ...

    def ask(self, receipt: str, request: Request) -> Future[Any]: ...


def wait_for(answer: Future[Any], stop: Stop) -> None:
    """Blocks until the answer has come. Raises JobStopped if that is due first."""
    while not answer.done():
        with contextlib.suppress(futures.TimeoutError):
            answer.exception(_CHECK_SECONDS)
        stop.raise_if_due()


async def end_of(answer: Future[Any]) -> None:
    """Like `wait_for`. Cancelling it leaves the request alone."""
    import asyncio

    ended, loop = asyncio.Event(), asyncio.get_running_loop()
    answer.add_done_callback(lambda _: loop.call_soon_threadsafe(ended.set))
    await ended.wait()


def value_of(answer: Future[Any], stop: Stop, refusals: list[BaseException]) -> Any:
    """Returns an answer that has come, or raises it. An error that each attempt would get is added to `refusals`."""
    error = answer.exception()
    if isinstance(error, InvalidValueError):
        refusals.append(error)
    if isinstance(error, JobStopped):
        stop.note_told()
    return answer.result()
