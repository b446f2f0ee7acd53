"""A web server's user leaves a chord in the outbox, and a worker's user sends it. Prints what the first can read."""

import json
import sys

import sqlalchemy as sa
from outages import outage, until, without_catching_up
from sqlalchemy.orm import Session

import gomq
from gomq._relay import sweeping
from gomq.sqlalchemy import Outbox

path, web, worker = sys.argv[1], *(gomq.connect(**json.loads(login)) for login in sys.argv[2:])
engine, metadata = sa.create_engine(f'sqlite:///{path}'), sa.MetaData()
outbox = Outbox(engine, metadata)
metadata.create_all(engine)


@web.queue('pages').task
def page():
    pass


with without_catching_up(), outage(), Session(engine) as session, session.begin():
    child = outbox.enqueue(session, page)
with sweeping({'pages': worker._transport}):
    until(lambda: worker.queue('pages').counts()['queued'] == 1)
parent = page.using(after=[child.id]).enqueue()
print(page.job(child.id).status().state, parent.status().state)
