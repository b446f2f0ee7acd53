"""The Celery side of the workload `python-workers`. Like GoMQ, it stores results, and acknowledges after the task."""

import os
import sys

from celery import Celery

address, first, last, processes, prefetch = sys.argv[1], *map(int, sys.argv[2:])
app = Celery(broker=f'redis://{address}', backend=f'redis://{address}')
app.conf.update(task_acks_late=True, worker_prefetch_multiplier=prefetch, worker_redirect_stdouts=False)


@app.task(name='handle')
def handle(value):
    if value['number'] in (first, last):
        os.write(1, b'mark\n')
    return {'length': len(value['text'])}


if __name__ == '__main__':
    with app.producer_or_acquire() as producer:
        for number in range(last + 1):
            handle.apply_async([{'number': number, 'text': 'x' * 500}], producer=producer)
    quiet = ['--loglevel=ERROR', '--without-gossip', '--without-mingle', '--without-heartbeat']
    app.worker_main(['--quiet', 'worker', f'--concurrency={processes}', *quiet])
