"""Makes a scene write into the task's folder, from where the files return to the result folder."""

from __future__ import annotations

import os
import posixpath
import re
from typing import Any

import bpy
from project import Project
from references import nodes_of


def redirect_outputs(project: Project, file: str, blocks: list[Any]) -> None:
    """A compositor's files keep their place beside the scene. If that is outside the result folder, they go below the frames."""
    frames = posixpath.splitext(file)[0] + "-frames"
    moved: dict[str, str] = {}

    def place(path: str, library: Any = None) -> str:
        """The relative path for a folder followed by the start of a file name."""
        owner = library if path.startswith("{blend_dir_lib}") else None
        # The added letter keeps an empty name.
        folder, name = posixpath.split(project.original(re.sub(r"^\{blend_dir(_lib)?\}", "//", path) + "x", owner))
        beside = posixpath.relpath(folder, posixpath.dirname(project.scene))
        inside = posixpath.normpath(posixpath.join(_literal(posixpath.dirname(file)), beside, name))
        # Hidden files at the top are not collected either.
        if not inside.startswith("."):
            return inside[:-1]
        if folder not in moved:
            title = posixpath.basename(folder) or "compositor"
            moved[folder] = title if title not in moved.values() else f"{title}-{len(moved) + 1}"
        return posixpath.join(_literal(frames), moved[folder], name[:-1])

    top = _literal(os.getcwd())
    render = bpy.context.scene.render
    render.filepath = os.path.join(top, _literal(frames), "")
    render.use_file_extension = render.use_overwrite = True
    for node in (node for block in blocks for node in nodes_of(block) if node.type == "OUTPUT_FILE"):
        # The properties since 5.0.
        if hasattr(node, "directory"):
            folder, node.file_name = posixpath.split(place(f"{node.directory or '//'}/{node.file_name}", node.id_data.library))
            node.directory = os.path.join(top, folder, "")
            for item in (each for each in node.file_output_items if ".." in each.name):
                item.name = item.name.replace("..", "__")
        elif node.format.file_format == "OPEN_EXR_MULTILAYER":
            node.base_path = os.path.join(top, place(node.base_path))
        else:
            for slot in node.file_slots:
                # Blender renames a slot whose path another one has, and that one may not have been changed yet.
                slot.path = "./" + place(f"{node.base_path}/{slot.path}" if node.base_path else slot.path)
            node.base_path = top


def _literal(path: str) -> str:
    """Since 4.5, braces in an output path are a template."""
    return path.replace("{", "{{").replace("}", "}}") if bpy.app.version >= (4, 5) else path
