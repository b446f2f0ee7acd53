from django.db import transaction
from django.http import Http404, JsonResponse
from django.tasks.exceptions import TaskResultDoesNotExist
from django.urls import path
from django.views.decorators.http import require_POST

from .models import Order
from .tasks import bill


@require_POST
@transaction.atomic
def place_order(request, cents):
    order = Order.objects.create(cents=cents)
    # The job commits with the order, even while the broker is down.
    billing = bill.enqueue(order.id)
    return JsonResponse({'order': order.id, 'billing': billing.id}, status=201)


def show_billing(request, id):
    try:
        return JsonResponse({'status': bill.get_result(id).status})
    except TaskResultDoesNotExist:
        raise Http404 from None


urlpatterns = [path('orders/<int:cents>', place_order), path('billings/<id>', show_billing)]
