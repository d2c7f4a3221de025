"""Makes writes carry the locks that enclose them."""

from __future__ import annotations

import concurrent.futures
import contextlib
import contextvars
import functools
import mmap
import os
import threading
from typing import Any, Callable, Iterator

from ._reads import FENCED_WRITES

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
