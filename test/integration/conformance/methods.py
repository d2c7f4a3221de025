"""Calls each method of the Python client. The argument is the port of a server that echoes the method and `Authorization`."""

import concurrent.futures
import json
import multiprocessing
import pathlib
import pickle
import subprocess
import sys
import threading
import unittest

from skein import Skein, SkeinError

port = int(sys.argv.pop())
skein = Skein()


def put_in_child(value):
    try:
        skein.put("forked", value)
        return "written"
    except SkeinError as error:
        return error.code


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

    def test_writes_carry_their_locks(self):
        with concurrent.futures.ThreadPoolExecutor(1) as pool, skein.lock("outer"):
            pool.submit(skein.put, "fenced", "pool").result()
            with self.assertRaisesRegex(SkeinError, "inner was lost"), skein.lock("inner", mode="shared") as lock:
                skein.put("fenced", "held")
                skein.ask("locks/forceRelease", name="inner", token=lock.token, reason="test")
                refusals = []

                def write():
                    try:
                        Skein().put("fenced", "thread")
                    except SkeinError as error:
                        refusals.append(error.code)

                thread = threading.Thread(target=write)
                thread.start()
                thread.join()
                self.assertEqual(refusals, ["precondition-failed"])
                self.fails("precondition-failed", pool.submit(skein.delete, "fenced").result)
                self.fails("precondition-failed", skein.compare_and_set, "fenced", "held", "stale")
                self.fails("precondition-failed", skein.enqueue, "fenced", "stale")
                self.fails("precondition-failed", skein.send, "ada", "fenced", "stale")
            self.assertTrue(pool.submit(skein.compare_and_set, "fenced", "held", "after").result())

    def test_a_forked_pool_is_refused_only_after_a_loss(self):
        forking = multiprocessing.get_context("fork")
        with skein.lock("released"):
            pool = forking.Pool(1)
        with pool:
            self.assertEqual(pool.apply(put_in_child, ["after"]), "written")
        with self.assertRaisesRegex(SkeinError, "was lost"), skein.lock("lost") as lock:
            pool = forking.Pool(1)
            skein.ask("locks/forceRelease", name="lost", token=lock.token, reason="test")
        with pool:
            self.assertEqual(pool.apply(put_in_child, ["stale"]), "precondition-failed")

    def test_a_handler_fails_with_its_unchecked_job(self):
        job = skein.submit(["false"], only_named=True).id
        for body, look in [("ignores", lambda done: done), ("checks", lambda done: done["state"])]:
            stop = threading.Event()
            skein.enqueue("unchecked", body, retries=0)
            skein.take("unchecked", lambda _: (look(skein.job(job).done()), stop.set()), stop=stop)
        self.assertEqual([(each["body"], each["state"]) for each in skein.ask("queues/show", queue="unchecked")["messages"]], [("ignores", "failed")])
        skein.send("ada", "unchecked", "")
        for mail in skein.receive("unchecked"):
            _ = skein.job(job).done()
            self.fails("task-failed", mail.confirm)
            break

    def test_a_body_is_whole_or_raises(self):
        def take(content, read):
            stop, seen = threading.Event(), []

            def handle(message):
                stop.set()
                try:
                    seen.append(read(message))
                except SkeinError as error:
                    seen.append(error.code)

            pathlib.Path("message").write_bytes(content)
            skein.enqueue("bodies", "", file=pathlib.Path("message").resolve())
            skein.take("bodies", handle, stop=stop)
            return seen[0]

        text = "ü,100\r\n" * 150_000
        self.assertTrue(take(text.encode(), lambda m: [m["body"], m.get("body"), {**m}["body"], json.loads(json.dumps(m))["body"]] == [text] * 4))
        self.assertEqual(take(b"M\xfcller", lambda message: message["body"]), "bad-input")
        self.assertEqual(take(b"M\xfcller", lambda message: pathlib.Path(message["file"]).read_bytes()), b"M\xfcller")
        self.fails("bad-input", skein.enqueue, "bodies", "M\udcfcller")

    def test_a_missing_program_uses_no_try(self):
        skein.enqueue("lacking", "a", retries=0)
        self.assertRaises(FileNotFoundError, skein.take, "lacking", lambda _: subprocess.run(["not-installed"]))
        self.assertRaises(subprocess.CalledProcessError, skein.take, "lacking", lambda _: subprocess.run("exit 127", shell=True, check=True))
        stop, tries = threading.Event(), []
        skein.take("lacking", lambda message: (tries.append(message["tries"]), stop.set()), stop=stop)
        self.assertEqual(tries, [1])

    def test_a_failure_is_no_result(self):
        job = skein.submit(["sh", "-c", "printf 'half\\374'; exit 3"], only_named=True)
        with self.assertRaisesRegex(SkeinError, "has not succeeded"):
            job.done()
        self.assertEqual(skein.job(job.id).done()["state"], "failed")
        [task] = job.results()
        self.fails("task-failed", task.text)
        self.assertEqual([task.exit_code, task.bytes()], [3, b"half\xfc"])
        self.fails("bad-input", task.text)
        ignoring = f"import skein; log = open('log', 'w'); log.write(str(len(list(skein.Skein().job({job.id}).results()))))"
        ended = subprocess.run([sys.executable, "-c", ignoring], capture_output=True, text=True)
        self.assertEqual([ended.returncode, "has not checked" in ended.stderr, pathlib.Path("log").read_text()], [1, True, "1"])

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
