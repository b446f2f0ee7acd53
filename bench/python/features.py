"""The Python rows of the workload `features`. The first argument names the function to run."""

import asyncio
import json
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from urllib.request import urlopen

import gomq

row, address, name, size = *sys.argv[1:4], int(sys.argv[4])
queue = gomq.connect(address).queue(name)


@dataclass
class Order:
    id: int
    note: str


@queue.task
def ship(order: Order) -> int:
    return order.id


def handle(job):
    return job.value['id']


def add_all():
    for start in range(0, size, 1000):
        queue.add_all([Order(i, 'x' * 200) for i in range(start, min(size, start + 1000))])


def enqueue():
    with ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda i: ship.enqueue(Order(i, 'x' * 200)), range(size)))


def enqueue_async():
    async def enqueue_all():
        await asyncio.gather(*(ship.enqueue_async(Order(i, 'x' * 200)) for i in range(size)))

    asyncio.run(enqueue_all())


def work():
    queue.work(handle, concurrency=8, until=when_done())


def work_tasks():
    queue.work(concurrency=8, until=when_done())


def when_done():
    """Returns an event that is set when all jobs are done."""
    done = threading.Event()

    def watch():
        while json.load(urlopen(f'http://{address}/v1/jobs/counts?queue={name}&waitMs=10000'))['done'] < size:
            pass
        done.set()

    threading.Thread(target=watch, daemon=True).start()
    return done


if __name__ == '__main__':
    globals()[row]()
