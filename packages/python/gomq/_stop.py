"""Raises JobStopped inside a running handler, and nowhere else."""

from __future__ import annotations

import operator
import signal
import sys
import threading
import time
from itertools import compress, starmap
from types import FrameType

from ._errors import JobStopped

_RETRY_SECONDS = 0.01
# A handler that reads `job.stop` between its steps gets so long to finish a step.
_STEP_SECONDS = 3.0
# Celery uses the same signal, so a program that comes from there does not. Windows has none.
_SIGNAL: int | None = getattr(signal, 'SIGUSR1', None)

# An exception would leave a pipe, a pool or an import half done for all jobs of the process.
_SHARED_MODULES = {
    'importlib._bootstrap',
    *(f'{__package__}.{name}' for name in ('_answers', '_child', '_job', '_stop', '_pool', '_dispatcher')),
}
# In these functions it would leave a lock taken, or use up a wake-up that another thread needs.
_LOCKING_MODULES = {'threading', 'queue', 'logging'}
_LOCKING_FUNCTIONS = {
    *('__enter__', '__exit__', 'acquire', 'release', 'notify', 'notify_all', 'get', 'put'),
    *('_acquireLock', '_releaseLock', '_acquire_restore', '_release_save', '_is_owned'),
}

# The stops for which the main thread may be signalled.
_signalled: list[Stop] = []


def listen_for_stops() -> None:
    """Call it in the main thread of a child."""

    def handle_signal(_: int, frame: FrameType | None) -> None:
        for stop in list(_signalled):
            if stop._may_raise_in(frame, ends_waits=True) and stop.claim():
                stop.close()
                raise JobStopped(stop.reason)

    if _SIGNAL is not None:
        signal.signal(_SIGNAL, handle_signal)


class Stop(threading.Event):
    """`job.stop`. A handler is told to stop only once, so that nothing cuts its cleanup short.

    A handler that has seen this event set counts as told.

    Attributes:
        is_requested: Like `is_set`, but the handler does not count as told.
        is_closed: Whether the handler has ended, or a signal has interrupted it.
    """

    def __init__(self) -> None:
        super().__init__()
        self.reason = ''
        self.is_requested = self.is_closed = False
        self._is_due = self._is_told = self._is_read = False
        # Yields once. Unlike a flag, it can be tested and cleared in one step.
        self._untold = iter([True])
        self._thread = 0
        self._caller: FrameType | None = None

    def set(self) -> None:
        self.is_requested = True
        super().set()

    def is_set(self) -> bool:
        return self._seen(super().is_set())

    def wait(self, timeout: float | None = None) -> bool:
        return self._seen(super().wait(timeout))

    def _seen(self, is_set: bool) -> bool:
        if threading.get_ident() == self._thread:
            self._is_read = True
            if is_set:
                self.claim()
        return is_set

    # In the handler's thread

    def open(self, caller: FrameType) -> None:
        """Lets JobStopped be raised in the functions that this frame calls, until `close`."""
        self._thread, self._caller = threading.get_ident(), caller

    def close(self) -> None:
        self.is_closed, self._caller = True, None
        self.claim()

    def note_told(self) -> None:
        """For a JobStopped that a method of the job raises."""
        if self.is_requested and threading.get_ident() == self._thread:
            self.claim()

    def raise_if_due(self) -> None:
        """For the job's methods, which `interrupt` leaves alone."""
        if self._is_due and threading.get_ident() == self._thread and self.claim():
            raise JobStopped(self.reason)

    # In any thread

    def claim(self) -> bool:
        """Returns True to the one caller that may tell the handler."""
        self._is_told = True
        return next(self._untold, False)

    def interrupt_function(self) -> None:
        """Raises JobStopped in a plain function, as soon as that is safe. It does not block."""
        self._is_due = not self._is_read
        self._start(_STEP_SECONDS if self._is_read else 0, needs_signal=False)

    def interrupt_coroutine(self, delay: float) -> None:
        """For a task that blocks its loop. Without a signal, the exception might arrive in the next task."""
        self._start(delay, needs_signal=True)

    def _start(self, delay: float, needs_signal: bool) -> None:
        threading.Thread(target=self._interrupt, args=[delay, needs_signal], name='gomq stop', daemon=True).start()

    def _interrupt(self, delay: float, needs_signal: bool) -> None:
        time.sleep(delay)
        self._is_due = True
        _signalled.append(self)
        while not self._is_told:
            thread = self._thread
            frame = sys._current_frames().get(thread)
            if _SIGNAL is not None and thread == threading.main_thread().ident:
                if self._may_raise_in(frame, ends_waits=True):
                    signal.pthread_kill(thread, _SIGNAL)
            elif not needs_signal and self._may_raise_in(frame, ends_waits=False) and self._raise_in(frame):
                break
            time.sleep(_RETRY_SECONDS)
        _signalled.remove(self)

    def _may_raise_in(self, top: FrameType | None, ends_waits: bool) -> bool:
        """Without a signal, the exception comes after a wait, when the thread has got what it waited for."""
        frame, caller = top, self._caller
        while frame is not None and frame is not caller:
            module, function = frame.f_globals.get('__name__'), frame.f_code.co_name
            is_locking = module in _LOCKING_MODULES and function in _LOCKING_FUNCTIONS
            # Python ignores the exception of a finalizer.
            if module in _SHARED_MODULES or function == '__del__' or (is_locking and (frame is top or not ends_waits)):
                return False
            frame = frame.f_back
        return frame is not None and frame is not top

    def _raise_in(self, frame: FrameType | None) -> bool:
        """Does nothing if the thread has left that frame. Otherwise it raises before it begins another function.

        The iterators run no bytecode, so the interpreter lock is held from the comparison to the call.
        """
        if not getattr(sys, '_is_gil_enabled', lambda: True)():
            return False
        # Producers need not load it.
        import ctypes

        prototype = ctypes.PYFUNCTYPE(ctypes.c_int, ctypes.c_ulong, ctypes.py_object)
        set_exception, reason = prototype(('PyThreadState_SetAsyncExc', ctypes.pythonapi)), self.reason
        # Python takes only a class.
        error = type('JobStopped', (JobStopped,), {'__str__': lambda _: reason, '__module__': JobStopped.__module__})
        frames = map(dict.get, starmap(sys._current_frames, [()]), [self._thread])
        claims = map(next, compress([self._untold], map(operator.is_, frames, [frame])))
        return any(map(set_exception, compress([self._thread], claims), [error]))
