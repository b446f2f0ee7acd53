"""A value is refused when it is sent, or arrives equal."""

from __future__ import annotations

import collections
import enum
import importlib.util
import random
import threading
import unittest
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from typing import Any, NamedTuple
from uuid import UUID
from zoneinfo import ZoneInfo

from offline import client

import gomq
from gomq._annotations import restored
from gomq._arrival import checked_snapshot
from gomq.testing import capture

shop = client.queue('arrivals')


class Size(enum.Enum):
    SMALL = 1
    LARGE = 'large'


class Point(NamedTuple):
    x: int


@dataclass(frozen=True)
class Box:
    content: Any


@dataclass
class Payment:
    cents: int

    def __post_init__(self):
        self.cents *= 100


@dataclass
class Toggle:
    size: Size = field(compare=False)

    def __post_init__(self):
        self.size = Size.LARGE if self.size is Size.SMALL else Size.SMALL


SCALARS = [
    *[None, True, 0, -7, 2**63, 10**20, 1.0, 0.1, float('nan'), '', '7', 'AA==', '2027-03-01', b'', b'\xff\0'],
    *[Decimal('25'), Decimal('9.90'), date(2027, 3, 1), datetime(2027, 3, 1, tzinfo=timezone.utc), UUID(int=1)],
    *[timedelta(hours=1), timedelta(10**6, 0, 1), *Size, Point(1), Box(1), Box(Decimal(1)), object()],
]


def any_value(chance, depth):
    """A value with its annotation. Any part of the annotation may be missing, wider or wrong."""
    kind = chance.choice([None, None, None, list, tuple, set, dict, collections.deque, Payment]) if depth else None
    if kind is None or kind is Payment:
        value = Payment(chance.randrange(2)) if kind else chance.choice(SCALARS)
        hint = type(value)
    else:
        (key, keys), (item, items) = any_value(chance, 0), any_value(chance, 0 if kind is set else depth - 1)
        value = {key: item} if kind is dict else kind([item] * chance.randrange(3))
        hint = dict[keys, items] if kind is dict else tuple[items, ...] if kind is tuple else kind[items]
    other = type(chance.choice(SCALARS[1:-1]))
    return value, chance.choice([hint, hint, hint, hint, Any, other | hint, other])


def loosened(value):
    """A tuple may arrive as a list."""
    if type(value) in (list, tuple):
        return [loosened(each) for each in value]
    if type(value) is collections.deque:
        return collections.deque(map(loosened, value))
    return {key: loosened(each) for key, each in value.items()} if type(value) is dict else value


def echo_of(hint):
    def echo(value):
        echo.got = value
        return value

    echo.__annotations__ = {'value': hint, 'return': hint}
    return shop.task(echo), echo


def arriving(value, hint):
    return restored(checked_snapshot(value, hint, 'x', 'annotate it'), hint, 'x')


class PropertyTest(unittest.TestCase):
    def check(self, send):
        """`send` returns all copies of the value that have arrived."""
        arrived = 0
        for seed in range(1500):
            value, hint = any_value(random.Random(seed), 3)
            try:
                copies = send(value, hint)
            except gomq.InvalidValueError:
                continue
            arrived += 1
            for copy in copies:
                self.assertEqual(loosened(copy), loosened(value), f'seed {seed}: {hint}')
        self.assertTrue(300 < arrived < 1200, arrived)

    def test_an_argument(self):
        def send(value, hint):
            task, function = echo_of(hint)
            with capture():
                job = task.enqueue(value)
                try:
                    return [job.result(), function.got]
                except gomq.InvalidValueError as error:
                    self.fail(f'{value!r} was accepted as {hint}: {error}')

        self.check(send)

    def test_the_result_of_a_child(self):
        def send(value, hint):
            def part():
                return value

            part.__annotations__ = {'return': hint}
            results = []
            with capture({'arrivals': {'sum': lambda job: results.extend(each.result for each in job.results())}}):
                shop.add(None, kind='sum', after=[shop.task(part).enqueue()]).result()
            return results

        self.check(send)

    def test_a_checkpoint(self):
        self.check(lambda value, _: [gomq.testing.run(lambda job: job.save_checkpoint(value)).checkpoint])


class RefusalTest(unittest.TestCase):
    def test_the_error_has_the_path_and_the_cure(self):
        for value, hint, message in [
            ({'a': [Decimal(25)]}, Any, "x['a'][0] has the type Decimal, and would arrive as str; annotate it"),
            ([{7: 'a'}], list[dict], 'x[0] has the key 7, which would arrive as text; annotate it'),
            (Box(b'a'), Box, 'x.content has the type bytes, and would arrive as dict'),
            ({1}, list[int], 'x has the type set, and would arrive as list'),
            ({Decimal(1)}, Iterable, 'x[0] has the type Decimal, and would arrive as str'),
            (Point(1), Any, 'x has the type Point, and would arrive as list'),
            ([Payment(15)], list[Payment], 'x[0].cents would arrive with another value; its class builds it again'),
            ([Toggle(Size.SMALL)], list[Toggle], 'x[0].size would arrive with another value'),
            ([1, float('inf')], Any, 'x[1] is not JSON: it is inf; use None or text'),
            ({'wei': 10**20}, Any, "x['wei'] is an integer of more than 64 bits; send it as text"),
            (10**20, int, 'x is an integer of more than 64 bits'),
        ]:
            with self.subTest(message), self.assertRaises(gomq.InvalidValueError) as raised:
                arriving(value, hint)
            self.assertIn(message, str(raised.exception))

    def test_ordinary_values_are_not_refused(self):
        repeated_hour = datetime(2027, 10, 31, 2, 30, tzinfo=ZoneInfo('Europe/Berlin'))
        self.assertEqual(arriving(repeated_hour, datetime).timestamp(), repeated_hour.timestamp())
        for value, hint, copy in [
            ((1, (2,)), Any, [1, [2]]),
            (collections.Counter('aa'), Any, {'a': 2}),
            (enum.IntEnum('Level', 'LOW').LOW, Any, 1),
            ([2, 2.0], list[int], [2, 2]),
            (b'\xff', bytes | None, b'\xff'),
            ([b'test', 'test'], list[str | bytes], [b'test', 'test']),
            ({Decimal(1)}, Collection[Decimal], [Decimal(1)]),
            ({'ids': {'a': 1}.keys()}, dict[str, Iterable[str]], {'ids': ['a']}),
            (collections.deque([1]), Sequence[int], [1]),
        ]:
            self.assertEqual(repr(arriving(value, hint)), repr(copy))

    def test_the_cure_for_a_union_with_text_names_it(self):
        with capture(), self.assertRaisesRegex(gomq.InvalidValueError, 'as str; .*not in a union with str'):
            echo_of(UUID | str)[0].enqueue(UUID(int=1))

    def test_a_run_in_a_test_refuses_what_enqueue_does_and_takes_the_json_of_other_producers(self):
        for value, hint, message in [(Payment(15), Payment, r'\.cents would'), (Decimal(1), Any, ' has the type')]:
            with self.assertRaisesRegex(gomq.InvalidValueError, f'the argument value{message}'):
                gomq.testing.run(echo_of(hint)[0], {'value': value})
        for value in (Decimal('9.90'), '9.90'):
            self.assertEqual(gomq.testing.run(echo_of(Decimal)[0], {'value': value}).result, Decimal('9.90'))

    def test_add_refuses_an_object_that_its_class_would_convert_again(self):
        self.assertRaisesRegex(gomq.InvalidValueError, 'the value.cents would arrive', shop.prepare, Payment(15))
        self.assertEqual(shop.prepare(Box(Decimal(1)))._value, {'content': '1'})

    def test_the_checkpoint_of_a_suspension_is_checked_too(self):
        with self.assertRaisesRegex(
            gomq.InvalidValueError, 'the checkpoint has the type set, and would arrive as list'
        ):
            gomq.testing.run(lambda job: job.suspend(checkpoint={1}))

    def test_the_first_attempt_reads_the_checkpoint_as_later_ones_do(self):
        self.assertEqual(gomq.testing.run(lambda job: job.save_checkpoint((1,)) or repr(job.checkpoint)).result, '[1]')

    @unittest.skipUnless(importlib.util.find_spec('pydantic'), 'needs pydantic')
    def test_a_model_is_refused_if_a_field_would_change(self):
        import pydantic

        class Card(pydantic.BaseModel, extra='allow'):
            cents: int = 0
            note: str = pydantic.Field('', exclude=True)
            number: str = '***'
            _owner: str = ''
            _lock: object = pydantic.PrivateAttr(default_factory=threading.Lock)

            convert = pydantic.field_validator('cents')(lambda euros: euros * 100)
            mask = pydantic.field_serializer('number')(lambda _: '***')

        cards = {'cents': Card(cents=15), 'note': Card(note='a'), 'number': Card(number='1')}
        for name, card in cards.items():
            self.assertRaisesRegex(gomq.InvalidValueError, f'x.{name} would arrive with another', arriving, card, Card)
        self.assertRaisesRegex(gomq.InvalidValueError, 'x.fee has the type', arriving, Card(fee=Decimal(1)), Card)
        owned = Card()
        owned._owner = 'ann'
        self.assertEqual(arriving(owned, Card).cents, 0)

    @unittest.skipUnless(importlib.util.find_spec('pydantic'), 'needs pydantic')
    def test_the_types_of_pydantic_arrive_as_arguments_and_results(self):
        import pydantic

        def echoed(value, hint):
            with capture():
                return echo_of(hint)[0].enqueue(value).result()

        urls = [(pydantic.HttpUrl, 'https://a.example/b'), (pydantic.PostgresDsn, 'postgres://a.example/b')]
        for hint, text in urls:
            self.assertEqual(echoed(hint(text), hint), hint(text))
        for hint, given in [
            *urls,
            (list[pydantic.AnyUrl], ['s3://a/b']),
            (pydantic.IPvAnyAddress, '::1'),
            (pydantic.IPvAnyNetwork, '10.0.0.0/8'),
            (pydantic.constr(to_lower=True), 'A'),
            (pydantic.condecimal(gt=0), '9.90'),
            (pydantic.ByteSize, '1KiB'),
            (pydantic.Json[list[int]], '[1]'),
            (pydantic.Base64Bytes, '/wA='),
            (bytes, b'text'),
        ]:
            row = pydantic.dataclasses.dataclass(type('Row', (), {'__annotations__': {'part': hint}}))
            for kind in (pydantic.create_model('Model', part=(hint, ...)), row):
                with self.subTest(hint=hint, kind=kind):
                    self.assertEqual(echoed(kind(part=given), kind), kind(part=given))
        for hint, given, message in [(pydantic.SecretStr, 'a', 'as stars'), (bytes, b'\xff', 'val_json_bytes')]:
            kind = pydantic.create_model('Model', part=(hint, ...))
            self.assertRaisesRegex(gomq.InvalidValueError, message, echoed, kind(part=given), kind)

        class File(pydantic.BaseModel, ser_json_bytes='base64', val_json_bytes='base64'):
            data: bytes

        self.assertEqual(echoed(File(data=b'\xff'), File).data, b'\xff')
        self.assertEqual(restored({'data': '/w=='}, File, 'x', has_bytes=True).data, b'\xff')

    @unittest.skipUnless(importlib.util.find_spec('pydantic'), 'needs pydantic')
    def test_a_model_never_takes_the_base64_of_a_buffer_for_its_bytes(self):
        import pydantic

        class Mail(pydantic.BaseModel):
            files: dict[str, list[bytes]] = {}
            logo: pydantic.Base64Bytes = b''
            text: str = ''
            secret: pydantic.SecretBytes | None = None

        self.assertRaises(gomq.InvalidValueError, restored, {'secret': 'JVBERg=='}, Mail, 'x', True)
        plain = {'files': {'a': ['JVBERg==']}}
        self.assertRaisesRegex(gomq.InvalidValueError, 'base64 of a Buffer', restored, plain, Mail, 'x', True)
        self.assertEqual(restored(plain, Mail, 'x').files, {'a': [b'JVBERg==']})
        mail = restored({'files': {'a': ['no base64']}, 'logo': 'JVBERg==', 'text': 'JVBERg=='}, Mail, 'x', True)
        self.assertEqual((mail.files, mail.logo, mail.text), ({'a': [b'no base64']}, b'%PDF', 'JVBERg=='))

    @unittest.skipUnless(importlib.util.find_spec('pydantic'), 'needs pydantic')
    def test_a_result_keeps_the_defaults_that_pydantic_has_not_validated(self):
        import pydantic

        class Order(pydantic.BaseModel, use_enum_values=True):
            size: Size = Size.LARGE

        class Fee(pydantic.BaseModel):
            cents: int = 15

            convert = pydantic.field_validator('cents')(lambda euros: euros * 100)

        with capture():
            order = echo_of(Order)[0].enqueue(Order())
            self.assertEqual((order.result().size, order.status().result), ('large', {'size': 'large'}))
        with capture():
            self.assertEqual(echo_of(Fee)[0].enqueue(Fee()).result(), Fee())

    @unittest.skipUnless(importlib.util.find_spec('numpy'), 'needs numpy')
    def test_a_number_of_numpy_arrives_and_an_array_is_refused(self):
        import numpy

        self.assertEqual(arriving([numpy.int64(7), numpy.float32(0.5)], Any), [7, 0.5])
        self.assertRaisesRegex(gomq.InvalidValueError, 'x has the type ndarray', arriving, numpy.ones(1), list[float])
