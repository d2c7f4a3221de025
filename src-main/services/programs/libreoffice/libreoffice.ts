/**
 * A second LibreOffice with the same profile hands its arguments to the first and exits, often without a result. So each task gets a
 * profile of its own, through the variable that `-env:UserInstallation` also sets. That option takes precedence.
 */
import { constants, existsSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Program, ProgramProfile } from '../program.ts';

const variable = 'UserInstallation';

const profile: ProgramProfile = {
  isChosenBy: (env) => env[variable] !== undefined,
  // LibreOffice expands `$` in this value.
  variables: (folder) => ({ [variable]: pathToFileURL(folder).href.replaceAll('$', '%24') }),
  userSettings: userProfile,
  async copySettings(source, folder) {
    const skipped = ['backup', 'temp', 'pack'].map((name) => join(source, name));
    await cp(source, join(folder, 'user'), {
      recursive: true,
      // Nothing may be written through a link into the user's own settings.
      dereference: true,
      preserveTimestamps: true,
      mode: constants.COPYFILE_FICLONE,
      filter: (path) => !skipped.includes(path) && existsSync(path),
    });
  },
};

export const libreOfficeProgram: Program = { name: 'soffice', profile };

/** The folder with the user's settings, templates, macros and extensions, on Linux, macOS or Windows. */
function userProfile(env: NodeJS.ProcessEnv): string | undefined {
  const home = env['HOME'] ?? homedir();
  const installations = [
    join(env['XDG_CONFIG_HOME'] || process.env['XDG_CONFIG_HOME'] || join(home, '.config'), 'libreoffice'),
    join(home, 'Library', 'Application Support', 'LibreOffice'),
    join(env['APPDATA'] ?? join(home, 'AppData', 'Roaming'), 'LibreOffice'),
  ];
  return installations.map((folder) => join(folder, '4', 'user')).find((folder) => existsSync(folder));
}
