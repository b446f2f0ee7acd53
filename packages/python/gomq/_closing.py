"""What makes a worker close."""

from __future__ import annotations

import atexit
import contextlib
import os
import signal
import threading
from collections.abc import Callable, Iterator
from typing import Any


class Closing:
    """Counts signals and other requests to close.

    Attributes:
        error: What has ended the worker, if anything has.
    """

    def __init__(self) -> None:
        self.requests = 0
        self.error: BaseException | None = None

    def has_begun(self) -> bool:
        return self.requests > 0 or self.error is not None

    @contextlib.contextmanager
    def on_signals(self) -> Iterator[None]:
        """The program's own signal handlers are called too."""

        def close(number: int, frame: Any) -> None:
            self.requests += 1
            if callable(own := before[number]) and own is not signal.default_int_handler:
                own(number, frame)

        is_main = threading.current_thread() is threading.main_thread()
        numbers = (signal.SIGINT, signal.SIGTERM) if is_main else ()
        before: dict[int, Any] = {number: signal.getsignal(number) for number in numbers}
        try:
            for number in before:
                signal.signal(number, close)
            yield
        finally:
            for number, handler in before.items():
                signal.signal(number, signal.SIG_DFL if handler is None else handler)

    @contextlib.contextmanager
    def at_exit(self) -> Iterator[None]:
        """For a worker in a daemon thread, as under an autoreloader. At exit, Python waits for the children."""
        closed, pid = threading.Event(), os.getpid()

        def close() -> None:
            if os.getpid() == pid:
                self.requests += 1
                closed.wait()

        atexit.register(close)
        try:
            yield
        finally:
            atexit.unregister(close)
            closed.set()

    def start_thread(self, run: Callable[..., None], *arguments: object) -> threading.Thread:
        """An error in the thread closes the worker."""

        def run_or_close() -> None:
            try:
                run(*arguments)
            except BaseException as error:
                self.error = self.error or error

        thread = threading.Thread(target=run_or_close, name=f'gomq {run.__name__}', daemon=True)
        thread.start()
        return thread
