"""The exceptions of the package."""

from __future__ import annotations

import math
from datetime import timedelta


class GomqError(Exception):
    """The broker has refused a call, or a job has no result. `code` is one of GoMQ's error codes.

    `subcode` tells the cases of `LIMIT_EXCEEDED` apart: `JOBS_FULL`, `OUTPUT_LIMIT` or `BUSY`. Most errors have none.
    """

    def __init__(self, message: str, code: str, subcode: str | None = None) -> None:
        super().__init__(message, code)
        self.message = message
        self.code = code
        self.subcode = subcode

    def __str__(self) -> str:
        return self.message


class InvalidValueError(GomqError, ValueError):
    """A value or an option cannot be stored, so sending it again will not help."""


class NoRoomError(GomqError):
    """The broker lacks memory or disk space. If a handler raises this, its job is postponed."""


class UnavailableError(GomqError, ConnectionError):
    """No broker has answered in time. A change may have been stored all the same."""


class WaitTimeoutError(GomqError, TimeoutError):
    """A job has not finished within the caller's `timeout`. The job goes on."""


class JobDeadError(GomqError):
    """The job has failed, and has no attempts left."""


class JobCancelledError(GomqError):
    """The job was cancelled, or has expired."""


class FailJob(Exception):
    """Raise this in a handler to make its job dead, even if it has attempts left."""


class RetryJob(Exception):
    """Raise this in a handler to fail the attempt, whatever `retry_for` says.

    Args:
        delay_ms: When the next attempt begins, if the job has one; by default after the queue's delay.
    """

    def __init__(self, reason: object = '', *, delay_ms: float | timedelta | None = None) -> None:
        super().__init__(reason)
        self.delay_ms = delay_ms / timedelta(milliseconds=1) if isinstance(delay_ms, timedelta) else delay_ms
        if self.delay_ms is not None and not 0 <= self.delay_ms < math.inf:
            raise InvalidValueError(f'delay_ms is {delay_ms!r}; expected a number from 0 up', 'INVALID_ARGUMENT')


class JobStopped(BaseException):
    """Ends a handler whose job was cancelled, lost or handed over, has passed its time limit, or calls or sleeps.

    Like `KeyboardInterrupt`, it passes through `except Exception`.
    """


def refusal(message: str, code: str, subcode: str | None) -> GomqError:
    """The exception for a problem document of the broker."""
    if code == 'DISK_FULL' or subcode in ('JOBS_FULL', 'RESULT_WAITS'):
        return NoRoomError(message, code, subcode)
    if code in ('INVALID_ARGUMENT', 'MESSAGE_TOO_LARGE'):
        return InvalidValueError(message, code)
    return GomqError(message, code, subcode)
