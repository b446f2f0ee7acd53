import unittest

import gomq


class OptionsTest(unittest.TestCase):
    def test_an_unknown_option_is_refused_with_the_nearest_name(self):
        with self.assertRaisesRegex(TypeError, 'did you mean max_attempts'):
            gomq.connect().queue('scans').prepare(1, maxAttempts=3)
