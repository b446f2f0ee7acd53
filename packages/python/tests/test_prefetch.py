import json
import math
import pickle
import time
import unittest
from unittest import mock

from gomq._attempt import Attempt
from gomq._child import Code, _Child
from gomq._messages import End
from gomq._pace import Pace
from gomq._source import Source
from gomq._unsent import Settlement, Unsent


class PaceTest(unittest.TestCase):
    def count_after(self, slots, *seconds):
        pace = Pace(slots)
        for each in seconds:
            pace.handle_ended(each)
        return pace.prefetch_count

    def test_a_worker_prefetches_what_its_slots_finish_in_50_ms(self):
        counts = [self.count_after(1), self.count_after(1, 0.004), self.count_after(10, 0.04), self.count_after(10, 1)]
        self.assertEqual(counts, [0, 12, 12, 0])

    def test_it_soon_prefetches_again_after_a_very_long_job(self):
        self.assertEqual(self.count_after(1, 0.001, 3600), 3)
        self.assertGreater(self.count_after(1, 0.001, 3600, *[0.001] * 20), 25)


class SourceTest(unittest.TestCase):
    def setUp(self):
        self.now, self.round_trip, self.asked = 100.0, 0.0, []
        self.answer = {'items': [{'receipt': 'a'}, {'receipt': 'b', 'startWithinMs': 1000}], 'mayPrefetch': True}
        self.source = Source(mock.Mock(request=self.request), 'scans', {}, mock.Mock(handlers={None: print}))
        self.source.program.handler_of.return_value = print

    def request(self, _method, _path, body, **options):
        self.options = options
        self.now += self.round_trip
        self.asked.append(json.loads(body))
        return self.answer

    def test_a_closing_worker_still_asks_for_a_lost_answer_unless_no_broker_has_ever_answered(self):
        self.answer, gave_up = {'items': []}, []
        with mock.patch('time.monotonic', lambda: self.now):
            for seconds in (0, 5, 6):
                self.source.take(1, 0, True, lambda: True)
                self.now += seconds
                gave_up.append(self.options['gives_up']())
        self.assertEqual((gave_up, self.options['is_change']), ([True, False, True], True))

    def take(self):
        with mock.patch('time.monotonic', lambda: self.now):
            return self.source.take(1, 5, False, bool)

    def test_a_prefetched_job_may_start_for_100_ms(self):
        self.assertEqual((self.take(), self.source.start_by), ([{'receipt': 'a'}], 100.1))

    def test_after_a_slow_answer_it_may_start_only_while_a_pause_would_wait_for_it(self):
        self.round_trip = 2
        self.take()
        self.assertEqual(self.source.start_by, 101)

    def test_a_child_that_gets_it_after_that_time_returns_it(self):
        self.now = time.monotonic() - 2
        self.take()
        item = {**self.source.prefetched[0], 'id': 'b', 'leaseMs': 30_000}
        child = _Child(pipe := mock.Mock(), Code([], None), 1, mock.Mock(), mock.Mock())
        self.addCleanup(child._loop.close)
        Attempt(item, 'scans', mock.Mock(), mock.Mock(), bool).start(0, mock.Mock(send=child._handle))
        self.assertEqual(pickle.loads(*pipe.send_bytes.call_args.args), End('b', {'outcome': 'returned'}, None, 0))

    def test_the_jobs_go_back_in_one_request(self):
        self.take()
        self.source.return_prefetched(bool)
        self.source.return_prefetched(bool)
        self.assertEqual(self.asked[1:], [{'items': [{'receipt': 'b', 'outcome': 'returned'}]}])
        self.assertEqual(self.source.start_by, math.inf)

    def test_it_asks_to_prefetch_only_while_the_broker_offers_that(self):
        self.take()
        for items in [], [{'receipt': 'c'}], []:
            self.answer = {'items': items}
            self.take()
        self.assertEqual([each.get('prefetch') for each in self.asked], [0, 5, 5, 0])


class UnsentTest(unittest.TestCase):
    def setUp(self):
        self.now, self.unsent = 100.0, Unsent()

        def wait(seconds):
            self.now += seconds

        self.unsent._changed.wait = wait
        clock = mock.patch('gomq._unsent.time', monotonic=lambda: self.now)
        clock.start()
        self.addCleanup(clock.stop)

    def send(self, count, handler_seconds, result=None):
        """Returns the size of the next request, and how many milliseconds it has waited."""
        for _ in range(count):
            self.unsent.add(Settlement(mock.Mock(handler_seconds=handler_seconds), {}, result))
        since = self.now
        return len(self.unsent.take()), round(1000 * (self.now - since))

    def test_outcomes_wait_for_others_only_until_they_are_worth_a_millisecond_of_work(self):
        sent = [self.send(1, 0.0001), self.send(9, 0.0001), self.send(11, 0.0001), self.send(1, 0.0001)]
        self.assertEqual(sent, [(1, 0), (9, 12), (11, 1), (1, 12)])

    def test_the_rest_of_a_full_request_does_not_wait(self):
        self.assertEqual([self.send(150, 0), self.send(0, 0)], [(100, 0), (50, 0)])

    def test_large_results_do_not_share_a_request(self):
        self.assertEqual(self.send(3, 0, bytes(64 * 1024)), (1, 0))
