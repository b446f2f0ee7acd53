import contextlib

from django.conf import settings
from django.db import close_old_connections

import gomq

from .models import Invoice, Order

# A request waits at most five seconds for a broker that is down.
invoices = gomq.connect(settings.GOMQ_URL, timeout=5).queue('invoices')


def bill(job):
    order = Order.objects.get(id=job.value)
    # A job can run twice, and its order must still get one invoice.
    invoice, _ = Invoice.objects.get_or_create(order=order, defaults={'cents': order.cents})
    return {'invoice': invoice.id}


@contextlib.contextmanager
def each_job(job):
    """What Django does around a request. Without it, a restart of the database would fail all later jobs."""
    close_old_connections()
    try:
        yield
    finally:
        close_old_connections()
