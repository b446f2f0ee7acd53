import django
from django.core.management.base import BaseCommand

from shop.jobs import bill, each_job, invoices


class Command(BaseCommand):
    help = 'Runs the jobs of the queue invoices, until SIGTERM or Ctrl-C.'

    def add_arguments(self, parser):
        parser.add_argument('--processes', type=int, default=1)

    def handle(self, processes, **options):
        # Each child needs django.setup before it can import the models.
        invoices.work(bill, setup=django.setup, around=each_job, processes=processes, timeout=600, max_jobs=1000)
