import dataclasses
import enum
import importlib.util
import unittest
from datetime import date, datetime, time, timezone
from decimal import Decimal
from pathlib import PurePosixPath
from uuid import UUID

import gomq
from gomq._values import snapshot


class Size(enum.Enum):
    LARGE = Decimal('1.5')


@dataclasses.dataclass
class Order:
    due: date
    sizes: tuple[Size, ...]


def sent(value):
    return snapshot(value, 'the value')


class ValuesTest(unittest.TestCase):
    def test_everyday_values_become_text_also_as_keys(self):
        for value, text in [
            (datetime(2027, 3, 1, 9, tzinfo=timezone.utc), '2027-03-01T09:00:00+00:00'),
            (date(2027, 3, 1), '2027-03-01'),
            (time(9, 30), '09:30:00'),
            (Decimal('9.90'), '9.90'),
            (UUID(int=1), '00000000-0000-0000-0000-000000000001'),
            (PurePosixPath('/a/b'), '/a/b'),
            (Size.LARGE, '1.5'),
        ]:
            with self.subTest(value):
                self.assertEqual(sent({value: [value], 1: None}), {text: [text], '1': None})

    def test_a_dataclass_becomes_a_dict(self):
        self.assertEqual(sent(Order(date(2027, 3, 1), (Size.LARGE,))), {'due': '2027-03-01', 'sizes': ['1.5']})

    def test_other_values_are_refused(self):
        loop = [date.min]
        loop.append(loop)
        for value in [object(), Order, [b'x'], [memoryview(b'x')], {(1, 2): 3}, [date.min, float('nan')], loop]:
            with (
                self.subTest(type(value)),
                self.assertRaisesRegex(gomq.InvalidValueError, r'the value(\[\d\])? is not JSON'),
            ):
                sent(value)

    @unittest.skipUnless(importlib.util.find_spec('numpy'), 'needs numpy')
    def test_numpy_values_become_numbers_lists_and_text(self):
        import numpy

        value = {numpy.int64(7): [numpy.float32(0.5), numpy.bool_(True), numpy.eye(2), numpy.datetime64(1, 'ns')]}
        self.assertEqual(sent(value), {'7': [0.5, True, [[1, 0], [0, 1]], '1970-01-01T00:00:00.000000001']})

    @unittest.skipUnless(importlib.util.find_spec('pydantic'), 'needs pydantic')
    def test_a_pydantic_model_becomes_a_dict(self):
        import pydantic.v1

        for base in (pydantic.BaseModel, pydantic.v1.BaseModel):

            class Bill(base):
                due: date

            self.assertEqual(sent([Bill(due=date(2027, 3, 1))]), [{'due': '2027-03-01'}])
