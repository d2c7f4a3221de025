"""Turns functions, arguments and local modules into what a worker needs."""

from __future__ import annotations

import hashlib
import importlib.util
import pathlib
import threading
import weakref
from typing import Any

SHARED_BYTES_MIN = 16 * 1024


class Chunk:
    """A large part of a pickle. Equal parts are the same object here, and travel to each worker once."""

    def __init__(self, digest: str, data: bytes) -> None:
        self.digest, self.data = digest, data


_chunks: weakref.WeakValueDictionary[str, Chunk] = weakref.WeakValueDictionary()
_lock = threading.Lock()


class Pickled:
    """A value as the parts that pickle writes. It writes each large array or string separately, however deeply it is nested."""

    def __init__(self, value: object) -> None:
        import cloudpickle  # Not at the top, so that the rest of the package works without it.

        self.parts: list[bytes | Chunk] = []
        cloudpickle.dump(value, self, protocol=5)

    def write(self, part: Any) -> None:
        data = part.raw() if hasattr(part, "raw") else part
        if len(data) < SHARED_BYTES_MIN:
            self.parts.append(bytes(data))
            return
        digest = hashlib.sha256(data).hexdigest()
        with _lock:
            self.parts.append(_chunks.get(digest) or _chunks.setdefault(digest, Chunk(digest, bytes(data))))


def is_importable(name: str) -> bool:
    return _find(name.partition(".")[0]) is not None


def local_module(name: str) -> tuple[str, bytes, bool] | None:
    """The path and source of one of the user's own modules, and whether it is a package. None for anything installed."""
    parent = name.rpartition(".")[0]
    spec = _find(name) if not parent or local_module(parent) else None
    if spec is None:
        return None
    folders = list(spec.submodule_search_locations or [])
    path = pathlib.Path(spec.origin or folders[0])
    is_installed = {"site-packages", "dist-packages"} & set(path.parts) or _STANDARD_LIBRARY in path.parents
    # Both ends need the same cloudpickle, and workers need not have it.
    if is_installed and name.partition(".")[0] != "cloudpickle":
        return None
    if spec.origin is None:
        return str(path), b"", True
    return (str(path), spec.loader.get_data(spec.origin), bool(folders)) if path.suffix == ".py" else None


_STANDARD_LIBRARY = pathlib.Path(threading.__file__).parent


def _find(name: str) -> Any:
    try:
        return importlib.util.find_spec(name)
    except (ImportError, ValueError):
        return None
