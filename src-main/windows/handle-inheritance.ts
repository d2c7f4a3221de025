import { win32 } from './win32.ts';

const HANDLE_FLAG_INHERIT = 1;
/** Handles are multiples of four. An inherited one keeps the value that it has in the parent. */
const handleStep = 4;
/** Only this many values are tried, so a starter with more open handles could still pass one on. */
const handlesMax = 16_384;

/**
 * Node starts every child with all inheritable handles, including those that this process inherited itself. After this
 * call, a child gets only its standard streams, which Node duplicates for it. Does nothing on other systems.
 */
export function stopHandleInheritance(): void {
  const api = win32();
  if (api === null) return;
  for (let index = 1; index <= handlesMax; index++)
    api.SetHandleInformation(index * handleStep, HANDLE_FLAG_INHERIT, 0);
}
