"""A word-count service for the whole swarm: python3 words_service.py

Run it on any number of machines; calls are load-balanced.
"""

from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from skein import Skein


class Words(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        text = self.rfile.read(int(self.headers["content-length"])).decode()
        answer = str(len(text.split())).encode()
        self.send_response(200)
        self.send_header("content-length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


server = ThreadingHTTPServer(("127.0.0.1", 0), Words)
Skein().offer("words", server.server_port, isRepeatable=True)
print("Offering “words”.", flush=True)
server.serve_forever()
