/**
 * A stand-in for koffi on macOS, with the functions of libSystem that Skein calls. It follows Apple's copyfile.c. Tags are
 * Linux's extended attributes, and one of those stands for the access list, with commas between its entries.
 */
import { constants } from 'node:os';
import { createRequire } from 'node:module';
import type { Koffi } from '../../../src-main/os/koffi.ts';

export const accessListName = 'user.acl';
const tagsName = 'user.tags';
const COPYFILE_ACL = 1 << 0;
const COPYFILE_XATTR = 1 << 2;
const DELETE_OK = 1 << 12;

/** The package's own loader refuses a process that claims to be on macOS. */
const binary = `@koromix/koffi-linux-${process.arch}/linux_${process.arch}/koffi.node`;
const libc = (createRequire(import.meta.url)(binary) as Koffi).load(null);
const listxattr = libc.func('int listxattr(const char *path, void *names, size_t bytes)');
const getxattr = libc.func('int getxattr(const char *path, const char *name, void *value, size_t bytes)');
const setxattr = libc.func(
  'int setxattr(const char *path, const char *name, const char *value, size_t bytes, int flags)',
);
const removexattr = libc.func('int removexattr(const char *path, const char *name)');
const fsync = libc.func('int fsync(int fd)');

export function attributesOf(path: string): Record<string, string> {
  const buffer = Buffer.alloc(4_096);
  const names = buffer.toString('utf8', 0, listxattr(path, buffer, buffer.length)).split('\0');
  const valueOf = (name: string): string => buffer.toString('utf8', 0, getxattr(path, name, buffer, buffer.length));
  return Object.fromEntries(names.filter((name) => name.startsWith('user.')).map((name) => [name, valueOf(name)]));
}

export function setAttributes(path: string, attributes: Record<string, string>): void {
  for (const [name, value] of Object.entries(attributes)) setxattr(path, name, value, value.length, 0);
}

let lastError = 0;
export const errno = (): number => lastError;

export function failWith(code: keyof typeof constants.errno): number {
  lastError = constants.errno[code];
  return -1;
}

const attributeOf = (path: Buffer, name: string): string | undefined => attributesOf(String(path).slice(0, -1))[name];

/** The entries of the list that `acl_get_file` has read last. */
let entries: readonly string[] = [];

export const functions = {
  access(path: Buffer, mode: number): number {
    if (mode !== DELETE_OK) return failWith('EINVAL');
    return attributeOf(path, accessListName)?.includes('deny delete') ? failWith('EACCES') : 0;
  },
  acl_get_file(path: Buffer): number {
    entries = attributeOf(path, accessListName)?.split(',') ?? [];
    return entries.length === 0 ? 0 : 1;
  },
  acl_copy_ext(into: Buffer): number {
    into.writeUInt32BE(entries.length, 36);
    for (const [index, entry] of entries.entries())
      into.writeUInt32BE(entry.includes('inherited') ? 0x11 : 0x1, 44 + 24 * index + 16);
    return 44 + 24 * entries.length;
  },
  acl_free: (): number => 0,
  getxattr(path: Buffer, name: string): number {
    const value = name === 'com.apple.metadata:_kMDItemUserTags' ? attributeOf(path, tagsName) : undefined;
    return value?.length ?? failWith('ENODATA');
  },
  /** Replaces the target's attributes, and does not merge them. */
  fcopyfile(from: number, to: number, _state: null, flags: number): number {
    if ((flags & ~(COPYFILE_ACL | COPYFILE_XATTR)) !== 0) return failWith('EINVAL');
    const isCopied = (name: string): boolean =>
      (flags & (name === accessListName ? COPYFILE_ACL : COPYFILE_XATTR)) !== 0;
    const target = `/proc/self/fd/${to}`;
    for (const name of Object.keys(attributesOf(target)).filter(isCopied)) removexattr(target, name);
    const copied = Object.entries(attributesOf(`/proc/self/fd/${from}`)).filter(([name]) => isCopied(name));
    setAttributes(target, Object.fromEntries(copied));
    return 0;
  },
  fsync: (file: number): number => fsync(file),
};

export const load = () => ({
  func(prototype: string) {
    const name = /(\w+)\(/.exec(prototype)?.[1] as keyof typeof functions;
    return (...values: unknown[]): unknown => Reflect.apply(functions[name], null, values);
  },
});
