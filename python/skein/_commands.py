"""Jobs that run commands."""

from __future__ import annotations

import base64
import builtins
import contextlib
import http.client
import itertools
import os
import re
import sys
import time
from typing import Any, BinaryIO, Iterable, Iterator, cast

from ._connection import RESTART_SECONDS, Deadline, SkeinError
from ._line import Line
from ._outages import Client, Operation
from ._unchecked import FailedJob, FailureCheck, discards_result

OVER = {"succeeded", "failed", "cancelled", "timed-out"}


class Commands(Client):
    def submit(self, command: Iterable[object], files: Iterable[object] | None = None, lines: Iterable[object] | None = None, cwd: str | os.PathLike[str] = ".", *, timeout: float | None = None, **more: Any) -> Job:
        """Submits a job: a single task, or one per matching file or per line. `more` is passed on to `tasks/submit`, such as `project=True`
        or `only_named=True`. `timeout` limits this call, and `timeoutMs` each task. Raises `NeedsAnswerError` if it is not clear which files to send.
        """
        more = {re.sub("_(.?)", lambda match: match[1].upper(), name): value for name, value in more.items()}
        if files is not None:
            more["each"] = {"type": "files", "globs": [files] if isinstance(files, str) else [str(one) for one in files]}
        elif lines is not None:
            more["each"] = {"type": "lines", "lines": [str(line) for line in lines]}
        argv = [str(word) for word in command]
        more.setdefault("callerEnv", dict(os.environ))
        # A program that waits for its job would otherwise hang on a question.
        more.setdefault("isAwaited", True)
        submitted = self.ask("tasks/submit", argv=argv, cwd=os.path.abspath(cwd), timeout=timeout, **more)
        return Job(self, submitted["job"], submitted["warnings"], is_own=True)

    def job(self, id: int) -> Job:
        """Returns a job that was submitted earlier."""
        return Job(self, id)

    @contextlib.contextmanager
    def attach(self, task: str, *, timeout: float | None = None) -> Iterator[BinaryIO]:
        """Waits until a task that was submitted with `interactive="pipe"` runs, and yields its standard input and output."""
        deadline = None if timeout is None else Deadline(timeout, f"task {task}")
        with contextlib.closing(self._connect(RESTART_SECONDS, deadline)) as connection, connection.sock.makefile("rwb") as pipe:
            headers = {"authorization": f"Bearer {self.token}", "connection": "upgrade", "upgrade": "skein-attach"}
            connection.request("GET", f"/api/attach/{task}/stdio", headers=headers)
            if b" 101 " not in pipe.readline():
                raise SkeinError("not-found", f"Task {task} has ended.")
            http.client.parse_headers(pipe)
            cast(Line, connection.sock).check = None
            yield cast(BinaryIO, pipe)


class Job:
    """A submitted job. Its `id` can be passed to `skein show`. `warnings` are sentences about its submission."""

    def __init__(self, skein: Client, id: int, warnings: Iterable[str] = (), *, is_own: bool = False) -> None:
        self.skein = skein
        self.id = id
        self.warnings = list(warnings)
        self._check = FailureCheck(id)
        self._is_own = is_own

    def results(self, *, timeout: float | None = None) -> Iterator[Task]:
        """Yields the tasks in order, each as soon as it and all earlier ones have finished and their files are delivered. Then raises
        if results cannot be written or changes cannot be carried out. A failure that the program never looks at makes it exit with code 1.
        """
        operation, yielded, total = self._following(timeout), 0, 1
        while yielded < total:
            offset = yielded
            for frame in operation.resume("tasks/watchOne", selector=str(self.id), offset=offset, limit=100, canAnswer=False):
                tasks, total = frame["view"]["tasks"], frame["view"]["tasksTotal"]
                for task in itertools.takewhile(lambda one: one["state"] in OVER and not one.get("undelivered"), tasks[yielded - offset :]):
                    yielded += 1
                    yield Task(self.skein, task, self._check)
                if yielded == offset + len(tasks):
                    break
                if frame["view"]["job"]["state"] in OVER:
                    self._check_delivery(frame["view"]["job"]["delivery"])
        # Deletions, and changes that several tasks make to one file, are carried out only after the last task.
        job = self._done(operation)
        if job["state"] != "succeeded":
            self._check.expect(_not_succeeded(job))

    def done(self, *, timeout: float | None = None) -> dict[str, Any]:
        """Waits until the job has finished and its results are delivered. Returns the job's details; `state` is the outcome.
        Raises if results cannot be written, or the tasks' changes cannot be carried out here. A job that has not succeeded raises
        `task-failed` if the details are discarded, and makes the program exit with code 1 if their `state` is never read.
        """
        job = self._done(self._following(timeout))
        if job["state"] == "succeeded":
            return job
        if not self._check.is_checked and discards_result(sys._getframe(1)):
            self._check.confirm()
            raise _not_succeeded(job)
        self._check.expect(_not_succeeded(job))
        failed = FailedJob(job)
        failed.check = self._check
        return failed

    def _done(self, operation: Operation) -> dict[str, Any]:
        for frame in operation.resume("tasks/watchOne", selector=str(self.id), limit=1, failedFirst=True, canAnswer=False):
            job = frame["view"]["job"]
            delivery = job["delivery"]
            if job["state"] in OVER and not (delivery and delivery["pending"] and not delivery["error"]):
                fails = job["state"] == "succeeded" and job["counts"]["failed"] and "stopAfter" not in job
                if job["state"] == "succeeded" and not fails:
                    self._check_delivery(delivery)
                if fails or job["state"] == "failed":
                    self._check_answered(job.get("unanswered"))
                    self._check_carried_out(frame["view"]["tasks"][0])
                return {**job, "state": "failed"} if fails else job
        raise AssertionError("a followed subscription does not end")

    def cancel(self, reason: str = "", *, timeout: float | None = None) -> None:
        # Whoever loses a lock must still be able to stop the work that they have started.
        unfenced: dict[str, Any] = {"fences": []} if self._is_own else {}
        self.skein.ask("tasks/cancel", selector=str(self.id), reason=reason, timeout=timeout, **unfenced)
        self._check.confirm()

    def _following(self, timeout: float | None) -> Operation:
        return Operation(self.skein._monitor, timeout=timeout, awaited=f"job {self.id}", has_begun=True)

    def _check_answered(self, failure: dict[str, Any] | None) -> None:
        """A task has asked for a file, and a program cannot answer. The hint has the command that does."""
        if failure:
            raise SkeinError(failure["code"], f"Job {self.id} has failed: {failure['message']}.", failure["hint"])

    def _check_carried_out(self, task: dict[str, Any]) -> None:
        """A task that has failed although its command succeeded left changes that could not be made here."""
        if task["state"] == "failed" and task["attempts"] and task["attempts"][-1]["exitCode"] == 0:
            raise SkeinError("precondition-failed", f"Job {self.id} could not be carried out: {task['reason']}")

    def _check_delivery(self, delivery: dict[str, Any] | None) -> None:
        if delivery and delivery["error"]:
            raise SkeinError("precondition-failed", f"The results of job {self.id} are not all in their folder: {delivery['error']}")


class Task:
    """The outcome of one task. `label` is its input file or line, and `reason` says why it has its `state`."""

    def __init__(self, skein: Client, task: dict[str, Any], check: FailureCheck | None = None) -> None:
        last: Any = task["attempts"][-1] if task["attempts"] else None
        self.skein = skein
        self.index, self.label = task["index"], task["label"]
        self._outcome = {"state": task["state"], "reason": task["reason"], "exitCode": last and last["exitCode"]}
        self._check = check or FailureCheck(task["job"])
        self._is_unchecked = task["state"] != "succeeded"
        self._name = f"{task['job']}.{task['index']}"
        self.machine = last and last["node"]["name"]
        self._output = last and {"selector": self._name, "attempt": last["number"]}

    @property
    def state(self) -> str:
        return str(self._inspect("state"))

    @property
    def reason(self) -> str:
        return str(self._inspect("reason"))

    @property
    def exit_code(self) -> int | None:
        code: int | None = self._inspect("exitCode")
        return code

    def _inspect(self, field: str) -> Any:
        if self._is_unchecked:
            self._is_unchecked = False
            self._check.confirm()
        return self._outcome[field]

    def text(self, stream: str = "stdout", *, timeout: float | None = None) -> str:
        """Returns the task's standard output, or its standard error if given "stderr". Raises like `bytes`, and if standard output is not text."""
        output, code_page = self._read(stream, timeout)
        # Standard error is for people, who are better served by a replaced character.
        if code_page or stream != "stdout":
            return "".join(_decoded(line, code_page) for line in output.splitlines(keepends=True))
        try:
            return output.decode()
        except UnicodeDecodeError:
            raise SkeinError("bad-input", f"The output of task {self._name} is not UTF-8 text.", "Use bytes().") from None

    def bytes(self, stream: str = "stdout", *, timeout: float | None = None) -> builtins.bytes:
        """The standard output of a task that has not succeeded raises `task-failed`, unless `state`, `reason` or `exit_code` has been read."""
        return self._read(stream, timeout)[0]

    def _read(self, stream: str, timeout: float | None) -> tuple[builtins.bytes, int | None]:
        if self._is_unchecked and stream == "stdout":
            self._check.confirm()
            name = f"{self._name} ({self.label})" if self.label else self._name
            reason = self._outcome["reason"] or self._outcome["state"]
            raise SkeinError("task-failed", f"Task {name} has not succeeded: {reason}", "To read what it has printed anyway, check its state first.")
        parts, offset, until, code_page = [], 0, time.monotonic() + 30, None
        deadline = self.skein._deadline(timeout, "the task's output")
        while self._output:
            if deadline is not None:
                deadline()
                timeout = deadline.ends_at - time.monotonic()
            part = self.skein.ask("tasks/readLog", **self._output, stream=stream, offset=offset, bytesMax=2**20, encoding="base64", timeout=timeout)
            if part["missingBytes"] or part["droppedBytes"]:
                raise SkeinError("limit-reached", f"{self.label} wrote more than is kept.", "Have it write a file.")
            if part["source"] == "none":
                if time.monotonic() > until:
                    raise SkeinError("peer-unreachable", f"{self.machine}, which has the output, cannot be asked.")
                time.sleep(0.5)
                continue
            parts.append(base64.b64decode(part["base64"]))
            code_page = part.get("codePage")
            if part["ended"] and part["nextOffset"] >= part["totalBytes"]:
                break
            offset = part["nextOffset"]
        return b"".join(parts), code_page


def _not_succeeded(job: dict[str, Any]) -> SkeinError:
    return SkeinError("task-failed", f"Job {job['id']} has not succeeded: its state is “{job['state']}”.", f"See: skein show {job['id']}")


def _decoded(line: bytes, code_page: int | None) -> str:
    """On Windows, console programs write in the machine's code page and others in UTF-8."""
    try:
        return line.decode()
    except UnicodeDecodeError:
        return line.decode(f"cp{code_page}" if code_page else "utf-8", errors="replace")
