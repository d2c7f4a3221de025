"""Opens a scene whose files were copied from another machine.

Paths of that machine are called original, and are written in one way on every system: C:\\a is /c/a, and \\\\nas\\a is /unc/nas/a.
The copies keep their places relative to each other, so only absolute paths have to be changed. No file is saved.
"""

from __future__ import annotations

import os
import posixpath
import re
import unicodedata
from typing import Any, Callable, TypeVar

import bpy

Value = TypeVar("Value")

COPIES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "files")


class Project:
    def __init__(self, scene: str, root: str) -> None:
        """`scene` is the original path of the .blend file, and `root` that of the folder which COPIES stands for."""
        self.scene = scene
        self.root = root

    def original(self, path: str, library: Any = None) -> str:
        """Blender keeps the path of a nested library relative to the scene's file too."""
        owner = self.scene if library is None else self.original(library.filepath)
        if path.startswith("//"):
            path = "./" + path[2:]
        elif path.startswith("\\\\"):
            path = "/unc/" + path[2:]
        elif re.match("[A-Za-z]:", path):
            path = "/" + path[0].lower() + path[2:]
        return posixpath.normpath(posixpath.join(posixpath.dirname(owner), path.replace("\\", "/")))

    def copy_of(self, original: str) -> str:
        """Never a path outside the task's folder, where this machine may have another file of the same name."""
        names, root = ([name for name in path.split("/") if name] for path in (original, self.root))
        if [_folded(name) for name in names[: len(root)]] != [_folded(name) for name in root]:
            return os.path.join(COPIES + "-absent", *names)
        path = COPIES
        for name in names[len(root) :]:
            # On macOS and Windows a scene may spell one name in several ways.
            if not os.path.exists(os.path.join(path, name)) and os.path.isdir(path):
                name = next((other for other in os.listdir(path) if _folded(other) == _folded(name)), name)
            path = os.path.join(path, name)
        return path

    def relocate_libraries(self) -> None:
        """A library that has been loaded may refer to more."""
        for _ in range(10_000):
            for library in external_libraries():
                copy = self.copy_of(self.original(library.filepath))
                if os.path.isfile(copy) and not is_at(library.filepath, None, copy):
                    library.filepath = "//" + os.path.relpath(copy, os.path.dirname(bpy.data.filepath))
                    library.reload()
                    break
            else:
                return
        raise RuntimeError("The libraries of this scene refer to each other in a circle.")


def external_libraries() -> list[Any]:
    """Since 5.0, packed data belongs to an archive, and its library need not exist."""
    return [each for each in bpy.data.libraries if not each.packed_file and not getattr(each, "is_archive", False)]


def used_libraries(blocks: list[Any]) -> list[Any]:
    used = {block.library for block in blocks}
    return [library for library in external_libraries() if library in used]


def is_at(path: str, library: Any, place: str) -> bool:
    return os.path.normpath(str(bpy.path.abspath(path, library=library))) == os.path.normpath(place)


def _folded(name: str) -> str:
    return unicodedata.normalize("NFC", name).lower()


def open_scene(path: str, loaded: Callable[[], Value], use_scripts: bool = False) -> Value:
    """Calls `loaded` before Blender first evaluates the scene, which reads and writes caches."""
    outcomes: list[Value | Exception] = []

    def handler(*_: Any) -> None:
        try:
            outcomes.append(loaded())
        except Exception as error:
            # Blender only prints the errors of handlers.
            outcomes.append(error)

    bpy.app.handlers.load_post.insert(0, bpy.app.handlers.persistent(handler))
    try:
        bpy.ops.wm.open_mainfile(filepath=path, load_ui=True, use_scripts=use_scripts)
    except RuntimeError:
        # The operator also raises for errors that it has survived.
        if not outcomes:
            raise
    finally:
        bpy.app.handlers.load_post.remove(handler)
    if isinstance(outcomes[0], Exception):
        raise outcomes[0]
    return outcomes[0]


def engine_of(scene: Any) -> str:
    """Blender silently uses another if its add-on is missing."""
    # EEVEE has another name from 4.2 to 4.5.
    return str(scene.render.engine).replace("_NEXT", "")
