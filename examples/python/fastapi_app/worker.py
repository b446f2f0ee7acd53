"""Answers the questions of `server.py`. Start it with `python worker.py`."""

import asyncio
import os

import gomq

answers = gomq.connect(os.environ.get('GOMQ_URLS', 'http://127.0.0.1:8000')).queue('answers', max_attempts=3)


async def answer(job: gomq.AsyncJob) -> None:
    # Replace this loop with the stream of your model.
    for word in f'You asked: {job.value["text"]}'.split():
        await job.write(f'{word} ')
        await asyncio.sleep(0.1)


if __name__ == '__main__':
    answers.work(answer, concurrency=100)
