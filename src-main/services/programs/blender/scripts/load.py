"""Opens a task's scene with the copies of its files. Arguments after "--": the file, the frames, and the project as JSON."""

from __future__ import annotations

import json
import os
import sys

import bpy

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from outputs import redirect_outputs
from project import Project, is_at, open_scene, engine_of, used_libraries
from references import references_of, set_path, used_blocks

file, _, text = sys.argv[sys.argv.index("--") + 1 :]
plan = json.loads(text)
project = Project(plan["scene"], plan["root"])


def loaded() -> None:
    project.relocate_libraries()
    scene = bpy.context.scene
    blocks = used_blocks(scene)
    needed = {project.original(library.filepath) for library in used_libraries(blocks)}
    for each in list(references_of(blocks)):
        original = project.original(each.path, each.library)
        copy = project.copy_of(original)
        if each.name and not is_at(each.path, each.library, copy):
            set_path(each, copy)
        if not each.is_optional:
            needed.add(original.rpartition("/")[0] if each.members and not each.is_folder else original)
    # Blender would render without them, and succeed.
    absent = sorted(path for path in needed if not os.path.exists(project.copy_of(path)))
    if len(absent) > plan.get("missing", 0):
        raise RuntimeError(f"{file} needs files that were not sent: {', '.join(absent[:5])}. Submit it again.")
    if engine_of(scene) != plan.get("engine", engine_of(scene)):
        raise RuntimeError(f"{file} needs {plan['engine']}, but Blender on this machine would use {engine_of(scene)}.")
    redirect_outputs(project, file, blocks)


scene_copy = project.copy_of(project.scene)
os.makedirs(os.path.dirname(scene_copy), exist_ok=True)
os.replace(file, scene_copy)
try:
    open_scene(scene_copy, loaded, plan.get("runsScripts", False))
except RuntimeError as error:
    sys.exit(str(error).strip())
