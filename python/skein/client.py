"""A client for the local Skein node, over plain HTTP. Needs only the standard library of Python 3.8 or later.

    from skein import Skein

    skein = Skein()
    skein.ask("kv/put", key="release", value="7")        # any procedure of /api/openapi.json
    print(skein.call("words", b"how many words"))        # a service, wherever it runs

    for task in skein.submit(["wc", "-w", "{file}"], files="*.txt").results():
        print(task.label, task.machine, task.text())     # one task for each file, on whichever machine is free

    with skein.lock("printer") as lock:                  # mutual exclusion across all machines
        print("page 1")

    skein.take("photos", lambda message: print(message["body"]))    # consumes a queue, one message at a time
"""

from __future__ import annotations

import base64
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import re
import socket
import sys
import threading
import time
import urllib.parse
from typing import Any, BinaryIO, Callable, Iterable, Iterator, Union, cast

Body = Union[bytes, str, Iterable[bytes], Iterable[str], None]
OVER = {"succeeded", "failed", "cancelled", "timed-out"}


class SkeinError(Exception):
    """An error from Skein. Check `code` in programs; show `str()` to users."""

    def __init__(self, code: str, message: str, hint: str = "") -> None:
        super().__init__(f"{message.rstrip('.')}. {hint}".strip())
        self.code = code


def home_folder() -> pathlib.Path:
    """Returns the default home folder, the same one that the CLI uses."""
    home = pathlib.Path.home()
    if os.environ.get("SKEIN_HOME"):
        return pathlib.Path(os.environ["SKEIN_HOME"])
    if os.environ.get("XDG_DATA_HOME"):
        return pathlib.Path(os.environ["XDG_DATA_HOME"], "skein")
    if sys.platform == "darwin":
        return home / "Library" / "Application Support" / "skein"
    if sys.platform == "win32":
        return pathlib.Path(os.environ.get("LOCALAPPDATA", home / "AppData" / "Local"), "skein")
    return home / ".local" / "share" / "skein"


class Skein:
    def __init__(self, home: str | os.PathLike[str] | None = None) -> None:
        self.home = pathlib.Path(home or home_folder())
        self._connect(patience=0).close()

    def ask(self, procedure: str, **given: Any) -> Any:
        """Calls a procedure, such as `kv/get`, and returns its result."""
        naming = self._naming_job(given) if procedure in ("tasks/submit", "tasks/submitPrivate") else contextlib.nullcontext()
        with naming, _whole(), self._begin(procedure, given) as answer:
            return json.load(answer)

    def watch(self, procedure: str, **given: Any) -> Iterator[Any]:
        """Yields the frames of a streaming procedure, such as `kv/watch`, until you stop reading."""
        with self._begin(procedure, given) as answer:
            yield from _frames(answer)

    def follow(self, procedure: str, **given: Any) -> Iterator[Any]:
        """Yields the frames of a streaming procedure, and subscribes again from the start after a node restart."""
        while True:
            with contextlib.suppress(ConnectionError, http.client.HTTPException):
                yield from self.watch(procedure, **given)
            time.sleep(0.2)

    def submit(self, command: Iterable[object], files: Iterable[object] | None = None, lines: Iterable[object] | None = None, cwd: str | os.PathLike[str] = ".", **more: Any) -> Job:
        """Submits a job: a single task, or one per matching file or per line. `more` is passed on to `tasks/submit`."""
        if files is not None:
            more["each"] = {"type": "files", "globs": [files] if isinstance(files, str) else [str(one) for one in files]}
        elif lines is not None:
            more["each"] = {"type": "lines", "lines": [str(line) for line in lines]}
        argv = [str(word) for word in command]
        return Job(self, self.ask("tasks/submit", argv=argv, cwd=os.path.abspath(cwd), **more)["job"])

    @contextlib.contextmanager
    def lock(self, name: str, **more: Any) -> Iterator[Lock]:
        """Waits for the lock. It is released at the end of the block, or when this program dies."""
        grant, frames, line = self._granted({"name": name, **more})
        lock = Lock(grant["token"])
        # The node sends a heartbeat every five seconds. If two are missed, it is hung and no longer renews the lease.
        line.settimeout(10)
        threading.Thread(target=lock.attend, args=(frames,), daemon=True).start()
        try:
            yield lock
            if lock.lost.is_set():
                raise SkeinError("unknown-outcome", f"The lock {name} was lost.", "Another program may have held it meanwhile.")
        finally:
            _hang_up(line)

    def _granted(self, wanted: dict[str, Any]) -> tuple[Any, Iterator[Any], socket.socket]:
        """Waits for the grant, and requests the lock again if the node restarts meanwhile."""
        began = time.monotonic()
        while True:
            left = {"waitMs": max(0, wanted["waitMs"] - 1000 * (time.monotonic() - began))} if "waitMs" in wanted else {}
            with contextlib.suppress(ConnectionError, http.client.HTTPException):
                answer = self._begin("locks/hold", {**wanted, **left})
                frames = _frames(answer)
                for frame in frames:
                    if frame["type"] == "granted":
                        return frame, frames, answer.line
            time.sleep(0.2)

    def take(self, queue: str, work: Callable[[dict[str, Any]], object]) -> None:
        """Calls `work` with each message in turn. Returning acknowledges the message; raising has it redelivered."""
        for message in self.follow("queues/take", queue=queue, callsBegin=True):
            delivery = {"queue": queue, "id": message["id"], "token": message["token"]}
            # After `begin`, a message that crashes this process uses up a try. Older nodes have no `begin` and send no mark.
            if "mark" in message and not self._report("queues/begin", **delivery):
                continue
            try:
                work(message)
                outcome = {"type": "done"}
            except KeyboardInterrupt:
                self._report("queues/settle", **delivery, outcome={"type": "back"})
                raise
            except Exception as error:
                outcome = {"type": "failed", "reason": (str(error) or type(error).__name__)[:400]}
            self._report("queues/settle", **delivery, outcome=outcome)

    def _report(self, procedure: str, **given: Any) -> bool:
        """Returns False if the message may belong to another consumer by now, for example after a node restart."""
        try:
            self.ask(procedure, **given)
            return True
        except SkeinError as error:
            if error.code not in ("precondition-failed", "unknown-outcome"):
                raise
            return False

    def call(self, service: str, request: Body = b"", path: str = "/", timeout: float | None = None) -> bytes:
        """Calls a service and returns the response body as bytes."""
        return b"".join(self.stream(service, request, path, timeout))

    def stream(self, service: str, request: Body = b"", path: str = "/", timeout: float | None = None) -> Iterator[bytes]:
        """Yields a service's response in chunks as they arrive. `request` is bytes, text, or an iterable of either, such as a
        file.
        """
        headers = {} if timeout is None else {"skein-timeout-ms": str(int(timeout * 1000))}
        # Existing percent-escapes are preserved.
        target = urllib.parse.quote(re.sub("%(?![0-9A-Fa-f]{2})", "%25", path), safe="%/?#[]@!$&'()*+,;=:")
        target = f"/api/call/{urllib.parse.quote(service, safe='')}/{target.lstrip('/')}"
        began = time.monotonic()
        problems: list[Exception] = []
        try:
            with self._open(target, request, headers, problems) as answer:
                try:
                    yield from iter(answer.read1, b"")
                    if answer.length:
                        raise http.client.IncompleteRead(b"", answer.length)
                finally:
                    _hang_up(answer.line)
        except (ConnectionError, http.client.HTTPException):
            if problems:
                raise problems[0] from None
            if timeout is not None and time.monotonic() - began >= timeout:
                raise SkeinError("timed-out", f"The answer of {service} was not complete after {timeout} s.") from None
            message = f"The answer of {service} broke off: its command failed, or the connection was lost."
            raise SkeinError("unknown-outcome", message, "See what “skein serve” has printed there.") from None

    def offer(self, service: str, port: int, **more: Any) -> None:
        """Registers the HTTP server on this port as a service until this program exits. Returns once the service is announced."""
        frames = self.follow("services/offer", name=service, target={"port": port}, **more)
        for state in frames:
            if state["isOffered"]:
                break
        threading.Thread(target=lambda: [None for _ in frames], daemon=True).start()

    @contextlib.contextmanager
    def attach(self, task: str) -> Iterator[BinaryIO]:
        """Waits until a task that was submitted with `interactive="pipe"` runs, and yields its standard input and output."""
        with contextlib.closing(self._connect(patience=30)) as connection, connection.sock.makefile("rwb") as pipe:
            headers = {"authorization": f"Bearer {self.token}", "connection": "upgrade", "upgrade": "skein-attach"}
            connection.request("GET", f"/api/attach/{task}/stdio", headers=headers)
            if b" 101 " not in pipe.readline():
                raise SkeinError("not-found", f"Task {task} has ended.")
            http.client.parse_headers(pipe)
            yield cast(BinaryIO, pipe)

    @contextlib.contextmanager
    def _naming_job(self, submission: dict[str, Any]) -> Iterator[None]:
        """Gives the submission a ticket. If the node then dies, the error names the job that may exist."""
        with contextlib.ExitStack() as stack:
            frames: Iterator[Any] = iter(())
            ticket = submission.setdefault("ticket", os.urandom(16).hex())
            try:
                with _whole():
                    frames = _frames(stack.enter_context(self._begin("tasks/watchSubmission", {"ticket": ticket})))
                    next(frames, None)
            except SkeinError as error:
                # Older nodes lack this procedure.
                if error.code in ("not-running", "unknown-outcome"):
                    raise
            try:
                yield
            except SkeinError as error:
                with contextlib.suppress(ConnectionError, http.client.HTTPException):
                    for frame in frames if error.code == "unknown-outcome" else ():
                        hint = f"Job {frame['job']} may exist and keep running. Check it before you submit it again."
                        raise SkeinError(error.code, "The node did not confirm the job.", hint) from error
                raise

    def _begin(self, procedure: str, given: Any) -> Any:
        return self._open(f"/api/v1/{procedure}", json.dumps(given).encode(), {"content-type": "application/json"})

    def _open(self, path: str, body: Any, headers: dict[str, str], problems: list[Exception] | None = None) -> Any:
        """Sends a request. If `problems` is a list, the body is sent concurrently, since a service may respond before reading
        all of it.
        """
        connection = self._connect(patience=30)
        headers = {"authorization": f"Bearer {self.token}", **headers}
        with connection.sock as line:
            if problems is None:
                connection.request("POST", path, body, headers)
            else:
                framing, parts = _framed(body)
                connection.request("POST", path, None, {**headers, **framing})
                threading.Thread(target=_send, args=(line, parts, problems), daemon=True).start()
            answer: Any = connection.getresponse()
            # A closed socket lasts as long as a file of it does. This one lets a sender be interrupted after the response has ended.
            answer.keeper = None if problems is None else line.makefile("rb")
        if answer.status >= 400:
            with answer:
                text, exit_code = answer.read().decode(errors="replace"), answer.getheader("skein-exit-code")
            _hang_up(line)
            if exit_code is not None:
                raise SkeinError(f"http-{answer.status}", f"The command ended with exit code {exit_code}.", text)
            raise _failure(text or answer.reason, f"http-{answer.status}")
        answer.line = line
        return answer

    def _connect(self, patience: float) -> http.client.HTTPConnection:
        """Connects to the node, waiting up to `patience` seconds for it to restart."""
        until = time.monotonic() + patience
        while True:
            try:
                self.address = json.loads((self.home / "control.json").read_text())["web"]
                self.token = (self.home / "api-token").read_text().strip()
                connection = http.client.HTTPConnection(urllib.parse.urlsplit(self.address).netloc)
                connection.connect()
                return connection
            except (FileNotFoundError, ConnectionRefusedError):
                if time.monotonic() >= until:
                    raise SkeinError("not-running", f"No node runs on {self.home}.", "Start it: skein daemon start") from None
                time.sleep(0.2)


class Lock:
    """A held lock. `token` is the fencing token: pass it to the resource you write to. `lost` is set once the lock may be lost."""

    def __init__(self, token: int) -> None:
        self.token = token
        self.lost = threading.Event()

    def attend(self, frames: Iterator[Any]) -> None:
        try:
            with contextlib.suppress(OSError, http.client.HTTPException, ValueError, SkeinError):
                for frame in frames:
                    if frame["type"] == "lost":
                        break
        finally:
            self.lost.set()


class Job:
    """A submitted job. Its `id` can be passed to `skein show`."""

    def __init__(self, skein: Skein, id: int) -> None:
        self.skein = skein
        self.id = id

    def results(self) -> Iterator[Task]:
        """Yields the tasks in order, each as soon as it and all earlier ones have finished and their files are delivered."""
        yielded, total = 0, 1
        while yielded < total:
            offset = yielded
            for frame in self.skein.follow("tasks/watchOne", selector=str(self.id), offset=offset, limit=100):
                tasks, total = frame["view"]["tasks"], frame["view"]["tasksTotal"]
                for task in itertools.takewhile(lambda one: one["state"] in OVER and not one.get("undelivered"), tasks[yielded - offset :]):
                    yielded += 1
                    yield Task(self.skein, task)
                if yielded == offset + len(tasks):
                    break
                if frame["view"]["job"]["state"] in OVER:
                    self._check_delivery(frame["view"]["job"]["delivery"])

    def done(self) -> dict[str, Any]:
        """Waits until the job has finished and its results are delivered. Returns the job's details; `state` is the outcome."""
        for frame in self.skein.follow("tasks/watchOne", selector=str(self.id), limit=1):
            job = frame["view"]["job"]
            delivery = job["delivery"]
            if job["state"] in OVER and not (delivery and delivery["pending"] and not delivery["error"]):
                fails = job["state"] == "succeeded" and job["counts"]["failed"] and "stopAfter" not in job
                if job["state"] == "succeeded" and not fails:
                    self._check_delivery(delivery)
                return {**job, "state": "failed"} if fails else job
        raise AssertionError("a followed subscription does not end")

    def cancel(self, reason: str = "") -> None:
        self.skein.ask("tasks/cancel", selector=str(self.id), reason=reason)

    def _check_delivery(self, delivery: dict[str, Any] | None) -> None:
        if delivery and delivery["error"]:
            raise SkeinError("precondition-failed", f"The results of job {self.id} are not all in their folder: {delivery['error']}")


class Task:
    """The outcome of one task. `label` is its input file or line."""

    def __init__(self, skein: Skein, task: dict[str, Any]) -> None:
        last: Any = task["attempts"][-1] if task["attempts"] else None
        self.skein = skein
        self.index, self.label, self.state = task["index"], task["label"], task["state"]
        self.exit_code = last and last["exitCode"]
        self.machine = last and last["node"]["name"]
        self._output = last and {"selector": f"{task['job']}.{task['index']}", "attempt": last["number"]}

    def text(self, stream: str = "stdout") -> str:
        """Returns the task's standard output, or its standard error if given "stderr"."""
        parts, offset, until, code_page = [], 0, time.monotonic() + 30, None
        while self._output:
            part = self.skein.ask("tasks/readLog", **self._output, stream=stream, offset=offset, bytesMax=2**20, encoding="base64")
            if part["missingBytes"] or part["droppedBytes"]:
                raise SkeinError("limit-reached", f"{self.label} wrote more than is kept.", "Have it write a file.")
            if part["source"] == "none":
                if time.monotonic() > until:
                    raise SkeinError("peer-unreachable", f"{self.machine}, which has the output, cannot be asked.")
                time.sleep(0.5)
                continue
            parts.append(base64.b64decode(part["base64"]) if "base64" in part else part["text"].encode())
            code_page = part.get("codePage")
            if part["ended"] and part["nextOffset"] >= part["totalBytes"]:
                break
            offset = part["nextOffset"]
        return "".join(_decoded(line, code_page) for line in b"".join(parts).splitlines(keepends=True))


def _decoded(line: bytes, code_page: int | None) -> str:
    """On Windows, console programs write in the machine's code page and others in UTF-8."""
    try:
        return line.decode()
    except UnicodeDecodeError:
        return line.decode(f"cp{code_page}" if code_page else "utf-8", errors="replace")


def _framed(body: Any) -> tuple[dict[str, str], Iterable[bytes]]:
    """Returns the header that frames a request body, and the chunks to send."""
    if isinstance(body, dict):
        raise TypeError("a request is bytes or text: use json.dumps()")
    if body is None or isinstance(body, (str, bytes, bytearray, memoryview)):
        whole = _bytes(body or b"")
        return {"content-length": str(len(whole))}, [whole]
    parts = iter(lambda: body.read1(65536), b"") if hasattr(body, "read1") else body
    chunks = (b"%x\r\n%b\r\n" % (len(part), part) for part in map(_bytes, parts) if part)
    return {"transfer-encoding": "chunked"}, itertools.chain(chunks, [b"0\r\n\r\n"])


def _bytes(part: Any) -> bytes:
    return part.encode() if isinstance(part, str) else memoryview(part).tobytes()


def _send(line: socket.socket, parts: Iterable[bytes], problems: list[Exception]) -> None:
    try:
        for part in parts:
            try:
                line.sendall(part)
            except OSError:
                return  # The response, or the failure to read one, reports the cause.
    except Exception as error:
        problems.append(error)
        _hang_up(line)


def _hang_up(line: socket.socket) -> None:
    with contextlib.suppress(OSError):
        line.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def _whole() -> Iterator[None]:
    try:
        yield
    except (ConnectionError, http.client.HTTPException):
        raise SkeinError("unknown-outcome", "The node stopped before it had answered.", "Look whether it was done.") from None


def _frames(answer: Iterable[bytes]) -> Iterator[Any]:
    event = b""
    for line in answer:
        name, _, data = line.rstrip().partition(b": ")
        if name == b"event":
            event = data
        elif name == b"data" and event == b"error":
            raise _failure(data.decode(), "broken-off")
        elif name == b"data" and event == b"message":
            yield json.loads(data)


def _failure(text: str, otherwise: str) -> SkeinError:
    try:
        data = json.loads(text)
        failure = data.get("error") or data["data"]
        return SkeinError(failure["code"], failure["message"], failure.get("hint", ""))
    except (ValueError, KeyError, AttributeError, TypeError):
        return SkeinError(otherwise, text)
