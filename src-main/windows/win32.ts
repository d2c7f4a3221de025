/** The Win32 functions that Node does not expose, called through koffi. Structure layouts are those of 64-bit Windows. */
import { createRequire } from 'node:module';

type Call = (...values: readonly unknown[]) => number;
type Prototype = readonly [result: string, values: string];

interface Koffi {
  load(library: string | null): { func(prototype: string): Call };
}

/** Handles are passed as `intptr_t`, so that they are plain numbers here. */
const kernel32 = {
  AssignProcessToJobObject: ['int', 'intptr_t job, intptr_t process'],
  CloseHandle: ['int', 'intptr_t handle'],
  CreateFileW: [
    'intptr_t',
    'const char16_t *path, uint32_t access, uint32_t share, void *security, uint32_t how, uint32_t flags, intptr_t like',
  ],
  CreateJobObjectW: ['intptr_t', 'void *security, const char16_t *name'],
  CreateToolhelp32Snapshot: ['intptr_t', 'uint32_t flags, uint32_t pid'],
  FindClose: ['int', 'intptr_t search'],
  FindFirstStreamW: ['intptr_t', 'const char16_t *path, int level, void *data, uint32_t flags'],
  FindNextStreamW: ['int', 'intptr_t search, void *data'],
  GetCurrentProcess: ['intptr_t', ''],
  GetFileAttributesW: ['uint32_t', 'const char16_t *path'],
  GetFileInformationByHandleEx: ['int', 'intptr_t file, int kind, void *info, uint32_t bytes'],
  GetFinalPathNameByHandleW: ['uint32_t', 'intptr_t file, void *path, uint32_t units, uint32_t flags'],
  GetLastError: ['uint32_t', ''],
  GetOEMCP: ['uint32_t', ''],
  GetProcessAffinityMask: ['int', 'intptr_t process, void *own, void *system'],
  GetProcessTimes: ['int', 'intptr_t process, void *created, void *exited, void *kernel, void *user'],
  GetStdHandle: ['intptr_t', 'int which'],
  GetSystemPowerStatus: ['int', 'void *status'],
  IsProcessInJob: ['int', 'intptr_t process, intptr_t job, void *answer'],
  K32GetProcessMemoryInfo: ['int', 'intptr_t process, void *counters, uint32_t bytes'],
  LocalFree: ['intptr_t', 'uint64_t address'],
  MoveFileExW: ['int', 'const char16_t *from, const char16_t *to, uint32_t flags'],
  OpenJobObjectW: ['intptr_t', 'uint32_t access, int inherit, const char16_t *name'],
  OpenProcess: ['intptr_t', 'uint32_t access, int inherit, uint32_t pid'],
  Process32FirstW: ['int', 'intptr_t snapshot, void *entry'],
  Process32NextW: ['int', 'intptr_t snapshot, void *entry'],
  QueryInformationJobObject: ['int', 'intptr_t job, int kind, void *info, uint32_t bytes, void *written'],
  SetFileAttributesW: ['int', 'const char16_t *path, uint32_t attributes'],
  SetFilePointerEx: ['int', 'intptr_t file, int64_t distance, void *offset, uint32_t from'],
  SetHandleInformation: ['int', 'intptr_t handle, uint32_t mask, uint32_t flags'],
  SetInformationJobObject: ['int', 'intptr_t job, int kind, void *info, uint32_t bytes'],
  SetProcessAffinityMask: ['int', 'intptr_t process, uint64_t mask'],
  SetThreadExecutionState: ['uint32_t', 'uint32_t flags'],
  TerminateJobObject: ['int', 'intptr_t job, uint32_t exitCode'],
} as const;

const advapi32 = {
  ConvertStringSecurityDescriptorToSecurityDescriptorW: [
    'int',
    'const char16_t *text, uint32_t revision, void *descriptor, void *bytes',
  ],
  EncryptFileW: ['int', 'const char16_t *path'],
  GetFileSecurityW: ['int', 'const char16_t *path, uint32_t parts, void *descriptor, uint32_t bytes, void *needed'],
  GetTokenInformation: ['int', 'intptr_t token, int kind, void *info, uint32_t bytes, void *written'],
  OpenProcessToken: ['int', 'intptr_t process, uint32_t access, void *token'],
  RegGetValueW: [
    'int',
    'intptr_t root, const char16_t *key, const char16_t *name, uint32_t flags, void *type, void *data, void *bytes',
  ],
  SetFileSecurityW: ['int', 'const char16_t *path, uint32_t parts, void *descriptor'],
  SetKernelObjectSecurity: ['int', 'intptr_t handle, uint32_t parts, uint64_t descriptor'],
} as const;

export type Win32 = Readonly<Record<keyof typeof kernel32 | keyof typeof advapi32, Call>>;

let loaded: Win32 | null | undefined;

/** Null on other systems, and where koffi cannot be loaded. */
export function win32(): Win32 | null {
  if (loaded === undefined) loaded = process.platform === 'win32' ? load() : null;
  return loaded;
}

function load(): Win32 | null {
  const kernel = bind('kernel32.dll', kernel32);
  const security = bind('advapi32.dll', advapi32);
  return kernel && security && { ...kernel, ...security };
}

let libuv: Readonly<Record<'uv_get_osfhandle', Call>> | null | undefined;

/** The handle of a file that Node has open. Its descriptors belong to its own copy of the C library, so only its libuv knows them. */
export function handleOf(descriptor: number): number | null {
  if (libuv === undefined) libuv = bind(null, { uv_get_osfhandle: ['intptr_t', 'int descriptor'] });
  return libuv?.uv_get_osfhandle(descriptor) ?? null;
}

/** Binds functions of a library, or with null of the running executable. Null if koffi or one of them is missing. */
function bind<Name extends string>(
  file: string | null,
  functions: Readonly<Record<Name, Prototype>>,
): Readonly<Record<Name, Call>> | null {
  // The npm package carries its own copy in `out/native`, for installations without optional dependencies.
  for (const source of [`@koromix/koffi-win32-${process.arch}`, `../native/koffi-win32-${process.arch}.node`]) {
    try {
      const library = (createRequire(import.meta.url)(source) as Koffi).load(file);
      const calls = Object.entries<Prototype>(functions).map(([name, [result, values]]) => [
        name,
        library.func(`${result} ${name}(${values})`),
      ]);
      return Object.fromEntries(calls) as Record<Name, Call>;
    } catch {
      // Not installed at this location; try the next.
    }
  }
  return null;
}

/** Runs `work` and closes the handle. Null where opening failed, which Win32 reports as 0 or -1. */
export function withHandle<Value>(api: Win32, handle: number, work: (handle: number) => Value): Value | null {
  if (handle === 0 || handle === -1) return null;
  try {
    return work(handle);
  } finally {
    api.CloseHandle(handle);
  }
}
