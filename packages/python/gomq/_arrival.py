"""Refuses a value that would not arrive equal."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import reprlib
import sys
from collections import deque
from collections.abc import Iterable, Mapping, Set
from datetime import datetime
from enum import Enum
from typing import Any, cast

from ._annotations import PLAIN, AnyCollection, previewed
from ._errors import InvalidValueError
from ._pydantic import has_fields
from ._values import Misfit, encode, snapshot

_PLAIN = frozenset(PLAIN)
_ABSENT = object()

_RESULT_ADVICE = "annotate the task's result with the type that it returns (not in a union with str), or use plain JSON"
_CLASS_ADVICE = 'name each class in the annotation, and give it a Literal field that tells it from the others'
_FIELD_ADVICE = (
    'its class builds it again on arrival, so validators and __post_init__ must leave their own output as it is, '
    'and no field may be excluded or masked'
)


def checked_snapshot(value: object, hint: object, what: str, advice: str) -> Any:
    """Like `snapshot`, but refuses a value that `restored` would not bring back equal. A tuple may become a list.

    The unset fields of a model stay unset, if its annotation brings back the same value without them. Otherwise
    `model_dump(exclude_unset=True)` in a task would overwrite a row with defaults.

    Args:
        advice: What to do about a part that would arrive as another type.
    """
    plain = snapshot(value, what, takes_bytes=True)
    if (sparse := _sparse_snapshot(value, plain, hint, what)) is not _ABSENT:
        return sparse
    _check_equal(value, previewed(plain, hint, what), what, advice)
    return plain


def result_snapshot(result: object, hint: object, advice: str = _RESULT_ADVICE) -> Any:
    """Like `checked_snapshot`, for the result of a task, whose readers may lack the annotation.

    A result that does not fit the annotation reaches a parent as JSON, so it must be plain. The unset fields of a model
    are stored too, unless its class would go on converting them.
    """
    what = 'the result'
    arriving = plain = snapshot(result, what, takes_bytes=True)
    with contextlib.suppress(Exception):
        arriving = previewed(plain, hint, what)
    try:
        _check_equal(result, arriving, what, advice)
    except InvalidValueError:
        if (sparse := _sparse_snapshot(result, plain, hint, what)) is _ABSENT:
            raise
        try:
            # Only defaults differ. Pydantic has not validated those, as in `vat: Decimal = 0.19`.
            _check_equal(arriving, previewed(snapshot(arriving, what, takes_bytes=True), hint, what), what, '')
        except InvalidValueError:
            return sparse
    return plain


def payload_snapshot(value: object) -> Any:
    """Like `snapshot`, but refuses an object that its own class would convert again, for a `Job[Order]`."""
    plain = snapshot(value, 'the value')
    if _is_record(value):
        try:
            again = snapshot(previewed(plain, type(value), 'the value'), 'the value')
        except Exception:
            # Only a handler that reads JSON can take this payload.
            return plain
        if again != plain:
            _check_equal(value, previewed(plain, type(value), 'the value'), 'the value', _FIELD_ADVICE)
    return plain


def _check_equal(sent: object, arriving: object, what: str, advice: str) -> None:
    """Raises InvalidValueError, which names the first part that differs."""
    try:
        _compare(sent, arriving, advice)
    except Misfit as misfit:
        raise misfit.error_in(what) from None
    except Exception as error:
        raise InvalidValueError(f'{what} cannot be compared with its copy: {error}', 'INVALID_ARGUMENT') from error


def _sparse_snapshot(value: object, plain: object, hint: object, what: str) -> Any:
    """The JSON without the unset fields of models, if there are any and the value arrives equal. Else `_ABSENT`."""
    if 'pydantic' in sys.modules and hint is not Any:
        sparse = json.loads(encode(value, what, is_sparse=True, takes_bytes=True))
        with contextlib.suppress(InvalidValueError):
            if sparse != plain:
                _check_equal(value, previewed(sparse, hint, what), what, '')
                return sparse
    return _ABSENT


def _compare(sent: Any, arriving: Any, advice: str) -> None:
    """`==` would not do: a class may define it loosely or not at all, and it names no part."""
    parts: Iterable[tuple[str | list[object], object, object]]
    if _is_record(sent) and _is_record(arriving):
        if _class_of(sent) is not _class_of(arriving):
            raise _changed(sent, arriving, _CLASS_ADVICE)
        parts = ((name, getattr(sent, name, _ABSENT), getattr(arriving, name, _ABSENT)) for name in _fields_of(sent))
    elif isinstance(sent, Mapping) and isinstance(arriving, Mapping) and len(sent) == len(arriving):
        for key in sent.keys() - arriving.keys():
            raise Misfit(f'has the key {reprlib.repr(key)}, which would arrive as text; {advice}')
        if _is_flat(sent.values()) and sent == arriving:
            return
        parts = (([key], each, arriving[key]) for key, each in sent.items())
    elif _is_same_collection(sent, arriving) and len(sent) == len(arriving):
        if _is_flat(sent) and sent == arriving:
            return
        parts = (([index], *pair) for index, pair in enumerate(zip(sent, arriving, strict=True)))
    elif _is_equal(sent, arriving):
        return
    else:
        raise _changed(sent, arriving, _FIELD_ADVICE if type(sent) is type(arriving) else advice)
    for step, part, arriving_part in parts:
        try:
            _compare(part, arriving_part, advice)
        except Misfit as misfit:
            raise misfit.inside(step) from None


def _is_equal(sent: Any, arriving: Any) -> bool:
    if isinstance(sent, datetime) and isinstance(arriving, datetime):
        # In the hour that a change of clocks repeats, `==` is false between any two zones.
        return sent.isoformat() == arriving.isoformat()
    if getattr(sent, 'ndim', 0):
        # An array of numpy compares item by item.
        return type(sent) is type(arriving) and sent.tolist() == arriving.tolist()
    if type(sent) is type(arriving) and cast(object, type(sent).__eq__) is object.__eq__ and not isinstance(sent, Enum):
        # Such an object equals no copy of itself.
        return True
    return not _is_record(sent) and not _is_record(arriving) and bool(sent == arriving)


def _changed(sent: object, arriving: object, advice: str) -> Misfit:
    if type(sent) is not type(arriving):
        kind = list if isinstance(arriving, AnyCollection) else type(arriving)
        return Misfit(f'has the type {type(sent).__name__}, and would arrive as {kind.__name__}; {advice}')
    # The values may be secrets.
    return Misfit(f'would arrive with another value; {advice}')


def _is_flat(items: Iterable[object]) -> bool:
    return _PLAIN.issuperset(map(type, items))


def _is_same_collection(sent: object, arriving: object) -> bool:
    if isinstance(arriving, AnyCollection):
        return isinstance(sent, list | tuple | Set | deque)
    return _sequence_of(sent) is not None and _sequence_of(sent) is _sequence_of(arriving)


def _sequence_of(value: object) -> type | None:
    """A named tuple would lose its names in a list."""
    if isinstance(value, deque) or (isinstance(value, tuple) and hasattr(value, '_fields')):
        return type(value)
    return list if isinstance(value, list | tuple) else None


def _is_record(value: object) -> bool:
    return type(value) not in _PLAIN and (dataclasses.is_dataclass(type(value)) or has_fields(type(value)))


def _class_of(record: object) -> object:
    """Pydantic makes a subclass for `Page[Order]`."""
    return getattr(record, '__pydantic_generic_metadata__', {}).get('origin') or type(record)


def _fields_of(record: Any) -> Iterable[str]:
    """The private attributes of a model are not part of its value."""
    if dataclasses.is_dataclass(record):
        return [field.name for field in dataclasses.fields(record)]
    kind = type(record)
    declared = kind.model_fields if hasattr(kind, 'model_fields') else kind.__fields__
    return [*declared, *(getattr(record, 'model_extra', None) or ())]
