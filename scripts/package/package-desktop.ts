/** Runs electron-builder with the parts of its configuration that electron-builder.yml cannot express. */
import { spawnSync } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { appArmorProfile } from '../../src-main/os/linux-remedies.ts';
import { assignOwnUuids } from './mach-o-uuid.ts';
import { platformOf, stageHeadless } from './package-headless.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

export interface DesktopOptions {
  readonly system: 'linux' | 'win' | 'mac';
  /** The folder of an unpacked Electron for that system. */
  readonly electronDist: string;
  /** Fuses are bits inside Electron's executable, which a stand-in does not have. */
  readonly isStandIn: boolean;
  /** The CPU of that Electron: `x64` or `arm64`. */
  readonly arch: string;
  /** electron-builder's targets, such as `dir`; none means those of electron-builder.yml. */
  readonly targets: readonly string[];
  readonly output: string;
}

/** Packs the existing build in `out/`. */
export async function packDesktop(options: DesktopOptions): Promise<void> {
  const { archFromString, build, Platform } = await import('electron-builder');
  const platform = Platform.fromString(options.system);
  await build({
    projectDir: root,
    targets: platform.createTarget([...options.targets], archFromString(options.arch)),
    // Merged into electron-builder.yml, which electron-builder finds by itself.
    config: {
      directories: { output: options.output },
      electronDist: options.electronDist,
      ...(options.isStandIn ? { electronFuses: null } : {}),
      extraMetadata: { homepage: homepageOf(process.env['SKEIN_HOMEPAGE'], gitRemote()) },
      deb: { afterInstall: await writeAfterInstall(), appArmorProfile: await writeAppArmorProfiles() },
      // This hook runs before signing, so on macOS the bundled Node is signed with the app.
      async afterPack({ packager, appOutDir, electronPlatformName }) {
        const resources = packager.getResourcesDir(appOutDir);
        await stageHeadless(join(resources, 'skein'), platformOf({ os: electronPlatformName, cpu: options.arch }));
        if (options.system === 'mac' && !options.isStandIn)
          await assignOwnUuids(dirname(resources), packager.appInfo.id);
      },
    },
    publish: 'never',
  });
}

/**
 * electron-builder refuses to build a .deb without a homepage, and the project has no fixed one. A remote is used only if it is a web
 * address, and never with its credentials. The top-level domain `invalid` is reserved for addresses that do not exist (RFC 2606).
 */
export function homepageOf(configured: string | undefined, remote: string): string {
  if (configured !== undefined && configured !== '') return configured;
  const url = URL.parse(remote);
  return url?.protocol === 'https:' ? url.origin + url.pathname.replace(/\.git$/, '') : 'https://no-homepage.invalid';
}

function gitRemote(): string {
  const { status, stdout } = spawnSync('git', ['remote', 'get-url', 'origin'], { cwd: root, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}

/**
 * A custom postinst replaces electron-builder's, which installs the AppArmor profile that Chromium's sandbox needs on Ubuntu 24.04.
 * So ours, which restarts `skein service on` nodes after an update, is appended to it.
 */
const writeAfterInstall = async (): Promise<string> =>
  extendTemplate('after-install.tpl', await readFile(join(root, 'assets/debian/services'), 'utf8'));

/** electron-builder's profile is for the app, but the command line and systemd start the bundled Node too. */
const writeAppArmorProfiles = (): Promise<string> =>
  extendTemplate(
    'apparmor-profile.tpl',
    `${appArmorProfile('skein-desktop-node', '/opt/Skein/resources/skein/lib/node')}\n`,
  );

/** Writes one of electron-builder's templates for Linux with more text at its end, and returns that file. */
async function extendTemplate(name: string, text: string): Promise<string> {
  const builder = createRequire(import.meta.resolve('electron-builder'));
  const template = await readFile(builder.resolve(`app-builder-lib/templates/linux/${name}`), 'utf8');
  const file = join(root, '.cache', name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${template}\n${text}`);
  return file;
}
