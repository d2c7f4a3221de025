"""Single requests to the local node, over plain HTTP unless they are frequent reads."""

from __future__ import annotations

import contextlib
import http.client
import itertools
import json
import os
import pathlib
import socket
import sys
import threading
import time
import urllib.parse
import warnings
from typing import Any, Iterable, Iterator, cast

from ._connection_pool import FREQUENT_READS, read_on_pooled_connection
from ._fences import _fenced
from ._line import RETRY_SECONDS, Check, Line, _dial
from ._reads import READS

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
