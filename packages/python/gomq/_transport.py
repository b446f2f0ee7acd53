"""Requests to whichever broker of a cluster answers."""

from __future__ import annotations

import contextlib
import copy
import functools
import http.client
import json
import logging
import math
import os
import socket
import ssl
import threading
import time
import uuid
import weakref
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import SplitResult, urlencode, urlsplit

from ._errors import GomqError, UnavailableError, refusal
from ._options import with_python_names
from ._stand_in import StandIn, current_stand_in

log = logging.getLogger('gomq')

# Time for a broker to answer. After it, the request goes to the next address.
PATIENCE_SECONDS = 5.0

_DEFAULT_URL = 'http://127.0.0.1:8000'
_PAUSE_SECONDS = 0.2
_IDLE_CONNECTIONS_MAX = 16

_TRUST_ADVICE = 'give connect the ca_file of your brokers, and a host name that the certificate has'
# OpenSSL's codes for the checks of VERIFY_X509_STRICT, which is the default from Python 3.13 on.
_STRICT_CODES = range(80, 95)
_STRICT_ADVICE = (
    "Python 3.13 and newer check certificates strictly. If the CA's lacks keyUsage, issue it again with its own key "
    "and subject, and the brokers' stay valid: openssl req -x509 -key ca.key -subj '/CN=Our CA' -days 3650 "
    '-addext keyUsage=critical,keyCertSign,cRLSign -out ca.pem. '
    'Or give connect an ssl_context with verify_flags &= ~ssl.VERIFY_X509_STRICT'
)


@functools.lru_cache(maxsize=100)
def warn_once(warning: str | None) -> None:
    """Logs a warning that each job would repeat."""
    if warning is not None:
        log.warning('%s', warning)


class Line:
    """The socket of a request under way, which another thread may cut off. Otherwise a long poll would keep it."""

    def __init__(self) -> None:
        self.is_cut = False
        self._socket: socket.socket | None = None
        self._lock = threading.Lock()

    def cut(self) -> None:
        with self._lock, contextlib.suppress(OSError):
            self.is_cut = True
            if self._socket is not None:
                # The method of a TLS socket would change its state under the thread that reads.
                socket.socket.shutdown(self._socket, socket.SHUT_RDWR)

    @contextlib.contextmanager
    def using(self, used: socket.socket) -> Iterator[None]:
        """Raises ConnectionError if the line is cut already."""
        with self._lock:
            if self.is_cut:
                raise ConnectionError('the caller has left')
            self._socket = used
        try:
            yield
        finally:
            with self._lock:
                self._socket = None


class Transport:
    """Sends a request until a broker accepts or refuses it. It may be shared by threads, and used after a fork."""

    def __init__(
        self, urls: Sequence[str] | None, login: str | None, owner: str | None, context: ssl.SSLContext | None
    ) -> None:
        # Names the user without its secret, as the field `owner` of a new job does.
        self.owner = owner
        self._urls = None if urls is None else tuple(urls)
        self._headers = {'Authorization': login} if login else {}
        self._context = context
        self._stand_in: StandIn | None = None
        # Those of `_dispatcher`, by process.
        self.dispatchers: dict[int, Any] = {}
        self._current = 0
        self.is_failing = False
        self._idle: dict[tuple[int, SplitResult], list[http.client.HTTPConnection]] = {}
        weakref.finalize(self, _close_all, self._idle)
        transports.add(self)

    @property
    def addresses(self) -> Sequence[SplitResult]:
        """A client of a module exists before a test's fixture sets GOMQ_URL, so that is read each time."""
        return addresses_of(self._urls)

    def close(self) -> None:
        """Closes the idle connections."""
        _close_all(self._idle)

    def stand_in(self) -> StandIn | None:
        """What answers in place of the brokers during a test."""
        return self._stand_in or current_stand_in()

    def for_handle(self) -> Transport:
        """The handle of a test's job must not reach a broker after the test either."""
        if (stand_in := self.stand_in()) is None:
            return self
        bound = copy.copy(self)
        bound._stand_in = stand_in
        return bound

    def request(
        self,
        method: str,
        path: str,
        content: bytes | Mapping[str, object],
        *,
        is_change: bool = False,
        key: str | None = None,
        patience: float = PATIENCE_SECONDS,
        deadline: float = math.inf,
        gives_up: Callable[[], bool] = lambda: False,
        may_pass: Callable[[GomqError], bool] = lambda _: False,
        line: Line | None = None,
    ) -> Any:
        """Returns the answer. Raises the refusal, or UnavailableError after the `deadline` or once `gives_up()`.

        Args:
            content: A body, or the parameters of a query.
            is_change: Whether a repeated request needs an idempotency key to take effect only once.
            key: That key, if later calls repeat the request too.
            patience: Seconds that each broker has to answer.
            may_pass: Whether the request is repeated after this refusal.
        """
        if stand_in := self.stand_in():
            return stand_in.request(method, path, content)
        headers = dict(self._headers)
        if key or is_change:
            headers['Idempotency-Key'] = key or uuid.uuid4().hex
        body = content if isinstance(content, bytes) else None
        if isinstance(content, bytes):
            headers['Content-Type'] = 'application/json'
        else:
            path += '?' + urlencode({name: value for name, value in content.items() if value is not None}, doseq=True)
        line = line or Line()
        while True:
            index, addresses = self._current, self.addresses
            address = addresses[index % len(addresses)]
            seconds = min(patience, max(deadline - time.monotonic(), 0) + 1)
            try:
                status, text = self._exchange(address, method, path, body, headers, seconds, line)
                answer = _answer_in(status, text, address)
            except ssl.SSLCertVerificationError as error:
                advice = _STRICT_ADVICE if error.verify_code in _STRICT_CODES else _TRUST_ADVICE
                raise GomqError(f'{address.netloc}: {error}; {advice}', 'AUTH_FAILED') from error
            except (OSError, http.client.HTTPException) as error:
                if not line.is_cut:
                    self._handle_failure(index, address, error)
                if gives_up() or time.monotonic() >= deadline:
                    message = f'no broker answers; {address.netloc}: {error}'
                    raise UnavailableError(message, 'UNAVAILABLE') from error
            except GomqError as error:
                if not may_pass(error) or gives_up() or time.monotonic() >= deadline:
                    raise
            else:
                if self.is_failing:
                    self.is_failing = False
                    log.info('%s answers', address.netloc)
                return answer
            time.sleep(_PAUSE_SECONDS)

    def _handle_failure(self, index: int, address: SplitResult, error: Exception) -> None:
        if not self.is_failing:
            log.warning('%s: %s; trying again', address.netloc, error)
        self.is_failing = True
        # Another thread may have moved on already.
        if self._current == index:
            self._current = index + 1

    def _exchange(
        self,
        address: SplitResult,
        method: str,
        path: str,
        body: bytes | None,
        headers: Mapping[str, str],
        seconds: float,
        line: Line,
    ) -> tuple[int, bytes]:
        idle = self._idle.setdefault((os.getpid(), address), [])
        connection = _open_one_of(idle) or self._connect(address, min(seconds, PATIENCE_SECONDS))
        try:
            connection.sock.settimeout(seconds)
            with line.using(connection.sock):
                # A broker answers early and hangs up if the body is too large.
                with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
                    connection.request(method, f'{address.path.rstrip("/")}/v1/{path}', body, headers)
                response = connection.getresponse()
                text = response.read()
        except BaseException:
            connection.close()
            raise
        if response.will_close or line.is_cut or len(idle) >= _IDLE_CONNECTIONS_MAX:
            connection.close()
        else:
            idle.append(connection)
        warn_once(response.getheader('Gomq-Warning'))
        return response.status, text

    def _connect(self, address: SplitResult, seconds: float) -> http.client.HTTPConnection:
        if address.scheme == 'http':
            connection = http.client.HTTPConnection(address.netloc, timeout=seconds)
        else:
            self._context = self._context or ssl.create_default_context()
            connection = http.client.HTTPSConnection(address.netloc, timeout=seconds, context=self._context)
        connection.connect()
        return connection


# All of this process.
transports: weakref.WeakSet[Transport] = weakref.WeakSet()


def is_crowded(error: GomqError) -> bool:
    """Whether the refusal may be one of too many requests at once."""
    return type(error) is GomqError and error.code == 'LIMIT_EXCEEDED'


def is_busy(error: GomqError) -> bool:
    """Whether the broker has refused a request before it has looked for its idempotency key."""
    return error.subcode == 'BUSY'


def addresses_of(urls: tuple[str, ...] | None) -> Sequence[SplitResult]:
    """Without `urls`, those of the environment, unless they are meant for Node.js. Raises ValueError."""
    if urls is not None:
        return _addresses_in(urls)
    named = os.environ.get('GOMQ_URL', '')
    is_http = named.lstrip().lower().startswith(('http://', 'https://'))
    try:
        return _addresses_in(tuple((named if is_http else _DEFAULT_URL).split(',')))
    except ValueError as error:
        raise ValueError(f'GOMQ_URL: {error}') from None


@functools.lru_cache(maxsize=100)
def _addresses_in(urls: tuple[str, ...]) -> Sequence[SplitResult]:
    if not (addresses := tuple(_address_of(url.strip()) for url in urls if url.strip())):
        raise ValueError(f'urls is empty; give the HTTP address of a broker, such as {_DEFAULT_URL}')
    return addresses


def _address_of(url: str) -> SplitResult:
    address = urlsplit(url if '//' in url else f'http://{url}')
    if '@' in address.netloc:
        raise ValueError('an address has a user name; give connect user and password, or token')
    if address.scheme not in ('http', 'https') or not address.hostname or address.port == 0:
        raise ValueError(f"{url!r} is not a broker's HTTP address, such as {_DEFAULT_URL}")
    return address


def _open_one_of(idle: list[http.client.HTTPConnection]) -> http.client.HTTPConnection | None:
    """Takes an idle connection that the broker has not closed."""
    with contextlib.suppress(IndexError):
        while True:
            connection = idle.pop()
            try:
                connection.sock.settimeout(0)
                connection.sock.recv(1)
            except (BlockingIOError, ssl.SSLWantReadError):
                return connection
            except OSError:
                pass
            connection.close()
    return None


def _answer_in(status: int, text: bytes, address: SplitResult) -> Any:
    """Raises ConnectionError if another broker, or a later request, may do better."""
    try:
        answer = json.loads(text)
    except ValueError:
        answer = None
    if status == 200 and isinstance(answer, dict):
        return answer
    if isinstance(answer, dict) and 'code' in answer:
        code, detail, subcode = answer['code'], str(answer.get('detail')), answer.get('subcode')
    else:
        code, subcode = 'MESSAGE_TOO_LARGE' if status == 413 else 'PROTOCOL_ERROR', None
        detail = f'{address.netloc} answers with status {status}, and not as a broker does: {text[:100]!r}'
        if address.port == 8000:
            detail += '; runserver and uvicorn use port 8000 too, so start the broker with --http, and set GOMQ_URL'
    is_proxy_busy = status == 429 and code == 'PROTOCOL_ERROR'
    is_disk_full = code == 'DISK_FULL' or subcode == 'RESULT_WAITS'
    if status == 408 or is_proxy_busy or code == 'OUTCOME_UNKNOWN' or (status >= 500 and not is_disk_full):
        raise ConnectionError(detail)
    # A broker that is too old shows that only in this text.
    if any(f'"{field}" is unknown' in detail for field in ('exactIntegers', 'prefetch', 'settings', 'partial')):
        message = 'the broker is too old, and this package needs 0.14.0 or newer; upgrade the brokers first'
        raise GomqError(message, 'UNSUPPORTED_VERSION')
    raise refusal(with_python_names(detail) if code == 'INVALID_ARGUMENT' else detail, code, subcode)


def _close_all(idle: dict[tuple[int, SplitResult], list[http.client.HTTPConnection]]) -> None:
    for connections in list(idle.values()):
        with contextlib.suppress(IndexError):
            while True:
                connections.pop().close()
