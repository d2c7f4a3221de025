"""`program.py OPERATION NAME`: one operation of the conformance suite. It uses the calls of Skein 0.5 where they exist."""

import http.server
import os
import sys
import threading
import time

from skein import Job, Skein, SkeinError

operation, name = sys.argv[1:]
skein = Skein()


def fork_child():
    if os.path.exists(f"{name}.pids"):
        child = os.fork()
        if child == 0:
            time.sleep(600)
            os._exit(0)
        with open(f"{name}.pids", "a") as pids:
            print(os.getpid(), child, file=pids)


def work(text):
    fork_child()
    print(text)
    while not os.path.exists(f"{name}.go"):
        time.sleep(0.2)


def lead(lock):
    fork_child()
    print(lock.token)
    lock.lost.wait()


def lock(**options):
    with skein.lock(name, **options):
        print("ran")


def semaphore():
    lock(mode="permit")


def hold():
    with skein.lock(name, delayMs=0) as held:
        lead(held)


def latch():
    skein.latch(name, lead, delayMs=0)


def barrier(**options):
    with skein.barrier(name, 2, **options):
        work("ran")


def timed_barrier():
    barrier(timeout=8)


def enqueue():
    skein.enqueue(name, "pay")


def watch():
    for frame in skein.follow("kv/watch", key=name):
        for change in frame["changes"]:
            print(change["entry"]["value"])


def take():
    skein.take(name, lambda message: work(message["body"]))


def subscribe():
    for event in skein.watch("topics/subscribe", topic=name):
        if event["type"] != "listening":
            print(event["body"])


def family():
    for post in skein.subscribe(f"{name}/", prefix=True):
        sender, _, body = post
        print(post.topic, sender, body, sep="\t")


def mail():
    for message in skein.receive(name):
        work(message.body)
        message.confirm()


class Server(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/slow":
            fork_child()
        self.wfile.write(b"HTTP/1.0 200 OK\r\ncontent-length: 7\r\n\r\nserved\n")


def serve():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Server)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    (skein.offer(name, server.server_port) or threading.Event()).wait()


def job():
    print(Job(skein, int(name)).done()["state"])


def redirected():
    skein.call(name, b"tea", "/orders")


TIMED = {
    "frozen_get": lambda: skein.get(name, timeout=1),
    "frozen_put": lambda: skein.put(name, "1", timeout=1),
    "frozen_send": lambda: skein.send("laptop", name, "1", timeout=1),
    "frozen_lock": lambda: lock(timeout=1),
    "frozen_barrier": lambda: skein.barrier(name, 2, timeout=1).__enter__(),
    "frozen_subscribe": lambda: list(skein.subscribe(name, timeout=1)),
    "frozen_call": lambda: skein.call(name, timeout=1),
    "frozen_job": lambda: Job(skein, 1).done(timeout=1),
}


def timed():
    """Makes a call with a timeout once the node is frozen, and reports how it failed."""
    work("ready")
    try:
        TIMED[operation]()
    except SkeinError as error:
        print(error.code, error, sep="\n", file=sys.stderr)


(timed if operation in TIMED else globals()[operation])()
