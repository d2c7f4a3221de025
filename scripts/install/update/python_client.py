"""The Python side of python-client.ts. Reads one call per line, and prints its answer and what the listeners hear, as JSON."""

import json
import os
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from skein import Post, Skein

skein = Skein(sys.argv[1])
printing = threading.Lock()


def report(**fields):
    with printing:
        print(json.dumps(fields), flush=True)


def lock_token(name):
    with skein.lock(name) as lock:
        return lock.token


def submit(folder, command, output):
    return skein.submit(command, files="*.txt", cwd=folder, outputs=[output], outputFolder=os.path.join(folder, "out")).id


class UpperCase(BaseHTTPRequestHandler):
    def read_body(self):
        if "content-length" in self.headers:
            return self.rfile.read(int(self.headers["content-length"]))
        body = b""
        while size := int(self.rfile.readline(), 16):
            body += self.rfile.read(size)
            self.rfile.readline()
        self.rfile.readline()
        return body

    def do_POST(self):
        answer = self.read_body().upper()
        self.send_response(200)
        self.send_header("content-length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


def listen(name):
    posts = skein.subscribe(name)

    def read_posts():
        for post in posts:
            report(channel="topic", body=post.body if isinstance(post, Post) else f"{post.count} missed")

    def read_mail():
        for message in skein.receive(name):
            report(channel="mail", body=message.body)
            message.confirm()

    def read_queue():
        skein.take(name, lambda message: report(channel="queue", body=message["body"]))

    server = ThreadingHTTPServer(("127.0.0.1", 0), UpperCase)
    for listener in (read_posts, read_mail, read_queue, server.serve_forever):
        threading.Thread(target=listener, daemon=True).start()
    skein.offer(name, server.server_port)


methods = {
    "put": skein.put,
    "get": skein.get,
    "lockToken": lock_token,
    "submit": submit,
    "wait": lambda job: skein.job(job).done(),
    "runInProject": lambda folder, command: skein.submit(command, cwd=folder, project=True).done(),
    "publish": skein.publish,
    "send": skein.send,
    "enqueue": skein.enqueue,
    "call": lambda service, body: skein.call(service, body.encode()).decode(),
    "listen": listen,
}

for line in sys.stdin:
    method, *arguments = json.loads(line)
    try:
        report(answer=methods[method](*arguments))
    except Exception as error:
        report(error=f"{method}: {error!r}")
