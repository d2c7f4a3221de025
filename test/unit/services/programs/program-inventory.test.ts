import { existsSync } from 'node:fs';
import { readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { fail, ok } from '../../../../shared/domain/failure.ts';
import { makeTemporaryFolder } from '../../../../src-main/os/own-folders.ts';
import { ProgramInventory } from '../../../../src-main/services/programs/program-inventory.ts';
import { testPrograms } from '../../../programs-registry.ts';
import { ManualClock } from '../fakes.ts';

const native = '\x7fELF';
const x264 = [{ program: 'ffmpeg', features: ['h264'] }];

/** A machine whose programs are the files in its home. `state` is what they print. */
async function machine() {
  const home = await makeTemporaryFolder('inventory');
  const state = { version: '6.1' as string | null, listing: ' V....D libx264 x\neng\n' as string | null };
  const clock = new ManualClock();
  const runs = new Array<string>();
  const start = () =>
    new ProgramInventory({
      home,
      clock,
      programs: testPrograms,
      logger: { warn: () => undefined },
      hasProgram: async (name) => existsSync(join(home, name)),
      programPath: async (name) => ({ file: existsSync(join(home, name)) ? join(home, name) : null, folders: home }),
      queryVersion: async (_program, _argument, isBackground) => {
        runs.push(isBackground === true ? 'background version' : 'version');
        return state.version;
      },
      runTool: async (_argv, { isBackground }) => {
        runs.push(isBackground === true ? 'background features' : 'features');
        return state.listing === null ? fail('precondition-failed', 'broken') : ok(state.listing);
      },
    });
  const install = (name: string, content: string) => writeFile(join(home, name), content, 'latin1');
  return { home, state, clock, runs, start, install, record: join(home, '.skein-programs.json') };
}

it('is filled once in the background, and then answers without starting or writing anything, even after a restart', async () => {
  const { clock, runs, start, install, record } = await machine();
  await install('ffmpeg', native);
  const first = start();
  first.fillSoon();
  await clock.advance(1_000);
  await vi.waitFor(async () => expect(await readFile(record, 'utf8')).toContain('6.1'), 10_000);
  await first.stop();
  const { ino } = await stat(record);
  const second = start();
  second.fillSoon();
  await clock.advance(1_000);
  expect([await second.missing(x264), await second.versionOf('ffmpeg')]).toEqual([[], '6.1']);
  expect(await second.storedOutput(['ffmpeg', '-hide_banner', '-encoders'], '')).toContain('libx264');
  await second.stop();
  expect(runs).toEqual(['background features', 'background version']);
  expect((await stat(record)).ino).toBe(ino);
});

it('notices at once that an executable was replaced or removed, or that a link leads elsewhere', async () => {
  const { home, state, start, install } = await machine();
  await Promise.all([install('ffmpeg-6', native), install('ffmpeg-7', native)]);
  const inventory = start();
  for (const version of ['6', '7']) {
    await rm(join(home, 'ffmpeg'), { force: true });
    await symlink(join(home, `ffmpeg-${version}`), join(home, 'ffmpeg'));
    state.version = version;
    expect(await inventory.versionOf('ffmpeg')).toBe(version);
  }
  await install('ffmpeg-7', `${native} newer`);
  state.version = '7.1';
  expect(await inventory.versionOf('ffmpeg')).toBe('7.1');
  await rm(join(home, 'ffmpeg-7'));
  expect(await inventory.missing(x264)).toEqual(['ffmpeg']);
});

it.each([
  ['a script', 'ffmpeg', 'ffmpeg-wrapper', '#!/bin/sh', 'h264'],
  ['a launcher of many programs', 'ffmpeg', 'snap', native, 'h264'],
  ['features that are data files', 'tesseract', 'tesseract-5', native, 'eng'],
])('stores nothing about %s', async (_, program, target, content, feature) => {
  const { home, state, clock, start, install, record } = await machine();
  await install(target, content);
  await symlink(join(home, target), join(home, program));
  const inventory = start();
  const uses = [{ program, features: [feature] }];
  expect(await inventory.missing(uses)).toEqual([]);
  state.listing = '';
  await clock.advance(20_000);
  expect(await inventory.missing(uses)).toEqual([`${program}[${feature}]`]);
  await inventory.stop();
  expect(existsSync(record)).toBe(false);
});

it('asks again after a failure, and for a missing feature', async () => {
  const { state, clock, runs, start, install } = await machine();
  await install('ffmpeg', native);
  const inventory = start();
  for (const listing of [null, ' A....D aac x\n']) {
    Object.assign(state, { listing, version: null });
    expect(
      await Promise.all([inventory.missing(x264), inventory.missing(x264), inventory.versionOf('ffmpeg')]),
    ).toEqual([['ffmpeg[h264]'], ['ffmpeg[h264]'], null]);
    await clock.advance(2_000);
  }
  Object.assign(state, { listing: ' V....D libx264 x\n', version: '6.1' });
  expect([await inventory.missing(x264), await inventory.versionOf('ffmpeg')]).toEqual([[], '6.1']);
  expect(runs.filter((run) => run === 'features')).toHaveLength(3);
});

it('drops a stored feature that has gone with a library', async () => {
  const { state, clock, start, install } = await machine();
  await install('ffmpeg', native);
  const first = start();
  await first.missing(x264);
  await first.stop();
  state.listing = '';
  const second = start();
  expect(await second.missing(x264)).toEqual([]);
  await clock.advance(30_000);
  await vi.waitFor(async () => expect(await second.missing(x264)).toEqual(['ffmpeg[h264]']), 10_000);
});
