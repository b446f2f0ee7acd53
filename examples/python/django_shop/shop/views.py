from django.db import transaction
from django.http import JsonResponse
from django.urls import path
from django.views.decorators.http import require_POST

from .jobs import invoices
from .models import Order


@require_POST
@transaction.atomic
def place_order(request, cents):
    order = Order.objects.create(cents=cents)
    # Before the commit, a worker would not find the order. After a rollback, there must be no job.
    transaction.on_commit(lambda: invoices.add(order.id))
    return JsonResponse({'order': order.id}, status=201)


urlpatterns = [path('orders/<int:cents>', place_order)]
