"""Values as the broker's routes take and give them."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterable, Mapping
from typing import Any

from ._errors import InvalidValueError

# No broker takes a larger message. Passing more between processes would only hold up other jobs.
_BYTES_MAX = 64 * 1024 * 1024

# The broker counts no more for one attempt.
COST_MAX = 1e15

_ENCODER = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(',', ':'))


def encode(value: object, what: str = 'the request') -> bytes:
    """Strict JSON in UTF-8. Raises InvalidValueError."""
    try:
        # A lone surrogate, as in an undecodable file name, becomes a JSON escape.
        encoded = _ENCODER.encode(value).encode(errors='backslashreplace')
    except (TypeError, ValueError, RecursionError) as error:
        advice = 'use dicts, lists, text, finite numbers, booleans and None'
        raise InvalidValueError(f'{what} is not JSON: {error}; {advice}', 'INVALID_ARGUMENT') from error
    if len(encoded) > _BYTES_MAX:
        advice = 'store large data elsewhere, and send where it is'
        raise InvalidValueError(f'{what} has {len(encoded)} bytes; {advice}', 'MESSAGE_TOO_LARGE')
    return encoded


def json_object(fields: Mapping[str, object], **encoded: bytes | None) -> bytes:
    """An object of `fields`, and of values that are JSON already. A field that is None is left out."""
    plain = encode({name: value for name, value in fields.items() if value is not None})[1:-1]
    parts = [b'"%s":%s' % (name.encode(), value) for name, value in encoded.items() if value is not None]
    return b'{%s}' % b','.join(filter(None, [plain, *parts]))


def request_body(fields: Mapping[str, object], **encoded: bytes | None) -> bytes:
    """Like `json_object`, for a request in which no integer may become a float."""
    return json_object({**fields, 'exactIntegers': True}, **encoded)


def json_list(encoded: Iterable[bytes]) -> bytes:
    """A list of values that are JSON already."""
    return b'[%s]' % b','.join(encoded)


def value_in(item: Mapping[str, Any]) -> Any:
    """The payload of a job, or the value of a chunk."""
    if item.get('isBytes'):
        return item['value'].encode()
    return base64.b64decode(item['value']) if item.get('encoding') == 'base64' else item.get('value')
