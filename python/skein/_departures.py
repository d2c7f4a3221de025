"""Which of an executor's workers leave, so that other jobs and its own requeued calls get their turn."""

from __future__ import annotations

import threading
import time
from typing import Any, Iterable

TURN_SECONDS = 5


class Departures:
    """The node says how many workers should leave each machine. Those that are first between two calls do."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._wanted: dict[str, Any] = {}
        self._leaving: dict[threading.Thread, str] = {}
        # Since when a call has been waiting for a machine with enough memory.
        self.requeued_at: float | None = None

    def forget_ended(self) -> None:
        """Call before asking the node, whose answer still counts the workers that are on their way out."""
        with self._lock:
            for worker in [each for each in self._leaving if not each.is_alive()]:
                self._wanted.pop(self._leaving.pop(worker), None)

    def update(self, machines: Iterable[Any]) -> None:
        with self._lock:
            self._wanted = {machine["node"]["name"]: machine for machine in machines}

    def claim(self, worker: threading.Thread, machine: str, started_at: float, is_idle: bool) -> bool:
        """Returns whether the worker is to leave."""
        requeued_at = self.requeued_at
        if requeued_at is not None:
            waited, age = time.monotonic() - requeued_at, time.monotonic() - started_at
            # The call may be waiting for the owner's programs instead, so busy workers make room ever more rarely.
            if is_idle or (waited > TURN_SECONDS and age > waited / 2):
                return True
        with self._lock:
            wanted = self._wanted.get(machine, {}).get("idle" if is_idle else "busy", 0)
            if wanted > list(self._leaving.values()).count(machine):
                self._leaving[worker] = machine
            return worker in self._leaving
