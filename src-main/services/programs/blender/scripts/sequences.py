"""Works out which files of numbered sequences a render reads, without evaluating the scene."""

from __future__ import annotations

import re
from typing import Any, Iterator

import bpy
from references import FRAME_NUMBER, Reference, nodes_of, strips_of, with_views

TIMING = ("frame_start", "frame_duration", "frame_offset")


def used_numbers(scene: Any, blocks: list[Any]) -> dict[Any, set[int]]:
    """By image, clip or volume. Those of a clip count from the file that it names."""
    numbers: dict[Any, set[int]] = {}
    # These give the scene another time than that of the rendered frame.
    if scene.render.frame_map_old != scene.render.frame_map_new or any(strip.type == "SCENE" for strip in strips_of(scene)):
        return numbers
    frames = range(scene.frame_start, scene.frame_end + 1, max(1, scene.frame_step))
    for block in blocks:
        if isinstance(block, bpy.types.Volume) and block.is_sequence:
            numbers[block] = {at + offset for at, length, offset in _timing(block, frames) if 1 <= at <= length}
        nodes = [node for node in nodes_of(block) if not node.mute and any(each.is_linked for each in node.outputs)]
        for holder in [block] if isinstance(block, bpy.types.Texture) else nodes:
            # The compositor's node has the properties of an image user itself.
            image, user = getattr(holder, "image", None), getattr(holder, "image_user", holder)
            if getattr(image, "source", "") == "SEQUENCE" and hasattr(user, "use_cyclic"):
                numbers.setdefault(image, set()).update(
                    ((at - 1) % length + 1 if user.use_cyclic else min(max(at, 0), length)) + offset
                    for at, length, offset in _timing(user, frames)
                    if length > 0
                )
            elif holder.type == "MOVIECLIP" and getattr(holder.clip, "source", "") == "SEQUENCE":
                numbers[holder.clip] = {at - 1 + offset for at, _, offset in _timing(holder.clip, frames) if at >= 1}
    return numbers


def numbered_names(reference: Reference, numbers: set[int]) -> tuple[str, ...]:
    name = re.split(r"[\\/]", reference.path)[-1]
    digits = FRAME_NUMBER.search(name)
    if not digits or not numbers:
        return ()
    first = int(digits[0].replace("#", "0")) if isinstance(reference.holder, bpy.types.MovieClip) else 0
    head, tail, width = name[: digits.start()], name[digits.end() :], len(digits[0])
    names = tuple(f"{head}{max(0, first + number):0{width}}{tail}" for number in sorted(numbers))
    return with_views(reference._replace(members=names)).members


def _timing(user: Any, frames: range) -> Iterator[tuple[int, int, int]]:
    """For each frame: its position in the sequence from 1, the length and the offset. Nothing if a driver or the NLA decides."""
    animation = user.id_data.animation_data
    curves: list[Any] = [None] * len(TIMING)
    if animation:
        try:
            paths = [user.path_from_id(name) for name in TIMING]
        except ValueError:
            # Those of a texture's node have no path, so they cannot be animated.
            paths = [None] * len(TIMING)
        if animation.nla_tracks or any(curve.data_path in paths for curve in animation.drivers):
            return
        keyed = {curve.data_path: curve for curve in _curves_of(animation) if not curve.mute}
        curves = [keyed.get(path) for path in paths]
    fixed = [getattr(user, name) for name in TIMING]
    for frame in frames:
        start, length, offset = (int(curve.evaluate(frame)) if curve else value for curve, value in zip(curves, fixed))
        yield frame - start + 1, length, offset


def _curves_of(animation: Any) -> Any:
    # Actions have slots since 4.4, and no curves of their own since 5.0.
    if not getattr(animation, "action_slot", None):
        return getattr(animation.action, "fcurves", ())
    bags = [strip.channelbag(animation.action_slot) for layer in animation.action.layers for strip in layer.strips]
    return [curve for bag in bags if bag for curve in bag.fcurves]
