"""Prints the seconds for 10,000 small calls in three warm worker processes, with `skein` or `dask`."""

import pathlib
import sys
import time

CALLS = 10_000


def double(number):
    return 2 * number


def measure(run):
    run(range(-1_000, 0))
    start = time.perf_counter()
    assert sum(run(range(CALLS))) == CALLS * (CALLS - 1)
    print(time.perf_counter() - start)


if __name__ == "__main__" and sys.argv[1] == "skein":
    sys.path.insert(0, str(pathlib.Path(__file__).parents[3] / "python"))
    import skein

    with skein.Executor(3) as pool:
        measure(lambda numbers: list(pool.map(double, numbers)))
elif __name__ == "__main__":
    from distributed import Client

    with Client(n_workers=3, threads_per_worker=1, host="127.0.0.1", dashboard_address=None) as client:
        measure(lambda numbers: client.gather(client.map(double, numbers)))
