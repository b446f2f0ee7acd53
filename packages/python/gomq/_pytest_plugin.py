"""The fixture for pytest, which finds this module by an entry point."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from ._broker import temporary_broker


@pytest.fixture
def gomq_url(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> Iterator[str]:
    """The address of a new, empty broker. It is also in GOMQ_URL, which clients without `urls` follow."""
    with temporary_broker(tmp_path_factory.mktemp('gomq')) as url:
        monkeypatch.setenv('GOMQ_URL', url)
        yield url
