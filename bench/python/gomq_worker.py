"""The GoMQ side of the workload `python-workers`: adds a backlog, and works it off."""

import os
import sys

import gomq

address, first, last, processes, concurrency = sys.argv[1], *map(int, sys.argv[2:])


def handle(job):
    if job.value['number'] in (first, last):
        os.write(1, b'mark\n')
    return {'length': len(job.value['text'])}


if __name__ == '__main__':
    queue = gomq.connect(address).queue('bench')
    values = [{'number': number, 'text': 'x' * 500} for number in range(last + 1)]
    for start in range(0, len(values), 1000):
        queue.add_all(values[start : start + 1000])
    queue.work(handle, processes=processes, concurrency=concurrency)
