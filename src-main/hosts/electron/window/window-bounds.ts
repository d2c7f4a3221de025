import type { Rectangle } from 'electron';

const defaultSize = { width: 1_240, height: 820 };
export const minimumSize = { width: 380, height: 360 };

const clamp = (value: number, least: number, most: number): number => Math.max(least, Math.min(value, most));

/** Moves and shrinks a window as little as possible, so that it lies within `area`. Without bounds, it is centred. */
export function fitBounds(bounds: Rectangle | null, area: Rectangle): Rectangle {
  const size = bounds ?? defaultSize;
  const width = clamp(size.width, minimumSize.width, area.width);
  const height = clamp(size.height, minimumSize.height, area.height);
  const spareX = area.width - width;
  const spareY = area.height - height;
  return {
    x: clamp(bounds?.x ?? area.x + Math.round(spareX / 2), area.x, area.x + spareX),
    y: clamp(bounds?.y ?? area.y + Math.round(spareY / 2), area.y, area.y + spareY),
    width,
    height,
  };
}
