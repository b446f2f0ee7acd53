"""Traces jobs with OpenTelemetry, with the spans of the Node.js client. It needs the package `opentelemetry-api`."""

from __future__ import annotations

import asyncio
import contextlib
import time
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass
from typing import Any

from opentelemetry import context, propagate, trace

from ._errors import JobStopped
from ._hooks import Hook, add_hook
from ._job import BaseJob

__all__ = ['instrument']

# An older job starts a new trace, because backends cannot show a trace that lasts for days.
_CONTINUED_MS_MAX = 3_600_000


def instrument(*, baggage: bool = False) -> None:
    """Traces the jobs that this process enqueues or runs. Call it while a module with tasks is imported.

    Args:
        baggage: Whether jobs also carry the baggage of the context, which is stored with them.
    """
    add_hook(_Tracing(baggage))


@dataclass(frozen=True)
class _Tracing(Hook):
    carries_baggage: bool

    def on_new_job(self, queue: str, headers: dict[str, str]) -> None:
        carried: dict[str, str] = {}
        with _span(f'publish {queue}', _attributes_of('publish', 'send', queue), kind=trace.SpanKind.PRODUCER):
            propagate.inject(carried)
        baggage = {'baggage': carried.pop('baggage')} if 'baggage' in carried else {}
        for added in (carried, baggage) if self.carries_baggage else (carried,):
            # If the program has set such headers itself, they must not be mixed with those of this span.
            if not added.keys() & headers.keys():
                headers.update(added)

    @contextlib.contextmanager
    def around_job(self, job: BaseJob[Any]) -> Iterator[None]:
        published = propagate.extract(job.headers, context.Context())
        publisher = trace.get_current_span(published).get_span_context()
        if time.time() * 1000 - job._enqueued_at_ms >= _CONTINUED_MS_MAX:
            published = trace.set_span_in_context(trace.INVALID_SPAN, published)
        own = {'gomq.job.id': job.id, 'gomq.attempt': job.attempt}
        attributes = {**_attributes_of('process', 'process', job.queue), **own}
        links = [trace.Link(publisher)] if publisher.is_valid else []
        token = context.attach(published)
        try:
            with _span(f'process {job.queue}', attributes, kind=trace.SpanKind.CONSUMER, links=links) as span:
                yield
                # A handler may call `nack` or `fail` without raising.
                if job._decision is not None and 'reason' in job._decision.outcome:
                    _mark_failed(span, 'Error', str(job._decision.outcome['reason']))
        finally:
            context.detach(token)

    def around_step(self, name: str) -> AbstractContextManager[object]:
        """A step's name often has an id, so it is no part of the span's name."""
        return _span('step', {'gomq.step.name': name})


@contextlib.contextmanager
def _span(name: str, attributes: Mapping[str, Any], **options: Any) -> Iterator[Any]:
    with trace.get_tracer('gomq').start_as_current_span(
        name, attributes=attributes, record_exception=False, set_status_on_exception=False, **options
    ) as span:
        try:
            yield span
        except (JobStopped, asyncio.CancelledError):
            raise
        except BaseException as error:
            span.record_exception(error)
            _mark_failed(span, type(error).__name__, str(error))
            raise


def _mark_failed(span: Any, error_type: str, message: str) -> None:
    span.set_attribute('error.type', error_type)
    span.set_status(trace.StatusCode.ERROR, message)


def _attributes_of(operation: str, operation_type: str, queue: str) -> dict[str, object]:
    return {
        'messaging.system': 'gomq',
        'messaging.operation.name': operation,
        'messaging.operation.type': operation_type,
        'messaging.destination.name': queue,
        'messaging.destination.template': queue,
    }
