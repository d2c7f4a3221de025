/** Loads koffi, the FFI library through which Skein calls the functions of Linux and macOS that Node does not expose. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { programFolder } from './program-files.ts';

export interface NativeCall {
  (...values: readonly unknown[]): number;
  /**
   * Runs the call in Node's thread pool; the last argument is the callback. Buffers must be kept alive until it is
   * called.
   */
  async(...values: readonly unknown[]): void;
}

/** The part of koffi that Skein uses. */
export interface Koffi {
  /** With null, the libraries that the process has already loaded. */
  load(library: string | null): { func(prototype: string): NativeCall };
  /** The `errno` of this thread's last call. */
  errno(): number;
  address(buffer: Buffer): bigint;
  readonly node: {
    /** Watches a descriptor in Node's event loop. */
    poll(descriptor: number, events: { readonly readable: boolean }, callback: () => void): { close(): void };
  };
}

/** Returns the bindings that `bind` makes; null if koffi is not installed or a function is missing. */
export function bindWithKoffi<Bindings>(bind: (koffi: Koffi) => Bindings): Bindings | null {
  const name = `koffi-${process.platform}-${process.arch}`;
  const load = createRequire(join(programFolder(import.meta.dirname), 'main.js'));
  // The npm package carries its own copy in `out/native`, for installations without optional dependencies.
  for (const source of [`@koromix/${name}`, `../native/${name}.node`]) {
    try {
      return bind(load(source) as Koffi);
    } catch {
      // Not installed at this location; try the next.
    }
  }
  return null;
}
