import { renameSync, symlinkSync } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { posix, win32 } from 'node:path';
import { describe, expect, it } from 'vitest';
import { fallbackOnFailure } from '../../../../../shared/domain/failure.ts';
import { isViewPath } from '../../../../../src-main/formats/view-requests.ts';
import { stampOf, versionOf } from '../../../../../src-main/services/files/view/disk-entries.ts';
import { toLocalPath, toViewPath, toViewTarget } from '../../../../../src-main/services/files/view/view-paths.ts';
import { inFolder, openWithoutLinks } from '../../../../../src-main/services/files/view/without-links.ts';
import fc from '../../../../seeded-check.ts';
import { never, privateKey, submitterDisk } from './submitter-disk.ts';

const oddNames = [
  '',
  '.',
  '..',
  '...',
  ' ',
  '\0',
  '\\',
  '..\\Mail',
  'C:',
  'a:b',
  '\udcc3\udca4',
  '\ud800',
  'x'.repeat(300),
];

describe('paths of Windows', () => {
  const known = ['\\\\nas\\films\\2020', 'C:\\Users\\anna'];

  it.each([
    ['c:\\Users\\anna\\a.txt', 'C/Users/anna/a.txt'],
    ['D:\\', 'D'],
    ['\\\\nas\\films\\2020\\a.mp4', 'nas+films/2020/a.mp4'],
  ])('%s is %s in a view', (local, path) => {
    expect(toViewPath(local, 'win32')).toBe(path);
    expect(toLocalPath(path, known, 'win32')?.toLowerCase()).toBe(local.toLowerCase());
  });

  it('become link targets that Linux can follow', () => {
    expect(['D:\\data', '..\\data'].map((target) => toViewTarget(target, 'win32'))).toEqual(['/D/data', '../data']);
  });

  it('lead to no other share, device or folder than the view’s path says', async () => {
    const volumes = ['C', 'c', 'nas+films', 'other+share', '.+pipe', '?+UNC', '\\\\other\\share'];
    const names = fc.array(fc.constantFrom('Users', 'anna', ...oddNames), { maxLength: 4 });
    const paths = fc.tuple(fc.constantFrom(...volumes), names).map((parts) => parts.flat().join('/'));
    await fc.assert(
      fc.property(paths.filter(isViewPath), (path) => {
        const local = toLocalPath(path, known, 'win32');
        const isAsNamed = local === null || toViewPath(local, 'win32') === path;
        const roots = local === null ? [] : [win32.parse(local).root];
        expect([isAsNamed, ['C:\\', '\\\\nas\\films\\']]).toEqual([true, expect.arrayContaining(roots)]);
      }),
      { numRuns: 1_000 },
    );
  });
});

it('a valid path is its own normal form', async () => {
  const paths = fc.array(fc.constantFrom('a', 'ä', '\udcff', ...oddNames), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(paths, (names) => {
      const path = names.join('/');
      const isPlain = posix.resolve('/', path) === `/${path}` && !/\0|\udcc3\udca4|\ud800/.test(path);
      expect(isViewPath(path)).toBe(isPlain);
    }),
    { numRuns: 1_000 },
  );
});

it('no path gets a worker a private file or name, or a change to one, when every question is answered with no', async () => {
  const secret = 'private content';
  const privateFiles = {
    'Mail/letter': secret,
    '.ssh/id_rsa': secret,
    '.netrc': secret,
    'skein/token': secret,
    'project/.env': secret,
    'project/ä': secret,
    'project/sub/deploy': privateKey + secret,
    'project/hidden/letter': secret,
  };
  const disk = await submitterDisk({
    ...privateFiles,
    'project/a': 'public',
    'project/sub/a': 'public',
    'project/.skeinignore': 'hidden\nä',
    'project/up': { link: '..' },
    'project/mail': { link: '../Mail' },
    'project/sub/letter': { link: '../../Mail/letter' },
    'project/loop': { link: 'loop' },
  });
  // The worker is assumed to have guessed every version.
  const stats = await Promise.all(Object.keys(privateFiles).map((name) => lstat(disk.local(name), { bigint: true })));
  const versions = stats.map((each) => versionOf(stampOf(each)));
  const detours = ['', '', 'project/up/', 'project/../', 'project/sub/../up/', 'project/mail/../', 'project/loop/'];
  const targets = [
    ...Object.keys(privateFiles),
    'project/a',
    'project/sub/a',
    'project/mail/letter',
    'project/sub/letter',
  ];
  const edits: ((names: string[], at: number, odd: string) => string[])[] = [
    (names) => names,
    (names, at) => names.slice(0, at + 1),
    (names, at, odd) => names.toSpliced(at, 0, odd),
    (names, at, odd) => names.with(at, odd),
    (names, at, odd) => names.with(at, names[at] + odd),
    (names, at) => names.with(at, names[at]!.toUpperCase().normalize('NFD')),
  ];
  const anyPath = fc
    .tuple(
      fc.constantFrom(...detours),
      fc.constantFrom(...targets),
      fc.constantFrom(...edits),
      fc.nat(),
      fc.constantFrom(...oddNames),
    )
    .map(([detour, target, edit, at, odd]) => {
      const names = (detour + target).split('/');
      return edit(names, at % names.length, odd).join('/');
    });
  const job = await disk.submit();
  const seen = new Set<string>();
  await fc.assert(
    fc.asyncProperty(anyPath, async (name) => {
      const source = job.attempt();
      const path = `${disk.path('.')}/${name}`;
      const entry = await source.lookUp(path).catch(fallbackOnFailure(null));
      const files = [...new Set([entry?.version ?? '', ...versions])].map((version) => ({ path, version }));
      const contents = [...(await source.readAhead(files))];
      for (const file of files) contents.push(await source.read(file, 0, 6, never).catch(fallbackOnFailure(null)));
      for (const content of contents) if (content !== null) seen.add(Buffer.from(content).toString());
      const listed = await source.list(path, 'ls', never).catch(fallbackOnFailure('denied' as const));
      if (listed !== 'denied' && listed.length > 0) expect(['project', 'project/sub']).toContain(name);

      const destination = await source.destinationOf(path, false, never).catch(fallbackOnFailure('failed'));
      if (typeof destination !== 'string')
        expect(disk.nameOf(destination.local)).toMatch(/^project(?!\/(\.env$|ä$|hidden))/);
    }),
    { numRuns: 200 + targets.length, examples: targets.map((target): [string] => [target]) },
  );
  expect([...seen]).toEqual(['public']);
});

describe('a folder that is replaced by a link', () => {
  const swappable = async () => {
    const disk = await submitterDisk({ 'project/sub/a': 'public', 'Mail/a': 'secret', 'Mail/letter': '' });
    const folder = disk.local('project/sub');
    symlinkSync(disk.local('Mail'), `${folder}.other`, 'junction');
    const swap = (): void => {
      renameSync(folder, `${folder}.parked`);
      renameSync(`${folder}.other`, folder);
      renameSync(`${folder}.parked`, `${folder}.other`);
    };
    return { disk, folder, swap };
  };

  it('is not followed by a task that has passed it before', async () => {
    const { disk, folder, swap } = await swappable();
    const task = await disk.run();
    const opened = await task.file('project/sub/a');
    await task.source.open(opened, 'cat', never);
    swap();
    for (const use of [
      task.source.read(opened, 0, 6, never),
      task.ls('project/sub'),
      task.exists('project/sub/letter'),
    ].map((call) => call.catch(fallbackOnFailure('failed'))))
      expect(await use).toBe('failed');
    expect([await openWithoutLinks(`${folder}/a`), await inFolder(folder, async () => 'entered')]).toEqual([
      null,
      null,
    ]);
  });

  it.runIf(process.platform === 'linux')(
    'back and forth between any two steps gives nothing of the target away',
    async () => {
      const { disk, swap } = await swappable();
      const job = await disk.submit();
      const seen = new Set<unknown>();
      await fc.assert(
        fc.asyncProperty(fc.array(fc.integer({ min: 0, max: 12 }), { minLength: 6, maxLength: 6 }), async (gaps) => {
          const task = disk.taskOn(job.attempt());
          await task.exists('project/sub/a');
          const calls = Promise.all(
            [task.cat('project/sub/a'), task.ls('project/sub')].map((call) => call.catch(fallbackOnFailure(null))),
          );
          for (const turns of gaps) {
            for (let turn = 0; turn < turns; turn++) await new Promise(setImmediate);
            swap();
          }
          for (const outcome of (await calls).flat()) seen.add(outcome);
        }),
        { numRuns: 100 },
      );
      expect([null, 'public', 'a']).toEqual(expect.arrayContaining([...seen]));
    },
  );
});
