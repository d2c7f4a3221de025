"""The values that all machines see."""

from __future__ import annotations

import contextlib
import itertools
import threading
from typing import Any, Iterator, NamedTuple

from ._connection import SkeinError
from ._locks import Lock
from ._outages import Client, Operation, Stopped


class Change(NamedTuple):
    """`value` is None if the key was removed."""

    key: str
    value: str | None
    revision: int


class Values(Client):
    def get(self, key: str, *, timeout: float | None = None) -> str | None:
        """Returns a key's value, or None. The read reflects every write that completed before it."""
        entry = self.ask("kv/get", key=key, timeout=timeout)["entry"]
        return entry and entry["value"]

    def put(self, key: str, value: str, *, lock: Lock | None = None, with_session: bool = False, timeout: float | None = None) -> None:
        """With `lock`, raises `precondition-failed` unless that is still held. `with_session` ends the key with this node."""
        if lock is None:
            self.ask("kv/put", key=key, value=value, withSession=with_session, timeout=timeout)
        else:
            self._write_fenced(lock, timeout, type="put", key=key, value=value, withSession=with_session)

    def delete(self, key: str, *, lock: Lock | None = None, timeout: float | None = None) -> bool:
        """Returns whether the key existed."""
        return bool(self.ask("kv/delete", key=key, timeout=timeout)["deleted"] if lock is None else self._write_fenced(lock, timeout, type="delete", key=key)["previous"])

    def compare_and_set(self, key: str, before: str | None, value: str, *, timeout: float | None = None) -> bool:
        """Sets the key only if its value is `before` (None: it does not exist). Returns whether it did."""
        # `kv/compareAndSet` has the same error code for a lost lock, which must not look like a reason to try again.
        compare = {"type": "revision", "key": key, "revision": 0} if before is None else {"type": "value", "key": key, "value": before}
        return bool(self.ask("kv/transact", compares=[compare], thenOperations=[{"type": "put", "key": key, "value": value}], timeout=timeout)["succeeded"])

    def changes(self, prefix: str | None = None, *, key: str | None = None, from_revision: int | None = None, stop: threading.Event | None = None, timeout: float | None = None) -> Iterator[Change]:
        """Yields every change after this call. Raises `precondition-failed` if the next ones are no longer retained."""
        given = {"prefix": prefix, "key": key, "fromRevision": from_revision}
        frames = Operation(self._monitor, stop, timeout, "changes").resume("kv/watch", **{name: value for name, value in given.items() if value is not None})
        return _changes(itertools.chain(list(itertools.islice(frames, 1)), frames))

    def watch_value(self, key: str, *, stop: threading.Event | None = None, timeout: float | None = None) -> Iterator[str | None]:
        """Yields a key's value now and whenever it changes. After a long outage it goes on with the latest."""
        operation, revision = Operation(self._monitor, stop, timeout, f"changes of {key}"), None
        with contextlib.suppress(Stopped):
            while True:
                read = operation.ask("kv/get", key=key)
                entry = read["entry"] or {"value": None, "revision": 0}
                if entry["revision"] != revision:
                    revision = entry["revision"]
                    yield entry["value"]
                try:
                    for change in _changes(operation.resume("kv/watch", key=key, fromRevision=read["provenance"]["slot"] + 1)):
                        revision = 0 if change.value is None else change.revision
                        yield change.value
                    return
                except SkeinError as error:
                    if error.code != "precondition-failed":
                        raise

    def _write_fenced(self, lock: Lock, timeout: float | None, **operation: Any) -> Any:
        done = self.ask("kv/transact", compares=[{"type": "lock", "name": lock.name, "token": lock.token}], thenOperations=[operation], timeout=timeout)
        if not done["succeeded"]:
            message = f"{operation['key']} was not written: the lock {lock.name} is no longer held with token {lock.token}."
            raise SkeinError("precondition-failed", message, "Take the lock again and read the value anew.")
        return done["answers"][0]


def _changes(frames: Iterator[Any]) -> Iterator[Change]:
    for frame in frames:
        for change in frame["changes"]:
            entry = change.get("entry", change)
            yield Change(entry["key"], entry.get("value"), entry["revision"])
