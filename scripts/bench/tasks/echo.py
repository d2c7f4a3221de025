"""Runs a command in a pseudo-terminal, and prints the median seconds from a key to its echo. The command must print "ready"."""

import os
import pty
import statistics
import sys
import time

pid, terminal = pty.fork()
if pid == 0:
    os.execvp(sys.argv[1], sys.argv[1:])
while b"ready" not in os.read(terminal, 4096):
    pass
times = []
for _ in range(300):
    time.sleep(0.01)
    start = time.perf_counter()
    os.write(terminal, b"x")
    while b"x" not in os.read(terminal, 4096):
        pass
    times.append(time.perf_counter() - start)
os.write(terminal, b"\r\x04")
os.waitpid(pid, 0)
print(statistics.median(times))
