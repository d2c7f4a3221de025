"""Runs the functions that a program passes in."""

from __future__ import annotations

import contextlib
import inspect
import subprocess
import traceback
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


def lacks_program(error: Exception) -> bool:
    """Whether a handler could not import a module or start a program, or a shell has reported that."""
    if isinstance(error, subprocess.CalledProcessError):
        return error.returncode in (126, 127, 9009)
    if isinstance(error, (FileNotFoundError, PermissionError)):
        frame, _ = list(traceback.walk_tb(error.__traceback__))[-1]
        # The same errors report a working folder that cannot be entered, which may be the message's fault.
        return frame.f_globals.get("__name__") == "subprocess" and (error.filename is None or str(error.filename) != str(frame.f_locals.get("cwd")))
    return isinstance(error, ModuleNotFoundError)
