"""Locks, latches and barriers."""

from __future__ import annotations

import contextlib
import json
import os
import threading
from typing import Any, Callable, Generator, Iterator, TypeVar

from ._connection import ANSWER_SECONDS, BROKEN, Deadline, SkeinError, _hang_up
from ._fences import LockScope
from ._line import RETRY_SECONDS
from ._handlers import run_handler
from ._outages import Client, Operation, log, silence_limit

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
