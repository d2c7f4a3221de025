"""Runs the functions that a program passes in."""

from __future__ import annotations

import contextlib
import inspect
from typing import Any, Callable


class NotRunnable(TypeError):
    """None of the handler's body has run."""


def run_handler(handler: Callable[[Any], Any], argument: Any) -> Any:
    """Returns only when the handler has run to its end. Merely calling an `async def` or a generator does not start it."""
    result = handler(argument)
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise NotRunnable("The handler is a generator, whose body would never run. Remove its “yield”.")
    if not inspect.isawaitable(result):
        return result
    import asyncio

    with contextlib.suppress(RuntimeError):
        asyncio.get_running_loop()
        raise NotRunnable("This call blocks the event loop, so its handler cannot run. Make the call in another thread.")
    return asyncio.run(asyncio.wait_for(result, None))
