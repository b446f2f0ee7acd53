"""Workers and producers for the job queues of GoMQ.

Begin with `connect`. `Queue.task` makes a function a task, `Task.enqueue` adds a job that calls it, and `work` runs
jobs in child processes. `Queue.add` enqueues any value.
"""

from . import testing
from ._async import AsyncClient, AsyncQueue, connect_async
from ._async_handle import AsyncFoundJob, AsyncJobHandle
from ._client import Client, connect
from ._current import current_job
from ._errors import (
    FailJob,
    GomqError,
    InvalidValueError,
    JobCancelledError,
    JobDeadError,
    JobStopped,
    NoRoomError,
    RetryJob,
    UnavailableError,
    WaitTimeoutError,
)
from ._filter import JobFilter
from ._found import FoundJob
from ._handle import JobHandle, JobStatus, OutputItem, Step
from ._hooks import Hook, add_hook
from ._job import AsyncJob, Handler, Job
from ._options import JobOptions, NewJob, QueueSettings, ScheduledJobOptions, ScheduleTimes, TaskOptions
from ._schedules import Schedule
from ._task import Queue, Task
from ._tenants import Tenant, TenantChange
from ._work import WorkOptions, work

__version__ = '0.3.0'

__all__ = [
    'AsyncClient',
    'AsyncFoundJob',
    'AsyncJob',
    'AsyncJobHandle',
    'AsyncQueue',
    'Client',
    'FailJob',
    'FoundJob',
    'GomqError',
    'Handler',
    'Hook',
    'InvalidValueError',
    'Job',
    'JobCancelledError',
    'JobDeadError',
    'JobFilter',
    'JobHandle',
    'JobOptions',
    'JobStatus',
    'JobStopped',
    'NewJob',
    'NoRoomError',
    'OutputItem',
    'Queue',
    'QueueSettings',
    'RetryJob',
    'Schedule',
    'ScheduleTimes',
    'ScheduledJobOptions',
    'Step',
    'Task',
    'TaskOptions',
    'Tenant',
    'TenantChange',
    'UnavailableError',
    'WaitTimeoutError',
    'WorkOptions',
    'add_hook',
    'connect',
    'connect_async',
    'current_job',
    'testing',
    'work',
]
