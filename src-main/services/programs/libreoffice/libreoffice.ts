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
/** The commands that start it, also inside a shell's line. */
const launcher =
  /(?:^|[\s/\\;&|('"`])(?:soffice|libreoffice[\d.]*|lo(?:office|writer|calc|impress|draw))(?:\.exe|\.com)?(?:$|[\s'"])/i;
/** Without one of these it opens a window, in which the user may change settings that must last. */
const batchOption = /(?:^|\s)--?(?:headless|convert-to|print-to-file|cat)\b/;

const profile: ProgramProfile = {
  isUsedBy(argv, env) {
    const command = argv.join(' ');
    const hasOwn = env[variable] !== undefined || command.includes(`${variable}=`);
    return !hasOwn && launcher.test(command) && batchOption.test(command);
  },
  // LibreOffice expands `$` in this value.
  variables: (folder) => ({ [variable]: pathToFileURL(folder).href.replaceAll('$', '%24') }),
  async copyUserSettings(folder, env) {
    const source = userProfile({ ...process.env, ...env });
    if (source === undefined) return;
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
    join(env['XDG_CONFIG_HOME'] || join(home, '.config'), 'libreoffice'),
    join(home, 'Library', 'Application Support', 'LibreOffice'),
    join(env['APPDATA'] ?? join(home, 'AppData', 'Roaming'), 'LibreOffice'),
  ];
  return installations.map((folder) => join(folder, '4', 'user')).find((folder) => existsSync(folder));
}
