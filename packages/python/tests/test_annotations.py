from __future__ import annotations

import collections
import enum
import importlib.util
import typing
import unittest
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from pathlib import PurePosixPath
from typing import Annotated, Any, Generic, Literal, NamedTuple, NewType, TypedDict, TypeVar
from uuid import UUID, uuid4

import gomq
from gomq._annotations import restored
from gomq._arrival import checked_snapshot
from gomq._hints import hint_of

if typing.TYPE_CHECKING:
    from elsewhere import Unknown

T = TypeVar('T')
DAY = date(2027, 3, 1)
NOON = datetime(2027, 3, 1, 12, tzinfo=timezone.utc)


class Size(enum.Enum):
    SMALL = 1
    LARGE = Decimal('1.5')


@dataclass(frozen=True)
class Order:
    due: date
    sizes: tuple[Size, ...] = ()
    parent: Order | None = None
    paid: Decimal = field(default=Decimal(0), init=False)


@dataclass(frozen=True)
class RushOrder(Order):
    pass


@dataclass
class Page(Generic[T]):
    items: list[T]


@dataclass
class Days(Page[date]):
    pass


class Point(NamedTuple):
    at: date
    height: float = 0


class Row(TypedDict):
    due: date


@dataclass
class Sum:
    left: Sum | Product | int
    sign: Literal['+']


@dataclass
class Product:
    left: Sum | Product | int
    sign: Literal['*']


@dataclass
class Node:
    children: list['Node']  # noqa: UP037


Tree = date | list['Tree']


class Span(Row):
    end: date


def arriving(value, hint):
    return restored(checked_snapshot(value, hint, 'x', ''), hint, 'x')


class AnnotationsTest(unittest.TestCase):
    def test_values_come_back_as_their_annotations_say(self):
        paid = Order(DAY, (Size.LARGE,), Order(DAY))
        object.__setattr__(paid, 'paid', Decimal('9.90'))
        plain = [DAY, NOON, time(9), timedelta(1, 2, 3), Decimal('9.90'), UUID(int=1), PurePosixPath('/a'), *Size]
        for value, hint in [
            *[(each, type(each)) for each in [*plain, paid, Point(DAY, 1.5), Days([DAY]), 2**63, True, None, (1,)]],
            *[({each: [each]}, dict[type(each), list[type(each)]]) for each in [*plain, 7, 1.5, False, '7']],
            ([DAY, NOON, None, 7], list[datetime | date | int | None]),
            (['007', 7], list[Decimal | str | int]),
            ((DAY, 'a'), tuple[date, str]),
            ({DAY}, set[date]),
            (frozenset([Size.SMALL]), frozenset[Size]),
            (collections.deque([DAY]), collections.deque[date]),
            ({'a': [DAY]}, Mapping[str, Sequence[date]]),
            ({'due': DAY, 'more': 1}, Row),
            (Page([paid]), Page[Order]),
            (Size.LARGE, Literal[Size.LARGE, 'other']),
            (DAY, Annotated[NewType('Due', date), 'a note']),
            ({'a': [1]}, Any),
            (Node([Node([])]), Node),
            ([DAY, [[DAY]]], hint_of(arriving, 'x', 'Tree')),
            ({'due': DAY, 'end': DAY, 'more': 1}, Row | Span),
        ]:
            with self.subTest(hint):
                self.assertEqual(repr(arriving(value, hint)), repr(value))

    def test_it_takes_what_javascript_writes(self):
        hint = tuple[datetime, float, Decimal, Decimal | float, bytes, int, int]
        values = restored(['2027-03-01T12:00:00.000Z', 1, 9.9, 2, {'$bytes': '/wA='}, 2.0, 1.234e20], hint, 'x')
        self.assertEqual(repr(values), repr((NOON, 1.0, Decimal('9.9'), 2.0, b'\xff\0', 2, 1234 * 10**17)))

    def test_the_error_names_the_part_that_does_not_fit(self):
        for value, hint, message in [
            ('7', int, "x is '7'; expected int"),
            (1.5, int, 'x is 1.5; expected int'),
            ('test', bytes, 'x is text; expected bytes, which JSON carries as {"$bytes": "<base64>"}'),
            ({'$bytes': 'a b!'}, bytes, 'x is a dict; expected bytes'),
            ({'$bytes': '', 'name': 'a'}, bytes, 'x is a dict; expected bytes'),
            (True, int, 'x is True; expected int'),
            (1, bool, 'x is 1; expected bool'),
            (True, Literal[1], 'x is True; expected Literal[1]'),
            (None, str, 'x is None; expected str'),
            ('ab', list[str], "x is 'ab'; expected list[str]"),
            ([1], tuple[int, int], 'x is a list; expected tuple[int, int]'),
            (['2027-03-01', 1, 2], Point, 'x is a list; expected Point'),
            ('much', Decimal, "x is 'much'; expected Decimal"),
            ([], date | int | None, 'x is a list; expected date | int | None'),
            ({'a': 1}, dict[int, int], "x has the key 'a'; expected int"),
            ({}, Row, "x lacks the key 'due' of Row"),
            ({}, Order, "argument: 'due'"),
            ({'due': '2027-03-01', 'dryRun': True}, Order, "x has the field 'dryRun', which Order lacks"),
            ([{'parent': {'sizes': [1, 3]}}], list[Order], 'x[0].parent.sizes[1] is 3; expected Size'),
        ]:
            with self.subTest(message), self.assertRaises(gomq.InvalidValueError) as raised:
                restored(value, hint, 'x')
            self.assertIn(message, str(raised.exception))

    def test_a_value_that_would_arrive_as_another_class_is_refused(self):
        with self.assertRaisesRegex(
            gomq.InvalidValueError, r"x\['a'\]\[0\].parent has the type RushOrder, and would arrive as Order"
        ):
            arriving({'a': [Order(DAY, parent=RushOrder(DAY))]}, dict[str, list[Order]])

    def test_a_recursive_union_takes_no_exponential_time(self):
        term = 1
        for _ in range(60):
            term = Product(term, '*')
        self.assertEqual(arriving(term, Sum | Product), term)

    def test_a_plain_handler_gets_the_value_that_its_annotation_says(self):
        def bill(job: gomq.Job[Order]):
            return job.value.due.year

        async def bill_async(job: gomq.AsyncJob[Order]):
            return job.value.due.year

        def unknown(job: gomq.Job[Unknown]):
            return job.value['due']

        results = [gomq.testing.run(each, Order(DAY)).result for each in (bill, bill_async, unknown)]
        self.assertEqual(results, [2027, 2027, '2027-03-01'])
        self.assertRaisesRegex(gomq.InvalidValueError, 'job.value.due is 1', gomq.testing.run, bill, {'due': 1})

    def test_a_payload_of_text_is_not_taken_for_bytes(self):
        def scan(job: gomq.Job[bytes]):
            return len(job.value)

        self.assertEqual(gomq.testing.run(scan, b'abcd').result, 4)
        self.assertRaisesRegex(gomq.InvalidValueError, 'expected bytes', gomq.testing.run, scan, 'abcd')

    @unittest.skipUnless(hasattr(typing, 'TypeAliasType'), 'needs Python 3.12')
    def test_the_syntax_of_newer_pythons(self):
        names = {'date': date, 'typing': typing}
        exec('type Tree[T] = T | list[Tree[T]]', names)
        self.assertEqual(arriving([DAY, [DAY]], names['Tree'][date]), [DAY, [DAY]])
        self.assertEqual(arriving({}, TypedDict('Loose', {'due': 'typing.NotRequired[date]'})), {})


@unittest.skipUnless(importlib.util.find_spec('pydantic'), 'needs pydantic')
class PydanticTest(unittest.TestCase):
    def test_a_model_keeps_its_fields_whatever_their_aliases(self):
        from pydantic import AliasChoices, AliasPath, Field, RootModel, create_model

        for options, given in [
            ({'alias': 'dueOn'}, {'dueOn': DAY}),
            ({'serialization_alias': 'dueOn'}, {'due': DAY}),
            ({'validation_alias': 'in', 'serialization_alias': 'out'}, {'in': DAY}),
            ({'validation_alias': AliasChoices(AliasPath('days', 1), 'day')}, {'day': DAY}),
        ]:
            line = create_model('Line', __config__={'strict': True}, due=(date, Field(date.min, **options)))
            lines = RootModel[dict[int, list[line]]]
            bill = create_model('Bill', lines=(lines, Field(alias='Lines')))
            sent = bill(Lines=lines({1: [line(**given)]}))
            with self.subTest(options):
                self.assertEqual(arriving([sent], list[bill | None]), [sent])

    def test_the_unset_fields_of_a_model_stay_unset(self):
        from pydantic import Field, create_model

        fields = {'nick': (str | None, None), 'tax': (float, 10.5), 'names': (list[str], [])}
        place = create_model('Place', city=(str, ''))
        fields['place'] = (place, place())
        change = create_model('Change', tags=(list[str], Field(default_factory=list, alias='Tags')), **fields)
        batch = create_model('Batch', changes=(dict[str, list[change]], ...), last=(change | None, None))
        for given in ({}, {'nick': None}, {'tax': 10.5, 'names': []}):
            [arrived] = arriving((batch(changes={'a': [change(**given)]}),), Sequence[batch])
            self.assertEqual(arrived.model_dump(exclude_unset=True), {'changes': {'a': [given]}})

    def test_an_unset_field_is_sent_if_the_value_needs_it(self):
        from pydantic import Field, create_model

        fields = {'id': (UUID, Field(default_factory=uuid4)), 'tags': (list[str], []), 'note': (str, '')}
        card = create_model('Card', type=(Literal['card'], 'card'), **fields)
        cash = create_model('Cash', cents=(int, 0))
        sent = card()
        sent.tags.append('a')
        self.assertEqual(checked_snapshot(sent, card, 'x', ''), {'type': 'card', 'id': str(sent.id), 'tags': ['a']})
        self.assertEqual(checked_snapshot(cash(), card | cash, 'x', ''), {'cents': 0})

    def test_dataclasses_of_pydantic_and_models_of_its_first_version(self):
        import pydantic.v1

        @pydantic.dataclasses.dataclass
        class Line:
            due: date = pydantic.Field(date.min, alias='dueOn')

        class Old(pydantic.v1.BaseModel):
            due: date = pydantic.v1.Field(date.min, alias='dueOn')

        for kind in (Line, Old):
            self.assertEqual(arriving(kind(dueOn=DAY), kind).due, DAY)
            self.assertRaisesRegex(gomq.InvalidValueError, '(?s)^x is.*dueOn', restored, {'dueOn': 'soon'}, kind, 'x')

    def test_a_union_takes_the_model_that_knows_the_fields(self):
        from pydantic import create_model

        paid, declined = create_model('Paid', cents=(int, 0)), create_model('Declined', why=(str, ''))
        for value in (paid(cents=1), declined(why='no')):
            self.assertEqual(arriving(value, paid | declined), value)

    def test_a_computed_field_is_left_out_since_the_model_may_forbid_it(self):
        import pydantic

        class Bill(pydantic.BaseModel, extra='forbid'):
            @pydantic.computed_field
            def total(self) -> int:
                return 1

        self.assertEqual(arriving(Bill(), Bill), Bill())

    def test_a_secret_is_refused_since_it_would_arrive_as_stars(self):
        import pydantic

        login = pydantic.create_model('Login', password=(pydantic.SecretStr, ...))
        self.assertRaisesRegex(gomq.InvalidValueError, 'SecretStr', arriving, login(password='a'), login)
