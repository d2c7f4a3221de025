"""Renders a task's frames of the scene that load.py has opened: "FIRST-LAST", or "all"."""

from __future__ import annotations

import os
import sys
from typing import Any

import bpy

scene = bpy.context.scene
whole = (scene.frame_start, scene.frame_end)
wanted = sys.argv[sys.argv.index("--") + 2]
first, last = whole if wanted == "all" else map(int, wanted.split("-"))
frames = range(first, last + 1, max(1, scene.frame_step))
written: list[int] = []


def restore_range(*_: Any) -> None:
    """By now Blender has taken the range to render. Drivers and simulations must see the scene's own."""
    scene.frame_start, scene.frame_end = whole


def report_progress(*_: Any) -> None:
    with open(os.environ.get("SKEIN_PROGRESS", os.devnull), "w") as progress:
        progress.write(f"{100 * len(written) // len(frames)} frame {scene.frame_current}\n")


if (first, last) != whole:
    scene.frame_start, scene.frame_end = first, last
    bpy.app.handlers.render_init.insert(0, restore_range)
bpy.app.handlers.render_pre.append(report_progress)
# Since 5.2, a scene can leave all writing to its compositor.
finished = bpy.app.handlers.render_write if getattr(scene.render, "save_output", True) else bpy.app.handlers.render_post
finished.append(lambda *_: written.append(scene.frame_current))
try:
    bpy.ops.render.render(animation=True)
except RuntimeError as error:
    sys.exit(str(error).strip())
if written != list(frames):
    sys.exit(f"Blender wrote {len(written)} of {len(frames)} frames.")
