"""The executor's side of one worker process. `_worker.py` describes the messages."""

from __future__ import annotations

import collections
import contextlib
import copy
import dataclasses
import logging
import pickle
import threading
import time
from concurrent.futures import Future
from concurrent.futures.process import BrokenProcessPool
from typing import Any, BinaryIO, Callable

from ._blame import Blame
from ._calls import Call, CallQueue
from ._departures import Departures
from ._effects import Effects
from ._modules import ModuleSnapshot, can_import, find_spec
from ._result_folder import ResultFolder
from ._shipping import Chunk, Pickled
from ._worker import VERSION
from .client import OVER, Skein, SkeinError, Task

IDLE_SECONDS = 60
BATCH_SECONDS = 0.02
BATCH_MAX = 128
CACHE_BYTES = 512 * 1024**2
CRASHES_MAX = 3
# How long the node may take to record why a process has gone.
OUTCOME_SECONDS = 10
# The node recognizes this reason, and does not show the job as cancelled.
NOT_NEEDED = "its pool did not need it"


class RemoteTraceback(Exception):
    """The cause of an exception that was raised on another machine."""


@dataclasses.dataclass
class Pool:
    """What the workers of one executor share."""

    skein: Skein
    queue: CallQueue
    results: ResultFolder
    outputs: list[str]
    initializer: Call | None
    calls_per_worker: int
    # Whether a machine other than this one might run the calls.
    has_other: Callable[[str], bool]
    may_repeat: bool
    blame: Blame
    own_node: str
    # The machines that cannot run the calls, with the reason.
    unfit: dict[str, str] = dataclasses.field(default_factory=dict)
    departures: Departures = dataclasses.field(default_factory=Departures)
    initializer_error: BaseException | None = None
    broken: BaseException | None = None
    # The first change that could not be made, of those that workers report as they exit.
    late_error: BaseException | None = None

    def give_up(self, error: BaseException) -> None:
        logging.getLogger("concurrent.futures").critical("Exception in initializer:", exc_info=error.__cause__)
        self.broken = error


class RemoteWorker(threading.Thread):
    def __init__(self, pool: Pool, job: int, index: int, inputs_read_at: float) -> None:
        super().__init__(daemon=True)
        self.job, self.index = job, index
        self.has_started = self.is_silent = self.is_cancelled = False
        # Whether the process may still have files to send.
        self.has_run_calls = False
        self.batch: list[Call] = []
        self._pool, self._skein, self._queue, self._unfit = pool, pool.skein, pool.queue, pool.unfit
        self._inputs_read_at = inputs_read_at
        self._effects = Effects(pool.results, f"{job}.{index}", inputs_read_at)
        self._modules: ModuleSnapshot | None = None
        self.machine = ""
        # Set while the task waits, with its call, after it was stopped for lack of memory.
        self.requeued_at: float | None = None
        self._attempt = self._requeued_attempt = 0
        self._was_requeued = False
        self._started_at = self._sent_at = time.monotonic()
        self._offered: list[Call] | None = None
        self._cached: collections.OrderedDict[str, int] = collections.OrderedDict()

    def run(self) -> None:
        try:
            while True:
                try:
                    with self._skein.attach(f"{self.job}.{self.index}") as pipe:
                        return self._serve(pipe)
                except Exception:
                    task = self._await_outcome()
                    if task is None or task["state"] in OVER:
                        return self._on_lost(task)
                    self._on_requeued(task)
        finally:
            self._queue.put_back(self.batch)

    def cancel(self, reason: str) -> None:
        self.is_cancelled = True
        with contextlib.suppress(SkeinError):
            self._skein.ask("tasks/cancel", selector=f"{self.job}.{self.index}", reason=reason, fences=[])

    def observe(self, task: Any) -> None:
        """While the worker's machine is unreachable, each of its batches is also offered to the others."""
        self._was_requeued = any(each["number"] == self._attempt and each.get("requeued") for each in task["attempts"])
        self.is_silent, batch = task.get("unconfirmed", False) or task["state"] in ("unknown", "lost"), self.batch
        if self.is_silent and self._pool.may_repeat and batch is not self._offered:
            self._offered = batch
            self._queue.put_back(batch.copy())

    def _serve(self, pipe: BinaryIO) -> None:
        _, version = pickle.load(pipe)
        self.has_started, self.requeued_at = True, None
        self._started_at = self._sent_at = time.monotonic()
        attempt = self._task()["attempts"][-1]
        self.machine, self._attempt, self._was_requeued = attempt["node"]["name"], attempt["number"], False
        if version != VERSION:
            self._unfit[self.machine] = f"has Python {version}, but this program runs on {VERSION}"
        if self._is_left_out():
            self._return_batch()
        else:
            self.batch = [call for call in self.batch if not call.future.done()] or self._take(1)
        if self.batch:
            self._modules = self.batch[0].modules
            settings = {
                "outputs": self._pool.outputs,
                "has_initializer": self._pool.initializer is not None,
                "is_own_machine": attempt["node"]["id"] == self._pool.own_node,
            }
            _send(pipe, settings)
            self._read_replies(pipe, [])
            self.has_run_calls = True
            if self._initialize(pipe):
                self._run_calls(pipe)
            self._return_batch()
            _send(pipe, None)
            self._read_replies(pipe, [])
            self._pool.late_error = self._pool.late_error or self._effects.failure
            self.has_run_calls = False
        else:
            _send(pipe, None)
        pipe.read()

    def _initialize(self, pipe: BinaryIO) -> bool:
        if self._pool.initializer is None:
            return True
        call = copy.copy(self._pool.initializer)
        call.future = Future()
        _send(pipe, self._encode([call]))
        self._read_replies(pipe, [call])
        if self._effects.wrong_view is None and call.future.done() and call.future.exception() is not None:
            broken = BrokenProcessPool(f"The initializer failed on {self.machine}: {call.future.exception()!r}")
            broken.__cause__ = call.future.exception()
            self._pool.initializer_error = broken
            if self._pool.has_other(self.machine):
                self._unfit[self.machine] = "could not run the initializer"
            else:
                self._pool.give_up(broken)
        return self._pool.broken is None

    def _run_calls(self, pipe: BinaryIO) -> None:
        size, left = 1, self._pool.calls_per_worker
        # Calls that were made after a reload need a new process.
        while self.batch and not self._is_left_out() and all(call.modules is self._modules for call in self.batch):
            count, self._sent_at = len(self.batch), time.monotonic()
            _send(pipe, self._encode(self.batch))
            seconds = self._read_replies(pipe, self.batch)
            left -= count - len(self.batch)
            size = max(1, min(2 * size, BATCH_MAX, int(BATCH_SECONDS * count / (seconds + 1e-6))))
            if not self._pool.may_repeat or self._pool.blame.is_untested(self.machine):
                size = 1
            self._return_batch()
            if left > 0 and self._pool.broken is None and not self._is_left_out() and not self._gives_way(is_idle=False):
                self.batch = self._take(min(size, left))

    def _take(self, count: int) -> list[Call]:
        """Waits for calls. Empty if none came, or if another job can use the slot meanwhile."""
        for _ in range(IDLE_SECONDS):
            if self._was_requeued:
                raise EOFError
            batch = self._queue.take(count, timeout=1)
            if batch or self._is_left_out() or self._gives_way(is_idle=True):
                return batch
        return []

    def _gives_way(self, is_idle: bool) -> bool:
        return self._pool.departures.claim(self, self.machine, self._started_at, is_idle)

    def _is_left_out(self) -> bool:
        return self.machine in self._unfit or self.machine in self._pool.blame.barred

    def _return_batch(self) -> None:
        rest, self.batch = self.batch, []
        self._queue.put_back(rest)

    def _encode(self, batch: list[Call]) -> object:
        added: dict[str, bytes] = {}
        used: set[str] = set()

        def refer_to(chunk: Chunk) -> str:
            if self._cached.pop(chunk.digest, None) is None:
                added[chunk.digest] = chunk.data
            self._cached[chunk.digest] = len(chunk.data)
            used.add(chunk.digest)
            return chunk.digest

        def encode(value: Pickled) -> list[bytes | str]:
            return [refer_to(part) if isinstance(part, Chunk) else part for part in value.parts]

        calls = [
            (encode(call.function), [*map(encode, call.args)], {name: encode(value) for name, value in call.kwargs.items()})
            for call in batch
        ]
        dropped, excess = [], sum(self._cached.values()) - CACHE_BYTES
        while excess > 0 and len(self._cached) > len(used):
            digest, size = self._cached.popitem(last=False)
            dropped.append(digest)
            excess -= size
        return added, dropped, calls

    def _read_replies(self, pipe: BinaryIO, calls: list[Call]) -> float:
        """Removes the calls that are answered. Returns how long the worker was busy."""
        while True:
            kind, value, *more = pickle.load(pipe)
            if kind == "ready":
                return value
            answer: object = None
            self._effects.submitted_at = calls[0].submitted_at if calls else 0
            try:
                if kind == "import":
                    answer = self._modules and self._modules.get(value)
                elif kind == "subfolders":
                    answer = self._effects.view.subfolders(value)
                elif kind in ("result", "error") and (failure := self._effects.wrong_view or self._effects.failure):
                    self._on_wrong_effects(calls[0], failure, more[0] if kind == "error" else None)
                elif kind == "result":
                    if calls is self.batch:
                        self._pool.blame.succeeded(self.machine)
                    calls[0].settle(pickle.loads(value))
                elif kind == "error":
                    self._on_error(calls[0], value, *more)
                else:
                    getattr(self._effects, kind)(value, *more)
            except Exception as error:
                # Locally, the call itself would have failed on a full disk, or on a warning that is an error.
                if kind in ("result", "error"):
                    calls[0].settle(error=error)
                else:
                    self._effects.failure = self._effects.failure or error
            if kind in ("import", "subfolders"):
                _send(pipe, answer)
            elif kind in ("result", "error"):
                self._effects.failure = None
                del calls[0]

    def _on_wrong_effects(self, call: Call, failure: BaseException, traceback: str | None) -> None:
        """These failures are not the machine's fault, so the call does not run again."""
        if traceback is not None and failure.__cause__ is None:
            failure.__cause__ = RemoteTraceback(f"on {self.machine}\n{traceback}")
        # The process may remember what it has seen, and the remedy is a new executor with other options.
        self._pool.broken = self._pool.broken or self._effects.wrong_view
        call.settle(error=failure)

    def _on_error(self, call: Call, pickled: bytes, traceback: str, failed_imports: list[str]) -> None:
        try:
            error = pickle.loads(pickled)
        except Exception:
            error = RuntimeError(traceback.strip().splitlines()[-1])
        if isinstance(error, ModuleNotFoundError) and error.name and "." not in error.name and find_spec(error.name):
            if self._pool.has_other(self.machine):
                self._unfit[self.machine] = f"lacks the Python package {error.name}"
                return self._queue.put_back([call] if call in self.batch else [])
            error.msg = f"{error} on {self.machine}, and no other machine fits. Install it there, or use Executor(setup=...)."
        elif call in self.batch and self._pool.may_repeat:
            installed = next((name for name in failed_imports if call.modules.get(name.partition(".")[0]) is None), None)
            if installed and can_import(installed) and self._pool.has_other(self.machine):
                self._unfit[self.machine] = f"cannot import {installed} ({error!r})"
                return self._queue.put_back([call])
        error.__cause__ = RemoteTraceback(f"on {self.machine}\n{traceback}")
        if call in self.batch:
            self._on_failure(call, error)
        else:
            call.settle(error=error)

    def _on_failure(self, call: Call, error: BaseException | None) -> None:
        self._pool.blame.failed(call, self.machine, error, time.monotonic() - self._sent_at)

    def _await_outcome(self) -> Any:
        """Returns the task once it has ended or been requeued. None if it was cancelled here, or only the connection broke."""
        batch, self.batch = self.batch, self.batch[:1]
        self._queue.put_back(batch[1:])
        deadline, pause = time.monotonic() + OUTCOME_SECONDS, 0.02
        with contextlib.suppress(SkeinError, OSError):
            while not self.is_cancelled and (time.monotonic() < deadline or not self.has_started):
                task = self._task()
                if task["state"] in OVER or _last_requeue(task) > self._requeued_attempt:
                    return task
                time.sleep(pause := min(2 * pause, 1))
        return None

    def _on_requeued(self, task: Any) -> None:
        """The call stays with the task, because the node now knows what that needs, and finds it a machine where it fits."""
        self._requeued_attempt = _last_requeue(task)
        self.has_started = self.has_run_calls = False
        self._cached.clear()
        self._effects = Effects(self._pool.results, f"{self.job}.{self.index}-{self._requeued_attempt + 1}", self._inputs_read_at)
        if self.batch:
            self.requeued_at = time.monotonic()
        else:
            self.cancel(NOT_NEEDED)

    def _on_lost(self, ended: Any) -> None:
        attempt = ended["attempts"][-1] if ended and ended["attempts"] else {}
        hint = f"See: skein show {self.job}.{self.index}"
        if self.batch and attempt.get("fitsNowhere"):
            message = f"No machine has enough memory for this call. On {attempt['node']['name']}: {attempt['outcome']}"
            self.batch.pop().settle(error=SkeinError("task-failed", message, hint))
        elif self.batch and self.has_started and not self.is_cancelled:
            self._on_crash(attempt.get("outcome") or "the connection was lost", hint)
        elif ended and not self.has_started:
            task = Task(self._skein, ended)
            if task.state == "failed" and task.machine:
                self._unfit[task.machine] = f"could not start Python ({ended['reason']})"
                with contextlib.suppress(SkeinError):
                    self._unfit[task.machine] += f" {task.text('stderr')[-500:]}".rstrip()

    def _on_crash(self, outcome: str, hint: str) -> None:
        call = self.batch[0]
        call.crashes += 1
        if self._pool.may_repeat and call.crashes < CRASHES_MAX:
            return self._on_failure(call, None)
        tries = f"in each of {call.crashes} tries of this call, last " if self._pool.may_repeat else ""
        self.batch = []
        self._on_failure(call, SkeinError("task-failed", f"The worker process died {tries}on {self.machine}: {outcome}", hint))

    def _task(self) -> Any:
        return self._skein.ask("tasks/show", selector=f"{self.job}.{self.index}")["view"]["tasks"][0]


def _last_requeue(task: Any) -> int:
    """The number of the last attempt that was stopped for lack of memory, or 0."""
    return max((each["number"] for each in task["attempts"] if each.get("requeued")), default=0)


def _send(pipe: BinaryIO, message: object) -> None:
    pickle.dump(message, pipe, protocol=4)
    pipe.flush()
