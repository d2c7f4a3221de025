"""Counts the primes below a million across all machines: python3 count_primes.py

Replace `work` with your own function. This file is sent with the job, so the workers only need Python.
"""

import pathlib
import sys

from_each = 50_000


def work(start):
    return sum(all(n % d for d in range(2, int(n**0.5) + 1)) for n in range(max(2, start), start + from_each))


if len(sys.argv) > 1:
    print(work(int(sys.argv[1])))
else:
    from skein import Skein

    file = pathlib.Path(__file__).resolve()
    starts = range(0, 1_000_000, from_each)
    job = Skein().submit(["python3", file.name, "{line}"], lines=starts, inputs=[file.name], cwd=file.parent, name="primes")
    total = 0
    for task in job.results():
        if task.state != "succeeded":
            sys.exit(f"{task.label} on {task.machine}: {task.text('stderr') or task.reason}")
        total += int(task.text())
        print(f"{total} primes below {int(task.label) + from_each}", flush=True)
