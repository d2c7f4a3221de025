# Generated from python/skein by “npm run reference”: the client in one file, without the executor. Copy it into your project.
"""A client for the local Skein node. Needs only the standard library of Python 3.8 or later.

    from skein import Skein

    skein = Skein()
    skein.put("release", "7")                            # a value that all machines see
    skein.ask("peers/list")                              # any procedure of /api/openapi.json
    print(skein.call("words", b"how many words"))        # a service, wherever it runs

    for task in skein.submit(["wc", "-w", "{file}"], files="*.txt").results():
        print(task.label, task.machine, task.text())     # one task for each file, on whichever machine is free

    with skein.lock("printer") as lock:                  # mutual exclusion across all machines
        print("page 1")

    skein.take("photos", lambda message: print(message["body"]))    # consumes a queue, one message at a time
"""

from __future__ import annotations
from collections import abc
from typing import Any
from typing import Any, BinaryIO, Iterable, Iterator, cast
from typing import Any, Callable
from typing import Any, Callable, Generator, Iterator, TypeVar
from typing import Any, Callable, Generator, Literal
from typing import Any, Callable, Iterator
from typing import Any, Callable, Iterator, Literal, NamedTuple, TypedDict
from typing import Any, Iterable, Iterator, Mapping, Union
from typing import Any, Iterable, Iterator, cast
from typing import Any, Iterator, NamedTuple
from typing import Any, NamedTuple
from typing import Callable
import atexit
import base64
import builtins
import collections
import concurrent.futures
import contextlib
import contextvars
import dataclasses
import datetime
import dis
import functools
import gc
import hashlib
import http.client
import inspect
import io
import itertools
import json
import logging
import mmap
import os
import pathlib
import re
import selectors
import shlex
import socket
import subprocess
import sys
import threading
import time
import traceback
import types
import urllib.parse
import uuid
import warnings
import weakref

RETRY_SECONDS = 0.2
# Windows takes two seconds to report a refused connection.
DIAL_SECONDS = 3
# Needs no descriptor of its own. Windows has only `select`.
Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)

Check = Callable[[float], None]


class Line(socket.socket):
    """A socket whose waits can be given up: `check` is called regularly with the seconds of silence, and may raise."""

    check: Check | None = None

    def __init__(self, family: int = socket.AF_INET) -> None:
        with _forking:
            super().__init__(family)
            _lines.add(self)

    def recv_into(self, *args: Any, **kwargs: Any) -> int:
        self._wait(selectors.EVENT_READ)
        return super().recv_into(*args, **kwargs)

    def send_checked(self, data: bytes) -> None:
        """Like `sendall`, but only while no other thread uses the socket."""
        rest, timeout = memoryview(data), self.gettimeout()
        while rest:
            self.setblocking(False)
            with contextlib.suppress(BlockingIOError):
                rest = rest[self.send(rest) :]
            self.settimeout(timeout)
            if rest:
                self._wait(selectors.EVENT_WRITE)

    def _wait(self, event: int) -> None:
        silence = 0.0
        while self.check is not None:
            with Selector() as selector:
                selector.register(self, event)
                if selector.select(RETRY_SECONDS):
                    break
            silence += RETRY_SECONDS
            self.check(silence)
            if silence > (self.gettimeout() or silence):
                raise socket.timeout("timed out")


_lines: weakref.WeakSet[Line] = weakref.WeakSet()
_forking = threading.RLock()


def _disconnect_child() -> None:
    """What a program holds lasts as long as its connection, which a forked child must neither keep open nor shut down.
    The child's copies become connections that have ended."""
    _forking.release()
    ended, peer = socket.socketpair()
    with ended, peer:
        for line in _lines:
            if line.fileno() >= 0:
                with contextlib.suppress(OSError):
                    os.dup2(ended.fileno(), line.fileno(), inheritable=False)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_forking.acquire, after_in_parent=_forking.release, after_in_child=_disconnect_child)


def _dial(address: tuple[str, int] | str, check: Check | None) -> Line:
    """Connects to a host and port, or to the path of a local socket."""
    line = Line(socket.AF_UNIX if isinstance(address, str) else socket.AF_INET)
    try:
        if line.family == socket.AF_INET:
            line.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # A frozen node accepts connections only until its backlog is full.
        line.settimeout(DIAL_SECONDS)
        line.connect(address)
    except BaseException:
        line.close()
        raise
    line.settimeout(socket.getdefaulttimeout())
    line.check = check
    return line


# Each takes an input, and has a single result.
FREQUENT_READS = frozenset(["kv/get", "kv/range", "tasks/show", "tasks/readLog"])
# The command line needs the control socket too, so a process takes only a few of its connections. Further threads use HTTP.
POOL_SIZE = 4
UPGRADE = b"GET /api/calls HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: skein-calls\r\nSkein-Pooled: true\r\n\r\n"
# A node with many connections refuses pooled ones. Asking again at every read would be slower than HTTP alone.
UPGRADE_RETRY_SECONDS = 60
WARNING_ID, FAILURE_KIND = -1, 1


class Reply(NamedTuple):
    value: Any
    is_failure: bool
    warnings: list[str]


class PooledConnection:
    """Connects on first use, and again after a restart, a fork or a read from another home."""

    def __init__(self) -> None:
        self._home: pathlib.Path | None = None
        self._line: Line | None = None
        self._refused_until: dict[pathlib.Path, float] = {}

    def read(self, home: pathlib.Path, procedure: str, given_json: str, check: Check | None) -> Reply | None:
        """Returns None if the node refuses the connection, or has done so recently."""
        if home in self._refused_until and time.monotonic() < self._refused_until[home]:
            return None
        try:
            if self._line is None or self._home != home or _has_ended(self._line):
                self.close()
                self._line, self._home = _dial(json.loads((home / "control.json").read_bytes())["path"], check), home
                if not _upgrade(self._line):
                    self.close()
                    self._refused_until[home] = time.monotonic() + UPGRADE_RETRY_SECONDS
                    return None
            self._line.check = check
            self._line.send_checked(f'[[0,"{procedure.replace("/", ".")}",{given_json}]]\n'.encode())
            return _receive_reply(self._line)
        except BaseException:
            # After a timeout or Ctrl+C, the late reply would be taken for that of the next read.
            self.close()
            raise

    def close(self) -> None:
        line, self._line = self._line, None
        if line is not None:
            line.close()


# A thread takes one out while it reads. `append` and `pop` are atomic, whereas a fork could copy a lock that is held.
_idle_connections = collections.deque(PooledConnection() for _ in range(POOL_SIZE))


def read_on_pooled_connection(home: pathlib.Path, procedure: str, given_json: str, check: Check | None) -> Reply | None:
    """Returns None if the node has not answered this way. Python cannot use the control pipe of Windows as a socket."""
    if sys.platform == "win32":
        return None
    try:
        connection = _idle_connections.pop()
    except IndexError:
        return None
    try:
        return connection.read(home, procedure, given_json, check)
    except (TimeoutError, socket.timeout):
        raise  # The program's own alarm, or its default timeout for sockets.
    except (OSError, json.JSONDecodeError):
        return None
    finally:
        _idle_connections.append(connection)


def _upgrade(line: Line) -> bool:
    """Returns whether the node has accepted the upgrade."""
    line.sendall(UPGRADE)
    return _receive_until(line, b"\r\n\r\n").startswith(b"HTTP/1.1 101")


def _has_ended(line: Line) -> bool:
    """Whether the node has stopped. Sending would raise SIGPIPE, which a program need not ignore."""
    with Selector() as selector:
        selector.register(line, selectors.EVENT_READ)
        return bool(selector.select(0))


def _receive_reply(line: Line) -> Reply:
    warned: list[str] = []
    while True:
        for message in _receive_until(line, b"\n").splitlines():
            for call, kind, value in json.loads(message):
                if call != WARNING_ID:
                    return Reply(value, kind == FAILURE_KIND, warned)
                warned.append(value)


def _receive_until(line: Line, end: bytes) -> bytearray:
    received, part = bytearray(), bytearray(16384)
    while not received.endswith(end):
        count = line.recv_into(part)
        if count == 0:
            raise ConnectionResetError("the node has closed the connection")
        received += part[:count]
    return received


@atexit.register
def _close_idle_connections() -> None:
    with contextlib.suppress(IndexError):
        while True:
            _idle_connections.pop().close()


def _renew_in_child() -> None:
    """A daemon closes all that it has inherited, after which a connection's descriptor may be that of another file."""
    _close_idle_connections()
    _idle_connections.extend(PooledConnection() for _ in range(POOL_SIZE))


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_renew_in_child)


# The procedures that leave nothing behind. Any other is a write.
READS = frozenset("""
    swarm/overview swarm/watch swarm/invitations swarm/findLink swarm/requests swarm/recoverPlan swarm/diagnose
    peers/list peers/watch peers/ping peers/loads peers/links peers/knownPrograms peers/programs peers/closest
    outages/watch outages/preview
    policy/get policy/offers policy/running policy/questions
    startup/get
    host/process host/watch host/log
    management/about management/changes
    tasks/inputWanted tasks/findProject tasks/answers tasks/feed tasks/watchSubmission tasks/reading tasks/questions tasks/dryRun tasks/preview tasks/list tasks/watch tasks/watchChanges tasks/show tasks/watchOne tasks/timeline tasks/swarmTimeline tasks/previewRetry tasks/asked tasks/findByFile tasks/explain tasks/readLog tasks/readOutput tasks/giveWay tasks/lastErrors tasks/failures tasks/unaskedFiles
    plans/latest plans/times plans/list plans/watch plans/show
    jobFiles/read jobFiles/reread jobFiles/write jobFiles/saved
    locks/list locks/watch locks/hold locks/show locks/guard locks/barrier
    kv/get kv/range kv/watch kv/watchKeys kv/watchOne kv/usage
    files/places files/look files/expand files/answers files/questions files/watchQuestions
    disk/kept
    sandbox/get
    consensus/status consensus/watch consensus/log consensus/watchLog
    services/list services/watch services/offer services/forward
    queues/list queues/watch queues/show queues/watchOne queues/take queues/begin
    topics/list topics/watch topics/listeners topics/subscribe
    table/own table/watch table/get table/place table/lookup table/known table/find
    mail/list mail/watch mail/show mail/watchOne mail/read
    sending/list sending/watch
    results/list results/byInput results/read results/download
""".split())

# The writes that carry the locks that enclose them.
FENCED_WRITES = frozenset("""
    swarm/invite swarm/uninvite swarm/decide swarm/revoke
    peers/pin
    management/call management/rename management/setRole
    tasks/submit tasks/submitPrivate tasks/cancel tasks/stopHere tasks/retry tasks/arrange tasks/remove
    plans/add plans/addWorkflow plans/edit plans/follow plans/pause plans/resume plans/now plans/retry plans/answer plans/remove
    jobFiles/save jobFiles/forget
    locks/forceRelease
    kv/put kv/compareAndSet kv/delete kv/transact
    queues/put queues/purge queues/remove queues/retry
    topics/publish
    table/put table/remove
    mail/send mail/withdraw mail/clear
    sending/send sending/accept sending/decline sending/cancel sending/forget sending/trust
    results/apply results/undo
""".split())


# How long a release waits for the writes that other threads have already sent under the lock.
DRAIN_SECONDS = 10


class LockScope:
    """The block under one lock, with the threads, asyncio tasks and forked processes that it starts."""

    def __init__(self, fences: list[str]) -> None:
        self._fences, self._holder = fences, os.getpid()
        # Shared memory, so that forked processes see the release.
        self._is_released = mmap.mmap(-1, 1)
        self.writes: set[concurrent.futures.Future[None]] = set()

    @property
    def fences(self) -> list[str]:
        return [] if self._is_released[0] else self._fences

    def enter(self) -> None:
        _follow_threads()
        _enclosing.set((*_active_scopes(), self))

    def leave(self, is_lost: bool) -> None:
        """After a loss the scope stays in force for whatever the block has left running, so that its writes are refused."""
        _enclosing.set(tuple(scope for scope in _active_scopes() if scope is not self))
        if not is_lost and os.getpid() == self._holder:
            self._is_released[0] = 1
            concurrent.futures.wait(self.writes.copy(), DRAIN_SECONDS)


_enclosing: contextvars.ContextVar[tuple[LockScope, ...]] = contextvars.ContextVar("skein_locks")


def _active_scopes() -> tuple[LockScope, ...]:
    scopes = _enclosing.get(getattr(threading.current_thread(), "_skein_locks", ()))
    return tuple(scope for scope in scopes if scope.fences)


@contextlib.contextmanager
def _fenced(procedure: str, given: Any) -> Iterator[Any]:
    """Yields a call's input with the fences of the enclosing locks, unless the caller has chosen its own."""
    if procedure not in FENCED_WRITES:
        yield given
        return
    scopes = _active_scopes()
    write: concurrent.futures.Future[None] = concurrent.futures.Future()
    for scope in scopes:
        scope.writes.add(write)
    try:
        fences = os.environ.get("SKEIN_FENCES", "").split() + [fence for scope in scopes for fence in scope.fences]
        fields = {"fences": fences, **given}
        if not fields["fences"]:
            del fields["fences"]
        yield fields
    finally:
        write.set_result(None)
        for scope in scopes:
            scope.writes.discard(write)


@functools.lru_cache(maxsize=None)
def _follow_threads() -> None:
    """Python passes context variables neither to a new thread nor to a pool. Tracing libraries wrap the same two methods."""
    start_thread, submit_call = threading.Thread.start, concurrent.futures.ThreadPoolExecutor.submit

    @functools.wraps(start_thread)
    def start(thread: threading.Thread) -> None:
        setattr(thread, "_skein_locks", _active_scopes())
        start_thread(thread)

    @functools.wraps(submit_call)
    def submit(pool: concurrent.futures.ThreadPoolExecutor, call: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        # That pool pickles its calls, which a scope does not allow.
        if type(pool).__name__ != "InterpreterPoolExecutor":
            call = functools.partial(_call_within, _active_scopes(), call)
        return submit_call(pool, call, *args, **kwargs)

    setattr(threading.Thread, "start", start)
    setattr(concurrent.futures.ThreadPoolExecutor, "submit", submit)


def _call_within(scopes: tuple[LockScope, ...], call: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    token = _enclosing.set(scopes)
    try:
        return call(*args, **kwargs)
    finally:
        _enclosing.reset(token)


# The oldest release whose node this package works with.
OLDEST_NODE = [0, 9]
RESTART_SECONDS = 30
# A node that runs reports a timeout itself, so that it cannot cross an answer. Its caller waits this much longer.
ANSWER_SECONDS = 1
BROKEN = (ConnectionError, http.client.HTTPException)


class SkeinError(Exception):
    """An error from Skein. Check `code` in programs; show `str()` to users."""

    def __init__(self, code: str, message: str, hint: str = "") -> None:
        super().__init__(f"{message.rstrip('.')}. {hint}".strip())
        self.code = code


class NeedsAnswerError(SkeinError):
    """Nothing was submitted, because Skein needs to know which files to send. Any one of `options` answers that."""

    def __init__(self, message: str, hint: str) -> None:
        by_flag = {"--project": "project", "--only-named": "only_named", "--gitignore": "gitignore", "--input": "inputs", "--exclude": "exclude"}
        named = {flag: option for flag, option in by_flag.items() if flag in hint}
        as_options = ", ".join(f"{flag} is {option}" for flag, option in named.items())
        super().__init__("needs-answer", message, f"{hint}. As keyword arguments: {as_options}.")
        self.options = list(named.values())


def home_folder() -> pathlib.Path:
    """Returns the default home folder, the same one that the CLI uses."""
    # The mark lets a job send this file: a task that uses it looks for the node of its own machine.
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


class Deadline:
    """The timeout of a single call, as a `Check`. Once a write has been sent, its outcome is unknown."""

    def __init__(self, seconds: float, awaited: str, is_write: bool = False) -> None:
        self.ends_at = time.monotonic() + seconds
        self.awaited, self.is_write, self.is_sent = awaited, is_write, False

    def __call__(self, silence: float = 0) -> None:
        if time.monotonic() < self.ends_at:
            return
        if self.is_write and self.is_sent:
            raise unconfirmed(self.awaited) from None
        raise SkeinError("timed-out", f"Timed out waiting for {self.awaited}.") from None


def unconfirmed(awaited: str) -> SkeinError:
    return SkeinError("unknown-outcome", f"Timed out waiting for {awaited}, which may still take effect.", "Look whether it has before you ask again.")


class Connection:
    def __init__(self, home: str | os.PathLike[str] | None = None, timeout: float | None = None) -> None:
        self.home, self.timeout = pathlib.Path(home or home_folder()), timeout
        deadline = self._deadline(None, "the node")
        self._connect(0, deadline).close()
        # An outdated node records no version.
        version = self._recorded_version or "0.0"
        if [int(part) for part in version.split(".")[:2]] < OLDEST_NODE:
            oldest = ".".join(map(str, OLDEST_NODE))
            raise SkeinError("unsupported-version", f"The running node is older than Skein {oldest}.", "Update Skein on this machine if you have not yet, then run: skein daemon restart")

    def ask(self, procedure: str, *, timeout: float | None = None, **given: Any) -> Any:
        """Calls a procedure, such as `kv/get`, and returns its result."""
        deadline = self._deadline(timeout, procedure, _is_write(procedure, given))
        if procedure in FREQUENT_READS:
            reply = read_on_pooled_connection(self.home, procedure, json.dumps(given, default=_as_json), deadline)
            if reply is not None:
                for warning in reply.warnings:
                    warnings.warn(warning, stacklevel=2)
                if reply.is_failure:
                    raise SkeinError(reply.value["code"], reply.value["message"], reply.value.get("hint", ""))
                return reply.value
        naming = self._naming_job(given, deadline) if procedure in ("tasks/submit", "tasks/submitPrivate") else contextlib.nullcontext()
        with naming, _whole():
            connection = self._connect(RESTART_SECONDS, deadline)
            if deadline is not None:
                deadline.is_sent = True
            with self._post(connection, procedure, given) as answer:
                return json.load(answer)

    def _deadline(self, timeout: float | None, awaited: str, is_write: bool = False) -> Deadline | None:
        seconds = self.timeout if timeout is None else timeout
        return None if seconds is None else Deadline(seconds, awaited, is_write)

    @contextlib.contextmanager
    def _naming_job(self, submission: dict[str, Any], deadline: Deadline | None) -> Iterator[None]:
        """Gives the submission a ticket. If the node then dies, the error names the job that may exist."""
        with contextlib.ExitStack() as stack:
            ticket = submission.setdefault("ticket", os.urandom(16).hex())
            with _whole():
                frames = _frames(stack.enter_context(self._begin("tasks/watchSubmission", {"ticket": ticket}, deadline, RESTART_SECONDS)))
                next(frames, None)
            try:
                yield
            except SkeinError as error:
                with contextlib.suppress(*BROKEN):
                    for frame in frames if error.code == "unknown-outcome" else ():
                        hint = f"Job {frame['job']} may exist and keep running. Check it before you submit it again."
                        raise SkeinError(error.code, "The node did not confirm the job.", hint) from error
                raise

    def _begin(self, procedure: str, given: Any, check: Check | None, patience: float = 0) -> Any:
        """Calls a procedure. With `check`, the caller decides how long to wait for the answer."""
        return self._post(self._connect(patience, check), procedure, given)

    def _post(self, connection: http.client.HTTPConnection, procedure: str, given: Any) -> Any:
        with cast(Line, connection.sock) as line, _fenced(procedure, given) as fenced:
            body = json.dumps(fenced, default=_as_json).encode()
            headers = {"authorization": f"Bearer {self.token}", "content-type": "application/json", "content-length": str(len(body))}
            connection.request("POST", f"/api/v1/{procedure}", None, headers)
            if line.check is None:
                line.sendall(body)
            else:
                line.send_checked(body)
            answer = _accepted(connection.getresponse(), line)
        for warning in answer.headers.get_all("skein-warning", []):
            warnings.warn(warning, stacklevel=3)
        return answer

    def _open(self, method: str, path: str, body: Any, headers: dict[str, str], problems: list[Exception], check: Check | None) -> Any:
        """Sends the body concurrently, since a service may respond before reading all of it. Its errors go to `problems`."""
        connection = self._connect(RESTART_SECONDS, check)
        with connection.sock as line:
            framing, parts = _framed(body)
            connection.request(method, path, None, {**headers, **framing, "authorization": f"Bearer {self.token}"})
            threading.Thread(target=_send, args=(line, parts, problems), daemon=True).start()
            try:
                answer: Any = connection.getresponse()
            except BaseException:
                _hang_up(line)  # The sender may be blocked, and would keep the call open.
                raise
            # A closed socket lasts as long as a file of it does. This one lets a sender be interrupted after the response has ended.
            answer.keeper = line.makefile("rb")
        return _accepted(answer, line)

    def _connect(self, patience: float, check: Check | None = None) -> http.client.HTTPConnection:
        """Connects to the node, waiting up to `patience` seconds for it to restart."""
        until = time.monotonic() + patience
        while True:
            try:
                record = json.loads((self.home / "control.json").read_text())
                self.address, self._recorded_version = record["web"], record.get("version")
                self.token = (self.home / "api-token").read_text().strip()
                connection = http.client.HTTPConnection(urllib.parse.urlsplit(self.address).netloc)
                connection.sock = _dial((connection.host, connection.port), check)
                return connection
            except socket.timeout:
                pass
            except (FileNotFoundError, ConnectionError, json.JSONDecodeError):
                if time.monotonic() >= until:
                    raise _not_running(self.home) from None
                time.sleep(RETRY_SECONDS)
            if check is not None:
                check(patience + time.monotonic() - until)


def _not_running(home: object) -> SkeinError:
    if "SKEIN_TASK_ID" not in os.environ:
        return SkeinError("not-running", f"No node runs on {home}.", "Start it: skein daemon start")
    return SkeinError(
        "not-running",
        "This task cannot reach the node of the machine that runs it.",
        "It needs full rights there (skein accept commands --full-rights MACHINE) and a job with real_home=True.",
    )


def _is_write(procedure: str, given: dict[str, Any]) -> bool:
    if procedure == "management/call":
        procedure = str(given.get("procedure")).replace(".", "/")
    return procedure not in READS


def _accepted(answer: Any, line: socket.socket) -> Any:
    # 304 is no redirect, but the answer to a conditional request.
    if answer.status >= 300 and answer.status != 304:
        with answer:
            text, exit_code = answer.read().decode(errors="replace"), answer.getheader("skein-exit-code")
        _hang_up(line)
        if exit_code is not None:
            raise SkeinError(f"http-{answer.status}", f"The command ended with exit code {exit_code}.", text)
        if answer.status < 400:
            location = answer.getheader("location")
            raise SkeinError(f"http-{answer.status}", f"The service answered {answer.status} {answer.reason}", f"Redirects are not followed. It points to: {location}" if location else "")
        raise _failure(text or answer.reason, f"http-{answer.status}")
    answer.line = line
    return answer


def _as_json(value: Any) -> Any:
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    hint = "Pass a lock to put() or delete()." if hasattr(value, "token") else "Convert it first, such as with str() or decode()."
    raise TypeError(f"Skein cannot send a {type(value).__name__}. {hint}")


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
    except BROKEN:
        raise SkeinError("unknown-outcome", "The node stopped before it had answered.", "Look whether it was done.") from None


def _frames(answer: Iterable[bytes]) -> Iterator[Any]:
    event = b""
    for line in answer:
        if not line.endswith(b"\n"):
            raise http.client.IncompleteRead(line)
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
        if failure["code"] == "needs-answer":
            return NeedsAnswerError(failure["message"], failure["hint"])
        return SkeinError(failure["code"], failure["message"], failure.get("hint", ""))
    except (ValueError, KeyError, AttributeError, TypeError):
        return SkeinError(otherwise, text)


Status = Literal["connected", "node-stopped", "node-silent", "no-majority"]

# What a node answers while it stops, and what passes when the majority is back.
INTERRUPTIONS = {"unknown-outcome", "cancelled"}
OUTAGES = {*INTERRUPTIONS, "not-running", "no-quorum", "no-coordinator", "timed-out", "disk-full", "disk-failed"}
RESUMABLE = re.compile(r"\w+/watch(One|Log)?|topics/subscribe|queues/take|mail/read|services/(offer|forward)")
HEARTBEAT_SECONDS = 2
# Neither an election nor a busy moment is worth a report.
BAD_HEARTBEATS_MIN = 2
NOTICES = {
    "connected": "Skein is connected again.",
    "node-stopped": "Skein's node has stopped. Waiting for it to start again.",
    "node-silent": "Skein's node does not answer. Waiting for it.",
    "no-majority": "Skein reaches no majority of the voters.",
}

log = logging.getLogger("skein")


class Stopped(SkeinError):
    """The caller's `stop` event is set."""


def silence_limit(seconds: float) -> Check:
    def check(silence: float) -> None:
        if silence >= seconds:
            raise SkeinError("timed-out", "The node does not answer.")

    return check


class StatusMonitor:
    """Reports the changes of a client's status, and sends heartbeats for as long as an operation exists."""

    def __init__(self, node: Connection, report: Callable[[Status], object] | None) -> None:
        self.node, self._report = node, report
        self.status: Status = "connected"
        self._operations: weakref.WeakSet[Operation] = weakref.WeakSet()
        self._lock = threading.Lock()
        self._heartbeats: threading.Thread | None = None

    def __reduce__(self) -> Any:
        """A client can be passed to another process."""
        return StatusMonitor, (self.node, self._report)

    def add(self, operation: Operation) -> None:
        with self._lock:
            self._operations.add(operation)
            if self._heartbeats is None or not self._heartbeats.is_alive():
                self._heartbeats = threading.Thread(target=self._beat, daemon=True)
                self._heartbeats.start()

    def set(self, status: Status) -> None:
        with self._lock:
            previous, self.status = self.status, status
            keeps_waiting = all(operation.has_begun for operation in self._operations)
        if status != previous and self._report is not None:
            self._report(status)
        elif status != previous:
            log.warning(NOTICES[status] + (" Waiting for it." if status == "no-majority" and keeps_waiting else ""))

    def _beat(self) -> None:
        stale = 0
        while True:
            time.sleep(HEARTBEAT_SECONDS)
            with self._lock:
                if not self._operations:
                    self._heartbeats = None
                    return
            try:
                with self.node._begin("kv/usage", {}, silence_limit(BAD_HEARTBEATS_MIN * HEARTBEAT_SECONDS)) as answer:
                    stale = stale + 1 if json.load(answer)["provenance"]["consistency"] == "stale" else 0
                self.set("no-majority" if stale >= BAD_HEARTBEATS_MIN else "connected")
            except SkeinError as error:
                if error.code == "timed-out":
                    self.set("node-silent")
            except (OSError, *BROKEN):
                pass  # The operations themselves report any other failure.


class Operation:
    """Until it has begun, it fails like a single call."""

    line: Line

    def __init__(self, monitor: StatusMonitor, stop: threading.Event | None = None, timeout: float | None = None, awaited: str = "", has_begun: bool = False) -> None:
        self.stop, self.timeout, self.has_begun = stop, timeout, has_begun
        self._monitor, self._awaited = monitor, awaited
        self._started_at = time.monotonic()
        monitor.add(self)

    @property
    def age(self) -> float:
        return time.monotonic() - self._started_at

    @property
    def time_left(self) -> float | None:
        return None if self.timeout is None else self.timeout - self.age

    def write(self, procedure: str, **given: Any) -> Any:
        """Like `ask`, for a call that may take effect after its timeout."""
        try:
            return self.ask(procedure, **given)
        except SkeinError as error:
            if error.code != "timed-out":
                raise
            raise unconfirmed(self._awaited) from None

    def ask(self, procedure: str, **given: Any) -> Any:
        """Repeats an idempotent call until it is answered."""
        while True:
            with self._attempt(), self._begin(procedure, given) as answer:
                result, self.has_begun = json.load(answer), True
                return result

    def follow(self, procedure: str, given: Callable[[], dict[str, Any]]) -> Generator[Any, None, None]:
        """Yields the frames of one subscription after another, and ends when `stop` is set."""
        with contextlib.suppress(Stopped):
            while True:
                self.check()
                with self._attempt(), self._begin(procedure, given()) as answer:
                    for frame in _frames(answer):
                        self.has_begun = True
                        yield frame
                        self.check()
                    raise ConnectionResetError("a node that stops ends its subscriptions first")

    def resume(self, procedure: str, **given: Any) -> Generator[Any, None, None]:
        """Like `follow`, each time from where it was."""
        is_resumed = has_caught_up = False
        while True:
            try:
                for frame in self.follow(procedure, lambda: given):
                    given.update(_position(procedure, given, frame))
                    if not (is_resumed and frame.get("type") == "listening"):
                        yield frame
                    is_resumed, has_caught_up = True, False
                return
            except SkeinError as error:
                if error.code != "not-found" or not is_resumed or has_caught_up:
                    raise
            # A node that was killed may have lost the end of its log. A read waits until it has caught up.
            self.ask("kv/range", limit=1, keysOnly=True)
            has_caught_up = True

    def check(self, silence: float = 0) -> None:
        if self.stop is not None and self.stop.is_set():
            raise self.stopped()
        if self.timeout is not None and self.age >= self.timeout:
            raise SkeinError("timed-out", f"Timed out waiting for {self._awaited or 'the node'}.") from None

    def stopped(self) -> Stopped:
        return Stopped("cancelled", f"Stopped waiting for {self._awaited or 'the node'}.")

    def passes(self, code: str) -> bool:
        return code in (OUTAGES if self.has_begun else INTERRUPTIONS) or (code == "not-running" and self.age < RESTART_SECONDS)

    def _begin(self, procedure: str, given: dict[str, Any]) -> Any:
        answer = self._monitor.node._begin(procedure, given, self.check)
        self.line = answer.line
        if self._monitor.status == "node-stopped":
            self._monitor.set("connected")
        return answer

    @contextlib.contextmanager
    def _attempt(self) -> Generator[None, None, None]:
        """Swallows an outage, and pauses after it."""
        try:
            yield
            return
        except SkeinError as error:
            if not self.passes(error.code):
                raise
            if error.code == "not-running":
                self._monitor.set("node-stopped")
            else:
                self.has_begun = True
        except BROKEN:
            if not self.passes("unknown-outcome"):
                raise
            self.has_begun = True
        self.check()
        time.sleep(RETRY_SECONDS)


def _position(procedure: str, given: dict[str, Any], frame: Any) -> dict[str, Any]:
    """The fields of the input that resume after this frame. A view needs none, because its frames are whole."""
    if procedure == "kv/watch":
        return {"fromRevision": frame["through"] + 1}
    if procedure == "tasks/watchOne":
        task = re.search(r"\.\d+$", given["selector"])
        return {"selector": f"{frame['view']['job']['id']}{task[0] if task else ''}"}
    if procedure == "services/forward":
        return {field: frame[field] for field in ("port", "pin") if field in frame}
    if procedure == "services/offer" and "pinnedCallers" in frame:
        return {"pinnedCallers": frame["pinnedCallers"]}
    if procedure == "topics/subscribe" and frame["type"] == "listening":
        return {"cursor": frame["cursor"]}
    if procedure == "topics/subscribe" and "source" in frame:
        return {"cursor": {**given["cursor"], **frame.get("cursor", {}), frame["source"]: frame["number"]}}
    return {}


class Client(Connection):
    """The subscriptions of the API, on which the helpers of each area are built."""

    _monitor: StatusMonitor

    def watch(self, procedure: str, *, timeout: float | None = None, **given: Any) -> Generator[Any, None, None]:
        """Yields the frames of a streaming procedure, such as `kv/watch`, through outages and until you stop reading."""
        if RESUMABLE.fullmatch(procedure):
            yield from self.follow(procedure, timeout=timeout, **given)
        else:
            with self._begin(procedure, given, None if timeout is None else Deadline(timeout, procedure), RESTART_SECONDS) as answer:
                yield from _frames(answer)

    def follow(self, procedure: str, *, timeout: float | None = None, **given: Any) -> Generator[Any, None, None]:
        """Like `watch`, but also repeats a procedure that ends with its node, such as `locks/hold`."""
        return Operation(self._monitor, None, timeout, procedure).resume(procedure, **given)


UNCHECKED_MAX = 100
# By job and the handler that was given the failure. What is left is reported at exit.
_unchecked: dict[tuple[int, HandlerScope | None], SkeinError] = {}
_handling: contextvars.ContextVar[HandlerScope | None] = contextvars.ContextVar("skein_handler", default=None)


class HandlerScope:
    """The handling of one message, from now on in the calling code."""

    def __init__(self) -> None:
        self.outer, self.is_over = _open_scope(_handling.get()), False
        _handling.set(self)

    def finish(self) -> None:
        """Raises `task-failed` if the handler has not looked at a failure that it was given."""
        failures = self.end()
        if failures:
            raise failures[0]

    def end(self) -> list[SkeinError]:
        """Returns the handler's unchecked failures, which are then no longer reported at exit."""
        self.is_over = True
        failures = [_unchecked.pop(key, None) for key in list(_unchecked) if key[1] is self]
        return [failure for failure in failures if failure is not None]


def _open_scope(scope: HandlerScope | None) -> HandlerScope | None:
    while scope is not None and scope.is_over:
        scope = scope.outer
    return scope


class FailureCheck:
    """Records whether a program knows that a job has failed."""

    def __init__(self, job: int) -> None:
        self.job, self.is_checked = job, False
        # A handler may have another thread wait for its job.
        self._creator = _handling.get()

    def expect(self, failure: SkeinError) -> None:
        if self.is_checked:
            return
        _unchecked[self.job, _open_scope(_handling.get() or self._creator)] = failure
        for oldest in list(_unchecked)[:-UNCHECKED_MAX]:
            _unchecked.pop(oldest, None)

    def confirm(self) -> None:
        self.is_checked = True
        for key in list(_unchecked):
            if key[0] == self.job:
                _unchecked.pop(key, None)


class FailedJob(dict):  # type: ignore[type-arg]
    """The details of a job that has not succeeded. Reading `state` or `counts`, or all of them, counts as a check."""

    check: FailureCheck

    def __getitem__(self, key: str) -> Any:
        if key in ("state", "counts"):
            self.check.confirm()
        return super().__getitem__(key)

    def get(self, key: str, default: Any = None) -> Any:
        return self[key] if key in self else default

    def items(self) -> Any:
        self.check.confirm()
        return super().items()

    def __iter__(self) -> Any:
        self.check.confirm()
        return super().__iter__()

    def __repr__(self) -> str:
        return repr(dict(self))


def discards_result(caller: types.FrameType) -> bool:
    """Whether the call that this frame is making is a statement of its own, so that nothing can look at its result."""
    following = (each.opname for each in dis.get_instructions(caller.f_code) if each.offset > caller.f_lasti)
    return next(following, None) == "POP_TOP"


@atexit.register
def _fail_if_unchecked() -> None:
    """Registered at import, so that it runs after the program's own handlers."""
    # A program that has raised has failed already, and a person at the prompt has seen the job.
    if not _unchecked or hasattr(sys, "last_value") or hasattr(sys, "ps1"):
        return
    for failure in _unchecked.values():
        print(f"skein: This program has not checked a failure. {failure}", file=sys.stderr)
    # Only `os._exit` can still set the exit code, and it writes no buffers.
    for each in gc.get_objects():
        if issubclass(type(each), io.IOBase):
            with contextlib.suppress(Exception):
                each.flush()
    os._exit(1)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_unchecked.clear)


OVER = {"succeeded", "failed", "cancelled", "timed-out"}


class Commands(Client):
    def submit(self, command: Iterable[object], files: Iterable[object] | None = None, lines: Iterable[object] | None = None, cwd: str | os.PathLike[str] = ".", *, timeout: float | None = None, **more: Any) -> Job:
        """Submits a job: a single task, or one per matching file or per line. `more` is passed on to `tasks/submit`, such as `project=True`
        or `only_named=True`. `timeout` limits this call, and `timeoutMs` each task. Raises `NeedsAnswerError` if it is not clear which files to send.
        """
        more = {re.sub("_(.?)", lambda match: match[1].upper(), name): value for name, value in more.items()}
        if files is not None:
            more["each"] = {"type": "files", "globs": [files] if isinstance(files, str) else [str(one) for one in files]}
        elif lines is not None:
            more["each"] = {"type": "lines", "lines": [str(line) for line in lines]}
        argv = [str(word) for word in command]
        more.setdefault("callerEnv", dict(os.environ))
        # A program that waits for its job would otherwise hang on a question.
        more.setdefault("isAwaited", True)
        submitted = self.ask("tasks/submit", argv=argv, cwd=os.path.abspath(cwd), timeout=timeout, **more)
        return Job(self, submitted["job"], submitted["warnings"], is_own=True)

    def job(self, id: int) -> Job:
        """Returns a job that was submitted earlier."""
        return Job(self, id)

    @contextlib.contextmanager
    def attach(self, task: str, *, timeout: float | None = None) -> Iterator[BinaryIO]:
        """Waits until a task that was submitted with `interactive="pipe"` runs, and yields its standard input and output."""
        deadline = None if timeout is None else Deadline(timeout, f"task {task}")
        with contextlib.closing(self._connect(RESTART_SECONDS, deadline)) as connection, connection.sock.makefile("rwb") as pipe:
            headers = {"authorization": f"Bearer {self.token}", "connection": "upgrade", "upgrade": "skein-attach"}
            connection.request("GET", f"/api/attach/{task}/stdio", headers=headers)
            if b" 101 " not in pipe.readline():
                raise SkeinError("not-found", f"Task {task} has ended.")
            http.client.parse_headers(pipe)
            cast(Line, connection.sock).check = None
            yield cast(BinaryIO, pipe)


class Job:
    """A submitted job. Its `id` can be passed to `skein show`. `warnings` are sentences about its submission."""

    def __init__(self, skein: Client, id: int, warnings: Iterable[str] = (), *, is_own: bool = False) -> None:
        self.skein = skein
        self.id = id
        self.warnings = list(warnings)
        self._check = FailureCheck(id)
        self._is_own = is_own

    def results(self, *, timeout: float | None = None) -> Iterator[Task]:
        """Yields the tasks in order, each as soon as it and all earlier ones have finished and their files are delivered. Then raises
        if results cannot be written or changes cannot be carried out. A failure that the program never looks at makes it exit with code 1.
        """
        operation, yielded, total = self._following(timeout), 0, 1
        while yielded < total:
            offset = yielded
            for frame in operation.resume("tasks/watchOne", selector=str(self.id), offset=offset, limit=100, canAnswer=False):
                tasks, total = frame["view"]["tasks"], frame["view"]["tasksTotal"]
                for task in itertools.takewhile(lambda one: one["state"] in OVER and not one.get("undelivered"), tasks[yielded - offset :]):
                    yielded += 1
                    yield Task(self.skein, task, self._check)
                if yielded == offset + len(tasks):
                    break
                if frame["view"]["job"]["state"] in OVER:
                    self._check_delivery(frame["view"]["job"]["delivery"])
        # Deletions, and changes that several tasks make to one file, are carried out only after the last task.
        job = self._done(operation)
        if job["state"] != "succeeded":
            self._check.expect(_not_succeeded(job))

    def done(self, *, timeout: float | None = None) -> dict[str, Any]:
        """Waits until the job has finished and its results are delivered. Returns the job's details; `state` is the outcome.
        Raises if results cannot be written, or the tasks' changes cannot be carried out here. A job that has not succeeded raises
        `task-failed` if the details are discarded, and makes the program exit with code 1 if their `state` is never read.
        """
        job = self._done(self._following(timeout))
        if job["state"] == "succeeded":
            return job
        if not self._check.is_checked and discards_result(sys._getframe(1)):
            self._check.confirm()
            raise _not_succeeded(job)
        self._check.expect(_not_succeeded(job))
        failed = FailedJob(job)
        failed.check = self._check
        return failed

    def _done(self, operation: Operation) -> dict[str, Any]:
        for frame in operation.resume("tasks/watchOne", selector=str(self.id), limit=1, failedFirst=True, canAnswer=False):
            job = frame["view"]["job"]
            delivery = job["delivery"]
            if job["state"] in OVER and not (delivery and delivery["pending"] and not delivery["error"]):
                fails = job["state"] == "succeeded" and job["counts"]["failed"] and "stopAfter" not in job
                if job["state"] == "succeeded" and not fails:
                    self._check_delivery(delivery)
                if fails or job["state"] == "failed":
                    self._check_answered(job.get("unanswered"))
                    self._check_carried_out(frame["view"]["tasks"][0])
                return {**job, "state": "failed"} if fails else job
        raise AssertionError("a followed subscription does not end")

    def cancel(self, reason: str = "", *, timeout: float | None = None) -> None:
        # Whoever loses a lock must still be able to stop the work that they have started.
        unfenced: dict[str, Any] = {"fences": []} if self._is_own else {}
        self.skein.ask("tasks/cancel", selector=str(self.id), reason=reason, timeout=timeout, **unfenced)
        self._check.confirm()

    def _following(self, timeout: float | None) -> Operation:
        return Operation(self.skein._monitor, timeout=timeout, awaited=f"job {self.id}", has_begun=True)

    def _check_answered(self, failure: dict[str, Any] | None) -> None:
        """A task has asked for a file, and a program cannot answer. The hint has the command that does."""
        if failure:
            raise SkeinError(failure["code"], f"Job {self.id} has failed: {failure['message']}.", failure["hint"])

    def _check_carried_out(self, task: dict[str, Any]) -> None:
        """A task that has failed although its command succeeded left changes that could not be made here."""
        if task["state"] == "failed" and task["attempts"] and task["attempts"][-1]["exitCode"] == 0:
            raise SkeinError("precondition-failed", f"Job {self.id} could not be carried out: {task['reason']}")

    def _check_delivery(self, delivery: dict[str, Any] | None) -> None:
        if delivery and delivery["error"]:
            raise SkeinError("precondition-failed", f"The results of job {self.id} are not all in their folder: {delivery['error']}")


class Task:
    """The outcome of one task. `label` is its input file or line, and `reason` says why it has its `state`."""

    def __init__(self, skein: Client, task: dict[str, Any], check: FailureCheck | None = None) -> None:
        last: Any = task["attempts"][-1] if task["attempts"] else None
        self.skein = skein
        self.index, self.label = task["index"], task["label"]
        self._outcome = {"state": task["state"], "reason": task["reason"], "exitCode": last and last["exitCode"]}
        self._check = check or FailureCheck(task["job"])
        self._is_unchecked = task["state"] != "succeeded"
        self._name = f"{task['job']}.{task['index']}"
        self.machine = last and last["node"]["name"]
        self._output = last and {"selector": self._name, "attempt": last["number"]}

    @property
    def state(self) -> str:
        return str(self._inspect("state"))

    @property
    def reason(self) -> str:
        return str(self._inspect("reason"))

    @property
    def exit_code(self) -> int | None:
        code: int | None = self._inspect("exitCode")
        return code

    def _inspect(self, field: str) -> Any:
        if self._is_unchecked:
            self._is_unchecked = False
            self._check.confirm()
        return self._outcome[field]

    def text(self, stream: str = "stdout", *, timeout: float | None = None) -> str:
        """Returns the task's standard output, or its standard error if given "stderr". Raises like `bytes`, and if standard output is not text."""
        output, code_page = self._read(stream, timeout)
        # Standard error is for people, who are better served by a replaced character.
        if code_page or stream != "stdout":
            return "".join(_decoded(line, code_page) for line in output.splitlines(keepends=True))
        try:
            return output.decode()
        except UnicodeDecodeError:
            raise SkeinError("bad-input", f"The output of task {self._name} is not UTF-8 text.", "Use bytes().") from None

    def bytes(self, stream: str = "stdout", *, timeout: float | None = None) -> builtins.bytes:
        """The standard output of a task that has not succeeded raises `task-failed`, unless `state`, `reason` or `exit_code` has been read."""
        return self._read(stream, timeout)[0]

    def _read(self, stream: str, timeout: float | None) -> tuple[builtins.bytes, int | None]:
        if self._is_unchecked and stream == "stdout":
            self._check.confirm()
            name = f"{self._name} ({self.label})" if self.label else self._name
            reason = self._outcome["reason"] or self._outcome["state"]
            raise SkeinError("task-failed", f"Task {name} has not succeeded: {reason}", "To read what it has printed anyway, check its state first.")
        parts, offset, until, code_page = [], 0, time.monotonic() + 30, None
        deadline = self.skein._deadline(timeout, "the task's output")
        while self._output:
            if deadline is not None:
                deadline()
                timeout = deadline.ends_at - time.monotonic()
            part = self.skein.ask("tasks/readLog", **self._output, stream=stream, offset=offset, bytesMax=2**20, encoding="base64", timeout=timeout)
            if part["missingBytes"] or part["droppedBytes"]:
                raise SkeinError("limit-reached", f"{self.label} wrote more than is kept.", "Have it write a file.")
            if part["source"] == "none":
                if time.monotonic() > until:
                    raise SkeinError("peer-unreachable", f"{self.machine}, which has the output, cannot be asked.")
                time.sleep(0.5)
                continue
            parts.append(base64.b64decode(part["base64"]))
            code_page = part.get("codePage")
            if part["ended"] and part["nextOffset"] >= part["totalBytes"]:
                break
            offset = part["nextOffset"]
        return b"".join(parts), code_page


def _not_succeeded(job: dict[str, Any]) -> SkeinError:
    return SkeinError("task-failed", f"Job {job['id']} has not succeeded: its state is “{job['state']}”.", f"See: skein show {job['id']}")


def _decoded(line: bytes, code_page: int | None) -> str:
    """On Windows, console programs write in the machine's code page and others in UTF-8."""
    try:
        return line.decode()
    except UnicodeDecodeError:
        return line.decode(f"cp{code_page}" if code_page else "utf-8", errors="replace")


class NotRunnable(TypeError):
    """None of the handler's body has run."""


def run_handler(handler: Callable[[Any], Any], argument: Any) -> Any:
    """Returns only when the handler has run to its end. Merely calling an `async def` or a generator does not start it."""
    result = handler(argument)
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise NotRunnable("The handler is a generator, whose body would never run. Remove its “yield”.")
    if not inspect.isawaitable(result):
        return result
    import asyncio

    with contextlib.suppress(RuntimeError):
        asyncio.get_running_loop()
        raise NotRunnable("This call blocks the event loop, so its handler cannot run. Make the call in another thread.")
    return asyncio.run(asyncio.wait_for(result, None))


def lacks_program(error: Exception) -> bool:
    """Whether a handler could not import a module or start a program, or a shell has reported that."""
    if isinstance(error, subprocess.CalledProcessError):
        return error.returncode in (126, 127, 9009)
    if isinstance(error, (FileNotFoundError, PermissionError)):
        frame, _ = list(traceback.walk_tb(error.__traceback__))[-1]
        # The same errors report a working folder that cannot be entered, which may be the message's fault.
        return frame.f_globals.get("__name__") == "subprocess" and (error.filename is None or str(error.filename) != str(frame.f_locals.get("cwd")))
    return isinstance(error, ModuleNotFoundError)


Result = TypeVar("Result")

# The timeout of a request that does not wait for other holders.
TRY_SECONDS = 30
# The node sends a heartbeat every five seconds. If two are missed, it is hung and no longer renews the lease.
SILENCE_SECONDS = 10
# How long a participant whose work has used up the timeout gets to leave, and to learn whether the others have finished.
LEAVE_SECONDS = 10


class Lock:
    """A held lock. `token` is the fencing token: pass it to the resource you write to. `lost` is set once the lock may be lost."""

    def __init__(self, token: int, name: str = "") -> None:
        self.name, self.token = name, token
        self.lost = threading.Event()


class LockRequest(Operation):
    """Waits through outages, but a lock that has been granted ends with its connection."""

    lock: Lock | None = None

    def passes(self, code: str) -> bool:
        return self.lock is None and code != "timed-out" and super().passes(code)

    def check(self, silence: float = 0) -> None:
        if self.lock is not None:
            silence_limit(SILENCE_SECONDS)(silence)
            return
        try:
            super().check()
        except SkeinError as error:
            if error.code != "timed-out":
                raise
            # A node that works reports the timeout first, so this one says nothing about the lock's holder.
            raise SkeinError(error.code, f"The node did not answer the request for {self._awaited} in time.", "See: skein status") from None


class Locks(Client):
    @contextlib.contextmanager
    def lock(self, name: str, *, timeout: float | None = None, stop: threading.Event | None = None, **more: Any) -> Iterator[Lock]:
        """Waits for the lock, for at most `timeout` seconds or until `stop` is set. It is released at the end of the block, or
        when this program dies. Raises `unknown-outcome` there if it was lost. Skein's own writes in the block carry the
        lock, and raise `precondition-failed` after a loss. `more` is passed on to `locks/hold`.
        """
        with self._holding({**more, "name": name}, timeout, stop, False) as lock:
            yield lock
            if not self._is_held(lock):
                raise SkeinError("unknown-outcome", f"The lock {name} was lost.", "Another program may have held it meanwhile.")

    def latch(self, name: str, work: Callable[[Lock], Result], *, timeout: float | None = None, stop: threading.Event | None = None, **more: Any) -> Result:
        """Keeps one copy running. `work` must return when `lock.lost` is set, and is then called again with a new token.
        `stop` sets `lock.lost` too, and ends the latch with `cancelled`. People start a latch at boot, so it also waits for a majority.
        """
        is_requeued = False
        while True:
            with self._holding({**more, "name": name}, timeout, stop, is_requeued, is_latch=True) as lock:
                if stop is not None:
                    threading.Thread(target=_pass_on, args=(stop, lock.lost), daemon=True).start()
                try:
                    result: Result = run_handler(work, lock)
                    if self._is_held(lock):
                        return result
                except Exception:
                    if self._is_held(lock):
                        raise
            if stop is None or not stop.is_set():
                log.warning("The lock %s was lost. Waiting for it again.", name)
            is_requeued = more["wait"] = True

    @contextlib.contextmanager
    def _holding(self, wanted: dict[str, Any], timeout: float | None, stop: threading.Event | None, is_requeued: bool, is_latch: bool = False) -> Iterator[Lock]:
        if timeout is not None and timeout <= 0:
            # As in `threading.Lock`, -1 means forever.
            wanted, timeout = {**wanted, "wait": timeout < 0}, None
        elif timeout is None and "waitMs" in wanted:
            timeout = wanted["waitMs"] / 1000
        limit = timeout + ANSWER_SECONDS if timeout is not None else None if wanted.get("wait", True) else TRY_SECONDS
        has_begun = is_requeued or (is_latch and wanted.get("wait", True))
        request = LockRequest(self._monitor, stop, limit, f"the lock {wanted['name']}", has_begun)
        frames = request.follow("locks/hold", lambda: wanted if timeout is None else {**wanted, "waitMs": max(0, round(1000 * (timeout - request.age)))})
        grant = next((frame for frame in frames if frame["type"] == "granted"), None)
        if grant is None:
            raise request.stopped()
        request.line.settimeout(None)
        lock = request.lock = Lock(grant["token"], wanted["name"])
        scope = LockScope(grant.get("fences", []))
        # This keeps the connection open after a loss: closing it tells the node that the work has stopped.
        with request.line.makefile("rb"):
            try:
                threading.Thread(target=_watch_for_loss, args=(frames, lock), daemon=True).start()
                scope.enter()
                yield lock
            except Exception:
                self._is_held(lock)
                raise
            finally:
                scope.leave(lock.lost.is_set())
                _hang_up(request.line)

    def _is_held(self, lock: Lock) -> bool:
        """Asks the node, because after a sleep the news of a loss may still be on its way. Sets `lock.lost` if it is not."""
        given = {"name": lock.name, "token": lock.token, "isOver": True}
        if not lock.lost.is_set():
            with contextlib.suppress(SkeinError, *BROKEN), self._begin("locks/guard", given, silence_limit(SILENCE_SECONDS)) as answer:
                if json.load(answer).get("isHeld"):
                    return True
        lock.lost.set()
        return False

    def _find_outage(self) -> str | None:
        """A barrier is silent while it waits, so only a question tells absent participants from a node that cannot see them."""
        try:
            with self._begin("kv/usage", {}, Deadline(ANSWER_SECONDS, "the node")) as answer:
                return "no majority of the voters is reachable" if json.load(answer)["provenance"]["consistency"] == "stale" else None
        except (SkeinError, *BROKEN):
            return "the node does not answer"

    @contextlib.contextmanager
    def barrier(self, name: str, parties: int, *, timeout: float | None = None, stop: threading.Event | None = None) -> Iterator[None]:
        """Enters the block once `parties` participants have arrived, and leaves it once all have finished theirs."""
        given = {"name": name, "parties": parties, "participant": os.urandom(16).hex()}
        awaited = f"{parties} participants at the barrier {name}"

        def states(operation: Operation) -> Generator[Any, None, None]:
            try:
                for given["state"] in operation.follow("locks/barrier", lambda: given):
                    yield given["state"]
            except SkeinError as error:
                outage = self._find_outage() if error.code == "timed-out" else None
                if outage is None:
                    raise
                progress = " All had arrived, and this one has finished." if given.get("isDone") else ""
                raise SkeinError(error.code, f"Timed out at the barrier {name}: {outage}.{progress}", "See: skein status") from None
            raise operation.stopped()

        inside = Operation(self._monitor, stop, timeout, awaited)
        leaving = Operation(self._monitor, stop, timeout, f"the others to finish at the barrier {name}", has_begun=True)
        frames = states(inside)
        next(state for state in frames if state["round"])
        inside.stop, inside.timeout = threading.Event(), None
        reader = threading.Thread(target=_read_on, args=(frames,), daemon=True)
        reader.start()
        try:
            yield
        finally:
            inside.stop.set()
            _hang_up(inside.line)
            reader.join()
        given["isDone"] = True
        if timeout is not None:
            leaving.timeout = max(timeout, leaving.age + LEAVE_SECONDS)
        with contextlib.closing(states(leaving)) as frames:
            for state in frames:
                if state["place"] == "finished":
                    if not state["unfinished"]:
                        return
                    leaving.timeout = timeout


def _watch_for_loss(frames: Iterator[Any], lock: Lock) -> None:
    try:
        with contextlib.suppress(OSError, ValueError, SkeinError, *BROKEN):
            next((frame for frame in frames if frame["type"] == "lost"), None)
    finally:
        lock.lost.set()


def _pass_on(stop: threading.Event, lost: threading.Event) -> None:
    while not lost.wait(RETRY_SECONDS):
        if stop.is_set():
            lost.set()


def _read_on(frames: Iterator[Any]) -> None:
    """A failure comes again when the participant leaves."""
    with contextlib.suppress(SkeinError):
        for _ in frames:
            pass


# How long a stopping consumer waits for the answer to its last report. The node logs the report either way.
LAST_REPORT_SECONDS = 2


class _MessageFields(TypedDict):
    id: int
    body: str
    tries: int


class Message(_MessageFields, total=False):
    """A queue's message. One that is large or not text is also in `file`. `body` is whole, or reading it raises."""

    file: str


class _FileMessage(dict):  # type: ignore[type-arg]
    """A message that the node hands over as a file, which is read only if the handler asks for `body`."""

    @functools.cached_property
    def _text(self) -> str:
        try:
            return pathlib.Path(self["file"]).read_bytes().decode()
        except UnicodeDecodeError:
            raise SkeinError("bad-input", f"Message {self['id']} is not UTF-8 text.", 'Read its "file".') from None

    def __getitem__(self, key: str) -> Any:
        value = super().__getitem__(key)
        return self._text if key == "body" and value is ... else value

    def __iter__(self) -> Iterator[str]:
        """Being overridden makes `dict()`, `copy()` and `**` use `__getitem__`."""
        return super().__iter__()

    # Those of `dict` bypass `__getitem__`.
    get, items, values, pop = abc.Mapping.get, abc.Mapping.items, abc.Mapping.values, abc.MutableMapping.pop  # type: ignore[assignment]


class _PostFields(NamedTuple):
    sender: str
    at: datetime.datetime
    body: str


class Post(_PostFields):
    """Unpacks as `sender, at, body`; the topic is only an attribute."""

    topic: str = ""


@dataclasses.dataclass(frozen=True)
class Missed:
    """Posts that are lost for good. `sender` is None if they came from several machines.

    With `is_upper_bound`, some of them may be older than the subscriber has asked for.
    """

    sender: str | None
    count: int
    topic: str = dataclasses.field(default="", compare=False)
    is_upper_bound: bool = dataclasses.field(default=False, compare=False)


class Receipt(NamedTuple):
    """Unless the message has arrived, it waits on this machine until it is delivered or withdrawn, and `reason` says why."""

    id: int
    arrived: bool
    reason: str


class Mail:
    def __init__(self, frame: Any, report: Callable[[float | None], Operation]) -> None:
        self.id: int = frame["id"]
        self.sender: str = frame["from"]["name"]
        self.at = _time_of(frame)
        self.body: str = frame["body"]
        self.is_confirmed = False
        self._report = report
        self._scope = HandlerScope()

    def confirm(self, *, timeout: float | None = None) -> None:
        """Removes the message from its mailbox. Raises `task-failed` instead if a job has failed since it was received, and nothing has checked that."""
        self._scope.finish()
        self._report(timeout).write("mail/confirm", id=self.id)
        self.is_confirmed = True


class Report(Operation):
    """A report on a message is still sent after `stop`, and gets a moment for its answer."""

    def check(self, silence: float = 0) -> None:
        if self.age >= LAST_REPORT_SECONDS:
            super().check()


class Messages(Client):
    def enqueue(self, queue: str, body: str, *, timeout: float | None = None, **more: Any) -> bool:
        """Adds a message; `more` is `key`, `priority`, `retries`, `delayMs`, `isLine` or `file`. Returns False if the `key` is there already."""
        if more.get("file") is not None:
            more["file"] = pathlib.Path(more["file"]).absolute()
        return bool(self.ask("queues/put", queue=queue, messages=[{"body": body, **more}], timeout=timeout)["count"])

    def take(self, queue: str, work: Callable[[Message], object] | Callable[[dict[str, Any]], object], *, stop: threading.Event | None = None, timeout: float | None = None) -> None:
        """Calls `work` with each message in turn, until `stop` is set. Returning acknowledges the message; raising has it redelivered.
        If `work` raises because a program or module is missing, the message uses no try and the error is passed on.
        """
        taking = Operation(self._monitor, stop, timeout, f"messages of {queue}")
        with contextlib.closing(taking.resume("queues/take", queue=queue, callsBegin=True)) as messages:
            for message in messages:
                delivery = {"queue": queue, "id": message["id"], "token": message["token"]}
                # After `begin`, a message that crashes this process uses up a try.
                if not self._report("queues/begin", delivery, stop, taking.time_left):
                    continue
                scope = HandlerScope()
                try:
                    run_handler(work, _FileMessage(message, body=...) if "file" in message else message)
                    scope.finish()
                    outcome = {"type": "done"}
                except (KeyboardInterrupt, Exception) as error:
                    scope.end()
                    if isinstance(error, Exception) and lacks_program(error):
                        self._report("queues/settle", {**delivery, "outcome": {"type": "back", "lacksProgram": True}}, stop, LAST_REPORT_SECONDS)
                        remove = f"skein queue remove {shlex.quote(queue)} {message['id']}"
                        log.error("Message %s of %s needs a program or module that is missing. If the message is at fault, remove it: %s", message["id"], queue, remove)
                        raise
                    if isinstance(error, (KeyboardInterrupt, NotRunnable)):
                        self._report("queues/settle", {**delivery, "outcome": {"type": "back"}}, stop, LAST_REPORT_SECONDS)
                        raise
                    outcome = {"type": "failed", "reason": _reason_of(error)}
                if not self._report("queues/settle", {**delivery, "outcome": outcome}, stop, taking.time_left):
                    log.warning("Message %s of %s may have gone back to the queue, and may be processed again.", delivery["id"], queue)

    def _report(self, procedure: str, given: dict[str, Any], stop: threading.Event | None, timeout: float | None = None) -> bool:
        """Returns False if the message may belong to another consumer by now, for example after a node restart."""
        try:
            Report(self._monitor, stop, timeout, has_begun=True).ask(procedure, **given)
            return True
        except SkeinError as error:
            if error.code not in ("precondition-failed", "not-found", "cancelled", "timed-out"):
                raise
            return False

    def publish(self, topic: str, body: str, *, order: Literal["none", "sender", "causal", "total"] = "sender", timeout: float | None = None) -> None:
        self.ask("topics/publish", topic=topic, body=body, order=order, timeout=timeout)

    def subscribe(self, topic: str, *, prefix: bool = False, since: float = 0, stop: threading.Event | None = None, timeout: float | None = None) -> Iterator[Post | Missed]:
        """Yields what is published after this call, beginning with the retained posts of the last `since` seconds.

        With `prefix`, follows every topic that starts with `topic`, including new ones.
        """
        family = {"prefix": True} if prefix else {}
        events = Operation(self._monitor, stop, timeout, f"posts of {topic}").resume("topics/subscribe", topic=topic, sinceMs=round(1000 * since), **family)
        next(events, None)
        return map(lambda event: _topic_event(event, event.get("topic", topic)), events)

    def send(self, machine: str, box: str, body: str, *, key: str | None = None, wait: bool = False, is_line: bool = False, stop: threading.Event | None = None, timeout: float | None = None) -> Receipt:
        """Sends a message to a mailbox on one machine. With `wait`, returns only when it has arrived. With `is_line`, a command reads it with a newline.
        A second message from this machine to the same mailbox with the same `key` is not delivered.
        """
        if timeout is None and not wait:
            timeout = 2 * RESTART_SECONDS if self.timeout is None else self.timeout
        operation = Operation(self._monitor, stop, timeout, f"the message to {machine}")
        # With a key, a repeated call delivers the message only once.
        receipt = operation.write("mail/send", to=machine, box=box, body=body, wait=wait, key=str(uuid.uuid4()) if key is None else key, **({"isLine": True} if is_line else {}))
        return Receipt(receipt["id"], receipt["arrived"], receipt["reason"])

    def receive(self, box: str, *, stop: threading.Event | None = None, timeout: float | None = None) -> Iterator[Mail]:
        """Yields the messages in one of this machine's mailboxes, including future ones. Confirm each before the next."""
        reading = Operation(self._monitor, stop, timeout, f"messages in {box}")

        def report(seconds: float | None) -> Operation:
            return Report(self._monitor, stop, reading.time_left if seconds is None else seconds, "the confirmation", has_begun=True)

        with contextlib.closing(reading.resume("mail/read", box=box)) as frames:
            for frame in (each for each in frames if each["type"] == "message"):
                mail = Mail(frame, report)
                yield mail
                if not mail.is_confirmed:
                    raise SkeinError("precondition-failed", f"Message {mail.id} of {box} was not confirmed.", "Call its confirm() before the next one.")


def _reason_of(error: Exception) -> str:
    """The node allows 400 UTF-16 units."""
    return (str(error) or type(error).__name__).encode("utf-16-le", "replace")[:800].decode("utf-16-le", "ignore")


def _topic_event(event: Any, topic: str) -> Post | Missed:
    sender = event["sender"] and event["sender"]["name"]
    if event["type"] == "missed":
        return Missed(sender, event["count"], topic, event.get("isUpperBound", False))
    post = Post(sender, _time_of(event), event["body"])
    post.topic = topic
    return post


def _time_of(frame: Any) -> datetime.datetime:
    return datetime.datetime.fromtimestamp(frame["at"] / 1000, datetime.timezone.utc)


Body = Union[bytes, str, Iterable[bytes], Iterable[str], None]

_ONLY_THIS_PROCESS = f"process:{uuid.uuid4()}"


class Offer:
    """A registered service. If it ends by itself, as when this machine leaves the swarm, the cause is logged and in `error`."""

    def __init__(self, service: str, states: Iterator[Any], stop: threading.Event) -> None:
        self.error: Exception | None = None
        self._stop = stop
        self._keeper = threading.Thread(target=self._keep, args=(service, states), daemon=True)
        self._keeper.start()

    def wait(self) -> None:
        """Waits until the offer is closed, or raises what has ended it."""
        while self._keeper.is_alive():
            # On Windows, Ctrl+C interrupts no wait without a timeout.
            self._keeper.join(1)
        if self.error is not None:
            raise self.error

    def close(self) -> None:
        self._stop.set()
        self._keeper.join()

    def __enter__(self) -> Offer:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def _keep(self, service: str, states: Iterator[Any]) -> None:
        try:
            for state in states:
                if not state["isOffered"]:
                    log.info("The service %s is not offered now: %s", service, state["reason"])
        except Exception as error:
            self.error = error
            log.error("The service %s is no longer offered: %s", service, error)


class Services(Client):
    def call(self, service: str, request: Body = b"", path: str = "/", timeout: float | None = None, *, method: str = "POST", headers: Mapping[str, str] | None = None, on: str | None = None, policy: str | None = None) -> bytes:
        """Calls a service and returns the response body as bytes. An error status or a redirect raises, with a code such as `http-307`."""
        return b"".join(self.stream(service, request, path, timeout, method=method, headers=headers, on=on, policy=policy))

    def stream(self, service: str, request: Body = b"", path: str = "/", timeout: float | None = None, *, method: str = "POST", headers: Mapping[str, str] | None = None, on: str | None = None, policy: str | None = None) -> Iterator[bytes]:
        """Yields a service's response in chunks as they arrive. `request` is bytes, text, or an iterable of either, such as a
        file. `on` names the one machine to ask. A `policy` balances over all instances, even if they are not of one group.
        """
        fields = {name.lower(): value for name, value in (headers or {}).items() if name.lower() not in ("host", "content-length", "transfer-encoding")}
        # The header itself carries Skein's token. The node puts this one in its place.
        if "authorization" in fields:
            fields["skein-authorization"] = fields.pop("authorization")
        timeout = self.timeout if timeout is None else timeout
        deadline = Deadline(timeout + ANSWER_SECONDS, f"the answer of {service}, which may have received the call") if timeout else None
        if timeout is not None:
            fields["skein-timeout-ms"] = str(int(timeout * 1000))
        if on is not None:
            fields["skein-on"] = re.sub("[^ -\xff]+", lambda found: urllib.parse.quote(found[0]), on)
        if policy is not None:
            fields["skein-policy"] = policy
        # Existing percent-escapes are preserved.
        target = urllib.parse.quote(re.sub("%(?![0-9A-Fa-f]{2})", "%25", path), safe="%/?#[]@!$&'()*+,;=:")
        target = f"/api/call/{urllib.parse.quote(service, safe='')}/{target.lstrip('/')}"
        began = time.monotonic()
        problems: list[Exception] = []
        try:
            with self._open(method.upper(), target, request, fields, problems, deadline) as answer:
                try:
                    yield from iter(answer.read1, b"")
                    if answer.length:
                        raise http.client.IncompleteRead(b"", answer.length)
                finally:
                    _hang_up(answer.line)
        except BROKEN:
            if problems:
                raise problems[0] from None
            if timeout is not None and time.monotonic() - began >= timeout:
                raise SkeinError("timed-out", f"The answer of {service} was not complete after {timeout} s.") from None
            message = f"The answer of {service} broke off: its command failed, or the connection was lost."
            raise SkeinError("unknown-outcome", message, "See what “skein serve” has printed there.") from None

    def offer(self, service: str, port: int, *, timeout: float | None = None, **more: Any) -> Offer:
        """Registers the HTTP server on this port until the offer is closed or this program exits. Returns once it is announced,
        which may take up to `timeout` seconds. Calls are balanced between programs with the same code and arguments, or the same `group`.
        """
        stop = threading.Event()
        operation = Operation(self._monitor, stop, self.timeout if timeout is None else timeout, f"the service {service} to be offered")
        more.setdefault("isCommand", False)
        if more.get("speaks") != "tcp":
            more.setdefault("group", _own_group(sys._getframe(1).f_code.co_filename))
        states = operation.resume("services/offer", name=service, target={"port": port}, **more)
        next(state for state in states if state["isOffered"])
        operation.timeout = None
        return Offer(service, states, stop)


def _own_group(caller: str) -> str:
    """The group of the programs with the same script, arguments and `caller`, which is the file that makes the offer. That file
    counts because the script may be only a launcher. Code without a file, as at the prompt or in a notebook, matches no other.
    """
    script, *arguments = sys.argv or [""]
    parts: list[str | None]
    if script == "-c" and hasattr(sys, "orig_argv"):
        parts = [_source_of(caller) or "", *sys.orig_argv[1:]]
    else:
        main = getattr(sys.modules.get("__main__"), "__file__", None) or ""
        parts = [_source_of(caller), _source_of(main), os.path.basename(script), *arguments]
    if None in parts:
        return _ONLY_THIS_PROCESS
    return "command:" + hashlib.sha256(json.dumps(parts).encode()).hexdigest()[:32]


def _source_of(path: str) -> str | None:
    """A file's text, without what differs between machines: its line endings and `#!` line. None if it cannot be read."""
    try:
        with open(path, encoding="latin-1") as file:
            return re.sub(r"\A#!.*\n", "", file.read())
    except OSError:
        return None


class Change(NamedTuple):
    """`value` is None if the key was removed."""

    key: str
    value: str | None
    revision: int


class Values(Client):
    def get(self, key: str, *, timeout: float | None = None) -> str | None:
        """Returns a key's value, or None. The read reflects every write that completed before it."""
        entry = self.ask("kv/get", key=key, timeout=timeout)["entry"]
        return entry and entry["value"]

    def put(self, key: str, value: str, *, lock: Lock | None = None, with_session: bool = False, timeout: float | None = None) -> None:
        """With `lock`, raises `precondition-failed` unless that is still held. `with_session` ends the key with this node."""
        if lock is None:
            self.ask("kv/put", key=key, value=value, withSession=with_session, timeout=timeout)
        else:
            self._write_fenced(lock, timeout, type="put", key=key, value=value, withSession=with_session)

    def delete(self, key: str, *, lock: Lock | None = None, timeout: float | None = None) -> bool:
        """Returns whether the key existed."""
        return bool(self.ask("kv/delete", key=key, timeout=timeout)["deleted"] if lock is None else self._write_fenced(lock, timeout, type="delete", key=key)["previous"])

    def compare_and_set(self, key: str, before: str | None, value: str, *, timeout: float | None = None) -> bool:
        """Sets the key only if its value is `before` (None: it does not exist). Returns whether it did."""
        # `kv/compareAndSet` has the same error code for a lost lock, which must not look like a reason to try again.
        compare = {"type": "revision", "key": key, "revision": 0} if before is None else {"type": "value", "key": key, "value": before}
        return bool(self.ask("kv/transact", compares=[compare], thenOperations=[{"type": "put", "key": key, "value": value}], timeout=timeout)["succeeded"])

    def changes(self, prefix: str | None = None, *, key: str | None = None, from_revision: int | None = None, stop: threading.Event | None = None, timeout: float | None = None) -> Iterator[Change]:
        """Yields every change after this call. Raises `precondition-failed` if the next ones are no longer retained."""
        given = {"prefix": prefix, "key": key, "fromRevision": from_revision}
        frames = Operation(self._monitor, stop, timeout, "changes").resume("kv/watch", **{name: value for name, value in given.items() if value is not None})
        return _changes(itertools.chain(list(itertools.islice(frames, 1)), frames))

    def watch_value(self, key: str, *, stop: threading.Event | None = None, timeout: float | None = None) -> Iterator[str | None]:
        """Yields a key's value now and whenever it changes. After a long outage it goes on with the latest."""
        operation, revision = Operation(self._monitor, stop, timeout, f"changes of {key}"), None
        with contextlib.suppress(Stopped):
            while True:
                read = operation.ask("kv/get", key=key)
                entry = read["entry"] or {"value": None, "revision": 0}
                if entry["revision"] != revision:
                    revision = entry["revision"]
                    yield entry["value"]
                try:
                    for change in _changes(operation.resume("kv/watch", key=key, fromRevision=read["provenance"]["slot"] + 1)):
                        revision = 0 if change.value is None else change.revision
                        yield change.value
                    return
                except SkeinError as error:
                    if error.code != "precondition-failed":
                        raise

    def _write_fenced(self, lock: Lock, timeout: float | None, **operation: Any) -> Any:
        done = self.ask("kv/transact", compares=[{"type": "lock", "name": lock.name, "token": lock.token}], thenOperations=[operation], timeout=timeout)
        if not done["succeeded"]:
            message = f"{operation['key']} was not written: the lock {lock.name} is no longer held with token {lock.token}."
            raise SkeinError("precondition-failed", message, "Take the lock again and read the value anew.")
        return done["answers"][0]


def _changes(frames: Iterator[Any]) -> Iterator[Change]:
    for frame in frames:
        for change in frame["changes"]:
            entry = change.get("entry", change)
            yield Change(entry["key"], entry.get("value"), entry["revision"])


__all__ = ["Body", "Change", "Job", "Lock", "Mail", "Message", "Missed", "NeedsAnswerError", "OVER", "Offer", "Post", "Receipt", "Skein", "SkeinError", "Status", "Task", "home_folder"]


class Skein(Commands, Locks, Messages, Services, Values):
    """Whatever waits, watches, consumes or serves goes on through outages. `on_status` is called, from any thread, when that is
    cut off or connected again. Without it, the logger "skein" gets a warning.

    Every method that asks the node takes a `timeout` in seconds. The one given here is the default for single calls, but not for waits.
    """

    def __init__(self, home: str | os.PathLike[str] | None = None, *, on_status: Callable[[Status], object] | None = None, timeout: float | None = None) -> None:
        super().__init__(home, timeout)
        self._monitor = StatusMonitor(self, on_status)
