"""Queues, topics and mailboxes."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import functools
import pathlib
import shlex
import threading
import uuid
from collections import abc
from typing import Any, Callable, Iterator, Literal, NamedTuple, TypedDict

from ._connection import RESTART_SECONDS, SkeinError
from ._handlers import NotRunnable, lacks_program, run_handler
from ._outages import Client, Operation, log
from ._unchecked import HandlerScope

# How long a stopping consumer waits for the answer to its last report. The node logs the report either way.
LAST_REPORT_SECONDS = 2


class _MessageFields(TypedDict):
    id: int
    body: str
    tries: int


class Message(_MessageFields, total=False):
    """A queue's message. One that is large or not text is also in `file`. `body` is whole, or reading it raises."""

    file: str


class _FileMessage(dict):  # type: ignore[type-arg]
    """A message that the node hands over as a file, which is read only if the handler asks for `body`."""

    @functools.cached_property
    def _text(self) -> str:
        try:
            return pathlib.Path(self["file"]).read_bytes().decode()
        except UnicodeDecodeError:
            raise SkeinError("bad-input", f"Message {self['id']} is not UTF-8 text.", 'Read its "file".') from None

    def __getitem__(self, key: str) -> Any:
        value = super().__getitem__(key)
        return self._text if key == "body" and value is ... else value

    def __iter__(self) -> Iterator[str]:
        """Being overridden makes `dict()`, `copy()` and `**` use `__getitem__`."""
        return super().__iter__()

    # Those of `dict` bypass `__getitem__`.
    get, items, values, pop = abc.Mapping.get, abc.Mapping.items, abc.Mapping.values, abc.MutableMapping.pop  # type: ignore[assignment]


class _PostFields(NamedTuple):
    sender: str
    at: datetime.datetime
    body: str


class Post(_PostFields):
    """Unpacks as `sender, at, body`; the topic is only an attribute."""

    topic: str = ""


@dataclasses.dataclass(frozen=True)
class Missed:
    """Posts that are lost for good. `sender` is None if they came from several machines.

    With `is_upper_bound`, some of them may be older than the subscriber has asked for.
    """

    sender: str | None
    count: int
    topic: str = dataclasses.field(default="", compare=False)
    is_upper_bound: bool = dataclasses.field(default=False, compare=False)


class Receipt(NamedTuple):
    """Unless the message has arrived, it waits on this machine until it is delivered or withdrawn, and `reason` says why."""

    id: int
    arrived: bool
    reason: str


class Mail:
    def __init__(self, frame: Any, report: Callable[[float | None], Operation]) -> None:
        self.id: int = frame["id"]
        self.sender: str = frame["from"]["name"]
        self.at = _time_of(frame)
        self.body: str = frame["body"]
        self.is_confirmed = False
        self._report = report
        self._scope = HandlerScope()

    def confirm(self, *, timeout: float | None = None) -> None:
        """Removes the message from its mailbox. Raises `task-failed` instead if a job has failed since it was received, and nothing has checked that."""
        self._scope.finish()
        self._report(timeout).write("mail/confirm", id=self.id)
        self.is_confirmed = True


class Report(Operation):
    """A report on a message is still sent after `stop`, and gets a moment for its answer."""

    def check(self, silence: float = 0) -> None:
        if self.age >= LAST_REPORT_SECONDS:
            super().check()


class Messages(Client):
    def enqueue(self, queue: str, body: str, *, timeout: float | None = None, **more: Any) -> bool:
        """Adds a message; `more` is `key`, `priority`, `retries`, `delayMs`, `isLine` or `file`. Returns False if the `key` is there already."""
        if more.get("file") is not None:
            more["file"] = pathlib.Path(more["file"]).absolute()
        return bool(self.ask("queues/put", queue=queue, messages=[{"body": body, **more}], timeout=timeout)["count"])

    def take(self, queue: str, work: Callable[[Message], object] | Callable[[dict[str, Any]], object], *, stop: threading.Event | None = None, timeout: float | None = None) -> None:
        """Calls `work` with each message in turn, until `stop` is set. Returning acknowledges the message; raising has it redelivered.
        If `work` raises because a program or module is missing, the message uses no try and the error is passed on.
        """
        taking = Operation(self._monitor, stop, timeout, f"messages of {queue}")
        with contextlib.closing(taking.resume("queues/take", queue=queue, callsBegin=True)) as messages:
            for message in messages:
                delivery = {"queue": queue, "id": message["id"], "token": message["token"]}
                # After `begin`, a message that crashes this process uses up a try.
                if not self._report("queues/begin", delivery, stop, taking.time_left):
                    continue
                scope = HandlerScope()
                try:
                    run_handler(work, _FileMessage(message, body=...) if "file" in message else message)
                    scope.finish()
                    outcome = {"type": "done"}
                except (KeyboardInterrupt, Exception) as error:
                    scope.end()
                    if isinstance(error, Exception) and lacks_program(error):
                        self._report("queues/settle", {**delivery, "outcome": {"type": "back", "lacksProgram": True}}, stop, LAST_REPORT_SECONDS)
                        remove = f"skein queue remove {shlex.quote(queue)} {message['id']}"
                        log.error("Message %s of %s needs a program or module that is missing. If the message is at fault, remove it: %s", message["id"], queue, remove)
                        raise
                    if isinstance(error, (KeyboardInterrupt, NotRunnable)):
                        self._report("queues/settle", {**delivery, "outcome": {"type": "back"}}, stop, LAST_REPORT_SECONDS)
                        raise
                    outcome = {"type": "failed", "reason": _reason_of(error)}
                if not self._report("queues/settle", {**delivery, "outcome": outcome}, stop, taking.time_left):
                    log.warning("Message %s of %s may have gone back to the queue, and may be processed again.", delivery["id"], queue)

    def _report(self, procedure: str, given: dict[str, Any], stop: threading.Event | None, timeout: float | None = None) -> bool:
        """Returns False if the message may belong to another consumer by now, for example after a node restart."""
        try:
            Report(self._monitor, stop, timeout, has_begun=True).ask(procedure, **given)
            return True
        except SkeinError as error:
            if error.code not in ("precondition-failed", "not-found", "cancelled", "timed-out"):
                raise
            return False

    def publish(self, topic: str, body: str, *, order: Literal["none", "sender", "causal", "total"] = "sender", timeout: float | None = None) -> None:
        self.ask("topics/publish", topic=topic, body=body, order=order, timeout=timeout)

    def subscribe(self, topic: str, *, prefix: bool = False, since: float = 0, stop: threading.Event | None = None, timeout: float | None = None) -> Iterator[Post | Missed]:
        """Yields what is published after this call, beginning with the retained posts of the last `since` seconds.

        With `prefix`, follows every topic that starts with `topic`, including new ones.
        """
        family = {"prefix": True} if prefix else {}
        events = Operation(self._monitor, stop, timeout, f"posts of {topic}").resume("topics/subscribe", topic=topic, sinceMs=round(1000 * since), **family)
        next(events, None)
        return map(lambda event: _topic_event(event, event.get("topic", topic)), events)

    def send(self, machine: str, box: str, body: str, *, key: str | None = None, wait: bool = False, is_line: bool = False, stop: threading.Event | None = None, timeout: float | None = None) -> Receipt:
        """Sends a message to a mailbox on one machine. With `wait`, returns only when it has arrived. With `is_line`, a command reads it with a newline.
        A second message from this machine to the same mailbox with the same `key` is not delivered.
        """
        if timeout is None and not wait:
            timeout = 2 * RESTART_SECONDS if self.timeout is None else self.timeout
        operation = Operation(self._monitor, stop, timeout, f"the message to {machine}")
        # With a key, a repeated call delivers the message only once.
        receipt = operation.write("mail/send", to=machine, box=box, body=body, wait=wait, key=str(uuid.uuid4()) if key is None else key, **({"isLine": True} if is_line else {}))
        return Receipt(receipt["id"], receipt["arrived"], receipt["reason"])

    def receive(self, box: str, *, stop: threading.Event | None = None, timeout: float | None = None) -> Iterator[Mail]:
        """Yields the messages in one of this machine's mailboxes, including future ones. Confirm each before the next."""
        reading = Operation(self._monitor, stop, timeout, f"messages in {box}")

        def report(seconds: float | None) -> Operation:
            return Report(self._monitor, stop, reading.time_left if seconds is None else seconds, "the confirmation", has_begun=True)

        with contextlib.closing(reading.resume("mail/read", box=box)) as frames:
            for frame in (each for each in frames if each["type"] == "message"):
                mail = Mail(frame, report)
                yield mail
                if not mail.is_confirmed:
                    raise SkeinError("precondition-failed", f"Message {mail.id} of {box} was not confirmed.", "Call its confirm() before the next one.")


def _reason_of(error: Exception) -> str:
    """The node allows 400 UTF-16 units."""
    return (str(error) or type(error).__name__).encode("utf-16-le", "replace")[:800].decode("utf-16-le", "ignore")


def _topic_event(event: Any, topic: str) -> Post | Missed:
    sender = event["sender"] and event["sender"]["name"]
    if event["type"] == "missed":
        return Missed(sender, event["count"], topic, event.get("isUpperBound", False))
    post = Post(sender, _time_of(event), event["body"])
    post.topic = topic
    return post


def _time_of(frame: Any) -> datetime.datetime:
    return datetime.datetime.fromtimestamp(frame["at"] / 1000, datetime.timezone.utc)
