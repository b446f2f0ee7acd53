"""A model of pydantic as the JSON that its class takes back. The library is known by its attributes, not imported."""

from __future__ import annotations

import dataclasses
import json
import re
from collections import deque
from collections.abc import Iterator
from itertools import repeat
from typing import Any, Literal, get_args, get_origin

_BASE64 = re.compile('[A-Za-z0-9+/]+={0,2}')


def is_model(kind: type) -> bool:
    """Whether pydantic writes the instances: those of models, and of its dataclasses and URLs."""
    return hasattr(kind, '__pydantic_serializer__') or has_fields(kind)


def has_fields(kind: type) -> bool:
    """Whether the class is a `BaseModel`, also of pydantic 1."""
    if hasattr(kind, '__pydantic_serializer__'):
        return hasattr(kind, 'model_dump')
    return hasattr(kind, '__fields__') and hasattr(kind, 'json')


def dumped(model: Any, is_sparse: bool) -> Any:
    """Raises TypeError for a secret, of which pydantic would write only stars.

    Args:
        is_sparse: Leaves out the fields that were never set, if the class can fill them in again.
    """
    if not hasattr(model, '__pydantic_serializer__'):
        return json.loads(model.json(by_alias=True))
    if hasattr(model, 'model_dump'):
        plain = model.model_dump(mode='json', by_alias=True, round_trip=True)
    else:
        plain = model.__pydantic_serializer__.to_python(model, mode='json', by_alias=True, round_trip=True)
    return _as_input(model, plain, is_sparse)


def holds_undecoded(model: object, plain: object) -> bool:
    """Whether a `bytes` field has taken a text of `plain` as it is, although that text is base64."""
    texts = {each.encode() for each in _leaves_of(plain) if isinstance(each, str) and _BASE64.fullmatch(each)}
    return any(isinstance(each, bytes | bytearray) and bytes(each) in texts for each in _leaves_of(model))


def _leaves_of(value: Any) -> Iterator[object]:
    if isinstance(value, dict | list | tuple | set | frozenset | deque):
        for each in value.values() if isinstance(value, dict) else value:
            yield from _leaves_of(each)
    elif has_fields(type(value)) or dataclasses.is_dataclass(type(value)):
        names = vars(value) if has_fields(type(value)) else [each.name for each in dataclasses.fields(value)]
        yield from _leaves_of([getattr(value, name) for name in names])
    else:
        yield value.get_secret_value() if hasattr(value, 'get_secret_value') else value


def _as_input(value: Any, plain: Any, is_sparse: bool) -> Any:
    """A field may have one alias for output and another for input. Without the latter it would get its default."""
    if hasattr(value, 'get_secret_value') and plain == '**********':
        raise TypeError(f'a {type(value).__name__} would arrive as stars')
    if getattr(value, '__pydantic_root_model__', False):
        return _as_input(value.root, plain, is_sparse)
    if isinstance(plain, list) and isinstance(value, list | tuple | set | frozenset | deque):
        return list(map(_as_input, value, plain, repeat(is_sparse))) if len(value) == len(plain) else plain
    if not isinstance(plain, dict):
        return plain
    if isinstance(value, dict) and len(value) == len(plain):
        return {
            key: _as_input(value.get(key, each), plain[key], is_sparse)
            for key, each in zip(plain, value.values(), strict=True)
        }
    kind = type(value)
    fields = getattr(kind, '__pydantic_fields__', None) or getattr(kind, 'model_fields', {})
    takes_aliases = getattr(kind, 'model_config', {}).get('validate_by_alias', True)
    renamed: dict[Any, Any] = {}
    for name, field in fields.items():
        if (key := field.serialization_alias or name) in plain:
            path = _path_of(field.validation_alias if takes_aliases else None) or [name]
            part = _as_input(getattr(value, name), plain.pop(key), is_sparse)
            if not (is_sparse and _is_implied(value, name, field)):
                _put(renamed, path, part)
    return {**plain, **renamed}


def _is_implied(model: Any, name: str, field: Any) -> bool:
    """Not the tag of a union, nor what a factory has made, such as an id, nor a default that was changed in place."""
    is_tag = get_origin(field.annotation) is Literal and len(get_args(field.annotation)) == 1
    if is_tag or name in getattr(model, 'model_fields_set', [name]):
        return False
    default = field.default_factory() if field.default_factory in (list, dict, set) else field.default
    value = getattr(model, name)
    # Each instance gets a copy of such a default.
    is_copied = isinstance(value, list | dict | set) or is_model(type(value))
    return value is default or (is_copied and value == default)


def _path_of(alias: Any) -> list[Any]:
    """The alias is None, text, an `AliasPath` or `AliasChoices`."""
    first = getattr(alias, 'choices', [alias])[0]
    return [first] if isinstance(first, str) else getattr(first, 'path', [])


def _put(parent: Any, path: list[Any], value: object) -> None:
    step, *rest = path
    if isinstance(parent, list):
        parent += [None] * (max(step + 1, -step) - len(parent))
    if not rest:
        parent[step] = value
        return
    if (parent.get(step) if isinstance(parent, dict) else parent[step]) is None:
        parent[step] = [] if isinstance(rest[0], int) else {}
    _put(parent[step], rest, value)
