import os
import unittest
from datetime import timedelta
from unittest import mock

from offline import client

import gomq


class OptionsTest(unittest.TestCase):
    def test_an_unknown_option_is_refused_with_the_nearest_name(self):
        with self.assertRaisesRegex(TypeError, 'did you mean max_attempts'):
            gomq.connect().queue('scans').prepare(1, maxAttempts=3)

    def test_an_address_for_node_in_the_environment_is_left_to_node(self):
        for named, port in (('gomq://a:b@mq:9000', 8000), ('gomqs://mq', 8000), ('mq:9000', 8000), ('http://mq:1', 1)):
            with mock.patch.dict(os.environ, GOMQ_URL=named):
                self.assertEqual([each.port for each in gomq.connect()._transport.addresses], [port])

    def test_a_timedelta_becomes_milliseconds_at_any_depth(self):
        hour, queue = timedelta(hours=1), client.queue('scans', keep={'done': {'ms': timedelta(days=1)}})
        with gomq.testing.capture() as captured:
            queue.add(1, delay_ms=timedelta(microseconds=1), retry={'delays_ms': (5, hour)})
            queue.schedule('hourly', {'every_ms': hour})
        self.assertEqual(captured.jobs[0].options, {'delay_ms': 1, 'retry': {'delays_ms': [5, 3_600_000]}})
        self.assertEqual(captured.schedules[0].options, {'every_ms': 3_600_000})
        self.assertEqual(queue._settings, {'keep': {'done': {'ms': 86_400_000}}})
        self.assertRaisesRegex(gomq.InvalidValueError, 'deliver_at is a timedelta', queue.prepare, 1, deliver_at=hour)

    def test_a_handler_delays_its_job_by_a_timedelta(self):
        for delay in (gomq.Job.postpone, gomq.Job.nack):
            run = gomq.testing.run(lambda job, delay=delay: delay(job, delay_ms=timedelta(seconds=2)))
            self.assertEqual(run.delay_ms, 2000)
