"""The `args` and attributes of an exception, as a step stores them."""

from __future__ import annotations

import contextlib
import json
from types import MemberDescriptorType

_BYTES_MAX = 2048


def fields_of(error: Exception) -> str:
    """Those that JSON keeps equal, as a JSON object. If not all fit, the largest are left out."""
    fields = {**vars(error), 'args': list(error.args)}
    for name, slot in _slots_of(error).items():
        with contextlib.suppress(AttributeError):
            fields[name] = slot.__get__(error)
    kept, size = [], 1
    for member in sorted(filter(None, map(_member_of, fields.items())), key=len):
        if (size := size + len(member) + 1) <= _BYTES_MAX:
            kept.append(member)
    return '{' + ','.join(kept) + '}'


def restore_fields(error: Exception, fields: str) -> None:
    """Runs no code of the exception's class."""
    slots = _slots_of(error)
    for name, value in json.loads(fields).items():
        if name == 'args':
            vars(BaseException)['args'].__set__(error, value)
        elif name not in slots:
            vars(error)[name] = value
        # A slot of a built-in class reads as None while it is empty, but `str` tells the two apart.
        elif value is not None or slots[name].__objclass__.__module__ != 'builtins':
            slots[name].__set__(error, value)


def _slots_of(error: Exception) -> dict[str, MemberDescriptorType]:
    """The attributes outside its `__dict__`, such as `errno`."""
    return {
        name: member
        for kind in reversed(type(error).__mro__)
        for name, member in vars(kind).items()
        if isinstance(member, MemberDescriptorType) and not name.startswith('__')
    }


def _member_of(field: tuple[str, object]) -> str | None:
    with contextlib.suppress(Exception):
        text = json.dumps(dict([field]), allow_nan=False, separators=(',', ':'))
        if json.loads(text) == dict([field]):
            return text[1:-1]
    return None
