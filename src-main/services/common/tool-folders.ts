/** The folders in a home that tools create for themselves, and that are not hidden. In lower case. */
const toolFolders = [
  'appdata',
  'library',
  'go',
  'snap',
  'r',
  'perl5',
  'nltk_data',
  'scikit_learn_data',
  'seaborn-data',
];

export const isToolFolder = (name: string): boolean => toolFolders.includes(name.toLowerCase());

/** The entries of `~/.local/share` that hold no data for a task. In lower case. */
const notData: ReadonlySet<string> = new Set(
  Object.values({
    keys: ['keyrings', 'kwalletd', 'pki', 'gnupg', 'gopass', 'pass', 'password-store', 'python_keyring', 'keybase'],
    tools: ['mise', 'rtx', 'pipx', 'uv', 'pnpm', 'fnm', 'nvm', 'gem', 'nuget', 'kotlin', 'coursier', 'mamba', 'pdm'],
    environments: ['virtualenv', 'virtualenvs', 'pypoetry', 'hatch', 'renv', 'containers', 'flatpak', 'steam'],
    desktop: ['fonts', 'trash', 'applications', 'icons', 'themes', 'mime', 'glib-2.0', 'gvfs-metadata', 'vulkan'],
    other: ['recently-used.xbel', 'man', 'bash-completion', 'skein'],
  }).flat(),
);

/** For an entry of `~/.local/share`. */
export const isDataName = (name: string): boolean => !notData.has(name.toLowerCase());
