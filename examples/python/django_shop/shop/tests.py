from unittest import mock

from django.test import TestCase

import gomq

from .jobs import bill, invoices
from .models import Invoice, Order


class OrderTest(TestCase):
    def test_an_order_gets_its_job_after_the_commit(self):
        with mock.patch.object(invoices, 'add') as add:
            with self.captureOnCommitCallbacks(execute=True):
                order = self.client.post('/orders/1250').json()['order']
                add.assert_not_called()
            add.assert_called_once_with(order)

    def test_a_job_that_runs_twice_makes_one_invoice(self):
        order = Order.objects.create(cents=1250)
        results = [gomq.testing.run(bill, order.id, attempt=attempt).result for attempt in (1, 2)]
        self.assertEqual(results, [{'invoice': Invoice.objects.get(cents=1250).id}] * 2)
