"""`gomq.add_hook`."""

import contextlib
import unittest

from offline import client

import gomq
from gomq._hooks import hooks

queue = client.queue('hooked')


@queue.task(takes_job=True)
def report(job):
    return job.step('read', lambda: job.headers)


class Noting(gomq.Hook):
    def __init__(self):
        self.notes = []

    def on_new_job(self, queue, headers):
        headers['queue'] = queue

    @contextlib.contextmanager
    def around_job(self, job):
        self.notes.append(job.kind)
        yield
        self.notes.append('ended')

    def around_step(self, name):
        return contextlib.nullcontext(self.notes.append(name))


class HookTest(unittest.TestCase):
    def test_a_hook_sees_each_job_and_step_once_and_no_schedule(self):
        self.addCleanup(hooks.clear)
        for hook in [Noting()] * 2:
            gomq.add_hook(hook)
        given = {'own': 'yes'}
        with gomq.testing.capture() as captured:
            self.assertEqual(report.using(headers=given).enqueue().result(), {'own': 'yes', 'queue': 'hooked'})
            report.schedule('hourly', {'cron': '@hourly'})
            self.assertNotIn('headers', captured.schedules[0].options)
        self.assertEqual((hook.notes, given), (['report', 'read', 'ended'], {'own': 'yes'}))
