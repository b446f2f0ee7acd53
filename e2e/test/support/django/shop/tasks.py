import asyncio
import json
import os
import threading
import time

from asgiref.sync import sync_to_async
from django.conf import settings
from django.db import connection

import gomq
from gomq.django.backend import job_options

from .framework import signals, task


class Declined(Exception):
    pass


def query(sql='select 1'):
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchone()[0]


@task
def echo(*args, **kwargs):
    return [args, kwargs]


@task
async def echo_async(*args, **kwargs):
    return [args, kwargs]


@task(takes_context=True, queue_name='retried')
def decline(context, attempts):
    if context.attempt <= attempts:
        raise Declined(f'attempt {context.attempt}')
    return [context.attempt, context.task_result.id, context.task_result.status]


@task(takes_context=True, queue_name='retried')
async def decline_async(context, attempts):
    return decline.func(context, attempts)


@task(queue_name='retried')
def return_a_set():
    return {1}


@task
def version():
    return 'old'


@job_options(max_attempts=3, tenant='ann', retry_for=Declined)
@task
def decide(way):
    job = gomq.current_job()
    if way == 'postpone' and not job.postponements:
        job.postpone(delay_ms=1)
    elif way == 'raise':
        raise KeyError(way)
    elif way == 'fail':
        job.fail('no stock')
    return [job.max_attempts, job.tenant]


@task
def wait():
    time.sleep(60)


@job_options(schedule={'cron': '0 2 29 2 *'})
@task(queue_name='retried', priority=10)
def leap_day():
    pass


def not_a_task():
    raise AssertionError('a job has run a function that is no task')


@task
def use_database():
    return query()


@task
async def use_database_async():
    return await sync_to_async(query)()


@task
async def use_database_in_pool():
    return await asyncio.to_thread(query)


both = threading.Barrier(2)


@task
async def meet():
    """Returns once two jobs are in blocking code together."""
    await sync_to_async(both.wait)()


client = gomq.connect(settings.GOMQ_URL)
own = client.queue('own', max_attempts=1)


@own.task
def own_task():
    return query()


@own.task
async def own_task_async():
    return await sync_to_async(query)()


def handler(job):
    return query()


async def handler_async(job):
    return await sync_to_async(query)()


gomq_handlers = {client.queue('plain', max_attempts=1): {'handler': handler, 'handler_async': handler_async}}


def connect_early():
    print('connected', query())


def note_death(job, error):
    print(job.id, 'is dead', query('select 1 as hook'))


async def note_death_async(job, error):
    await sync_to_async(note_death)(job, error)
    await asyncio.to_thread(note_death, job, error)


def note_signal(signal, task_result, **kwargs):
    if signals_file := os.environ.get('SHOP_SIGNALS'):
        query()
        name = 'started' if signal is signals.task_started else 'finished'
        errors = [error.exception_class_path for error in task_result.errors]
        with open(signals_file, 'a') as file:
            file.write(json.dumps([task_result.id, name, task_result.status, *errors]) + '\n')
        raise RuntimeError('a receiver must not fail a job')


signals.task_started.connect(note_signal)
signals.task_finished.connect(note_signal)
