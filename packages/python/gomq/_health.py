"""The file by which a probe sees that a worker lives."""

from __future__ import annotations

import contextlib
import math
import os
import time
from pathlib import Path

from ._transport import warn_once

_TOUCH_SECONDS = 1.0


class HealthFile:
    """It says nothing about the broker: restarting all workers would not end an outage."""

    def __init__(self, path: str | os.PathLike[str] | None) -> None:
        self._path = None if path is None else Path(path).absolute()
        self._touched_at = -math.inf

    def touch(self) -> None:
        if self._path is None or time.monotonic() < self._touched_at + _TOUCH_SECONDS:
            return
        self._touched_at = time.monotonic()
        try:
            self._path.touch()
        except OSError as error:
            warn_once(f'the worker cannot write its health file: {error}')

    def remove(self) -> None:
        if self._path is not None:
            with contextlib.suppress(OSError):
                self._path.unlink()
