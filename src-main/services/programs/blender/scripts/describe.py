"""Prints what scenes need, without running their scripts or changing a file.

Arguments after "--": a JSON object with `scene`, and either `root` or the `file` to open where it is. Without any, the objects
are the lines of standard input.
"""

from __future__ import annotations

import json
import os
import posixpath
import sys
from typing import Any, Iterator

import bpy

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from project import Project, open_scene, engine_of, used_libraries
from references import computes_path, nodes_of, point_caches_of, references_of, strips_of, used_blocks
from sequences import numbered_names, used_numbers

# Opening a file can change it.
RUNS_SCRIPTS = bpy.context.preferences.filepaths.use_scripts_auto_execute


def describe(project: Project) -> dict[str, Any]:
    scene = bpy.context.scene
    blocks = used_blocks(scene)
    return {
        "frames": {"first": scene.frame_start, "last": scene.frame_end, "step": max(1, scene.frame_step)},
        "engine": engine_of(scene),
        "isVideo": scene.render.is_movie_format,
        "hasOutputPath": scene.render.filepath.strip("/\\") not in ("", "tmp"),
        "hasPicture": has_picture(scene, blocks),
        "hasScripts": has_scripts(blocks),
        "computesPaths": any(computes_path(node) for block in blocks for node in nodes_of(block)),
        "stampsPath": scene.render.use_stamp and scene.render.use_stamp_filename,
        "runsScripts": RUNS_SCRIPTS,
        "layers": list(layers_of(scene)),
        "simulations": list(simulations_of(project, used_blocks(scene, with_overridden=False))),
        "references": list(files_of(project, blocks)),
    }


def files_of(project: Project, blocks: list[Any]) -> Iterator[dict[str, Any]]:
    for library in used_libraries(blocks):
        yield {
            "path": project.original(library.filepath),
            "members": [],
            "isLibrary": True,
            "hasObjects": any(block.library == library and isinstance(block, bpy.types.Object) for block in blocks),
            "isOptional": False,
            "isRelative": library.filepath.startswith("//"),
        }
    numbers = used_numbers(bpy.context.scene, blocks)
    for each in references_of(blocks):
        path = project.original(each.path, each.library)
        yield {
            "path": posixpath.dirname(path) if each.members and not each.is_folder else path,
            "members": each.members,
            "expected": numbered_names(each, numbers.get(each.holder, set())),
            "isLibrary": False,
            "isOptional": each.is_optional,
            "isRelative": each.path.startswith("//"),
        }


def has_picture(scene: Any, blocks: list[Any]) -> bool:
    if scene.camera or any(each.type == "CAMERA" for each in scene.objects):
        return True
    if scene.render.use_sequencer and any(strip.type != "SOUND" for strip in strips_of(scene)):
        return True
    nodes = [node for block in blocks for node in nodes_of(block) if node.bl_idname.startswith("Compositor")]
    return bool(nodes) and not any(node.type == "R_LAYERS" and node.scene == scene and not node.mute for node in nodes)


def has_scripts(blocks: list[Any]) -> bool:
    curves = [curve for block in blocks for curve in getattr(getattr(block, "animation_data", None), "drivers", ())]
    return any(text.use_module for text in bpy.data.texts) or any(
        curve.driver.type == "SCRIPTED" and not curve.driver.is_simple_expression for curve in curves
    )


def layers_of(scene: Any) -> Iterator[str]:
    """The layers and passes that only the scene's own format holds."""
    if scene.render.image_settings.file_format != "OPEN_EXR_MULTILAYER":
        return
    for layer in (each for each in scene.view_layers if each.use):
        passes = [
            each.name
            for holder in (layer, getattr(layer, "cycles", layer))
            for each in holder.bl_rna.properties
            if each.identifier.startswith(("use_pass_", "denoising_store_passes"))
            and each.identifier != "use_pass_cryptomatte_accurate"
            and getattr(holder, each.identifier)
        ]
        passes += [each.name for each in (*layer.aovs, *getattr(layer, "lightgroups", ()))]
        yield f"{layer.name} ({', '.join(dict.fromkeys(passes))})"


def simulations_of(project: Project, blocks: list[Any]) -> Iterator[dict[str, Any]]:
    """Those in which a frame depends on the one before, unless there are files in the folder `bake`."""
    for block in blocks:
        world = getattr(block, "rigidbody_world", None)
        if world and world.enabled and world.collection and world.collection.all_objects and not world.point_cache.is_baked:
            yield {"name": world.collection.name}
        for modifier in (each for each in getattr(block, "modifiers", ()) if each.show_render):
            if modifier.type == "NODES":
                for folder in bake_folders_of(modifier):
                    yield {"name": block.name, "bake": folder and project.original(folder, block.library)}
            elif is_unbaked(modifier):
                yield {"name": block.name}


def is_unbaked(modifier: Any) -> bool:
    if modifier.type == "FLUID":
        return bool(modifier.fluid_type == "DOMAIN" and modifier.domain_settings.cache_type == "REPLAY")
    system = getattr(modifier, "particle_system", None) if modifier.type == "PARTICLE_SYSTEM" else None
    if system and not system.use_hair_dynamics:
        if system.settings.type != "EMITTER" or system.settings.physics_type in ("NO", "KEYED"):
            return False
    return any(not cache.is_baked and not cache.use_external for cache in point_caches_of(modifier))


def bake_folders_of(modifier: Any) -> list[str]:
    """One for each simulation zone; empty where Blender does not tell."""
    if not has_simulation_zone(modifier.node_group):
        return []
    if not hasattr(modifier, "bake_directory"):
        return [""]
    return [
        bake.directory if bake.use_custom_path else modifier.bake_directory and f"{modifier.bake_directory}/{bake.bake_id}"
        for bake in modifier.bakes
        if getattr(bake.node, "bl_idname", "") != "GeometryNodeBake"
    ] or [""]


def has_simulation_zone(tree: Any) -> bool:
    return any(
        node.bl_idname == "GeometryNodeSimulationOutput" or has_simulation_zone(getattr(node, "node_tree", None))
        for node in nodes_of(tree)
    )


def answer(request: dict[str, str]) -> dict[str, Any]:
    project = Project(request["scene"], request.get("root", "/"))

    def loaded() -> dict[str, Any]:
        try:
            if "file" not in request:
                project.relocate_libraries()
            return describe(project)
        finally:
            # Evaluating them could take minutes, and write into the project's caches.
            bpy.data.batch_remove(list(bpy.data.objects))

    try:
        return open_scene(request.get("file") or project.copy_of(project.scene), loaded)
    except RuntimeError as error:
        return {"error": str(error).strip()}


for line in sys.argv[sys.argv.index("--") + 1 :] or sys.stdin.buffer.read().decode().splitlines():
    request = json.loads(line)
    print("\nSKEIN-SCENE " + json.dumps({"scene": request["scene"], **answer(request)}), flush=True)
