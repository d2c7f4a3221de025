"""Performs one step of the breadth benchmark with the Python client, and prints its seconds and its result as JSON."""

import http.client
import json
import shutil
import sys
import threading
import time
from contextlib import closing
from itertools import islice
from pathlib import Path
from typing import Any, BinaryIO

from skein import Job, Skein

trial = json.loads(Path(sys.argv[2]).read_text())
name, items, reader = trial["name"], trial["items"], trial["reader"]
here, there = Skein(trial["writerHome"]), Skein(trial["readerHome"])


def list_keys() -> list[str]:
    values: list[str] = []
    start = f"{name}/"
    while start is not None:
        # A page's start cannot be combined with a prefix, and `~` sorts after every item.
        page = there.ask("kv/range", **{"from": start}, to=f"{name}/~", limit=1000)
        values += [entry["value"] for entry in page["entries"]]
        start = page["next"]
    return values


def replay_changes() -> list[str | None]:
    changes = there.changes(f"{name}/", from_revision=trial["revision"])
    return [change.value for change in islice(changes, len(items))]


def put_and_watch() -> list[str | None]:
    changes = there.changes(f"{name}/")
    values = []
    for item in items:
        here.put(f"{name}/{item}", item)
        values.append(next(changes).value)
    return values


def lock():
    with here.lock(name) as held:
        return held.token


def take():
    bodies, stop = [], threading.Event()

    def work(message):
        bodies.append(message["body"])
        if len(bodies) == len(items):
            stop.set()

    there.take(name, work, stop=stop)
    return bodies


def confirmed(mail):
    mail.confirm()
    return mail.body


def echo(port: int, body: str) -> str:
    with closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
        connection.request("POST", "/", body)
        return connection.getresponse().read().decode()


def forward() -> list[str]:
    with closing(here.watch("services/forward", name=trial["forwardedService"])) as events:
        port = next(events)["port"]
        return [echo(port, item) for item in items]


def logs():
    job = here.ask("tasks/show", selector="last", limit=1)["view"]["job"]
    return [task.text().rstrip() for task in here.job(job["id"]).results()]


def submit(submission: dict[str, Any]) -> Job:
    options = dict(submission)
    return here.submit(options.pop("argv"), **options)


def feed(pipe: BinaryIO, text: bytes) -> None:
    pipe.write(text)
    pipe.flush()


def run_in_pipe() -> list[str]:
    text = Path(trial["pipe"]["input"]).read_bytes()
    job = submit(trial["pipe"]["submission"])
    with here.attach(str(job.id)) as pipe, open(trial["pipe"]["result"], "wb") as result:
        feeder = threading.Thread(target=feed, args=(pipe, text))
        feeder.start()
        shutil.copyfileobj(pipe, result)
        feeder.join()
    job.done()
    return []


def run_workflow() -> list[str]:
    last = here.ask("plans/follow", **trial["workflow"])["plans"][-1]
    for frame in here.watch("plans/watch"):
        runs = next(plan["runs"] for plan in frame["view"]["plans"] if plan["id"] == last["id"])
        if runs and runs[0]["state"] != "submitting":
            here.job(runs[0]["job"]).done()
            break
    return []


def send():
    sent = here.ask("sending/send", to=reader, content={"type": "files", "cwd": trial["folder"], "paths": [name]})
    for frame in here.watch("sending/watch"):
        if any(each["id"] == sent["id"] and each["state"] == "done" for each in frame["view"]["parcels"]):
            break
    return []


STEPS = {
    "kv put": lambda: [here.put(f"{name}/{at}", item) for at, item in enumerate(items)],
    "kv get": lambda: [there.get(f"{name}/{at}") for at in range(len(items))],
    "kv ls": list_keys,
    "kv watch --from-revision": replay_changes,
    "kv put and watch": put_and_watch,
    "lock": lambda: [lock() for _ in items],
    "queue put": lambda: [here.enqueue(name, item) for item in items],
    "queue take": take,
    "topic pub": lambda: [here.publish(name, item) for item in items],
    "topic sub": lambda: [post.body for post in islice(there.subscribe(name, since=3600), len(items))],
    "mail send": lambda: [here.send(reader, name, item) for item in items],
    "mail read": lambda: [confirmed(mail) for mail in islice(there.receive(name), len(items))],
    "dht put": lambda: [here.ask("table/put", name=str(at), value=item) for at, item in enumerate(items)],
    "dht get": lambda: [there.ask("table/get", name=str(at))["records"][0]["value"] for at in range(len(items))],
    "call": lambda: [here.call("echo", item.encode()).decode() for item in items],
    "forward": forward,
    "submit": lambda: [here.submit(["echo", "{line}"], lines=items, cwd=trial["folder"], name=name, on=reader).done()],
    "logs": logs,
    "here": lambda: [submit(trial["project"]).done()],
    "here after an edit": lambda: [submit(trial["project"]).done()],
    "run with files on demand": lambda: [submit(trial["onDemand"]).done()],
    "split": lambda: [submit(trial["split"]).done()],
    "run in a pipe": run_in_pipe,
    "workflow": run_workflow,
    "submit --every": lambda: [here.ask("plans/add", **schedule) for schedule in trial["schedules"]],
    "plans": lambda: [plan["name"] for plan in here.ask("plans/list")["view"]["plans"]],
    "plan now": lambda: [here.job(here.ask("plans/now", selector=item)["job"]).done() for item in items],
    "submit --watch": lambda: [here.ask("plans/add", **trial["watch"])],
    "send": send,
}

began = time.perf_counter()
lines = STEPS[sys.argv[1]]()
print(json.dumps({"seconds": time.perf_counter() - began, "lines": lines}))
