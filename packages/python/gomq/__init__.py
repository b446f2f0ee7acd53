"""Workers and producers for the job queues of GoMQ.

Begin with `connect`. `Queue.add` enqueues a job, and `Queue.work` runs jobs in child processes.
"""

from ._client import Client, Queue, connect
from ._errors import (
    GomqError,
    InvalidValueError,
    JobCancelledError,
    JobDeadError,
    JobStopped,
    NoRoomError,
    UnavailableError,
    WaitTimeoutError,
)
from ._handle import JobHandle, JobStatus, OutputItem
from ._job import AsyncJob, Job
from ._options import JobOptions, NewJob, QueueSettings

__version__ = '0.2.0'

__all__ = [
    'AsyncJob',
    'Client',
    'GomqError',
    'InvalidValueError',
    'Job',
    'JobCancelledError',
    'JobDeadError',
    'JobHandle',
    'JobOptions',
    'JobStatus',
    'JobStopped',
    'NewJob',
    'NoRoomError',
    'OutputItem',
    'Queue',
    'QueueSettings',
    'UnavailableError',
    'WaitTimeoutError',
    'connect',
]
