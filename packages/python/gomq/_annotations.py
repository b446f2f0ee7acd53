"""Makes JSON values what their annotations say. It is the way back from `_values.encode`."""

from __future__ import annotations

import base64
import collections
import contextlib
import dataclasses
import functools
import json
import reprlib
import sys
import types
import typing
from collections import abc
from collections.abc import Callable
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from typing import Any, Literal, get_args, get_origin
from uuid import UUID

from ._errors import InvalidValueError
from ._hints import field_hints, meant_by, name_of, required_keys
from ._pydantic import holds_undecoded
from ._values import BYTES_KEY, Misfit, snapshot

PLAIN = (types.NoneType, bool, int, float, str)
_ABSTRACT_LISTS = (abc.Sequence, abc.MutableSequence, abc.Collection, abc.Iterable)
_LISTS: dict[object, Callable[[list[Any]], object]] = {
    **dict.fromkeys([list, *_ABSTRACT_LISTS], list),
    **dict.fromkeys([set, abc.Set, abc.MutableSet], set),
    frozenset: frozenset,
    collections.deque: collections.deque,
}
_DICTS: dict[object, Callable[[dict[Any, Any]], object]] = {
    **dict.fromkeys([dict, abc.Mapping, abc.MutableMapping], dict),
    collections.OrderedDict: collections.OrderedDict,
    collections.Counter: collections.Counter,
}
_REASON_LENGTH_MAX = 500


def restored(value: object, hint: object, what: str, has_bytes: bool = False) -> Any:
    """The JSON value as an instance of `hint`. Raises InvalidValueError, which names `what` and the part at fault.

    Args:
        has_bytes: Whether some of its texts are the base64 of bytes, such as a Buffer of Node.js.
    """
    return _read(_Reader(list, has_bytes), value, hint, what)


def previewed(value: object, hint: object, what: str) -> Any:
    """Like `restored`, for a copy that is only compared with the original."""
    return _read(_Reader(AnyCollection), value, hint, what)


class AnyCollection(list[Any]):
    """In a preview, a list whose annotation promises only its elements, as `Iterable[int]` does."""


def _read(reader: _Reader, value: object, hint: object, what: str) -> Any:
    try:
        return reader.read(value, hint)
    except Misfit as misfit:
        raise misfit.error_in(what) from misfit.__cause__
    except RecursionError:
        raise InvalidValueError(f'{what} is nested too deeply', 'INVALID_ARGUMENT') from None


class _Reader:
    """Reads one value."""

    def __init__(self, abstract_list: type[list[Any]], has_bytes: bool = False) -> None:
        self._abstract_list, self._has_bytes = abstract_list, has_bytes
        # Without this, each member of a recursive union would read the parts below it again, in exponential time.
        self._unions: dict[object, tuple[object, ...]] = {}

    def read(self, value: Any, hint: Any) -> Any:
        if hint is Any or hint is object or (type(value) is hint and hint in PLAIN):
            return value
        kind, args = get_origin(hint) or hint, get_args(hint)
        if kind is typing.Union or kind is types.UnionType:
            return self._union(value, hint)
        if kind is Literal:
            return _one_of(value, args, hint)
        if (meant := meant_by(hint)) is not hint:
            return self.read(value, meant)
        if not isinstance(kind, type) or (getattr(kind, '_is_protocol', False) and kind not in _LISTS):
            return value
        if kind in _LISTS:
            items = self._items(value, [args[0] if args else Any] * len(_checked(value, list, hint)))
            return _built(value, hint, self._abstract_list if kind in _ABSTRACT_LISTS else _LISTS[kind], items)
        if kind is tuple:
            if hint in (tuple, typing.Tuple) or ... in args:  # noqa: UP006
                args = (args[0] if args else Any,) * len(_checked(value, list, hint))
            if len(_checked(value, list, hint)) != len(args):
                raise _unexpected(value, hint)
            return tuple(self._items(value, args))
        if kind in _DICTS:
            keys, values = (*args, Any, Any)[:2]
            entries = _checked(value, dict, hint).items()
            return _DICTS[kind]({self._key(key, keys): self._part(each, values, [key]) for key, each in entries})
        if hasattr(kind, '__get_pydantic_core_schema__') or hasattr(kind, '__pydantic_validator__'):
            # A strict model takes dates as text only from JSON.
            return self._model(value, _built(value, hint, _pydantic_adapter(hint).validate_json, json.dumps(value)))
        if hasattr(kind, '__fields__') and hasattr(kind, 'parse_obj'):
            return self._model(value, _built(value, hint, kind.parse_obj, value))
        if dataclasses.is_dataclass(kind):
            return self._dataclass(value, hint, kind)
        if hasattr(kind, '__required_keys__'):
            return self._typed_dict(value, hint, kind)
        if issubclass(kind, tuple) and hasattr(kind, '_fields'):
            hints = [field_hints(hint).get(name, Any) for name in kind._fields]
            if len(_checked(value, list, hint)) > len(hints):
                raise _unexpected(value, hint)
            return _built(value, hint, kind, *self._items(value, hints))
        return _scalar(value, kind)

    def _model(self, value: object, model: Any) -> Any:
        if self._has_bytes and holds_undecoded(model, value):
            raise Misfit(
                'would get the base64 of a Buffer in place of its bytes; annotate that field as Base64Bytes, or give '
                "its model val_json_bytes='base64'"
            )
        return model

    def _part(self, value: object, hint: object, step: str | list[object]) -> Any:
        try:
            return self.read(value, hint)
        except Misfit as misfit:
            misfit.inside(step)
            raise

    def _items(self, values: list[object], hints: abc.Sequence[object]) -> list[Any]:
        return [self._part(each, hints[index], [index]) for index, each in enumerate(values)]

    def _key(self, key: str, hint: object) -> Any:
        """JSON has made text of numbers, booleans and None."""
        with contextlib.suppress(Misfit):
            return self.read(key, hint)
        with contextlib.suppress(Misfit, ValueError):
            if isinstance(parsed := json.loads(key), PLAIN):
                return self.read(parsed, hint)
        raise Misfit(f'has the key {reprlib.repr(key)}; expected {name_of(hint)}')

    def _union(self, value: object, hint: object) -> Any:
        members = get_args(hint)
        if type(value) in PLAIN and type(value) in members:
            return value
        if type(value) is int and float in members:
            return self.read(value, float)
        if len(others := [each for each in members if each is not types.NoneType]) == 1:
            return self.read(value, others[0])
        key = (id(value), tuple(map(id, members)))
        if key not in self._unions:
            # The entry keeps the value and the members alive, so no other object gets their ids.
            self._unions[key] = (self._best_fit(value, others), value, members)
        found = self._unions[key][0]
        if found is Misfit:
            raise _unexpected(value, hint)
        return found

    def _best_fit(self, value: object, hints: list[object]) -> object:
        """The first that fits. Models and TypedDicts overlook unknown keys, so there the fewest of those decide."""
        fits = []
        for hint in hints:
            with contextlib.suppress(Misfit):
                fit = self.read(value, hint)
                if (unknown := _count_unknown_keys(value, fit, hint)) <= 0:
                    return fit
                fits.append((unknown, fit))
        return min(fits, key=lambda each: each[0])[1] if fits else Misfit

    def _dataclass(self, value: object, hint: object, kind: Any) -> Any:
        given, hints = _checked(value, dict, hint), field_hints(hint)
        is_argument = {field.name: field.init for field in dataclasses.fields(kind)}
        for name in given:
            if name not in is_argument:
                raise Misfit(f'has the field {reprlib.repr(name)}, which {name_of(hint)} lacks')
        fields = {name: self._part(each, hints[name], name) for name, each in given.items()}
        built = _built(value, hint, lambda: kind(**{name: fields[name] for name in fields if is_argument[name]}))
        for name in fields:
            if not is_argument[name]:
                object.__setattr__(built, name, fields[name])
        return built

    def _typed_dict(self, value: object, hint: object, kind: Any) -> Any:
        given, hints = _checked(value, dict, hint), field_hints(hint)
        for name in required_keys(kind):
            if name not in given:
                raise Misfit(f'lacks the key {name!r} of {name_of(hint)}')
        return {name: self._part(each, hints.get(name, Any), [name]) for name, each in given.items()}


def _count_unknown_keys(value: object, fit: Any, hint: Any) -> int:
    if not isinstance(value, dict) or getattr(fit, '__pydantic_root_model__', False):
        return 0
    if hasattr(hint, '__required_keys__'):
        return len(value.keys() - field_hints(hint).keys())
    return len(value) - len(getattr(fit, 'model_fields_set', value))


def _scalar(value: Any, kind: type[Any]) -> Any:
    is_text, is_number = type(value) is str, type(value) in (int, float)
    if issubclass(kind, Enum):
        with contextlib.suppress(ValueError, TypeError):
            return kind(value)
        return _one_of(value, list(kind), kind)
    # `datetime` would take a date alone, so that a union could not tell the two apart.
    if is_text and issubclass(kind, date | time) and not (issubclass(kind, datetime) and len(value) <= 10):
        # Python 3.10 does not know the Z that JavaScript writes.
        return _built(value, kind, kind.fromisoformat, value.replace('Z', '+00:00'))
    if is_number and issubclass(kind, timedelta):
        return _built(value, kind, kind, 0, value)
    if (is_text or is_number) and issubclass(kind, Decimal):
        return _built(value, kind, kind, str(value))
    if issubclass(kind, bytes | bytearray):
        if isinstance(value, dict) and value.keys() == {BYTES_KEY}:
            return _built(value, kind, lambda: kind(base64.b64decode(value[BYTES_KEY], validate=True)))
        if is_text:
            # A Buffer of Node.js arrives as base64 too, and much ordinary text is valid base64.
            raise Misfit(f'is text; expected bytes, which JSON carries as {{"{BYTES_KEY}": "<base64>"}}')
    if type(value) is float and value.is_integer() and issubclass(kind, int) and kind is not bool:
        # These are the digits that were sent, also beyond 2^53.
        return _built(value, kind, kind, int(Decimal(repr(value))))
    if (
        (is_text and issubclass(kind, str | UUID | PurePath))
        or (is_number and issubclass(kind, float))
        or (type(value) is int and issubclass(kind, int) and kind is not bool)
    ):
        return _built(value, kind, kind, value)
    if isinstance(value, kind) and kind not in PLAIN:
        return value
    raise _unexpected(value, kind)


def _one_of(value: object, choices: abc.Sequence[object], hint: object) -> object:
    for choice in choices:
        plain = choice if isinstance(choice, PLAIN) else snapshot(choice, 'a choice')
        if plain == value and isinstance(plain, bool) == isinstance(value, bool):
            return choice
    raise _unexpected(value, hint)


@functools.lru_cache(maxsize=1000)
def _pydantic_adapter(hint: object) -> Any:
    return sys.modules['pydantic'].TypeAdapter(hint)


def _checked(value: object, kind: type, hint: object) -> Any:
    if not isinstance(value, kind):
        raise _unexpected(value, hint)
    return value


def _built(value: object, hint: object, build: Callable[..., object], *args: object) -> Any:
    """Calls a constructor, which refuses a value by one of these errors."""
    try:
        return build(*args)
    except (ValueError, TypeError, ArithmeticError, AssertionError) as error:
        raise Misfit(f'{_unexpected(value, hint).reason}: {str(error)[:_REASON_LENGTH_MAX]}') from error


def _unexpected(value: object, hint: object) -> Misfit:
    # A union tries many members, so this must cost little however large the value is.
    shown = f'a {type(value).__name__}' if isinstance(value, dict | list) else reprlib.repr(value)
    return Misfit(f'is {shown}; expected {name_of(hint)}')
