"""A failed job is a value, so that programs can branch on its state. This keeps one from passing for a success."""

from __future__ import annotations

import atexit
import contextlib
import dis
import gc
import io
import os
import sys
import types
from typing import Any

from ._connection import SkeinError

UNCHECKED_MAX = 100
# What to report at exit, by job.
_unchecked: dict[int, SkeinError] = {}


class FailureCheck:
    """Records whether a program knows that a job has failed."""

    def __init__(self, job: int) -> None:
        self.job, self.is_checked = job, False

    def expect(self, failure: SkeinError) -> None:
        if not self.is_checked and len(_unchecked) < UNCHECKED_MAX:
            _unchecked[self.job] = failure

    def confirm(self) -> None:
        self.is_checked = True
        _unchecked.pop(self.job, None)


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
