"""The job whose tasks are an executor's worker processes."""

from __future__ import annotations

import difflib
import os
import pathlib
import re
import sys
from typing import Any

from . import _worker

# Those of `tasks/submit`, which ignores any others.
FIELDS = """
    after allowDamaged answers apply argv asWritten assign atOnce awaitsWriters batch callerEnv canAsk cores createdFiles cutFirst cwd delivery
    download each eachResult env exclude expectSmaller failedOf firstOnly fixedInputs fresh gather gitignore gpus inheritsOutputs inputs interactive
    isAwaited isFollowed isHarmless isOnTerminal isPiece isProjectAnswered isProjectImplied
    isSharded keepRunning list listSkipped lock matrix mayReadInPlace memoryBytes name namedFiles
    needs newOnly noCopy noOutput notOn on onEnd once onlyNamed origin outputFolder outputs overwrite policy port prefer priority private project
    public race realHome recipe repeatable replicas resultsTo retries sendsSecrets setup setupFiles shards skipOwnResults skipResults slots solveAgain
    split state stdin stdoutTo stopAfter surroundings ticket timeoutMs timeoutUsual umask uses verify webhook with workflow
""".split()
WORKER_MODULES = ["accesses", "effects", "files", "hooks", "paths"]


def job_fields(options: dict[str, Any]) -> dict[str, Any]:
    """Accepts `not_on` for `notOn`, and one path for a list. Raises `TypeError` for an unknown option."""
    fields = {}
    for name, value in options.items():
        field = re.sub("_(.)", lambda match: match[1].upper(), name)
        if field not in FIELDS:
            hint = "".join(f". Did you mean {close!r}?" for close in difflib.get_close_matches(field, FIELDS, 1))
            raise TypeError(f"Executor() got an unexpected keyword argument {name!r}{hint}")
        if field == "apply":
            raise TypeError("Executor() has no 'apply', because files come back with each call. Use Skein.submit() for it")
        if field == "project" and value is True:
            # Calls return only what they write below their own folder, so no repository around it is sent.
            value = {"workdir": "."}
        if field in ("inputs", "outputs", "exclude"):
            value = [os.fspath(path) for path in ([value] if isinstance(value, (str, os.PathLike)) else value)]
        fields[field] = value
    return fields


def worker_job(python: str | None, options: dict[str, Any]) -> dict[str, Any]:
    cwd = pathlib.Path(options.get("cwd", ".")).resolve()
    program = pathlib.Path(_worker.__file__).resolve()
    # An input keeps its relative path if it is below the job's folder, and otherwise only its name.
    sent = program.relative_to(cwd).as_posix() if cwd in program.parents else program.name
    usual = ["python" if os.name == "nt" else "python3", sent, _worker.VERSION, sys.executable]
    if "with" in options and python is None:
        # Functions travel as bytecode, which only the same minor version understands.
        options, python = {**options, "with": [f"python={_worker.VERSION}", *options["with"]]}, "python"
    return {
        "name": f"Python: {os.path.basename(sys.argv[0])}"[:120],
        "policy": "spread",
        # Without PATH, an activated environment is no obstacle: the worker looks for a matching Python itself.
        "callerEnv": {name: value for name, value in os.environ.items() if name != "PATH"},
        **options,
        "argv": usual if python is None else [python, sent],
        "cwd": str(cwd),
        "inputs": [str(program), *(str(program.with_name(f"_worker_{name}.py")) for name in WORKER_MODULES), *options.get("inputs", [])],
        "interactive": "pipe",
        # The node may requeue a worker when memory runs short, because the executor attaches to it again.
        "repeatable": not options.get("once"),
    }
