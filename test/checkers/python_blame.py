"""Checks "one bad machine fails no job" for the calls of a Python pool, over seeded households and without processes."""

import random

from skein._blame import Blame
from skein._calls import Call, CallQueue


def simulate(seed, machines, count, fails, may_repeat=True, busy=""):
    """Returns the number of calls that failed, and of those that were repeated. `busy` machines never start a worker."""
    chance, now, runs, running = random.Random(seed), 0.0, 0, {}
    slots = [(machine, slot) for machine in machines if machine not in busy for slot in range(chance.randint(1, 8))]
    queue = CallQueue()
    blame = Blame(queue, may_repeat, lambda: now)
    calls = [Call(int, (), {}, None) for _ in range(count)]
    for call in calls:
        queue.add(call)
    while queue.unfinished:
        now += 0.1
        assert now < (100 if busy else 30), f"seed {seed} does not end"
        blame.update(machines, [machine for machine, _ in running])
        for slot in chance.sample(slots, len(slots)):
            machine = slot[0]
            if slot not in running:
                for call in [] if machine in blame.barred else queue.take(1):
                    running[slot], runs = call, runs + 1
            elif fails(machine, calls.index(running[slot])):
                blame.failed(running.pop(slot), machine, ValueError(), 0.1)
            elif chance.random() < 0.5:
                blame.succeeded(machine)
                running.pop(slot).settle()
    return sum(call.future.exception() is not None for call in calls), runs - count


for seed in range(50):
    assert simulate(seed, "ab", 60, lambda machine, _: machine == "a")[0] == 0, seed
    assert simulate(seed, "abc", 60, lambda machine, _: machine != "c")[0] == 0, seed
    assert simulate(seed, "abc", 60, lambda *_: True) == (60, 0), seed
    assert simulate(seed, "a", 60, lambda *_: True) == (60, 0), seed
    assert simulate(seed, "ab", 60, lambda *_: True, busy="b") == (60, 0), seed
    assert simulate(seed, "abc", 60, lambda _, index: index < 4) == (4, 0), seed
    assert simulate(seed, "abc", 60, lambda _, index: index % 2)[0] == 30, seed
    failed, repeated = simulate(seed, "ab", 60, lambda machine, _: machine == "a", may_repeat=False)
    assert 5 <= failed <= 12 and repeated == 0, seed
