"""The client of a cluster."""

from __future__ import annotations

import base64
import hashlib
import os
import ssl
from collections.abc import Iterable
from typing import TYPE_CHECKING

from ._options import (
    QueueSettings,
    fields_of,
)
from ._outbox import transports
from ._task import Queue
from ._transport import Transport, addresses_of

if TYPE_CHECKING:
    from typing_extensions import Unpack


def connect(
    urls: str | Iterable[str] | None = None,
    *,
    token: str | None = None,
    user: str | None = None,
    password: str | None = None,
    ca_file: str | os.PathLike[str] | None = None,
    ssl_context: ssl.SSLContext | None = None,
    timeout: float = 30,
) -> Client:
    """Returns a client. It sends nothing until you use it, so you can create it when your module is imported.

    Args:
        urls: The HTTP addresses of some brokers of one cluster, as a list or separated by commas. By default each
            request goes to the HTTP addresses in GOMQ_URL, or else to http://127.0.0.1:8000.
        token: Logs in with a token, in place of `user` and `password`.
        ca_file: For https: the certificates to trust, in place of the system's.
        ssl_context: For https, in place of `ca_file`. It can have a client certificate.
        timeout: Seconds after which a producer's call raises UnavailableError. Workers never give up.
    """
    given = urls if urls is None else tuple(urls.split(',') if isinstance(urls, str) else urls)
    addresses = addresses_of(given)
    if (user is None) != (password is None) or (token and user):
        raise ValueError('give either token, or both user and password')
    if ca_file and ssl_context:
        raise ValueError('give either ca_file or ssl_context')
    context = ssl.create_default_context(cafile=ca_file) if ca_file else ssl_context
    if context and not all(address.scheme == 'https' for address in addresses):
        raise ValueError('with ca_file or ssl_context, each address must begin with https://')
    if token:
        digest = base64.urlsafe_b64encode(hashlib.sha256(token.strip().encode()).digest()).decode().rstrip('=')
        return Client(Transport(given, f'Bearer {token.strip()}', f'token:{digest}', context), timeout)
    basic = user and 'Basic ' + base64.b64encode(f'{user}:{password}'.encode()).decode()
    return Client(Transport(given, basic, user, context), timeout)


class Client:
    """The brokers of one cluster. Threads may share a client, and it survives a fork. Get it from `connect`."""

    def __init__(self, transport: Transport, timeout: float) -> None:
        self._transport = transport
        self._timeout = timeout

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def queue(self, name: str, **settings: Unpack[QueueSettings]) -> Queue:
        """Returns a queue, which its first job or worker creates. A producer overwrites no setting."""
        transports.setdefault(name, self._transport)
        return Queue(self._transport, self._timeout, name, fields_of(settings, QueueSettings.__annotations__))

    def close(self) -> None:
        """Closes the idle connections. A later call opens new ones."""
        self._transport.close()
