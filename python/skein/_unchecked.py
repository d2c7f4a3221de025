"""A failed job is a value, so that programs can branch on its state. This keeps one from passing for a success."""

from __future__ import annotations

import atexit
import contextlib
import contextvars
import dis
import gc
import io
import os
import sys
import types
from typing import Any

from ._connection import SkeinError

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
