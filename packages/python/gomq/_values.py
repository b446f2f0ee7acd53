"""Values as the broker's routes take and give them."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import json
import math
import re
import reprlib
from collections import deque
from collections.abc import Iterable, Iterator, Mapping, Set
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from typing import Any
from uuid import UUID

from ._errors import InvalidValueError
from ._pydantic import dumped, is_model

# No broker takes a larger message. Passing more between processes would only hold up other jobs.
_BYTES_MAX = 64 * 1024 * 1024

# The broker counts no more for one attempt.
COST_MAX = 1e15

# Bytes are an object with this one key, so that no text is taken for base64.
BYTES_KEY = '$bytes'

_ENCODER = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(',', ':'))


# Finds each integer that may have more than 64 bits.
_LONG_DIGITS = re.compile(rb'[:,\[]-?\d{19}')

_ADVICE = 'use dicts, lists, text, finite numbers, booleans, None, dates or dataclasses'
_MODEL_BYTES_ADVICE = "give their model ser_json_bytes='base64' and val_json_bytes='base64'"


class Misfit(Exception):
    """A part of a value is refused. The exception collects the path on its way up."""

    def __init__(self, reason: str) -> None:
        self.reason = reason
        self._steps: list[str] = []

    def inside(self, step: str | list[object]) -> Misfit:
        """`step` is the name of a field, or a list of one index or key."""
        self._steps.append(f'.{step}' if isinstance(step, str) else reprlib.repr(step))
        return self

    def error_in(self, what: str) -> InvalidValueError:
        return InvalidValueError(f'{what}{"".join(reversed(self._steps))} {self.reason}', 'INVALID_ARGUMENT')


def encode(value: object, what: str = 'the request', *, is_sparse: bool = False, takes_bytes: bool = False) -> bytes:
    """Strict JSON in UTF-8, with everyday values such as dates converted. Raises InvalidValueError.

    Args:
        is_sparse: Leaves out the fields of pydantic models that were never set.
        takes_bytes: Takes bytes, which only an annotation brings back.
    """
    try:
        text = _ENCODER.encode(value)
    except Exception:
        # The encoder's own hook is not called for keys, and its errors name no part.
        with _refusing(what):
            text = _ENCODER.encode(_Converter(is_sparse, takes_bytes).convert(value))
    # A lone surrogate, as in an undecodable file name, becomes a JSON escape.
    encoded = text.encode(errors='backslashreplace')
    if len(encoded) > _BYTES_MAX:
        advice = 'store large data elsewhere, and send where it is'
        raise InvalidValueError(f'{what} has {len(encoded)} bytes; {advice}', 'MESSAGE_TOO_LARGE')
    return encoded


def snapshot(value: object, what: str, *, takes_bytes: bool = False) -> Any:
    """The value as it will arrive, safe from later changes by its owner. Raises InvalidValueError."""
    encoded = encode(value, what, takes_bytes=takes_bytes)
    plain = json.loads(encoded)
    if type(plain) is int or _LONG_DIGITS.search(encoded):
        # The broker would take some longer integers for floats, because JavaScript writes those so.
        with _refusing(what):
            _Converter(is_sparse=False, takes_bytes=False).convert(plain)
    return plain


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


@contextlib.contextmanager
def _refusing(what: str) -> Iterator[None]:
    try:
        yield
    except Misfit as misfit:
        raise misfit.error_in(what) from None
    except Exception as error:
        raise InvalidValueError(f'{what} is not JSON: {error}; {_ADVICE}', 'INVALID_ARGUMENT') from error


@dataclasses.dataclass(frozen=True)
class _Converter:
    is_sparse: bool
    takes_bytes: bool

    def convert(self, value: Any) -> Any:
        """Knows the values of numpy by their methods, so that the library is not imported."""
        if isinstance(value, float) and not math.isfinite(value):
            raise Misfit(f'is not JSON: it is {value}; use None or text')
        if isinstance(value, int) and not -(2**63) <= value < 2**64:
            raise Misfit('is an integer of more than 64 bits; send it as text')
        if value is None or isinstance(value, str | int | float):
            return value
        if isinstance(value, Mapping):
            return {self._key(key): self._part(each, [key]) for key, each in value.items()}
        if isinstance(value, list | tuple | Set | deque):
            return [self._part(each, [index]) for index, each in enumerate(value)]
        if isinstance(value, Enum):
            return self.convert(value.value)
        if isinstance(value, date | time):
            return value.isoformat()
        if isinstance(value, timedelta):
            return value.total_seconds()
        if isinstance(value, Decimal | UUID | PurePath):
            return str(value)
        if isinstance(value, bytes | bytearray) and self.takes_bytes:
            return {BYTES_KEY: base64.b64encode(value).decode()}
        kind = type(value)
        if is_model(kind):
            try:
                return dumped(value, self.is_sparse)
            except UnicodeDecodeError:
                raise Misfit(f'has bytes that are not UTF-8; {_MODEL_BYTES_ADVICE}') from None
        if dataclasses.is_dataclass(kind):
            return {each.name: self._part(getattr(value, each.name), each.name) for each in dataclasses.fields(kind)}
        if hasattr(kind, 'tolist') and hasattr(kind, 'dtype'):
            # By itself, `tolist` makes a time with nanoseconds an integer.
            has_times = getattr(value.dtype, 'kind', None) == 'M'
            return self.convert((value.astype(str) if has_times else value).tolist())
        raise Misfit(f'is not JSON: it has the type {kind.__name__}; {_ADVICE}')

    def _part(self, value: object, step: str | list[object]) -> Any:
        try:
            return self.convert(value)
        except Misfit as misfit:
            misfit.inside(step)
            raise

    def _key(self, key: object) -> Any:
        """A key becomes text, so an integer may have any size."""
        converted = key if isinstance(key, int) else self.convert(key)
        if isinstance(converted, list | dict):
            raise Misfit(f'is not JSON: it has the key {reprlib.repr(key)}; use text or numbers as keys')
        return converted
