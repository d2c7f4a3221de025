"""Calling and offering services."""

from __future__ import annotations

import hashlib
import http.client
import json
import os
import re
import sys
import threading
import time
import urllib.parse
import uuid
from typing import Any, Iterable, Iterator, Mapping, Union

from ._connection import ANSWER_SECONDS, BROKEN, Deadline, SkeinError, _hang_up
from ._outages import Client, Operation, log

Body = Union[bytes, str, Iterable[bytes], Iterable[str], None]

_ONLY_THIS_PROCESS = f"process:{uuid.uuid4()}"


class Offer:
    """A registered service. If it ends by itself, as when this machine leaves the swarm, the cause is logged and in `error`."""

    def __init__(self, service: str, states: Iterator[Any], stop: threading.Event) -> None:
        self.error: Exception | None = None
        self._stop = stop
        self._keeper = threading.Thread(target=self._keep, args=(service, states), daemon=True)
        self._keeper.start()

    def wait(self) -> None:
        """Waits until the offer is closed, or raises what has ended it."""
        while self._keeper.is_alive():
            # On Windows, Ctrl+C interrupts no wait without a timeout.
            self._keeper.join(1)
        if self.error is not None:
            raise self.error

    def close(self) -> None:
        self._stop.set()
        self._keeper.join()

    def __enter__(self) -> Offer:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def _keep(self, service: str, states: Iterator[Any]) -> None:
        try:
            for state in states:
                if not state["isOffered"]:
                    log.info("The service %s is not offered now: %s", service, state["reason"])
        except Exception as error:
            self.error = error
            log.error("The service %s is no longer offered: %s", service, error)


class Services(Client):
    def call(self, service: str, request: Body = b"", path: str = "/", timeout: float | None = None, *, method: str = "POST", headers: Mapping[str, str] | None = None, on: str | None = None, policy: str | None = None) -> bytes:
        """Calls a service and returns the response body as bytes. An error status or a redirect raises, with a code such as `http-307`."""
        return b"".join(self.stream(service, request, path, timeout, method=method, headers=headers, on=on, policy=policy))

    def stream(self, service: str, request: Body = b"", path: str = "/", timeout: float | None = None, *, method: str = "POST", headers: Mapping[str, str] | None = None, on: str | None = None, policy: str | None = None) -> Iterator[bytes]:
        """Yields a service's response in chunks as they arrive. `request` is bytes, text, or an iterable of either, such as a
        file. `on` names the one machine to ask. A `policy` balances over all instances, even if they are not of one group.
        """
        fields = {name.lower(): value for name, value in (headers or {}).items() if name.lower() not in ("host", "content-length", "transfer-encoding")}
        # The header itself carries Skein's token. The node puts this one in its place.
        if "authorization" in fields:
            fields["skein-authorization"] = fields.pop("authorization")
        timeout = self.timeout if timeout is None else timeout
        deadline = Deadline(timeout + ANSWER_SECONDS, f"the answer of {service}, which may have received the call") if timeout else None
        if timeout is not None:
            fields["skein-timeout-ms"] = str(int(timeout * 1000))
        if on is not None:
            fields["skein-on"] = re.sub("[^ -\xff]+", lambda found: urllib.parse.quote(found[0]), on)
        if policy is not None:
            fields["skein-policy"] = policy
        # Existing percent-escapes are preserved.
        target = urllib.parse.quote(re.sub("%(?![0-9A-Fa-f]{2})", "%25", path), safe="%/?#[]@!$&'()*+,;=:")
        target = f"/api/call/{urllib.parse.quote(service, safe='')}/{target.lstrip('/')}"
        began = time.monotonic()
        problems: list[Exception] = []
        try:
            with self._open(method.upper(), target, request, fields, problems, deadline) as answer:
                try:
                    yield from iter(answer.read1, b"")
                    if answer.length:
                        raise http.client.IncompleteRead(b"", answer.length)
                finally:
                    _hang_up(answer.line)
        except BROKEN:
            if problems:
                raise problems[0] from None
            if timeout is not None and time.monotonic() - began >= timeout:
                raise SkeinError("timed-out", f"The answer of {service} was not complete after {timeout} s.") from None
            message = f"The answer of {service} broke off: its command failed, or the connection was lost."
            raise SkeinError("unknown-outcome", message, "See what “skein serve” has printed there.") from None

    def offer(self, service: str, port: int, *, timeout: float | None = None, **more: Any) -> Offer:
        """Registers the HTTP server on this port until the offer is closed or this program exits. Returns once it is announced,
        which may take up to `timeout` seconds. Calls are balanced between programs with the same code and arguments, or the same `group`.
        """
        stop = threading.Event()
        operation = Operation(self._monitor, stop, self.timeout if timeout is None else timeout, f"the service {service} to be offered")
        more.setdefault("isCommand", False)
        if more.get("speaks") != "tcp":
            more.setdefault("group", _own_group(sys._getframe(1).f_code.co_filename))
        states = operation.resume("services/offer", name=service, target={"port": port}, **more)
        next(state for state in states if state["isOffered"])
        operation.timeout = None
        return Offer(service, states, stop)


def _own_group(caller: str) -> str:
    """The group of the programs with the same script, arguments and `caller`, which is the file that makes the offer. That file
    counts because the script may be only a launcher. Code without a file, as at the prompt or in a notebook, matches no other.
    """
    script, *arguments = sys.argv or [""]
    parts: list[str | None]
    if script == "-c" and hasattr(sys, "orig_argv"):
        parts = [_source_of(caller) or "", *sys.orig_argv[1:]]
    else:
        main = getattr(sys.modules.get("__main__"), "__file__", None) or ""
        parts = [_source_of(caller), _source_of(main), os.path.basename(script), *arguments]
    if None in parts:
        return _ONLY_THIS_PROCESS
    return "command:" + hashlib.sha256(json.dumps(parts).encode()).hexdigest()[:32]


def _source_of(path: str) -> str | None:
    """A file's text, without what differs between machines: its line endings and `#!` line. None if it cannot be read."""
    try:
        with open(path, encoding="latin-1") as file:
            return re.sub(r"\A#!.*\n", "", file.read())
    except OSError:
        return None
