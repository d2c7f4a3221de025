"""The rule for outages, as in `src-main/hosts/operations`: an operation that has begun goes on through restarts of the node,
sleep and a missing majority, from where it was, until its caller stops it or its timeout ends. Any other failure ends it."""

from __future__ import annotations

import contextlib
import json
import logging
import re
import threading
import time
import weakref
from typing import Any, Callable, Generator, Literal

from ._connection import BROKEN, RESTART_SECONDS, Connection, Deadline, SkeinError, _frames, unconfirmed
from ._line import RETRY_SECONDS, Check, Line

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
