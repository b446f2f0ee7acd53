"""A `TestCase` never commits. There, the outermost `atomic` block of the code under test stands for a transaction."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any


def is_in_test_case(connection: Any) -> bool:
    # Django 3.2 has no such list.
    return any(map(_is_of_test, getattr(connection, 'atomic_blocks', ())))


def on_release(connection: Any, callback: Callable[[], None]) -> None:
    """Like `on_commit`, but calls when that block ends without a rollback, or at once if there is no such block."""
    if not is_in_test_case(connection):
        connection.on_commit(callback)
        return
    # The outermost block has no savepoint.
    blocks = zip(connection.atomic_blocks[1:], connection.savepoint_ids, strict=False)
    if not (savepoints := [id for block, id in blocks if id and not _is_of_test(block)]):
        callback()
        return
    release = connection.ops.savepoint_commit_sql(savepoints[0])

    def mark() -> None:
        """Django drops this callback when it rolls back any of the open blocks."""

    def watch(execute: Callable[..., object], sql: str, *more: object) -> object:
        result = execute(sql, *more)
        if sql == release:
            connection.execute_wrappers.remove(watch)
            if marks := [each for each in connection.run_on_commit if each[1] is mark]:
                connection.run_on_commit.remove(marks[0])
                callback()
        return result

    connection.on_commit(mark)
    # `execute_wrapper` removes the last one. The first is the outermost, so the oldest job is added first.
    connection.execute_wrappers.insert(0, watch)


def _is_of_test(block: Any) -> bool:
    return getattr(block, '_from_testcase', False)
