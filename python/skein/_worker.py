"""The program that an `Executor` runs as a task. It needs only the standard library.

Messages are pickled tuples on standard input and output. The worker gets a batch of calls, answers each with `result` or
`error`, and ends the batch with `ready`. In between it may ask for a module with `import`.
"""

from __future__ import annotations

import importlib.abc
import os
import pickle
import shutil
import sys
import threading
import time
import traceback
from importlib.machinery import ModuleSpec
from typing import Any

BATCH_SECONDS_MAX = 0.2
VERSION = "%d.%d" % sys.version_info[:2]


class Submitter(importlib.abc.MetaPathFinder):
    """The connection to the executor, from which the user's own modules are imported."""

    def __init__(self) -> None:
        self._input, self._output = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
        self._lock, self._pid = threading.RLock(), os.getpid()
        self._packages = {""}
        # What the functions print goes to the task's log.
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(2, 1)
        sys.stdout = sys.stderr

    def send(self, *message: object) -> None:
        with self._lock:
            pickle.dump(message, self._output, protocol=4)
            self._output.flush()

    def ask(self, *message: object) -> Any:
        with self._lock:
            self.send(*message)
            return pickle.load(self._input)

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        may_be_local = name.rpartition(".")[0] in self._packages and name not in getattr(sys, "stdlib_module_names", ())
        found = self.ask("import", name) if may_be_local and os.getpid() == self._pid else None
        if found is None:
            return None
        filename, source, is_package = found
        self._packages.add(name)
        loader = Source(filename, source)
        spec = ModuleSpec(name, loader, origin=filename, is_package=is_package)
        spec.has_location = True
        return spec


class Source(importlib.abc.SourceLoader):
    def __init__(self, filename: str, source: bytes) -> None:
        self._filename, self._source = filename, source

    def get_filename(self, name: str) -> str:
        return self._filename

    def get_data(self, path: object) -> bytes:
        return self._source


def switch_to(version: str, executable: str = "") -> None:
    """Restarts in the submitter's environment if it exists here too, or else in a Python of the same version."""
    other = shutil.which(executable) or (version != VERSION and shutil.which(f"python{version}"))
    if other and other != sys.executable and os.name == "posix":
        os.execv(other, [other, __file__])


def serve(submitter: Submitter) -> None:
    sys.meta_path.insert(0, submitter)
    chunks: dict[str, bytes] = {}

    def load(parts: list[bytes | str]) -> Any:
        return pickle.loads(b"".join(chunks[part] if isinstance(part, str) else part for part in parts))

    batch = submitter.ask("hello", VERSION)
    while batch is not None:
        import cloudpickle

        added, dropped, calls = batch
        chunks.update(added)
        started = time.monotonic()
        for function, args, kwargs in calls:
            try:
                result = load(function)(*map(load, args), **{name: load(value) for name, value in kwargs.items()})
                submitter.send("result", cloudpickle.dumps(result))
            except BaseException as error:
                text = "".join(traceback.format_exception(type(error), error, getattr(error.__traceback__, "tb_next")))
                try:
                    pickled = cloudpickle.dumps(error)
                except Exception:
                    pickled = b""
                submitter.send("error", pickled, text)
            # The calls take longer than expected, so other workers should get the rest.
            if time.monotonic() - started > BATCH_SECONDS_MAX:
                break
        for digest in dropped:
            del chunks[digest]
        batch = submitter.ask("ready", time.monotonic() - started)


if __name__ == "__main__":
    if len(sys.argv) > 1:
        switch_to(*sys.argv[1:])
    # Numerical libraries would otherwise start a thread per core in every worker.
    os.environ.setdefault("OMP_NUM_THREADS", "1")
    serve(Submitter())
