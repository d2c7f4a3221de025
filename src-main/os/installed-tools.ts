/**
 * The tools that a user has installed in their home folder, and what keeps them working in a task whose `~` is another folder.
 * Only the parts of an installation are listed, because its folder may also hold credentials and settings.
 */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join, posix, resolve, sep } from 'node:path';

export interface Owner {
  readonly home: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly platform: NodeJS.Platform;
}

export const thisOwner = (): Owner => ({ home: homedir(), env: process.env, platform: process.platform });

/** Each finds its installations through `variable`, or else in one of `folders` of the home. `parts` are patterns. */
const versionManagers = [
  // rustup fails unless its working folders exist.
  {
    variable: 'RUSTUP_HOME',
    folders: ['.rustup'],
    parts: ['toolchains', 'settings.toml', 'update-hashes', 'downloads', 'tmp'],
  },
  { variable: 'PYENV_ROOT', folders: ['.pyenv'], parts: ['versions', 'version'] },
  { variable: 'RBENV_ROOT', folders: ['.rbenv'], parts: ['versions', 'version'] },
  { variable: 'NVM_DIR', folders: ['.nvm', '.config/nvm'], parts: ['nvm.sh', 'nvm-exec', 'alias', 'versions'] },
  { variable: 'ASDF_DATA_DIR', folders: ['.asdf'], parts: ['installs', 'plugins'] },
  { variable: 'MISE_DATA_DIR', folders: ['.local/share/mise', 'AppData/Local/mise'], parts: ['installs', 'plugins'] },
  { variable: 'SDKMAN_DIR', folders: ['.sdkman'], parts: ['candidates'] },
  { variable: 'VOLTA_HOME', folders: ['.volta', 'AppData/Local/Volta'], parts: ['tools', 'layout.v*'] },
] as const;

const rLibraries: Partial<Record<NodeJS.Platform, string>> = {
  darwin: 'Library/R/%a/%v/library',
  win32: 'AppData/Local/R/win-library/%v',
};

/** Without the variables and activation scripts of a conda environment, in which people keep secrets. */
export const condaEnvironmentParts = '{bin,lib,lib64,libexec,include,share,ssl/cacert.pem,conda-meta/history}';

/** Tools that search several folders for packages, and install into the first. R itself fills in its placeholders. */
const searchPaths = ({ platform }: Owner) => [
  { variable: 'CONDA_ENVS_PATH', folder: '.conda/envs', parts: `*/${condaEnvironmentParts}` },
  { variable: 'R_LIBS_USER', folder: rLibraries[platform] ?? 'R/%p-library/%v', parts: '.' },
];

/** Where `pip install --user` puts packages on Linux, macOS and Windows. */
const pythonUserSites = [
  '.local/lib/python*/site-packages',
  'Library/Python/*/lib/python/site-packages',
  'AppData/Roaming/Python/Python*/site-packages',
];

/**
 * On macOS, these paths in a task's home exceed the 104 bytes that a socket's may have. A file in a socket's place redirects it
 * (`assuan_sock_set_sockaddr_un` in libassuan), here into the task's own short `TMPDIR`.
 */
export const gnupgSockets = [
  'gpg-agent',
  'gpg-agent.extra',
  'gpg-agent.browser',
  'gpg-agent.ssh',
  'dirmngr',
  'keyboxd',
  'scdaemon',
].map((name) => `.gnupg/S.${name}`);

function installedManagers({ home, env }: Owner) {
  return versionManagers.flatMap(({ variable, folders, parts }) => {
    const folder = env[variable] || folders.map((path) => join(home, path)).find((path) => existsSync(path));
    return folder === undefined ? [] : [{ variable, folder, parts }];
  });
}

/** The variables that lead a task to the owner's installations. What it downloads or installs goes to `caches`. */
export function toolVariables(owner: Owner, caches: string): Record<string, string> {
  // Cargo rebuilds a project's dependencies whenever the path of their sources changes.
  const variables: Record<string, string> = { CARGO_HOME: join(caches, '.cargo') };
  for (const { variable, folder } of installedManagers(owner)) variables[variable] = folder;
  for (const { variable, folder } of searchPaths(owner))
    if (existsSync(join(owner.home, folder.replace(/\/%.*/, ''))))
      variables[variable] = join(caches, folder) + delimiter + join(owner.home, folder);
  return variables;
}

/** The files that a task's home needs for tools that have no such variable: their contents, by their paths in it. */
export function toolSettings(owner: Owner): ReadonlyMap<string, string> {
  const { home, env, platform } = owner;
  const files = new Map<string, string>();
  for (const site of globSync(pythonUserSites, { cwd: home })) {
    // Python reads this file in the locale's encoding, so the path is spelled in ASCII.
    const path = `bytes.fromhex("${Buffer.from(join(home, site)).toString('hex')}").decode()`;
    files.set(`${site.replaceAll(sep, '/')}/skein-owner.pth`, `import site; site.addsitedir(${path})\n`);
  }
  const versions = textOf(join(home, '.tool-versions'));
  if (versions !== '') files.set('.tool-versions', versions);
  // The other tables of mise's settings may hold secrets.
  const miseSettings = textOf(join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'mise', 'config.toml'));
  const miseTools = miseSettings.split(/^(?=\s*\[)/m).find((table) => table.trimStart().startsWith('[tools]'));
  if (miseTools !== undefined) files.set('.config/mise/conf.d/skein-owner.toml', miseTools);
  if (platform === 'win32') files.set('AppData/Roaming/Python/PyManager.json', pythonManagerSettings(owner));
  if (platform === 'darwin')
    for (const path of gnupgSockets) files.set(path, `%Assuan%\nsocket=\${TMPDIR}/${posix.basename(path)}\n`);
  return files;
}

/**
 * The Python install manager looks for runtimes in `%LocalAppData%`, which is another folder in a task. If it finds none, it
 * installs one and removes the owner's runtimes from the registry.
 */
function pythonManagerSettings({ home, env }: Owner): string {
  const file = join(env['APPDATA'] || join(home, 'AppData', 'Roaming'), 'Python', 'PyManager.json');
  // The other settings may hold passwords.
  const { install_dir: chosen, default_tag: version } = jsonOf(file);
  const folder =
    typeof chosen === 'string'
      ? chosen.replace(/%(.*?)%/g, (_, name: string) => (name === '' ? '%' : (env[name] ?? '')))
      : join(env['LOCALAPPDATA'] || join(home, 'AppData', 'Local'), 'Python');
  return JSON.stringify({
    install_dir: resolve(dirname(file), folder).replaceAll('%', '%%'),
    default_tag: version,
    automatic_install: false,
  });
}

/** The paths that those variables and files refer to, which a sandbox must expose. */
export function toolPaths(owner: Owner): readonly string[] {
  const matches = (patterns: readonly string[], cwd: string): string[] =>
    globSync([...patterns], { cwd }).map((path) => join(cwd, path));
  const libraries = searchPaths(owner).map(({ folder, parts }) => posix.join(folder.replace(/%\w/g, '*'), parts));
  return [
    ...installedManagers(owner).flatMap(({ folder, parts }) => matches(parts, folder)),
    ...matches([...libraries, ...pythonUserSites], owner.home),
  ];
}

function jsonOf(path: string): Readonly<Record<string, unknown>> {
  try {
    // Trimming removes the byte order mark that editors on Windows write.
    return { ...(JSON.parse(textOf(path).trim()) as object) };
  } catch {
    return {};
  }
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
