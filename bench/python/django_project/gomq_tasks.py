"""GoMQ's task. As a program, it adds a number of jobs."""

import os
import sys

import gomq

queue = gomq.connect(os.environ['SERVER']).queue('bench')


@queue.task(kind='report')
def report() -> int:
    return os.write(1, b'child %d\n' % os.getpid())


if __name__ == '__main__':
    for _ in range(int(sys.argv[1])):
        report.enqueue()
