"""Tells the user's paths on a worker from those that belong to the machine, such as caches and temporary files."""

from __future__ import annotations

import os
import re
import sys
import tempfile

# The folders that tools create in a home. The node has the same list, in `tool-folders.ts`.
TOOL_FOLDERS = "AppData Library go snap R perl5 nltk_data scikit_learn_data seaborn-data".split()
DEVICE_FOLDERS = ["/dev", "/proc", "/sys", "/run"]
SOFTWARE_FOLDERS = "/bin /sbin /lib /lib64 /usr /etc /opt /var /snap /nix /System /Library /Applications".split()
SOFTWARE_VARIABLES = ["SystemRoot", "ProgramFiles", "ProgramFiles(x86)", "ProgramData"]
HIDDEN_OR_INSTALLED = re.compile(r"[\\/](\.|__pycache__|(site|dist)-packages)")


class Paths:
    """All paths are absolute. A name is the form in which the executor gets a path."""

    def __init__(self, is_own_machine: bool) -> None:
        self.root = os.getcwd()
        self._home = os.path.expanduser("~")
        # In a sandbox, a result that a call writes to `/tmp/result` would otherwise pass for a temporary file.
        if not is_own_machine and os.environ.get("TMPDIR") == "/tmp":
            os.environ["TMPDIR"] = tempfile.tempdir = tempfile.mkdtemp()
        tools = [os.path.join(self._home, name) for name in TOOL_FOLDERS]
        self._scratch = _prefixes([tempfile.gettempdir(), *DEVICE_FOLDERS, *tools])
        self._software = _prefixes([sys.prefix, sys.base_prefix, *SOFTWARE_FOLDERS, *filter(None, map(os.getenv, SOFTWARE_VARIABLES))])
        self._progress = os.environ.get("SKEIN_PROGRESS")

    def is_inside(self, path: str) -> bool:
        return (path + os.sep).startswith(self.root + os.sep)

    def is_scratch(self, path: str) -> bool:
        """Whether a file outside the working folder is no result."""
        # The worker's own folders may lie below a hidden one.
        visible = os.sep + _below(path, self._home, os.path.dirname(self.root))
        return (path + os.sep).startswith(self._scratch) or path == self._progress or HIDDEN_OR_INSTALLED.search(visible) is not None

    def is_machine_specific(self, path: str) -> bool:
        """Whether a path outside the working folder may differ between machines."""
        is_beside_task = _below(path, self._home, os.path.dirname(self.root)) != path
        return self.is_scratch(path) or path in sys.path or (not is_beside_task and (path + os.sep).startswith(self._software))

    def name_of(self, path: str) -> str:
        """Relative to the working folder if the path is in it or beside it, starting with `~` in the home, and otherwise absolute."""
        if self.is_inside(path):
            name = path[len(self.root) + 1 :] or "."
        elif _below(path, os.path.dirname(self.root)) != path:
            name = os.path.relpath(path, self.root)
        elif _below(path, self._home) != path:
            name = os.path.join("~", _below(path, self._home))
        else:
            name = path
        return name.replace(os.sep, "/")


def _prefixes(folders: list[str]) -> tuple[str, ...]:
    # On macOS, the temporary folders lie behind links.
    return tuple({path + os.sep for folder in folders for path in (os.path.abspath(folder), os.path.realpath(folder))})


def _below(path: str, *folders: str) -> str:
    """The path relative to the innermost of the folders that holds it, or else the path itself."""
    return min((path[len(folder) + 1 :] for folder in folders if path.startswith(folder + os.sep)), key=len, default=path)
