import { win32 } from './win32.ts';

/** 0x80000001 and 0x80000002, sign-extended. */
const roots = { user: -0x7fff_ffff, machine: -0x7fff_fffe };
/** This also accepts `REG_EXPAND_SZ`, and expands its variables. */
const RRF_RT_REG_SZ = 2;
/** The size limit of an environment variable. */
const valueBytesMax = 65_536;

let data: Buffer | undefined;

/** A string from the registry, or null. `reg query` would lose the characters that the console's code page lacks. */
export function readRegistry(root: keyof typeof roots, key: string, name: string): string | null {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE((data ??= Buffer.alloc(valueBytesMax)).length);
  if (win32()?.RegGetValueW(roots[root], key, name, RRF_RT_REG_SZ, null, data, bytes) !== 0) return null;
  return data.toString('utf16le', 0, bytes.readUInt32LE()).split('\0', 1)[0] ?? null;
}
