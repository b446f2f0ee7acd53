"""A GoMQ worker that needs only Python's standard library: python3 worker.py GROUP"""
import http.client, json, os, sys, threading, time, urllib.error, urllib.request

URLS = os.environ.get('GOMQ_URLS', 'http://127.0.0.1:8000').split(',')  # any brokers of a cluster
LOGIN = {'Authorization': 'Bearer ' + os.environ['GOMQ_TOKEN']} if os.environ.get('GOMQ_TOKEN') else {}

def call(route, **body):
    """Sends a request until a broker answers it, and returns the items of the answer."""
    data, headers = json.dumps(body).encode(), {'Content-Type': 'application/json', **LOGIN}
    while True:
        request = urllib.request.Request(f'{URLS[0]}/v1/groups/{route}', data, headers)
        try:
            with urllib.request.urlopen(request, timeout=5 + body.get('waitMs', 0) / 1000) as answer:
                return json.load(answer)['items']
        except (OSError, http.client.HTTPException) as error:
            if isinstance(error, urllib.error.HTTPError) and error.code < 500 and error.code not in (408, 429):
                raise RuntimeError(error.read().decode()) from None  # such as a wrong token: trying again does not help
            print(f'{URLS[0]}: {error}; trying again', file=sys.stderr)
        URLS[:] = URLS[1:] + URLS[:1]
        time.sleep(0.5)

def keep(message, stop):
    """Extends the lease until `stop` is set. Sets it if the job is cancelled, or another worker has the message."""
    while not stop.wait(message['leaseMs'] / 3000):
        if not call('extend', receipts=[message['receipt']])[0]['ok']:
            stop.set()

def work(group, handle):
    """Calls handle(message, stop) for each message. It returns the result of a job, or raises to fail the attempt."""
    while True:
        for message in call('take', name=group, waitMs=20_000):
            stop = threading.Event()
            threading.Thread(target=keep, args=(message, stop), daemon=True).start()
            try:
                outcome = {'outcome': 'done', 'result': json.loads(json.dumps(handle(message, stop), allow_nan=False))}
            except Exception as error:
                outcome = {'outcome': 'retry', 'reason': repr(error)}
            [answer] = call('settle', items=[{'receipt': message['receipt'], **outcome}])
            stop.set()
            if not answer['ok']:
                print(answer['detail'], file=sys.stderr)

if __name__ == '__main__':
    work(sys.argv[1], lambda message, stop: {'words': len(message['value'].split())})
