"""Whether calls fail because of their machine. The node applies the same rule to tasks, but does not see calls."""

from __future__ import annotations

import collections
import threading
import time
from typing import Callable, Iterable

from ._calls import Call, CallQueue

FAILURES_MIN = 5
EVIDENCE_MIN = 5
CHANCE_MAX = 1 / 3000
QUICK_FAILURE_SECONDS = 5
WITNESS_WAIT_SECONDS = 60


class Blame:
    """A future cannot be reopened, so an exception is parked for as long as its machine may turn out to be the cause."""

    def __init__(self, queue: CallQueue, may_repeat: bool, clock: Callable[[], float] = time.monotonic) -> None:
        # The machines that get no calls.
        self.barred: set[str] = set()
        self._queue, self._may_repeat, self._clock = queue, may_repeat, clock
        self._lock = threading.Lock()
        self._done: collections.Counter[str] = collections.Counter()
        self._failed: collections.Counter[str] = collections.Counter()
        self._next_failure_by: dict[str, float] = {}
        self._parked: dict[Call, tuple[str, BaseException]] = {}
        # Calls that have crashed repeatedly, but only on one machine, and until when they wait for another.
        self._moving: dict[Call, float] = {}
        self._machines: set[str] = set()
        self._awaited_since = clock()

    def is_untested(self, machine: str) -> bool:
        return self._done[machine] == 0 and self._failed[machine] < FAILURES_MIN

    def succeeded(self, machine: str) -> None:
        with self._lock:
            self._done[machine] += 1

    def failed(self, call: Call, machine: str, error: BaseException | None, seconds: float) -> None:
        """Takes over the call, which ran for `seconds`. Without an error it has tries left, and is only counted."""
        with self._lock:
            self._failed[machine] += machine not in call.failed_on
            call.failed_on += (machine,)
            self._next_failure_by[machine] = self._clock() + max(QUICK_FAILURE_SECONDS, 2 * seconds)
            if error is not None:
                self._parked[call] = machine, error
            if error is None and call.failed_on == (machine, machine):
                self._moving[call] = self._clock() + WITNESS_WAIT_SECONDS
            else:
                self._moving.pop(call, None)
        self._assess()

    def update(self, machines: Iterable[str], with_workers: Iterable[str]) -> None:
        """Call regularly, with the machines that could run calls, and those on which a worker has started."""
        with self._lock:
            self._machines = set(machines)
            if not any(map(self._is_suspect, self._machines)) or not all(map(self._is_suspect, with_workers)):
                self._awaited_since = self._clock()
        self._assess()

    def _assess(self) -> None:
        repeated, final = [], []
        with self._lock:
            witnesses = {machine for machine in self._machines if not self._is_suspect(machine)}
            standings = {machine: standing for machine in self._failed if witnesses and (standing := self._standing(machine))}
            self.barred = {*standings, *self._avoided(witnesses)}
            self._parked = {call: failure for call, failure in self._parked.items() if not call.future.done()}
            others = len(self._queue.unfinished) - len(self._parked)
            for call, (machine, error) in list(self._parked.items()):
                fate = self._fate(machine, standings.get(machine), witnesses - {*call.failed_on}, others) if self._may_repeat else "final"
                if fate == "parked":
                    continue
                del self._parked[call]
                if fate == "repeated":
                    repeated.append(call)
                    others += 1
                else:
                    final.append((call, error))
        # The user's callbacks run here, so the lock must be free.
        self._queue.put_back(repeated)
        for call, error in final:
            call.settle(error=error)

    def _avoided(self, witnesses: set[str]) -> set[str]:
        """A machine on which nothing has succeeded must not use up all the tries of a call."""
        self._moving = {call: until for call, until in self._moving.items() if not call.future.done() and self._clock() < until}
        machines = {call.failed_on[0] for call in self._moving if self._done[call.failed_on[0]] == 0}
        return machines if witnesses - machines else set()

    def _is_suspect(self, machine: str) -> bool:
        return self._done[machine] == 0 and self._failed[machine] >= FAILURES_MIN

    def _standing(self, machine: str) -> str | None:
        """A suspect is "held" until the others have shown who is to blame, or "excluded"."""
        if not self._is_suspect(machine):
            return None
        done, failed = sum(self._done.values()), sum(self._failed[proven] for proven in self._done)
        if done >= EVIDENCE_MIN:
            return "excluded" if (failed / (done + failed)) ** self._failed[machine] < CHANCE_MAX else None
        return "held" if failed < EVIDENCE_MIN and self._clock() - self._awaited_since < WITNESS_WAIT_SECONDS else None

    def _fate(self, machine: str, standing: str | None, witnesses: set[str], others: int) -> str:
        """`others` is the number of calls that are waiting or running."""
        if not witnesses:
            return "final"
        if standing is None:
            may_become_suspect = self.is_untested(machine) and self._failed[machine] + others >= FAILURES_MIN
            return "parked" if may_become_suspect and self._clock() < self._next_failure_by[machine] else "final"
        if standing == "excluded":
            return "repeated"
        # Calls that have not run yet are the better test, because they repeat no side effects.
        if len(self._queue) == 0 and any(self._done[each] > self._failed[each] for each in witnesses):
            return "repeated"
        if others > 0:
            return "parked"
        return "repeated" if any(self._done[each] > 0 or self._failed[each] == 0 for each in witnesses) else "final"
