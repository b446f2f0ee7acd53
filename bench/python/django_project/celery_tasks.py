"""Celery's task. As a program, it adds a number of jobs."""

import os
import sys

from celery import Celery

url = f'redis://{os.environ["SERVER"]}'
app = Celery(broker=url, backend=url)
# Like GoMQ, it stores results, and acknowledges after the task.
app.conf.update(task_acks_late=True, worker_redirect_stdouts=False)


@app.task(name='report')
def report() -> int:
    return os.write(1, b'child %d\n' % os.getpid())


if __name__ == '__main__':
    for _ in range(int(sys.argv[1])):
        report.delay()
