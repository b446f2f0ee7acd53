import json
import threading
import time
import unittest
from unittest import mock

import gomq
from gomq._outcomes import failure_of
from gomq._suspects import Suspects


def handle(job):
    pass


def undecorated(job):
    yield


async def load():
    pass


class OptionsTest(unittest.TestCase):
    def test_a_wrong_option_is_refused_before_any_request(self):
        closed = threading.Event()
        closed.set()
        for advice, options in [
            ('seconds above 0', {'timeout': 0}),
            ('seconds above 0', {'timeout': '60'}),
            ('whole number', {'max_jobs': 0}),
            ('plain function', {'setup': load}),
            ('top level', {'setup': lambda: None}),
            ('preload is .* plain function', {'preload': 'yes'}),
            ('preload .* top level', {'preload': lambda: None}),
            ('contextmanager', {'around': undecorated}),
            ('top level', {'on_dead': lambda job, error: None}),
            ('job and its error', {'on_dead': 'notify'}),
            ('did you mean max_jobs', {'maxJobs': 1}),
            ('top level', {'around': lambda job: None}),
        ]:
            with self.subTest(options), self.assertRaisesRegex((TypeError, ValueError), advice):
                gomq.Queue(mock.Mock(), 1, 'scans', {}).work(handle, until=closed, **options)


class StackTest(unittest.TestCase):
    def stack_of(self, call):
        try:
            call()
        except Exception as error:
            return failure_of(error)['stack']

    def test_a_short_stack_has_its_source_lines(self):
        self.assertIn('1 / 0', self.stack_of(lambda: 1 / 0))

    def test_a_long_stack_keeps_the_handler_between_the_frames_of_libraries(self):
        library = {}
        # Two functions, because Python shortens the traceback of one that calls itself.
        source = 'def deep(n, then): return step(n, then) if n else then()\ndef step(n, then): return deep(n - 1, then)'
        exec(compile(source, '/site-packages/library.py', 'exec'), library)

        def deliver():
            library['deep'](50, json.JSONDecoder().decode)

        stack = self.stack_of(lambda: library['deep'](50, deliver))
        self.assertRegex(
            stack, r'(?s)^  File .*test_worker.py", line \d+, in deliver\n.*library.py", line 1, in deep\n$'
        )
        self.assertLessEqual(len(stack), 768)


class SuspectsTest(unittest.TestCase):
    def test_they_are_awaited_until_each_has_had_its_turn(self):
        suspects = Suspects()
        suspects.add('a', mock.Mock())
        self.assertEqual([suspects.take('b'), suspects.are_awaited()], [False, True])
        self.assertEqual([suspects.take('a'), suspects.are_awaited()], [True, False])

    def test_one_that_does_not_return_is_forgotten_after_ten_minutes(self):
        suspects = Suspects()
        suspects.add('a', mock.Mock())
        with mock.patch('time.monotonic', return_value=time.monotonic() + 601):
            self.assertFalse(suspects.are_awaited())
