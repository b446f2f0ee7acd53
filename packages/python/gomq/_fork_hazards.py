"""What an import may leave behind, and forked children must not share."""

from __future__ import annotations

import contextlib
import os
import socket
import sys
import threading

from ._transport import log, transports


def check_imports() -> None:
    """Ends the process if a connection is open, because children that share it would read each other's answers."""
    for transport in list(transports):
        transport.close()
    # Under systemd the standard streams are connections to the journal.
    for descriptor in sorted(set(map(int, os.listdir('/proc/self/fd'))) - {0, 1, 2}):
        with contextlib.suppress(OSError):
            if os.readlink(f'/proc/self/fd/{descriptor}') == 'anon_inode:[eventpoll]':
                log.warning('preload: the children will share an event loop that an import has made; make it in setup')
            elif peer := _peer_of(descriptor):
                sys.exit(f'preload: an import has connected to {peer}; close that connection, or open it in setup')
    if names := [thread.name for thread in threading.enumerate() if thread is not threading.current_thread()]:
        log.warning('preload: the children will lack the threads that an import has started: %s', ', '.join(names))


def reseed() -> None:
    """Python does this for `random` after a fork, but numpy would give each child the same numbers."""
    if (random := sys.modules.get('numpy.random')) is not None:
        random.seed()


def _peer_of(descriptor: int) -> object:
    """False for datagrams and for the ends of a socket pair. Raises OSError unless it is a connected socket."""
    # With a default timeout, a new socket object would make the descriptor non-blocking.
    is_blocking = os.get_blocking(descriptor)
    probe = socket.socket(fileno=descriptor)
    try:
        return probe.type == socket.SOCK_STREAM and probe.getpeername()
    finally:
        probe.detach()
        os.set_blocking(descriptor, is_blocking)
