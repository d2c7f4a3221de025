"""Finds the properties through which a scene refers to other files."""

from __future__ import annotations

import functools
import os
import re
from typing import Any, Iterator, NamedTuple

import bpy


class Reference(NamedTuple):
    holder: Any
    # The name of the property; empty if Blender derives the path itself.
    name: str
    path: str
    # A relative path starts at this library, or at the scene's file for None.
    library: Any
    # If `path` is a folder, or stands for numbered files in one: their names. "#" is a number, and "*" any path.
    members: tuple[str, ...] = ()
    is_folder: bool = False
    # A cache that Blender fills when it is not there.
    is_optional: bool = False


FLUID_FILES = tuple(f"{part}/*" for part in ("config", "data", "guiding", "mesh", "noise", "particles"))
OCEAN_FILES = tuple(f"{part}_#.exr" for part in ("disp", "foam", "normal", "spray", "spray_inverse"))
BAKE_FILES = ("meta/*", "blobs/*", "bdata/*")
FRAME_NUMBER = re.compile(r"(\d+|#+)(?=\D*\.\w+$)")


def used_blocks(scene: Any, with_overridden: bool = True) -> list[Any]:
    """The data-blocks that the scene uses, directly or not."""
    uses: dict[Any, list[Any]] = {}
    for block, users in bpy.data.user_map().items():
        for user in users:
            if with_overridden or getattr(user.override_library, "reference", None) != block:
                uses.setdefault(user, []).append(block)
    if not with_overridden:
        # In 4.x, the override of a collection also counts as a user of the members that it has replaced.
        uses.update({each: [*each.objects, *each.children] for each in bpy.data.collections if each.override_library})
    found, pending = {scene}, [scene]
    while pending:
        for block in uses.get(pending.pop(), ()):
            if block not in found and not isinstance(block, (bpy.types.Brush, bpy.types.Library)):
                found.add(block)
                pending.append(block)
    return sorted(found, key=lambda block: str(block.name_full))


def nodes_of(block: Any) -> Any:
    tree = block if isinstance(block, bpy.types.NodeTree) else getattr(block, "node_tree", None)
    return tree.nodes if tree else ()


def strips_of(block: Any) -> Any:
    editor: Any = getattr(block, "sequence_editor", None)
    # Renamed in 4.4.
    return editor.strips_all if hasattr(editor, "strips_all") else getattr(editor, "sequences_all", ())


def point_caches_of(modifier: Any) -> list[Any]:
    if modifier.type == "PARTICLE_SYSTEM":
        return [modifier.particle_system.point_cache]
    if modifier.type == "DYNAMIC_PAINT" and modifier.canvas_settings:
        surfaces = modifier.canvas_settings.canvas_surfaces
        return [surface.point_cache for surface in surfaces if surface.surface_format == "VERTEX"]
    return [modifier.point_cache] if modifier.type in ("CLOTH", "SOFT_BODY") else []


def references_of(blocks: list[Any]) -> Iterator[Reference]:
    """Everything but libraries."""
    for block in blocks:
        found = list(_own_files(block))
        for node in nodes_of(block):
            if node.type != "OUTPUT_FILE" and getattr(node, "mode", "") != "INTERNAL":
                found += [each for holder in (node, *node.inputs) for each in _file_properties(holder)]
        for strip in strips_of(block):
            if strip.type == "IMAGE":
                found.append(_folder(strip, "directory", tuple(element.filename for element in strip.elements), False))
            elif strip.type == "MOVIE":
                found.append(_file(strip, "filepath"))
        for modifier in getattr(block, "modifiers", ()):
            found += _modifier_files(modifier)
        if getattr(block, "rigidbody_world", None):
            found += _point_cache_files(block.rigidbody_world.point_cache)
        found = [with_views(each) for each in found]
        library = block.library
        yield from (each._replace(library=library) if each.name else each for each in found if each.path)


def set_path(reference: Reference, path: str) -> None:
    holder = reference.holder
    if not isinstance(holder, bpy.types.Image) or not _has_views(holder):
        setattr(holder, reference.name, path + os.sep if reference.is_folder else path)
        return
    # A stereo image has a hidden path for each eye. Blender derives them again when its format is set, but only if it has pixels.
    source, colours = holder.source, holder.colorspace_settings.name
    holder.source = "GENERATED"
    holder.filepath_raw = path
    holder.views_format = "INDIVIDUAL"
    holder.source = source
    if colours:
        holder.colorspace_settings.name = colours


def computes_path(node: Any) -> bool:
    """The import nodes of 4.5 can get their path from other nodes."""
    return any(socket.is_linked and _file_property_names(socket.bl_rna) for socket in node.inputs)


def _file(holder: Any, name: str) -> Reference:
    return Reference(holder, name, getattr(holder, name), None)


def _folder(holder: Any, name: str, members: tuple[str, ...], is_optional: bool = True) -> Reference:
    return Reference(holder, name, getattr(holder, name), None, members, True, is_optional)


def _own_files(block: Any) -> Iterator[Reference]:
    # Since 4.5, a lens can be a shader.
    if isinstance(block, bpy.types.Camera) and block.type == "CUSTOM" and block.custom_mode == "EXTERNAL":
        yield _file(block, "custom_filepath")
    source = getattr(block, "source", "FILE")
    # A text's file is only where it was imported from.
    if not hasattr(block, "filepath") or isinstance(block, bpy.types.Text) or getattr(block, "packed_file", None):
        return
    if source in ("GENERATED", "VIEWER") or block.filepath == "<builtin>":
        return
    # Setting an image's `filepath` would also reload it.
    file = _file(block, "filepath_raw" if isinstance(block, bpy.types.Image) else "filepath")
    name = re.split(r"[\\/]", file.path)[-1]
    if source == "TILED" and "<" in name:
        tiles = [(str(tile.number), f"u{(tile.number - 1) % 10 + 1}_v{(tile.number - 991) // 10}") for tile in block.tiles]
        yield file._replace(members=tuple(name.replace("<UDIM>", udim).replace("<UVTILE>", uv) for udim, uv in tiles))
    elif source in ("SEQUENCE", "TILED") or getattr(block, "is_sequence", False):
        yield file._replace(members=(FRAME_NUMBER.sub("#", name, count=1),))
    else:
        yield file
    if isinstance(block, bpy.types.CacheFile):
        yield from (_file(layer, "filepath") for layer in getattr(block, "layers", ()))


def _has_views(holder: Any) -> bool:
    return bool(getattr(holder, "use_multiview", False) and holder.views_format == "INDIVIDUAL")


def with_views(reference: Reference) -> Reference:
    """A stereo picture or movie names the file of one eye."""
    if not _has_views(reference.holder):
        return reference
    # An image keeps its views in any scene, but a strip follows its own scene.
    is_strip = not isinstance(reference.holder, bpy.types.Image)
    render = (reference.holder.id_data if is_strip else bpy.context.scene).render
    views = render.stereo_views if is_strip and render.views_format == "STEREO_3D" else render.views
    suffixes = [view.file_suffix for view in views if view.file_suffix]
    if not suffixes or (is_strip and not render.use_multiview):
        return reference
    own = "(" + "|".join(map(re.escape, suffixes)) + r")(?=\.\w+$)"
    names = reference.members or re.split(r"[\\/]", reference.path)[-1:]
    return reference._replace(members=tuple(dict.fromkeys(re.sub(own, suffix, name) for name in names for suffix in suffixes)))


@functools.lru_cache(maxsize=None)
def _file_property_names(rna: Any) -> list[str]:
    return [each.identifier for each in rna.properties if each.subtype == "FILE_PATH" and not each.is_readonly]


def _file_properties(holder: Any) -> list[Reference]:
    """Also finds those of nodes and modifiers that later versions add."""
    return [_file(holder, name) for name in _file_property_names(holder.bl_rna)]


def _modifier_files(modifier: Any) -> Iterator[Reference]:
    yield from _file_properties(modifier)
    for cache in point_caches_of(modifier):
        yield from _point_cache_files(cache)
    if modifier.type == "FLUID" and modifier.fluid_type == "DOMAIN":
        domain = modifier.domain_settings
        yield _folder(domain, "cache_directory", FLUID_FILES, not domain.has_cache_baked_any or domain.cache_type == "REPLAY")
    elif modifier.type == "OCEAN" and modifier.is_cached:
        yield _folder(modifier, "filepath", OCEAN_FILES, False)
    elif modifier.type == "NODES":
        # The first name is that of 3.6 and 4.0.
        for name in ("simulation_bake_directory", "bake_directory"):
            if hasattr(modifier, name):
                yield _folder(modifier, name, BAKE_FILES + tuple(f"#/{files}" for files in BAKE_FILES))
        yield from (_folder(bake, "directory", BAKE_FILES) for bake in getattr(modifier, "bakes", ()) if bake.use_custom_path)


def _point_cache_files(cache: Any) -> Iterator[Reference]:
    if cache.use_external:
        yield _folder(cache, "filepath", (f"{cache.name}_#.bphys", f"{cache.name}_#_#.bphys"), False)
    elif cache.use_disk_cache:
        library = cache.id_data.library if cache.use_library_path else None
        stem = re.split(r"[\\/]", (library or bpy.data).filepath)[-1][: -len(".blend")]
        yield Reference(cache, "", f"//blendcache_{stem}", library, ("*.bphys",), True, not cache.is_baked)
