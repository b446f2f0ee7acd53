"""The schedules that tasks declare, through deployments. The rounds of the workers are run by hand."""

import os
import threading
import time
import unittest
import uuid
from types import SimpleNamespace
from unittest import mock

from offline import client

import gomq
from gomq._declared_schedules import DeclaredSchedules

URL = os.environ.get('GOMQ_URL')
TWO, THREE, FOUR = '0 2 * * *', '0 3 * * *', '0 4 * * *'


class DeclarationTest(unittest.TestCase):
    def test_a_wrong_declaration_is_refused_at_import(self):
        for advice, options, function in [
            ('missing a required argument', {'schedule': {'cron': TWO}}, lambda day: None),
            ('leave it out', {'schedule': {'cron': TWO, 'version': 2}}, lambda: None),
            ('cannot give its jobs unique', {'schedule': {'cron': TWO}, 'unique': 'one'}, lambda: None),
            ('exception class', {'retry_for': [OSError]}, lambda: None),
        ]:
            with self.subTest(advice), self.assertRaisesRegex(TypeError, advice):
                client.queue('declared').task(**options)(function)


@unittest.skipUnless(URL, 'needs a broker')
class DeploymentTest(unittest.TestCase):
    def setUp(self):
        own = gomq.connect(URL)
        self.addCleanup(own.close)
        self.queue = own.queue(f'q{uuid.uuid4().hex}')

    def start(self, **crons):
        handlers = {kind: SimpleNamespace(task_options={'schedule': {'cron': cron}}) for kind, cron in crons.items()}
        worker = DeclaredSchedules(self.queue._transport, self.queue.name, {}, handlers)
        worker.run_round()
        return worker

    def stored(self):
        return {each.name.removeprefix('declared:'): each.when['cron'] for each in self.queue.schedules()}

    def run_rounds(self, count, *workers):
        for worker in workers * count:
            worker.run_round()

    def test_an_old_worker_undoes_nothing_even_if_it_restarts(self):
        old = self.start(report=TWO, dropped=TWO)
        new = self.start(report=THREE, added=TWO)
        restarted = self.start(report=TWO, dropped=TWO)
        for worker in (old, restarted, new) * 6:
            self.assertEqual(self.stored(), {'report': THREE, 'dropped': TWO, 'added': TWO})
            worker.run_round()
        self.run_rounds(4, new)
        self.assertEqual(self.stored(), {'report': THREE, 'added': TWO})

    def test_a_rollback_counts_when_the_newer_workers_are_gone(self):
        self.start(report=TWO)
        self.start(report=THREE, added=TWO)
        self.run_rounds(3, self.start(report=TWO))
        self.assertEqual(self.stored(), {'report': TWO})

    def test_no_deployment_undoes_a_newer_one_after_a_canary(self):
        old, canary, new = self.start(report=TWO), self.start(report=THREE), self.start(report=FOUR)
        for worker in (old, self.start(report=TWO), canary, new) * 5:
            worker.run_round()
            self.assertEqual(self.stored(), {'report': FOUR})

    def test_a_rollback_ends_at_the_newest_deployment_that_runs(self):
        old, middle, _ = self.start(report=TWO), self.start(report=THREE), self.start(report=FOUR)
        self.run_rounds(4, old)
        self.assertEqual(self.stored(), {'report': TWO})
        self.run_rounds(1, middle, old)
        self.assertEqual(self.stored(), {'report': THREE})
        self.start(report=FOUR)
        self.assertEqual(self.stored(), {'report': FOUR})

    def test_a_rollback_keeps_the_order_of_the_deployments_that_it_undoes(self):
        old, *_ = self.start(report=TWO), self.start(report=THREE), self.start(report=FOUR)
        self.run_rounds(4, old)
        self.start(report=FOUR)
        self.start(report=THREE)
        self.assertEqual(self.stored(), {'report': FOUR})

    @mock.patch('gomq._declared_schedules._LINEAGE_MAX', 2)
    def test_running_workers_keep_their_order_when_the_schedule_forgets_it(self):
        old, _, new = self.start(report=TWO), self.start(report=THREE), self.start(report=FOUR)
        old.run_round()
        self.assertEqual(self.stored(), {'report': FOUR})
        newest = self.start(report='0 5 * * *')
        self.queue.remove_schedule('declared:report')
        self.run_rounds(1, new, newest, new)
        self.assertEqual(self.stored(), {'report': '0 5 * * *'})

    def test_the_last_declared_schedule_is_removed_and_others_stay(self):
        self.queue.schedule('by hand', {'cron': TWO})
        self.queue.schedule('weekly', {'cron': TWO})
        self.start(report=TWO)
        self.run_rounds(3, self.start())
        self.assertEqual(self.stored(), {'by hand': TWO, 'weekly': TWO})

    def test_a_confirmation_does_not_move_the_next_run(self):
        handlers = {'sync': SimpleNamespace(task_options={'schedule': {'every_ms': 3_600_000}})}
        worker = DeclaredSchedules(self.queue._transport, self.queue.name, {}, handlers)
        times = set()
        for _ in range(5):
            worker.run_round()
            times.add(self.queue.get_schedule('declared:sync').next_run_at)
        self.assertEqual(len(times), 1)

    @mock.patch.multiple('gomq._declared_schedules', _ROUND_SECONDS=0.02, _CHECK_SECONDS=0.01)
    def test_a_worker_runs_its_rounds_by_itself(self):
        self.start(report=TWO)
        closing, deadline = threading.Event(), time.monotonic() + 30
        self.addCleanup(closing.set)
        DeclaredSchedules(self.queue._transport, self.queue.name, {}, {}).start(closing.is_set)
        while self.stored() and time.monotonic() < deadline:
            time.sleep(0.02)
        self.assertEqual(self.stored(), {})
