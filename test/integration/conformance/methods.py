"""Calls each method of the Python client. The argument is the port of a server that echoes the method and `Authorization`."""

import pickle
import sys
import threading
import unittest

from skein import Skein, SkeinError

port = int(sys.argv.pop())
skein = Skein()


class Methods(unittest.TestCase):
    def fails(self, code, call, *args, **kwargs):
        with self.assertRaises(SkeinError) as raised:
            call(*args, **kwargs)
        self.assertEqual(raised.exception.code, code)

    def test_values(self):
        changes, latest = skein.changes("v/"), skein.watch_value("v/a")
        self.assertIsNone(next(latest))
        with skein.lock("v") as lock:
            skein.put("v/a", "1", lock=lock)
        with skein.lock("v"):
            self.fails("precondition-failed", skein.put, "v/a", "stale", lock=lock)
            self.fails("precondition-failed", skein.delete, "v/a", lock=lock)
        self.fails("bad-input", skein.ask, "kv/put", key="v/a", value="stale", lock={"token": 1})
        self.assertEqual([skein.compare_and_set("v/a", before, "") for before in (None, "1")], [False, True])
        self.assertEqual([skein.get("v/a"), skein.delete("v/a"), skein.get("v/a")], ["", True, None])
        self.assertEqual([(next(changes).value, next(latest)) for _ in range(3)], [("1", "1"), ("", ""), (None, None)])
        with self.assertWarnsRegex(UserWarning, "comment"):
            pickle.loads(pickle.dumps(skein)).ask("kv/put", key="w", value="", comment="")

    def test_waits_end(self):
        stop = threading.Event()
        with skein.lock("t"):
            self.fails("timed-out", skein.lock("t", timeout=0.2).__enter__)
            self.fails("precondition-failed", skein.lock("t", timeout=0).__enter__)
            threading.Timer(0.2, stop.set).start()
            self.fails("cancelled", skein.lock("t", stop=stop).__enter__)
        stop.clear()
        self.fails("cancelled", skein.latch, "t", lambda lock: (stop.set(), lock.lost.wait()), stop=stop)
        for _ in range(2):
            self.fails("timed-out", skein.barrier("t", 2, timeout=0.3).__enter__)

    def test_handlers_run_to_their_end(self):
        stop, seen = threading.Event(), []

        async def handle(message):
            seen.append((message["body"], message["tries"]))
            stop.set()

        self.assertEqual([skein.enqueue("h", "a", key="k") for _ in range(2)], [True, False])
        self.assertRaises(TypeError, skein.take, "h", lambda message: (yield))
        skein.take("h", handle, stop=stop)
        self.assertEqual(seen, [("a", 1)])

    def test_topics_and_mail(self):
        posts = skein.subscribe("news")
        skein.publish("news", "ü")
        self.assertEqual(next(posts).body, "ü")
        self.assertTrue(skein.send("ada", "box", "hi").arrived)
        box = skein.receive("box")
        self.assertEqual(next(box).sender, "ada")
        self.fails("precondition-failed", next, box)

    def test_services(self):
        with skein.offer("py", port):
            self.assertEqual(skein.call("py", method="get", headers={"Authorization": "Bearer k"}, on="ada"), b"GET Bearer k")
            self.assertEqual(skein.call("py"), b"POST undefined")


unittest.main()
