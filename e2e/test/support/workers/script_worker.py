"""A Python worker of the worker contract; see `script-handler.mjs`. With the argument `async`, its handler is async."""

import asyncio
import json
import os
import signal
import sys
import time

import gomq

OPTIONS = json.loads(os.environ['WORKER'])
queue = gomq.connect(OPTIONS['httpUrls']).queue(OPTIONS['queue'])


class NotYet(Exception):
    code = 'NOT_YET'


def say(text):
    os.write(1, f'{text}\n'.encode())


def steps_of(job):
    return list(enumerate(job.value))[job.checkpoint or 0 :]


def end_stopped(job):
    for does, *rest in job.value:
        if does == 'chargeAtStop':
            job.charge(rest[0])
    say('stopped')


def take_step(job, at, does, argument=None):
    """Returns the job's answer, and whether the handler must return."""
    if does == 'say':
        say(argument)
    elif does in ('write', 'log', 'progress', 'charge'):
        return getattr(job, does)(argument), False
    elif does == 'save':
        return job.save_checkpoint(at + 1), False
    elif does == 'saveLong':
        try:
            return job.save_checkpoint('x' * 100_000 if argument == 'throw' else {1}), False
        except gomq.InvalidValueError as error:
            if argument == 'throw':
                raise
            return job.fail(error), True
    elif does == 'failBefore' and job.attempt < argument:
        raise NotYet(f'attempt {job.attempt} of {job.max_attempts}')
    elif does == 'postponeOnce' and job.postponements == 0:
        return job.postpone(delay_ms=1), True
    elif does == 'pauseTwice' and job.postponements < 2:
        return job.postpone(delay_ms=10, **{f'whole_{argument}': True}), True
    elif does == 'decide' and argument in ('postpone', 'release'):
        return job.postpone(delay_ms=int(argument == 'postpone')), False
    elif does == 'decide':
        return job.nack() if argument == 'nack' else job.fail('decided'), False
    elif does == 'deadLetter':
        return job.fail(argument), True
    elif does == 'split':
        return job.suspend(children=map(queue.prepare, argument), checkpoint=at + 1), True
    elif does == 'poll':
        return job.suspend(children=[queue.prepare([], delay_ms=3_600_000)], checkpoint=at + 1), True
    elif does == 'transfer':
        return job.suspend(children=[queue.prepare([], key=argument)], checkpoint=at + 1, exclusive=True), True
    elif does == 'crash':
        os.kill(os.getpid(), signal.SIGKILL)
    elif does == 'sleep':
        say(f'process {os.getpid()}')
        time.sleep(argument / 1000)
    return None, False


def run_script(job):
    for at, (does, *rest) in steps_of(job):
        if does == 'wait':
            say('waiting')
            while not os.path.exists(rest[0]):
                if job.stop.wait(0.01):
                    time.sleep(0.2)
                    return end_stopped(job)
        elif does == 'collect':
            return [child.result for child in job.results()]
        elif does in ('return', 'returnLong'):
            return rest[0] if does == 'return' else 'x' * rest[0]
        elif take_step(job, at, does, *rest)[1]:
            return None


async def run_script_async(job):
    for at, (does, *rest) in steps_of(job):
        if does == 'wait':
            say('waiting')
            try:
                while not os.path.exists(rest[0]):
                    await asyncio.sleep(0.01)
            except asyncio.CancelledError:
                await asyncio.sleep(0.2)
                return end_stopped(job)
        elif does == 'collect':
            return [child.result async for child in job.results()]
        elif does in ('return', 'returnLong'):
            return rest[0] if does == 'return' else 'x' * rest[0]
        else:
            answer, has_ended = take_step(job, at, does, *rest)
            if answer is not None:
                await answer
            if has_ended:
                return None


if __name__ == '__main__':
    signal.signal(signal.SIGTERM, lambda *_: say('closing'))
    queue.work(
        run_script_async if 'async' in sys.argv else run_script,
        processes=OPTIONS.get('processes', 1),
        concurrency=OPTIONS['concurrency'],
        timeout=OPTIONS['timeoutMs'] / 1000 if 'timeoutMs' in OPTIONS else None,
        close_timeout=OPTIONS['closeTimeoutMs'] / 1000,
    )
