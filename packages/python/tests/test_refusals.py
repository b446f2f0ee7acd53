import json
import unittest
from urllib.parse import urlsplit

import gomq
from gomq._transport import _answer_in, is_busy


class RefusalsTest(unittest.TestCase):
    def refusal(self, **fields):
        problem = json.dumps({'code': 'LIMIT_EXCEEDED', 'detail': 'no', **fields}).encode()
        with self.assertRaises(gomq.GomqError) as caught:
            _answer_in(429, problem, urlsplit('http://broker'))
        return caught.exception

    def test_a_web_server_on_the_default_port_is_named(self):
        with self.assertRaisesRegex(gomq.GomqError, 'runserver and uvicorn'):
            _answer_in(404, b'<html>', urlsplit('http://127.0.0.1:8000'))

    def test_the_subcode_tells_that_the_broker_is_full(self):
        self.assertIsInstance(self.refusal(subcode='JOBS_FULL'), gomq.NoRoomError)
        self.assertNotIsInstance(self.refusal(detail='there is no room for more jobs now'), gomq.NoRoomError)

    def test_the_subcode_tells_that_the_broker_is_busy(self):
        self.assertTrue(is_busy(self.refusal(subcode='BUSY')))
        self.assertFalse(is_busy(self.refusal(detail='try again later')))
