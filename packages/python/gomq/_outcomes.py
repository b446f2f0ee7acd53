"""The outcomes of attempts, as fields of an item of `POST /v1/groups/settle`."""

from __future__ import annotations

import os
import traceback
from collections.abc import Collection, Mapping

from ._errors import NoRoomError

Outcome = Mapping[str, object]

HANDED_OVER: Outcome = {'outcome': 'returned', 'handOver': True}
RETURNED: Outcome = {'outcome': 'returned'}

# The broker keeps no more of a reason, and of a stack or the causes.
_REASON_LENGTH_MAX = 1024
_DETAIL_LENGTH_MAX = 768
_CAUSES_MAX = 5


def failure_of(error: BaseException, final: Collection[BaseException] = ()) -> Outcome:
    """The outcome of an attempt that has raised. If one of `final` has led to the error, no attempt follows."""
    chain = [error]
    while len(chain) <= _CAUSES_MAX and (cause := _cause_of(chain[-1])) is not None:
        chain.append(cause)
    code = attribute_of(error, 'code')
    return {
        'outcome': 'dead' if any(each is refusal for each in chain for refusal in final) else 'retry',
        'reason': _line_of(error)[:_REASON_LENGTH_MAX],
        'code': code if isinstance(code, str) else None,
        'stack': _stack_of(error),
        'causes': '\n'.join(_line_of(each)[: _DETAIL_LENGTH_MAX // _CAUSES_MAX] for each in chain[1:]),
        'lacksRoom': any(isinstance(each, NoRoomError) for each in chain) or None,
    }


def _stack_of(error: BaseException) -> str:
    """If the traceback is too long, the source lines go first, and then the frames of libraries."""
    frames = traceback.extract_tb(error.__traceback__)
    while frames and os.path.dirname(frames[0].filename) == os.path.dirname(__file__):
        del frames[0]
    if len((whole := ''.join(frames.format())).encode(errors='replace')) <= _DETAIL_LENGTH_MAX:
        return whole
    kept: set[int] = set()
    backwards = range(len(frames) - 1, -1, -1)
    for index in [0, len(frames) - 1, *(at for at in backwards if not _is_library(frames[at].filename)), *backwards]:
        if len(_outline_of(frames, kept | {index}).encode(errors='replace')) > _DETAIL_LENGTH_MAX:
            break
        kept.add(index)
    return _outline_of(frames, kept)


def _outline_of(frames: traceback.StackSummary, kept: set[int]) -> str:
    lines = []
    for index in sorted(kept):
        frame, gap = frames[index], '' if index == 0 or index - 1 in kept else '  ...\n'
        path = os.sep.join(frame.filename.split(os.sep)[-2:])
        lines.append(f'{gap}  File "{path}", line {frame.lineno}, in {frame.name}\n')
    return ''.join(lines)


def _is_library(path: str) -> bool:
    return path.startswith((os.path.dirname(os.__file__), '<')) or 'site-packages' in path or 'dist-packages' in path


def _cause_of(error: BaseException) -> BaseException | None:
    # The errors of a task group are in a list.
    grouped = attribute_of(error, 'exceptions')
    if isinstance(grouped, tuple) and grouped and isinstance(grouped[0], BaseException):
        return grouped[0]
    return error.__cause__ if error.__suppress_context__ else error.__context__


def attribute_of(error: BaseException, name: str) -> object:
    try:
        return getattr(error, name)
    except Exception:
        return None


def text_of(error: BaseException) -> str:
    try:
        return str(error)
    except Exception:
        return ''


def _line_of(error: BaseException) -> str:
    return f'{type(error).__name__}: {text}' if (text := text_of(error)) else type(error).__name__
