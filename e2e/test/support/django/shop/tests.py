"""The tests of the backend. They need a broker, PostgreSQL and the worker that django-tasks.test.ts starts."""

import asyncio
import contextlib
import json
import os
import subprocess
import sys
import time
from datetime import datetime, timedelta, timezone
from pathlib import Path
from unittest import TestCase, mock

from asgiref.sync import async_to_sync, sync_to_async
from django.conf import settings
from django.core import checks
from django.core.management import CommandError, call_command
from django.db import transaction
from django.test import override_settings

import gomq
from gomq.django.models import OutboxRow

from . import extra, tasks, urls
from .framework import exceptions, signals
from .framework import tasks as framework

backend = framework.default_task_backend
SUCCESSFUL = getattr(framework.TaskResultStatus, 'SUCCESSFUL', 'SUCCEEDED')
idle = tasks.echo.using(queue_name='idle')


def finished(result):
    while not result.is_finished:
        time.sleep(0.02)
        result.refresh()
    return result


def job_of(result):
    return backend._job(result.id)


def signals_of(result):
    lines = map(json.loads, Path(os.environ['SHOP_SIGNALS']).read_text().splitlines())
    return [line[1:] for line in lines if line[0] == result.id]


def with_backend(**changes):
    return override_settings(TASKS={'default': {**settings.TASKS['default'], **changes}})


class Running(TestCase):
    def test_a_task_gets_its_arguments_and_its_result_has_all_fields(self):
        for task in (tasks.echo, tasks.echo_async):
            result = task.enqueue(2**60, (1, 2), word='é')
            self.assertEqual((result.status, result.attempts), ('READY', 0))
            self.assertEqual(finished(result).return_value, [[2**60, [1, 2]], {'word': 'é'}])
            self.assertLessEqual(result.enqueued_at, result.started_at)
            self.assertLessEqual(result.started_at, result.finished_at)
            self.assertRegex(''.join(result.worker_ids), r'^[^:]+:\d+$')
            self.assertEqual(signals_of(result), [['started', 'RUNNING'], ['finished', SUCCESSFUL]])

    def test_asyncio_enqueues_and_reads(self):
        result = finished(asyncio.run(tasks.echo.aenqueue(1)))
        self.assertEqual(asyncio.run(tasks.echo.aget_result(result.id)), result)

    def test_a_failed_attempt_is_retried_and_the_context_counts_it(self):
        for task in (tasks.decline, tasks.decline_async):
            result = finished(task.enqueue(1))
            self.assertEqual(result.return_value, [2, result.id, 'RUNNING'])
            self.assertEqual((result.attempts, len(result.errors)), (2, 1))
            self.assertLess(result.started_at, result.last_attempted_at)
            self.assertEqual(signals_of(result), [['started', 'RUNNING']] * 2 + [['finished', SUCCESSFUL]])

    def test_a_task_fails_with_its_last_attempt(self):
        for task in (tasks.decline, tasks.decline_async):
            result = finished(task.enqueue(2))
            self.assertEqual(result.status, 'FAILED')
            self.assertEqual([error.exception_class for error in result.errors], [tasks.Declined] * 2)
            self.assertRegex(result.errors[1].traceback, r'(?s)^Traceback.*in decline\n.*Declined: attempt 2\n$')
            self.assertEqual(signals_of(result)[-1], ['finished', 'FAILED', 'shop.tasks.Declined'])

    def test_a_task_has_one_attempt_by_default(self):
        result = finished(tasks.decline.using(queue_name='default').enqueue(1))
        self.assertEqual((result.status, result.attempts), ('FAILED', 1))

    def test_a_task_whose_worker_closes_has_not_failed(self):
        result = tasks.wait.using(queue_name='closing').enqueue()
        worker = subprocess.Popen([sys.executable, 'manage.py', 'gomq_worker', '--queues=closing', '--close-timeout=0'])
        self.addCleanup(worker.kill)
        while not signals_of(result):
            time.sleep(0.05)
        worker.terminate()
        self.assertEqual((worker.wait(), job_of(result)['state']), (0, 'queued'))
        self.assertEqual(signals_of(result), [['started', 'RUNNING']])

    def test_options_come_from_the_decorator_from_using_and_from_the_settings(self):
        self.assertEqual(finished(tasks.decide.enqueue('')).return_value, [3, 'ann'])
        self.assertEqual(finished(tasks.decide.using(tenant='bob', priority=1).enqueue('')).return_value, [3, 'bob'])
        job = job_of(tasks.version.using(queue_name='idle', tenant='bob').enqueue())
        self.assertEqual((job['maxAttempts'], job['tenant']), (4, 'bob'))
        self.assertEqual(*(idle.using(unique='once').enqueue().id for _ in range(2)))
        self.assertRaisesRegex(TypeError, 'did you mean tenant', idle.using, tenat='ann')
        self.assertRaisesRegex(TypeError, 'run_after', idle.using, deliver_at=datetime.now())

    def test_the_signal_follows_the_decision_of_the_task(self):
        self.assertEqual(
            signals_of(finished(tasks.decide.enqueue('postpone')))[1:],
            [['started', 'RUNNING'], ['finished', SUCCESSFUL]],
        )
        self.assertEqual(signals_of(finished(tasks.decide.enqueue('fail')))[1][:2], ['finished', 'FAILED'])

    def test_an_exception_outside_retry_for_is_final(self):
        self.assertEqual(
            signals_of(finished(tasks.decide.enqueue('raise')))[1:], [['finished', 'FAILED', 'builtins.KeyError']]
        )

    def test_the_worker_stores_a_declared_schedule_in_the_queue_of_its_task(self):
        for name in ('default', 'retried'):
            finished(tasks.echo.using(queue_name=name).enqueue())
        self.assertEqual(list(tasks.client.queue('default').schedules()), [])
        self.assertEqual(
            [each.name for each in tasks.client.queue('retried').schedules()], ['declared:shop.tasks.leap_day']
        )

    def test_a_periodic_task_is_like_any_other(self):
        idle.using(tenant='clock').schedule('soon', {'every_ms': 1000, 'max_runs': 1}, 7, a=2)
        while not (jobs := list(tasks.client.queue('idle').jobs(tenant='clock'))):
            time.sleep(0.05)
        result = idle.get_result(jobs[0].id)
        self.assertEqual((result.args, result.kwargs), ([7], {'a': 2}))
        self.assertEqual(job_of(result)['priority'], job_of(idle.enqueue())['priority'])

    def test_a_task_whose_result_is_not_json_is_successful_and_its_reader_gets_the_error(self):
        result = finished(tasks.return_a_set.enqueue())
        self.assertEqual((result.status, result.attempts, result.errors), (SUCCESSFUL, 1, []))
        self.assertRaisesRegex(gomq.InvalidValueError, 'the result is not JSON', lambda: result.return_value)
        self.assertEqual(signals_of(result)[-1][:2], ['finished', SUCCESSFUL])

    def test_async_jobs_do_not_share_a_thread(self):
        results = [tasks.meet.enqueue() for _ in range(2)]
        self.assertEqual([finished(each).status for each in results], [SUCCESSFUL] * 2)

    def test_the_worker_finds_tasks_outside_tasks_py_and_calls_the_hooks(self):
        self.assertEqual(finished(urls.beside_the_views.enqueue()).return_value, 'found')
        for task in (extra.last_events, extra.last_events_async):
            self.assertEqual(finished(task.enqueue()).return_value, ['setup', f'around {task.module_path}'])


class OtherProducers(TestCase):
    queue = tasks.client.queue('retried')

    def test_a_job_names_a_task_and_has_a_result_under_its_own_id(self):
        for value, expected in [({'args': [1], 'kwargs': {'a': 2}}, [[1], {'a': 2}]), (None, [[], {}])]:
            result = finished(tasks.echo.get_result(self.queue.add(value, kind='shop.tasks.echo').id))
            self.assertEqual(result.return_value, expected)
            self.assertIsNotNone(result.enqueued_at)

    def test_only_declared_tasks_run(self):
        kinds = ['shop.tasks.not_a_task', 'os.getpid', 'this.s']
        jobs = [self.queue.add({}, kind=kind, priority=9) for kind in kinds]
        finished(tasks.echo.using(queue_name='retried').enqueue())
        for job in jobs:
            self.assertEqual((job.status().state, job.status().attempt), ('queued', 0))
            self.assertRaises(exceptions.TaskResultDoesNotExist, backend.get_result, job.id)
        self.assertNotIn('this', sys.modules)

    def test_a_payload_that_is_no_call_is_dead_at_once(self):
        for value in ('text', {'order': 1}, {'args': 'text'}, {'kwargs': []}, {'run_after': 'noon'}):
            job = self.queue.add(value, kind='shop.tasks.echo')
            self.assertRaisesRegex(gomq.JobDeadError, 'a list "args"', job.result)
            self.assertEqual(job.status().attempt, 1)


class Results(TestCase):
    def test_a_result_is_read_as_it_was_enqueued(self):
        noon = datetime(2031, 1, 1, 12, tzinfo=timezone.utc)
        for task in (idle, idle.using(priority=-7, run_after=noon)):
            result = task.enqueue(1, a=2)
            self.assertEqual(backend.get_result(result.id), result)
        self.assertEqual((job_of(result)['state'], job_of(result)['at']), ('delayed', noon.timestamp() * 1000))

    def test_run_after_may_be_past_or_local_time(self):
        with override_settings(USE_TZ=False):
            result = tasks.echo.using(run_after=datetime.now() - timedelta(minutes=1)).enqueue()
            self.assertIsNone(finished(result).finished_at.tzinfo)

    def test_priorities_keep_their_order(self):
        def levels_of(*priorities):
            return [job_of(idle.using(priority=each).enqueue())['priority'] for each in priorities]

        self.assertEqual(levels_of(-100, -11, -10, -1, 0, 1, 2, 5, 10, 20, 40, 50), [0, 0, 1, 1, *range(2, 10)])
        with with_backend(OPTIONS={'urls': settings.GOMQ_URL, 'priorities': [91, 0, 90]}):
            self.assertEqual(levels_of(-1, 0, 90, 91), [0, 0, 1, 2])

    def test_a_cancelled_task_has_failed(self):
        result = idle.enqueue()
        tasks.own.job(job_of(result)['id']).cancel()
        self.assertEqual(finished(result).errors[0].exception_class, gomq.JobCancelledError)

    def test_a_job_that_dies_without_an_attempt_has_an_error(self):
        child = tasks.client.queue('idle').add(None)
        job = tasks.client.queue('idle').add({}, kind='shop.tasks.echo', after=[child])
        child.cancel()
        self.assertEqual(finished(backend.get_result(job.id)).status, 'FAILED')
        self.assertEqual(backend.get_result(job.id).errors[0].exception_class, gomq.JobDeadError)

    def test_a_process_that_has_not_imported_the_task_reads_its_result(self):
        program = f"""import django, {settings.TASKS_FRAMEWORK} as tasks
django.setup()
print(tasks.default_task_backend.get_result('{idle.enqueue(7).id}').args)"""
        self.assertEqual(subprocess.check_output([sys.executable, '-c', program]), b'[7]\n')

    def test_no_other_id_gives_a_result(self):
        foreign = tasks.client.queue('foreign').add({}, kind='shop.tasks.echo')
        for id in ('0' * 24, '', '123', 'a b/#', 'x' * 5000, foreign.id):
            with self.subTest(id[:40]):
                self.assertRaises(exceptions.TaskResultDoesNotExist, backend.get_result, id)


class Transactions(TestCase):
    def setUp(self):
        self.enqueued = []
        signals.task_enqueued.connect(self.note)
        self.addCleanup(signals.task_enqueued.disconnect, self.note)

    def note(self, task_result, **kwargs):
        self.enqueued.append(task_result)

    def assert_not_stored(self, result):
        self.assertIsNone(job_of(result))
        self.assertIsNone(result.enqueued_at)
        self.assertEqual(self.enqueued, [])

    def test_the_commit_stores_the_arguments_of_the_call(self):
        words = ['first']
        with transaction.atomic():
            result = tasks.echo.enqueue(words)
            words.append('second')
            self.assert_not_stored(result)
        self.assertIsNotNone(result.enqueued_at)
        self.assertEqual(self.enqueued, [result])
        self.assertEqual(finished(result).return_value, [[['first']], {}])

    def test_a_rollback_stores_nothing(self):
        for outer, inner in [('default', 'default'), ('default', 'other'), ('other', 'default')]:
            with transaction.atomic(outer), contextlib.suppress(KeyError), transaction.atomic(inner):
                result = idle.enqueue()
                raise KeyError
            self.assert_not_stored(result)
            self.assertRaises(exceptions.TaskResultDoesNotExist, result.refresh)

    def test_a_result_is_ready_while_its_row_waits_for_a_worker(self):
        with transaction.atomic():
            result = tasks.echo.enqueue(7)
            self.assertEqual(tasks.echo.get_result(result.id).args, [7])
            # As if the process had died before its callbacks.
            transaction.get_connection().run_on_commit.clear()
        self.assertEqual(finished(result).return_value, [[7], {}])

    def test_a_row_that_is_sent_twice_makes_one_job(self):
        with transaction.atomic():
            result = idle.using(tenant='twice').enqueue()
            row = OutboxRow.objects.get(id=result.id)
        row.save()
        while OutboxRow.objects.filter(id=row.id).exists():
            time.sleep(0.05)
        self.assertEqual([job.id for job in tasks.client.queue('idle').jobs(tenant='twice')], [row.id])

    def test_a_refused_row_is_set_aside_and_logged(self):
        with self.assertLogs('gomq', 'ERROR') as logs, transaction.atomic():
            result = idle.using(tenant='a/b').enqueue()
        self.assertIn(result.id, logs.output[0])
        self.assertGreater(OutboxRow.objects.get(id=result.id).due_at, time.time() + 30)

    def test_without_the_table_the_commit_still_adds_the_job(self):
        self.addCleanup(call_command, 'migrate', verbosity=0)
        call_command('migrate', 'gomq', 'zero', verbosity=0)
        with mock.patch('gomq.django._table._migrated', set()), self.assertLogs('gomq'), transaction.atomic():
            result, job = idle.enqueue(), tasks.own_task.enqueue()
            self.assert_not_stored(result)
        self.assertEqual((job_of(result)['state'], job.status().state), ('queued', 'queued'))

    def test_the_last_commit_stores_one_job(self):
        with transaction.atomic('other'):
            with transaction.atomic():
                result = idle.enqueue()
            self.assert_not_stored(result)
        result.refresh()
        self.assertEqual(self.enqueued, [result])

    def test_the_row_commits_with_the_last_of_two_databases(self):
        with transaction.atomic('other'):
            with transaction.atomic():
                result = tasks.echo.enqueue(7)
            # As if the process had died before its callbacks.
            transaction.get_connection('other').run_on_commit.clear()
        self.assertEqual(finished(result).return_value, [[7], {}])

    def test_a_savepoint_that_is_rolled_back_in_the_last_database_gets_no_row(self):
        with transaction.atomic('other'):
            with transaction.atomic(), contextlib.suppress(KeyError), transaction.atomic('other'):
                result = idle.enqueue()
                raise KeyError
            self.assertFalse(OutboxRow.objects.using('other').filter(id=result.id).exists())

    def test_async_code_inside_a_transaction_waits_too(self):
        with transaction.atomic():
            result = async_to_sync(idle.aenqueue)()
            self.assert_not_stored(result)
        result.refresh()

    def test_what_cannot_be_stored_raises_before_the_commit(self):
        with transaction.atomic():
            self.assertRaises(TypeError, idle.enqueue, object())
            self.assertRaises(ValueError, idle.enqueue, float('nan'))


class Captures(TestCase):
    def test_a_queue_task_does_not_wait_for_the_transaction_of_a_test_case(self):
        block = transaction.atomic()
        block._from_testcase = True
        with gomq.testing.capture() as captured, block:
            with transaction.atomic():
                tasks.own_task.enqueue()
            self.assertEqual(len(captured.jobs), 1)

    def test_plain_and_async_tasks_see_the_transaction_of_their_test(self):
        def ask(job):
            return tasks.query('select txid_current()')

        async def ask_async(job):
            return await sync_to_async(ask)(job)

        with transaction.atomic(), gomq.testing.capture({'own': {'plain': ask, 'async': ask_async}}) as captured:
            for run in (captured.run, async_to_sync(captured.run_async)):
                tasks.own.add_all([tasks.own.prepare(None, kind=kind) for kind in ('plain', 'async')])
                self.assertEqual([each.result for each in run()], [ask(None)] * 2)
            self.assertEqual(gomq.testing.run(ask_async).result, ask(None))

    def test_a_later_test_reaches_the_broker_through_the_same_thread(self):
        with gomq.testing.capture() as captured:
            asyncio.run(idle.aenqueue(1))
        self.assertEqual(finished(asyncio.run(tasks.echo.aenqueue(2))).return_value, [[2], {}])
        self.assertEqual(len(captured.jobs), 1)


class Mistakes(TestCase):
    def test_system_checks_find_wrong_settings(self):
        self.assertEqual(checks.run_checks(), [])
        for changes, id, text in [
            ({'QUEUES': [], 'OPTIONS': {}}, 'gomq.E001', 'has no queues'),
            ({'OPTIONS': {'task_options': {'a.b': {'tenat': 'x'}}}}, 'gomq.E002', 'did you mean tenant'),
            ({'OPTIONS': {'priorities': range(11)}}, 'gomq.E002', '10 levels'),
            ({'OPTIONS': {'url': 'x'}}, 'gomq.E002', "'url'"),
            ({'OPTIONS': {'queue_settings': {'mails': {}}}}, 'gomq.E002', 'not in QUEUES'),
            ({'OPTIONS': {'queue_settings': {'idle': {'max_attempt': 1}}}}, 'gomq.E002', 'did you mean max_attempts'),
        ]:
            with self.subTest(text), with_backend(**changes):
                [error] = checks.run_checks()
                self.assertEqual(error.id, id)
                self.assertIn(text, error.msg)

    def test_the_migration_fits_the_model(self):
        call_command('makemigrations', 'gomq', '--check', '--dry-run', verbosity=0)

    def test_no_task_is_enqueued_where_no_worker_looks(self):
        with with_backend(QUEUES=['default']):
            self.assertRaisesRegex(exceptions.TaskException, "'idle' is not valid", idle.enqueue)

    def test_the_command_refuses_wrong_arguments(self):
        with self.assertRaisesRegex(
            CommandError, "'mails' has no task; .* closing, default, idle, own, plain, retried"
        ):
            call_command('gomq_worker', '--queues=mails')
        with self.assertRaisesRegex(CommandError, 'argument --around'):
            call_command('gomq_worker', '--around=shop.extra:missing')
