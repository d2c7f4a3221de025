"""`program.py OPERATION NAME`: one operation of the conformance suite. It uses the calls of Skein 0.5 where they exist."""

import http.server
import os
import sys
import threading
import time

from skein import Job, Skein

operation, name = sys.argv[1:]
skein = Skein()


def work(text):
    print(text)
    while not os.path.exists(f"{name}.go"):
        time.sleep(0.2)


def lead(lock):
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
        self.wfile.write(b"HTTP/1.0 200 OK\r\ncontent-length: 7\r\n\r\nserved\n")


def serve():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Server)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    (skein.offer(name, server.server_port) or threading.Event()).wait()


def job():
    print(Job(skein, int(name)).done()["state"])


globals()[operation]()
