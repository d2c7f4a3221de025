"""The executor's side of one worker process. `_worker.py` describes the messages."""

from __future__ import annotations

import collections
import contextlib
import pickle
import threading
from typing import Any, BinaryIO, Callable

from ._calls import Call, CallQueue
from ._shipping import Chunk, Pickled, is_importable, local_module
from ._worker import VERSION
from .client import OVER, Skein, SkeinError, Task

IDLE_SECONDS = 60
BATCH_SECONDS = 0.02
BATCH_MAX = 128
CACHE_BYTES = 512 * 1024**2
CRASHES_MAX = 3


class RemoteTraceback(Exception):
    """The cause of an exception that was raised on another machine."""


class RemoteWorker(threading.Thread):
    def __init__(self, skein: Skein, job: int, index: int, queue: CallQueue, unfit: dict[str, str], has_other: Callable[[str], bool]) -> None:
        """`unfit` collects the machines that cannot run the calls, with the reason. `has_other` says if any other might."""
        super().__init__(daemon=True)
        self.job, self.index = job, index
        self.has_started = self.is_silent = False
        self.batch: list[Call] = []
        self._skein, self._queue, self._unfit, self._has_other = skein, queue, unfit, has_other
        self._machine = ""
        self._offered: list[Call] | None = None
        self._cached: collections.OrderedDict[str, int] = collections.OrderedDict()

    def run(self) -> None:
        try:
            with self._skein.attach(f"{self.job}.{self.index}") as pipe:
                self._serve(pipe)
        except Exception:
            self._on_lost()
        finally:
            self._queue.put_back(self.batch)

    def set_silent(self, is_silent: bool) -> None:
        """While the worker's machine is unreachable, each of its batches is also offered to the others."""
        self.is_silent, batch = is_silent, self.batch
        if is_silent and batch is not self._offered:
            self._offered = batch
            self._queue.put_back(batch.copy())

    def _serve(self, pipe: BinaryIO) -> None:
        _, version = pickle.load(pipe)
        self.has_started = True
        self._machine = self._task()["attempts"][-1]["node"]["name"]
        if version != VERSION:
            self._unfit[self._machine] = f"has Python {version}, but this program runs on {VERSION}"
        size = 1
        while self._machine not in self._unfit:
            self.batch = self._queue.take(size, IDLE_SECONDS)
            if not self.batch:
                break
            count = len(self.batch)
            _send(pipe, self._encode_batch())
            seconds = self._read_replies(pipe)
            size = max(1, min(2 * size, BATCH_MAX, int(BATCH_SECONDS * count / (seconds + 1e-6))))
            rest, self.batch = self.batch, []
            self._queue.put_back(rest)
        _send(pipe, None)
        pipe.read()

    def _encode_batch(self) -> object:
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
            for call in self.batch
        ]
        dropped, excess = [], sum(self._cached.values()) - CACHE_BYTES
        while excess > 0 and len(self._cached) > len(used):
            digest, size = self._cached.popitem(last=False)
            dropped.append(digest)
            excess -= size
        return added, dropped, calls

    def _read_replies(self, pipe: BinaryIO) -> float:
        """Returns how long the worker was busy with the batch."""
        while True:
            kind, value, *more = pickle.load(pipe)
            if kind == "ready":
                return value
            if kind == "import":
                _send(pipe, local_module(value))
                continue
            call = self.batch[0]
            if kind == "error":
                self._on_error(call, value, *more)
            else:
                try:
                    call.settle(pickle.loads(value))
                except Exception as error:
                    call.settle(error=error)
            del self.batch[0]

    def _on_error(self, call: Call, pickled: bytes, traceback: str) -> None:
        try:
            error = pickle.loads(pickled)
        except Exception:
            error = RuntimeError(traceback.strip().splitlines()[-1])
        if isinstance(error, ModuleNotFoundError) and error.name and "." not in error.name and is_importable(error.name):
            if self._has_other(self._machine):
                self._unfit[self._machine] = f"lacks the Python package {error.name}"
                return self._queue.put_back([call])
            error.msg = f"{error} on {self._machine}, and no other machine fits. Install it there, or use Executor(setup=...)."
        error.__cause__ = RemoteTraceback(f"on {self._machine}\n{traceback}")
        call.settle(error=error)

    def _on_lost(self) -> None:
        for call in self.batch[:1]:
            call.crashes += 1
            if call.crashes >= CRASHES_MAX:
                message = f"The worker process died in each of {CRASHES_MAX} tries of this call, last on {self._machine}."
                call.settle(error=SkeinError("task-failed", message, f"See: skein show {self.job}.{self.index}"))
        if self.has_started:
            return
        with contextlib.suppress(SkeinError):
            frames = self._skein.follow("tasks/watchOne", selector=f"{self.job}.{self.index}")
            tasks = (frame["view"]["tasks"][0] for frame in frames)
            ended = next(task for task in tasks if task["state"] in OVER)
            task = Task(self._skein, ended)
            if task.state == "failed" and task.machine:
                self._unfit[task.machine] = f"could not start Python ({ended['reason']})"
                self._unfit[task.machine] += f" {task.text('stderr')[-500:]}".rstrip()

    def _task(self) -> Any:
        return self._skein.ask("tasks/show", selector=f"{self.job}.{self.index}")["view"]["tasks"][0]


def _send(pipe: BinaryIO, message: object) -> None:
    pickle.dump(message, pipe, protocol=4)
    pipe.flush()
