"""The user's own modules and packages, as workers get them."""

from __future__ import annotations

import functools
import importlib.util
import os
import pathlib
import subprocess
import sys
import threading
import warnings
from typing import Any, Dict, Iterator, Optional, Tuple

DATA_BYTES_MAX = 32 * 1024**2
IMPORT_SECONDS_MAX = 60
_STANDARD_LIBRARY = pathlib.Path(threading.__file__).parent

# The folder to import from, relative to the worker's, and the content and mode of each file below it.
Shipped = Optional[Tuple[str, Dict[str, Tuple[bytes, int]]]]


class ModuleSnapshot:
    """Reads each module once, so that all workers run the same version however the files change."""

    def __init__(self, cwd: pathlib.Path) -> None:
        self._cwd = cwd
        self._shipped: dict[str, Shipped] = {}
        self._sources: dict[str, tuple[pathlib.Path, bytes]] = {}
        self._specs: dict[str, object] = {}
        self._lock = threading.Lock()

    def get(self, name: str) -> Shipped:
        with self._lock:
            if self._shipped.get(name) is None:
                self._shipped[name] = self._read(name)
            return self._shipped[name]

    def current(self) -> ModuleSnapshot:
        """This snapshot, or a new one if the program has since loaded other code. Each import and reload makes a new spec."""
        for name, (path, source) in self._sources.copy().items():
            spec = getattr(sys.modules.get(name), "__spec__", None)
            if spec is not self._specs[name] and (not path.exists() or path.read_bytes() != source):
                return ModuleSnapshot(self._cwd)
            self._specs[name] = spec
        return self

    def _read(self, name: str) -> Shipped:
        spec = find_spec(name)
        folders = list(spec.submodule_search_locations or []) if spec else []
        if not folders and not (spec and (spec.origin or "").endswith(".py")):
            return None
        top = pathlib.Path(os.path.abspath(folders[0] if folders else spec.origin))
        is_installed = {"site-packages", "dist-packages"} & set(top.parts) or _STANDARD_LIBRARY in top.parents
        # Both ends need the same cloudpickle, and workers need not have it.
        if is_installed and name != "cloudpickle":
            return None
        if archive := getattr(spec.loader, "archive", None):
            return f".skein-python/{name}", _read_archive(archive, spec.loader.prefix)
        files = {}
        for path in _package_files(top, has_data=spec.origin is not None) if folders else [top]:
            relative, content = path.relative_to(top.parent), path.read_bytes()
            files[relative.as_posix()] = (content, path.stat().st_mode & 0o777 | 0o600)
            if path.suffix == ".py":
                module = ".".join(part for part in relative.with_suffix("").parts if part != "__init__")
                self._specs[module] = getattr(sys.modules.get(module), "__spec__", None)
                self._sources[module] = (path, content)
        # In the same place as here, a module finds the inputs that lie beside it.
        is_inside = self._cwd in top.parents and not is_installed
        return top.parent.relative_to(self._cwd).as_posix() if is_inside else ".skein-python", files


def _package_files(package: pathlib.Path, has_data: bool) -> Iterator[pathlib.Path]:
    """Any folder can be imported, so only one with `__init__.py` brings its data."""
    data = []
    for folder, folders, names in os.walk(package, followlinks=True):
        folders[:] = [name for name in folders if not name.startswith(".") and name != "__pycache__"]
        for path in (pathlib.Path(folder, name) for name in names if not name.startswith(".")):
            if path.suffix == ".py" and path.is_file():
                yield path
            elif has_data and path.is_file():
                data.append(path)
    if sum(path.stat().st_size for path in data) <= DATA_BYTES_MAX:
        yield from data
    else:
        warnings.warn(f"The package {package.name} has much data, which reaches the workers only if inputs=[...] names it.")


def _read_archive(path: str, prefix: str) -> dict[str, tuple[bytes, int]]:
    import zipfile

    with zipfile.ZipFile(path) as archive:
        names = (name for name in archive.namelist() if name.startswith(prefix.replace(os.sep, "/")) and not name.endswith("/"))
        return {name[len(prefix) :]: (archive.read(name), 0o644) for name in names}


@functools.lru_cache(maxsize=None)
def can_import(name: str) -> bool:
    """Tries it in another process, so that neither a crash nor the module's side effects reach the user's program."""
    if sys.modules.get(name) is not None:
        return True
    program = f"import sys; sys.path[:] = {[*map(str, sys.path)]!r}; __import__({name!r})"
    try:
        return subprocess.run([sys.executable, "-c", program], input=b"", capture_output=True, timeout=IMPORT_SECONDS_MAX).returncode == 0
    except (OSError, subprocess.TimeoutExpired):
        return False


def find_spec(name: str) -> Any:
    try:
        return importlib.util.find_spec(name)
    except (ImportError, ValueError):
        return None
