import { on } from 'svelte/events';
import { droppedFiles, type PickedEntry } from './chosen-files.ts';

interface DropHandlers {
  readonly ondrop: (files: Promise<readonly PickedEntry[]>) => void;
  readonly onhover?: (isOver: boolean) => void;
  /** Takes the files before any other target can. */
  readonly capture?: boolean;
}

/** Makes an element or the window take dragged files, until the returned function is called. */
export function acceptDrops(target: EventTarget, { ondrop, onhover, capture = false }: DropHandlers): () => void {
  function handle(event: Event): void {
    const { type, dataTransfer, relatedTarget, defaultPrevented } = event as DragEvent;
    if (dataTransfer?.types.includes('Files') !== true) return;
    if (defaultPrevented) return onhover?.(false);
    // Whether a drop is allowed depends on the last event before it, which is `dragenter` right after an element's edge.
    event.preventDefault();
    if (type !== 'dragleave') onhover?.(type !== 'drop');
    else if (!(relatedTarget instanceof Node) || (target instanceof Node && !target.contains(relatedTarget)))
      onhover?.(false);
    if (type === 'drop') ondrop(droppedFiles(dataTransfer, window.skein));
  }
  const stops = ['dragenter', 'dragover', 'dragleave', 'drop'].map((type) => on(target, type, handle, { capture }));
  return () => stops.forEach((stop) => stop());
}
