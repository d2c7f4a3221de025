/**
 * Where tools keep downloads, logs and state of their own, which they write even while they only clean up. A tool that is missing
 * here costs its user one `skein apply`; a wrong entry could cost them a file.
 */
import { gnupgSockets } from '../../../../os/installed-tools.ts';

const inHome = {
  caches: ['.cache', 'Library/Caches', 'Library/Logs', '.ccache', '.nv', '.triton', '.matplotlib'],
  rust: ['.cargo', '.rustup'],
  java: ['.m2', '.gradle', '.ivy2', '.sbt', '.java', '.android', '.kotlin', '.konan', '.local/share/kotlin'],
  javascript: ['.npm', '.yarn', '.bun', '.deno', '.node-gyp', '.local/share/pnpm', '.local/state/pnpm', 'Library/pnpm'],
  python: ['.conda', '.ipython', '.keras', '.local/lib', '.local/share/uv', 'Library/Python', 'AppData/Roaming/Python'],
  datasets: ['nltk_data', 'scikit_learn_data', 'seaborn-data'],
  go: ['go/pkg', 'go/bin', '.config/go', 'Library/Application Support/go', 'AppData/Roaming/go'],
  dotnet: ['.dotnet', '.nuget', '.local/share/NuGet', 'AppData/Local/NuGet', 'AppData/Roaming/NuGet'],
  otherLanguages: [
    '.gem',
    '.bundle',
    '.cabal',
    '.stack',
    '.julia',
    '.pub-cache',
    '.dart-tool',
    '.mix',
    '.hex',
    'perl5',
  ],
  builds: ['.cmake', '.conan2', '.vcpkg', '.swiftpm', 'Library/Developer'],
  gnupg: gnupgSockets,
  versionManagers: ['.tool-versions', '.config/mise', '.local/share/mise', '.local/state/mise'],
  windows: ['npm-cache', 'pip', 'uv', 'pnpm', 'Yarn', 'go-build', 'Microsoft'].map((name) => `AppData/Local/${name}`),
};
const homePaths: ReadonlySet<string> = new Set(Object.values(inHome).flat());

const inTemporary =
  /^((node|v8)-compile-cache[^/]*|(hsperfdata_|pytest-of-|MSBuildTemp|NuGetScratch)[^/]*|\.dotnet|skein-profile)$/;

/** The name of a task's temporary profile. */
export const profileInTmp = 'skein-profile';

/** `path` is relative to the home. Only the entry itself counts, not the folders above it. */
export const isToolPathInHome = (path: string): boolean => homePaths.has(path);

/** Where a sandbox has `TMPDIR` in its `/tmp`, if it keeps the two apart. */
export const scratchInTmp = '.tmp';

/** The same for a temporary folder. */
export const isToolPathInTemporary = (path: string): boolean =>
  inTemporary.test(path.startsWith(`${scratchInTmp}/`) ? path.slice(scratchInTmp.length + 1) : path);
