"""A web server for the shop in the module that its first argument names. POST places an order, and GET lists them."""

import contextlib
import importlib
import json
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

shop = importlib.import_module(sys.argv[1])


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        with contextlib.suppress(KeyError):
            shop.place(self.path[1:])
        self.answer(None)

    def do_GET(self):
        jobs, refusals = shop.read('select job from orders'), shop.read('select refusal from gomq_outbox')
        self.answer({'jobs': sorted(jobs), 'refusals': refusals})

    def answer(self, value):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(value).encode())

    def log_message(self, *_):
        pass


shop.create()
ThreadingHTTPServer(('127.0.0.1', int(sys.argv[2])), Handler).serve_forever()
