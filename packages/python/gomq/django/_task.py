"""Django's tasks, with the options of their jobs."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any, TypeVar, cast

from .._options import JobOptions, NewJob, ScheduleTimes, TaskOptions, fields_of, job_options_in
from ._framework import base

if TYPE_CHECKING:
    from typing_extensions import Unpack

_Task = TypeVar('_Task')

_DJANGO_OPTIONS = ('priority', 'queue_name', 'run_after', 'backend')
_REPLACED = {'kind': "the function's path", 'priority': "Django's priority", 'deliver_at': "Django's run_after"}


@dataclasses.dataclass(frozen=True, kw_only=True)
class Task(base.Task):  # type: ignore[name-defined]
    """What Django's `@task` returns with this backend."""

    job_options: Mapping[str, Any] = dataclasses.field(default_factory=dict, compare=False)

    def using(self, **options: Any) -> Task:
        """Like Django's, and it also takes the options of a job: `bill.using(tenant='ann').enqueue(7)`."""
        own = {name: options.pop(name) for name in _DJANGO_OPTIONS if name in options}
        fields_of(dict.fromkeys(options), JobOptions.__annotations__)
        return job_options(**options)(cast(Task, super().using(**own)))

    def prepare(self, /, *args: Any, **kwargs: Any) -> NewJob:
        """Describes a call for `after`, `gomq.Job.call` or `gomq.Queue.add_all`. It stores nothing."""
        return cast(NewJob, self.get_backend().prepare(self, args, kwargs))

    def schedule(self, name: str, when: ScheduleTimes, /, *args: Any, **kwargs: Any) -> None:
        """Creates or replaces a schedule that calls the task with these arguments. See `gomq.Queue.schedule`."""
        self.get_backend().schedule(self, name, when, args, kwargs)


def job_options(**options: Unpack[TaskOptions]) -> Callable[[_Task], _Task]:
    """A decorator above Django's `@task`, which takes the options of `gomq.Queue.task`."""
    check_options(options)

    def decorate(task: Any) -> Any:
        if not isinstance(task, base.Task):
            raise TypeError(f'{task!r} is not a task; put @job_options above @task')
        fields = {each.name: getattr(task, each.name) for each in dataclasses.fields(task) if each.init}
        return Task(**{**fields, 'job_options': {**fields.get('job_options', {}), **options}})

    return decorate


def check_options(options: Mapping[str, Any]) -> None:
    """Raises TypeError for an option that a Django task cannot have."""
    for name in options.keys() & _REPLACED.keys():
        raise TypeError(f'a Django task has {_REPLACED[name]} in place of the job option {name}')
    job_options_in(cast(TaskOptions, options))
