"""A `concurrent.futures.Executor` whose worker processes are tasks in the swarm."""

from __future__ import annotations

import atexit
import concurrent.futures
import contextlib
import os
import pathlib
import sys
import threading
import time
import warnings
from typing import Any, Callable, TypeVar

from . import _worker
from ._calls import Call, CallQueue
from ._remote import RemoteWorker
from .client import Skein, SkeinError

T = TypeVar("T")

TICK_SECONDS = 0.05
REFRESH_SECONDS = 1
WORKERS_MAX = 128


class Executor(concurrent.futures.Executor):
    """Runs functions on the machines of the swarm, in up to `max_workers` processes or as many as there are slots.

    `python` is the interpreter on the workers. `options` are fields of a job, such as `needs="ram>=8G"`, `on="desk"`, `gpus=1`,
    `inputs=["data"]` or `setup="uv sync"`. A call whose machine is lost runs again on another.
    """

    def __init__(self, max_workers: int | None = None, *, python: str | None = None, home: str | None = None, **options: Any) -> None:
        if max_workers is not None and max_workers < 1:
            raise ValueError("max_workers must be greater than 0")
        self._skein = Skein(home)
        self._max_workers = min(max_workers or WORKERS_MAX, WORKERS_MAX)
        self._job = _worker_job(python, options)
        self._queue = CallQueue()
        self._workers: list[RemoteWorker] = []
        self._unfit: dict[str, str] = {}
        self._is_shut_down = False
        self._cancelled = False
        self.capacity()  # Raises for invalid options.
        self._supervisor = threading.Thread(target=self._supervise, daemon=True)
        self._supervisor.start()
        atexit.register(self.shutdown)

    def submit(self, fn: Callable[..., T], /, *args: Any, **kwargs: Any) -> concurrent.futures.Future[T]:
        call = Call(fn, args, kwargs)
        if self._is_shut_down:
            raise RuntimeError("cannot schedule new futures after shutdown")
        self._queue.add(call)
        return call.future

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        self._is_shut_down = True
        if cancel_futures:
            for future in self._queue.unfinished.copy():
                future.cancel()
        if wait:
            self._supervisor.join()
            atexit.unregister(self.shutdown)

    def terminate_workers(self) -> None:
        """Shuts down at once. Calls that are running are stopped, and raise `CancelledError`."""
        self._cancelled = True
        self.shutdown(cancel_futures=True)

    def __exit__(self, kind: object, error: object, traceback: object) -> None:
        if isinstance(error, KeyboardInterrupt):
            self.terminate_workers()
        self.shutdown()

    def capacity(self) -> int:
        """How many worker processes the suitable machines can run."""
        return min(self._max_workers, sum(self._slots().values()))

    def _slots(self) -> dict[str, int]:
        able = {machine["node"]["name"] for machine in self._preview()["machines"] if machine["able"]}
        peers = self._skein.ask("peers/list")["view"]["peers"]
        return {peer["name"]: peer["slots"] or 0 for peer in peers if peer["name"] in able and peer["state"] == "online"}

    def _has_other(self, machine: str) -> bool:
        return bool(self._slots().keys() - {machine})

    def _preview(self) -> Any:
        return self._skein.ask("tasks/preview", **self._submission())

    def _submission(self) -> dict[str, Any]:
        excluded = self._job.get("notOn", [])
        return {**self._job, "notOn": [*([excluded] if isinstance(excluded, str) else excluded), *self._unfit.copy()]}

    def _supervise(self) -> None:
        capacity, refresh_at = 0, 0.0
        while not self._cancelled and (not self._is_shut_down or self._queue.unfinished):
            time.sleep(TICK_SECONDS)
            alive = [worker for worker in self._workers if worker.is_alive()]
            is_due = len(alive) < len(self._workers) or time.monotonic() >= refresh_at
            self._workers = alive
            if not self._queue.unfinished:
                continue
            try:
                if is_due:
                    self._notice_silent_workers()
                    capacity, refresh_at = self.capacity(), time.monotonic() + REFRESH_SECONDS
                    if capacity == 0:
                        self._explain_no_machine()
                self._start_workers(min(capacity, len(self._queue.unfinished)) - sum(not each.is_silent for each in alive))
            except SkeinError as error:
                if not alive and error.code != "unknown-outcome":
                    self._queue.fail_waiting(error)
        self._stop_workers()

    def _start_workers(self, count: int) -> None:
        if count > 0:
            job = self._skein.ask("tasks/submit", **self._submission(), each={"type": "range", "from": 1, "to": count})["job"]
            for index in range(count):
                self._workers.append(RemoteWorker(self._skein, job, index, self._queue, self._unfit, self._has_other))
                self._workers[-1].start()

    def _notice_silent_workers(self) -> None:
        """An unreachable machine may come back with its results, but others get its calls meanwhile."""
        for job in {worker.job for worker in self._workers}:
            tasks = self._skein.ask("tasks/show", selector=str(job), limit=WORKERS_MAX)["view"]["tasks"]
            for worker in (each for each in self._workers if each.job == job):
                task = tasks[worker.index]
                worker.set_silent(task.get("unconfirmed", False) or task["state"] in ("unknown", "lost"))
                if task["state"] == "cancelled":
                    self._cancelled = self._is_shut_down = True

    def _explain_no_machine(self) -> None:
        preview = self._preview()
        reasons = [f"{name} {reason}" for name, reason in self._unfit.copy().items()]
        reasons += [f"{each['node']['name']} lacks {', '.join(each['missing'])}" for each in preview["machines"] if each.get("missing")]
        if reasons or preview.get("hopeless"):
            raise SkeinError("precondition-failed", f"No machine can run these calls: {'; '.join(reasons) or preview['obstacle']}")
        warnings.warn(f"Skein is waiting for a machine: {preview.get('obstacle')}")

    def _stop_workers(self) -> None:
        self._queue.close()
        self._queue.fail_waiting(concurrent.futures.CancelledError())
        for future in self._queue.unfinished.copy():
            with contextlib.suppress(concurrent.futures.InvalidStateError):
                future.set_exception(concurrent.futures.CancelledError())
        for worker in self._workers:
            if worker.has_started and not worker.batch and not worker.is_silent:
                worker.join(REFRESH_SECONDS)
            if worker.is_alive():
                with contextlib.suppress(SkeinError):
                    self._skein.ask("tasks/cancel", selector=f"{worker.job}.{worker.index}", reason="its executor was shut down")


def _worker_job(python: str | None, options: dict[str, Any]) -> dict[str, Any]:
    cwd = pathlib.Path(options.get("cwd", ".")).resolve()
    program = pathlib.Path(_worker.__file__).resolve()
    # An input keeps its relative path if it is below the job's folder, and otherwise only its name.
    sent = program.relative_to(cwd).as_posix() if cwd in program.parents else program.name
    usual = ["python" if os.name == "nt" else "python3", sent, _worker.VERSION, sys.executable]
    return {
        "name": f"Python: {os.path.basename(sys.argv[0])}"[:120],
        "policy": "spread",
        **options,
        "argv": usual if python is None else [python, sent],
        "cwd": str(cwd),
        "inputs": [str(program), *map(str, options.get("inputs", []))],
        "interactive": "pipe",
    }
