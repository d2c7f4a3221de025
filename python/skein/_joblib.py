"""A joblib backend on top of `Executor`."""

from __future__ import annotations

import contextlib
import weakref
from concurrent.futures import Future
from typing import Any, Callable, Iterator

import joblib
from joblib.parallel import AutoBatchingMixin, ParallelBackendBase

from .executor import Executor


@contextlib.contextmanager
def use_swarm(executor: Executor) -> Iterator[Executor]:
    with executor, joblib.parallel_backend(SwarmBackend(executor)):
        yield executor


class SwarmBackend(AutoBatchingMixin, ParallelBackendBase):
    supports_timeout = True
    supports_retrieve_callback = True

    def __init__(self, executor: Executor) -> None:
        super().__init__()
        self._executor = executor
        self._futures: weakref.WeakSet[Future[Any]] = weakref.WeakSet()

    def effective_n_jobs(self, n_jobs: int | None) -> int:
        # With 1, joblib would run the calls in this process.
        return n_jobs if n_jobs is not None and n_jobs > 0 else max(2, self._executor.capacity())

    def submit(self, func: Callable[[], Any], callback: Callable[[Any], None] | None = None) -> Future[Any]:
        future = self._executor.submit(func)
        self._futures.add(future)
        setattr(future, "get", future.result)  # joblib before 1.3
        if callback is not None:
            future.add_done_callback(callback)
        return future

    apply_async = submit  # joblib before 1.5

    def retrieve_result_callback(self, future: Future[Any]) -> Any:
        return future.result()

    def abort_everything(self, ensure_ready: bool = True) -> None:
        for future in list(self._futures):
            future.cancel()

    def terminate(self) -> None:
        self.reset_batch_stats()
