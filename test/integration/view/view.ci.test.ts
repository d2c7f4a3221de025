import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { constants, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { failureError, makeFailure, unwrapResult } from '../../../shared/domain/failure.ts';
import { english } from '../../../shared/language/message.ts';
import { bubblewrap } from '../../../src-main/adapters/process/bubblewrap.ts';
import type { ProcessRequest } from '../../../src-main/ports/process-runner.ts';
import type { ViewJournal } from '../../../src-main/ports/view-journal.ts';
import { waitFor } from '../../wait-for.ts';
import { describeModel, readModel, replay } from './folder-model.ts';
import { entryAt, type RecordedCall } from './folder-source.ts';
import { hasFuse } from './has-fuse.ts';
import { runSeed } from './random-run.ts';
import { runIn, shellIn, startProcess, Worker, type Attempt } from './worker.ts';

const isRoot = process.getuid?.() === 0;

const journalOf = async ({ view }: Attempt): Promise<ViewJournal> => unwrapResult(await view.close());

/** Each change in a few words. */
const changesIn = ({ changes }: ViewJournal): string[] =>
  changes
    .filter(({ type }) => type !== 'attributes')
    .map((change) => [change.type, 'given' in change && change.given.path, 'path' in change && change.path])
    .map((words) => [...new Set(words.filter(Boolean))].join(' '));

/** Holds the source's calls of one kind. `reached` resolves at the first. */
function hold({ source }: Attempt, method: RecordedCall['method']) {
  const reached = Promise.withResolvers<AbortSignal>();
  const released = Promise.withResolvers<void>();
  source.before = (call, signal) => {
    if (call.method !== method) return undefined;
    reached.resolve(signal);
    return released.promise;
  };
  return { reached: reached.promise, release: released.resolve };
}

describe.skipIf(!hasFuse())('a view', () => {
  let worker: Worker;
  beforeAll(async () => {
    worker = await Worker.start();
  });
  afterAll(() => worker[Symbol.asyncDispose]());

  /** Runs `script` in a view and in a real folder, which `fixture` fills alike. Output and resulting files must be the same. */
  async function compareWithFolder(fixture: string, script: string): Promise<ViewJournal> {
    const attempt = await worker.viewOf(fixture);
    const real = join(attempt.folder, 'real');
    await runIn(attempt.folder, 'cp -a submitter real');
    const expected = await startProcess(shellIn(real, script)).ended;
    expect(expected).toMatchObject({ status: 0 });
    expect(await attempt.run(script)).toEqual(expected);
    const journal = await journalOf(attempt);
    const replayed = readModel(attempt.submitter);
    replay(replayed, journal.changes, readModel(attempt.backing));
    expect(describeModel(replayed)).toEqual(describeModel(readModel(real)));
    return journal;
  }

  it('passes the test at start-up', async () => {
    expect(await worker.driver.flaw()).toBeNull();
  });

  it('gives random operations the results of a real folder, or fails, amid slow and failing fetches and a killed server', async () => {
    const first = Number(process.env['SEED'] ?? 8);
    const runs = [];
    for (let seed = first; seed < first + 7; seed++) runs.push(await runSeed(worker, seed, 300));
    expect(new Set(runs.map(({ fault }) => fault)).size).toBe(4);
    expect(new Set(runs.flatMap(({ changes }) => changes)).size).toBe(7);
  });

  describe('fetches', () => {
    it('only the ranges that are read', async () => {
      const attempt = await worker.viewOf('truncate -s 5G large; echo end >> large');
      expect(await attempt.run('head -c 3 large | od -An -tx1; tail -c 4 large')).toMatchObject({
        stdout: ' 00 00 00\nend\n',
      });
      expect((await journalOf(attempt)).fetchedBytes).toBeLessThan(1_000_000);
    });

    it('each byte of a large file once', async () => {
      const attempt = await worker.viewOf('seq 2000000 > large');
      const content = readFileSync(join(attempt.submitter, 'large'));
      expect((await attempt.run('md5sum < large')).stdout).toContain(createHash('md5').update(content).digest('hex'));
      expect((await journalOf(attempt)).fetchedBytes).toBe(content.length);
      expect(attempt.source.pathsOf('read').length).toBeLessThan(30);
    });

    it('nothing to append, replace, rename, link or delete', async () => {
      const attempt = await worker.viewOf('mkdir -p d/deep; seq 99999 | tee log old gone kept d/deep/f > /dev/null');
      await attempt.run('echo more >> log; echo new > old; mv d moved; ln kept twin; rm gone; touch -d @5 kept');
      const journal = await journalOf(attempt);
      expect(changesIn(journal).sort()).toEqual([
        'appended log',
        'deleted gone',
        'edited old',
        'linked twin',
        'renamed d moved',
      ]);
      expect(journal.changes).toContainEqual({
        type: 'attributes',
        given: { path: 'kept', type: 'file', version: entryAt(join(attempt.submitter, 'kept'))?.version },
        path: 'kept',
        mode: null,
        modifiedNs: 5_000_000_000n,
      });
      expect(journal).toMatchObject({ read: [], listed: [], fetchedBytes: 0 });
      expect(attempt.source.pathsOf('open')).toEqual([]);
    });

    it('the rest of a file that was edited in many places', async () => {
      const script = `perl -e 'open F, "+<", "f"; for (0 .. 4300) { sysseek F, $_ * 100, 0; syswrite F, "x" }'`;
      expect(changesIn(await compareWithFolder('seq 200000 > f', script))).toEqual(['edited f']);
    });

    it('batches only after a task has read several files of a folder, and none that the source withholds', async () => {
      const fixture = 'mkdir d; for n in $(seq 100); do echo $n > d/$n; done';
      const few = await worker.viewOf(fixture);
      await few.run('cat d/1 d/2 d/3');
      expect([...few.source.pathsOf('listAhead'), ...few.source.pathsOf('readAhead')]).toEqual([]);
      await few.view.discard();

      const all = await worker.viewOf(fixture);
      all.source.denied.add('d/77');
      const { stdout, stderr } = await all.run('cat $(seq -f d/%g 100) | wc -l');
      expect([stdout, stderr]).toEqual(['99\n', 'cat: d/77: No such file or directory\n']);
      expect(all.source.calls.length).toBeLessThan(30);
      expect(await journalOf(all)).toMatchObject({ listed: [], denied: ['d/77'] });
    });

    it('nothing that was sent ahead', async () => {
      const scene = worker.newScene();
      await runIn(scene.folder, 'mkdir {submitter,backing}/d; echo there > submitter/d/f; echo ahead > backing/d/f');
      const attempt = await worker.open(scene);
      expect(await attempt.run('cat d/f; echo more >> d/f')).toMatchObject({ stdout: 'ahead\n' });
      expect(scene.source.calls).toEqual([]);
      expect((await journalOf(attempt)).read).toEqual([{ path: 'd/f', type: 'file', version: null }]);
      expect(readFileSync(join(scene.backing, 'd/f'), 'utf8')).toBe('ahead\nmore\n');
    });
  });

  it('shows the submitter’s inodes, times, modes, links and order', async () => {
    const attempt = await worker.viewOf(
      `mkdir d; cd d; touch $(seq 300) $'caf\\xe9'; ln 1 twin; ln -s $'caf\\xe9' link; chmod 4750 2; touch -d @-1.25 3; touch -d @1.000000001 4`,
    );
    const script = `stat d/7 d/250 > /dev/null; find d -printf '%p %i %n %m %y %l %T@ %C@\\n'`;
    expect((await attempt.run(script)).stdout).toBe(await runIn(attempt.submitter, script));
    await attempt.view.discard();
  });

  it('records what was read, listed and missed', async () => {
    const attempt = await worker.viewOf('mkdir d e; touch d/a d/b e/c; ln -s d/a link');
    await attempt.run('cat link; ls e; test -e d/b; test -e d/none; mv d x; test -e x/other; test -e e/no');
    const journal = await journalOf(attempt);
    expect(journal.read.map(({ path, type }) => `${type} ${path}`)).toEqual(['link link', 'file d/a']);
    expect(journal).toMatchObject({ listed: ['e'], missed: ['d/none', 'x', 'd/other', 'e/no'] });
  });

  it('keeps existing hard links one file, and fails if a change is left without a name', async () => {
    const fixture = 'mkdir d; echo a > one; ln one d/two';
    await compareWithFolder(fixture, 'echo b >> one; rm one; cat d/two; stat -c %h d/two');
    const attempt = await worker.viewOf(fixture);
    await attempt.run('echo b >> one; rm one');
    expect(english(await attempt.view.close())).toMatchObject({
      failure: { message: expect.stringContaining('changed /one') },
    });
  });

  it('frees the space of temporary files while the task runs', async () => {
    const attempt = await worker.viewOf('');
    await attempt.run('for n in $(seq 20); do echo $n > t$n; done; ls > /dev/null; rm t*');
    await waitFor(() => expect(readdirSync(attempt.scratch)).toEqual([]));
    expect((await journalOf(attempt)).changes).toEqual([]);
  });

  describe('after a no', () => {
    it('has no such file, and has named the program that asked', async () => {
      const attempt = await worker.viewOf('echo secret > key');
      attempt.source.denied.add('key');
      const { stdout, stderr } = await attempt.run('test -e key && cat key; test -e key; echo $?; ls; head key');
      expect(stdout).toBe('1\n');
      expect(stderr.match(/No such file/g)).toHaveLength(2);
      expect(attempt.source.calls.filter(({ method }) => method === 'open')).toEqual([
        { method: 'open', path: 'key', program: 'cat' },
      ]);
      expect(await journalOf(attempt)).toMatchObject({ changes: [], read: [], denied: ['key'], fetchedBytes: 0 });
    });

    it('lists nothing in a folder, finds its names, and does not remove it', async () => {
      const attempt = await worker.viewOf('mkdir d; echo a > d/f');
      attempt.source.denied.add('d');
      expect(await attempt.run('ls d; rmdir d; cat d/f')).toMatchObject({
        stdout: 'a\n',
        stderr: expect.stringContaining('not empty'),
      });
      expect(await journalOf(attempt)).toMatchObject({ changes: [], denied: ['d'] });
    });

    it('keeps an append, and fails an edit that needs the rest of the file', async () => {
      const attempt = await worker.viewOf('echo secret | tee log > key');
      attempt.source.denied.add('log').add('key');
      expect((await attempt.run('echo more >> log; cat log')).stderr).toContain('Permission denied');
      await attempt.run('printf x | dd of=key conv=notrunc');
      expect(await attempt.view.close()).toMatchObject({ ok: false, failure: { code: 'not-authorised' } });
    });
  });

  describe('runs', () => {
    it.skipIf(findSystemTool('git') === null)('git, which reads no unchanged file for its status', async () => {
      const identity = `export GIT_{AUTHOR,COMMITTER}_{NAME=a,EMAIL=a@example.invalid,DATE='@9 +0000'}`;
      const fixture = `${identity}; git init -qb main; seq 20 | xargs touch -d @1000; git add .; git commit -qm one`;
      const attempt = await worker.viewOf(fixture);
      const script = `${identity}; echo two > 2; git status -s; git commit -qam two; git gc -q; git fsck; git log --format=%H`;
      const inView = await attempt.run(script);
      const journal = await journalOf(attempt);
      expect(journal.read.filter(({ path }) => !path.startsWith('.git/'))).toEqual([]);
      const replayed = readModel(attempt.submitter);
      replay(replayed, journal.changes, readModel(attempt.backing));
      expect(inView).toEqual({ status: 0, stdout: await runIn(attempt.submitter, script), stderr: '' });
      // The index has the inodes of its own run.
      const withoutIndex = { '/.git/index': '' };
      expect({ ...describeModel(replayed), ...withoutIndex }).toEqual({
        ...describeModel(readModel(attempt.submitter)),
        ...withoutIndex,
      });
    });

    it('tar, with the same archive as on the submitter', async () => {
      const attempt = await worker.viewOf(
        'mkdir -p d/e; seq 50 | split -l 1 - d/; seq 99999 > d/e/f; ln d/aa d/e/twin; ln -s aa d/link',
      );
      const script = 'tar c d | md5sum; mkdir x; tar c d | tar x -C x; diff -r d x/d; stat -c "%h %Y" x/d/aa';
      expect(await attempt.run(script)).toEqual({
        status: 0,
        stdout: await runIn(attempt.submitter, script),
        stderr: '',
      });
      await attempt.view.discard();
    });

    it('SQLite, with a write-ahead log, mapped memory and several writers', async () => {
      const sqlite = (statements: string): string =>
        `"${process.execPath}" -e 'const db = new (require("node:sqlite").DatabaseSync)("t.db", { timeout: 60000 }); ${statements}; db.close()'`;
      const attempt = await worker.viewOf(sqlite('db.exec("pragma journal_mode = wal; create table t (a)")'));
      const insert = sqlite(
        'db.exec("pragma mmap_size = 9999999"); for (let n = 0; n < 50; n++) db.exec("insert into t values (zeroblob(3000))")',
      );
      expect(await attempt.run(`${insert} & ${insert} & ${insert}; wait`)).toMatchObject({ status: 0, stderr: '' });
      expect(changesIn(await journalOf(attempt))).toEqual(['edited t.db']);
      const check = sqlite(
        'console.log(Object.values(db.prepare("select count(*), integrity_check from t, pragma_integrity_check").get()).join())',
      );
      expect(await runIn(attempt.backing, check)).toBe('150,ok\n');
    });

    it('a fetched program and a fetched script', async () => {
      const fixture = `cp /bin/bash program; printf '#!/bin/sh\\necho script\\n' > script; chmod +x script`;
      expect((await compareWithFolder(fixture, './program -c "echo program"; ./script')).changes).toEqual([]);
    });

    it('programs that use pipes, locks, unnamed and deleted files, and preallocation', async () => {
      const O_TMPFILE = 0o20_000_000 | constants.O_DIRECTORY | constants.O_RDWR;
      const journal = await compareWithFolder(
        'seq 99999 > f; touch lock',
        `set -e; mkfifo p; echo piped > p & cat p; rm p
         flock lock flock -n lock true || echo held
         exec 3< f; rm f; md5sum <&3
         perl -e 'sysopen F, ".", ${O_TMPFILE} or die $!; syswrite F, "unnamed"; system "ln", "-L", "/proc/$$/fd/" . fileno F, "named"'
         fallocate -l 9999 room; sync room; stat -c '%s %h' room named; stat -f -c '%b %S' .`,
      );
      expect(changesIn(journal)).toEqual(['deleted f', 'created named', 'created room']);
    });

    it.skipIf(findSystemTool('bwrap') === null)(
      'in the sandbox at the submitter’s path, also for a daemon without variables',
      async () => {
        const attempt = await worker.viewOf('echo a > f; echo b > g');
        const { view } = attempt;
        const { backing: folder, scratch: temporary } = worker.newScene();
        const daemon = `(setsid env -i sh -c 'until grep -q "^PPid:.1$" /proc/$$/status; do :; done; cat g' &) | cat`;
        const request = {
          argv: ['sh', '-c', `cd /home/ada && pwd && cat f > copy; ${daemon}`],
          cwd: folder,
          env: { ...view.env, PATH: '/usr/bin:/bin' },
          folders: [folder],
          mounts: [{ folder: view.path, path: '/home/ada' }],
        } satisfies Partial<ProcessRequest>;
        const paths = { temporary, sharedMemory: temporary, files: [], hidden: worker.folder };
        const { argv, env } = await bubblewrap.confine(request as unknown as ProcessRequest, paths, 'none');
        expect(await startProcess(argv, env).ended).toEqual({ status: 0, stdout: '/home/ada\nb\n', stderr: '' });
        expect(changesIn(await journalOf(attempt))).toEqual(['created copy']);
      },
    );
  });

  describe('serves', () => {
    it('no other process, not even with fetched files', async () => {
      const attempt = await worker.viewOf('mkdir d; echo a | tee fetched > unfetched');
      const other = await worker.viewOf('');
      await attempt.run('cat fetched; ls d');
      const calls = attempt.source.calls.length;
      const tries = [
        'cat fetched',
        'cat unfetched',
        'echo b >> fetched',
        'ls d',
        'rm fetched',
        'mkdir new',
        'chmod 600 fetched',
      ];
      const script = tries.map((command) => `{ ${command}; } 2>&1 | grep -c 'Permission denied'`).join('\n');
      for (const env of [{}, other.view.env])
        expect((await startProcess(shellIn(attempt.view.path, script), env).ended).stdout).toBe(
          '1\n'.repeat(tries.length),
        );
      expect(await runIn(worker.mountPoint, 'ls')).toBe('');
      expect(attempt.source.calls).toHaveLength(calls);
      expect((await journalOf(attempt)).changes).toEqual([]);
      await other.view.discard();
    });

    it('the task’s daemons, and its processes that have cleared their environment', async () => {
      const attempt = await worker.viewOf('echo a > a; echo b > b');
      const orphaned = (file: string): string =>
        `sh -c 'while kill -0 $0 2> /dev/null; do :; done; cat ${file}' $parent`;
      const { stdout } = await attempt.run(
        `(parent=$BASHPID; setsid ${orphaned('a')} &) | cat; (parent=$BASHPID; env -i ${orphaned('b')} &) | cat`,
      );
      expect(stdout).toBe('a\nb\n');
      await attempt.view.discard();
    });
  });

  describe('that waits for its source', () => {
    it.each(['lookUp', 'list', 'open', 'read'] as const)('lets kill -9 end the task during %s', async (method) => {
      const attempt = await worker.viewOf('mkdir d; echo a > d/f');
      const { reached } = hold(attempt, method);
      const task = attempt.start('exec grep -r a d');
      const signal = await reached;
      task.process.kill('SIGKILL');
      expect(await task.ended).toMatchObject({ status: 'SIGKILL' });
      expect(await attempt.view.close()).toMatchObject({ ok: true });
      expect(signal.aborted).toBe(true);
    });

    it('goes on after SIGSTOP and SIGCONT, can be killed after them, and holds up no other view', async () => {
      const attempt = await worker.viewOf('echo a | tee f > g');
      const { release } = hold(attempt, 'open');
      const surviving = attempt.start('exec cat f');
      const killed = attempt.start('exec cat g');
      await waitFor(() => expect(attempt.source.pathsOf('open')).toHaveLength(2));
      for (const task of [surviving, killed]) task.process.kill('SIGSTOP');
      await compareWithFolder('mkdir d; echo b > f', 'cat f; mv f d/g');
      for (const task of [surviving, killed]) task.process.kill('SIGCONT');
      killed.process.kill('SIGKILL');
      expect(await killed.ended).toMatchObject({ status: 'SIGKILL' });
      release();
      expect(await surviving.ended).toEqual({ status: 0, stdout: 'a\n', stderr: '' });
      await attempt.view.discard();
    });

    it('fails before the machine sleeps, unlike one that does not wait', async () => {
      const waiting = await worker.viewOf('echo a > f');
      const late = await worker.viewOf('echo a > f');
      const idle = await worker.viewOf('echo a > f');
      const { reached } = hold(waiting, 'read');
      const task = waiting.start('cat f');
      await reached;
      const sleeps = makeFailure('cancelled', 'the machine sleeps');
      await worker.driver.endWaiting(sleeps);
      expect(await task.ended).toMatchObject({ status: 1 });
      expect(await late.run('cat f')).toMatchObject({ status: 1 });
      worker.driver.resume();
      for (const { view } of [waiting, late]) expect(await view.close()).toEqual({ ok: false, failure: sleeps });
      expect(await idle.run('cat f')).toMatchObject({ stdout: 'a\n' });
      expect(await idle.view.close()).toMatchObject({ ok: true });
    });

    it('can be discarded, also while it closes', async () => {
      const attempt = await worker.viewOf('seq 999 > f');
      const { reached } = hold(attempt, 'read');
      await attempt.run('printf x | dd of=f conv=notrunc');
      const closed = attempt.view.close();
      await reached;
      await attempt.view.discard();
      expect(await closed).toMatchObject({ ok: false, failure: { code: 'cancelled' } });
      expect(existsSync(join(attempt.backing, 'f'))).toBe(false);
    });
  });

  describe('fails', () => {
    it('when a lookup fails, although the task takes that for a missing file', async () => {
      const attempt = await worker.viewOf('touch f');
      const lost = failureError('peer-unreachable', 'the link is lost');
      attempt.source.before = () => Promise.reject(lost);
      expect(await attempt.run('[ -f f ] || echo missing')).toMatchObject({ status: 0, stdout: 'missing\n' });
      expect(await attempt.view.failed).toEqual(lost.failure);
      expect(await attempt.view.close()).toEqual({ ok: false, failure: lost.failure });
    });

    it('when a file has changed since the task saw it', async () => {
      const attempt = await worker.viewOf('echo a > f');
      await attempt.run('stat f');
      writeFileSync(join(attempt.submitter, 'f'), 'changed');
      expect(await attempt.run('cat f')).toMatchObject({ status: 1, stdout: '' });
      expect(await attempt.view.close()).toMatchObject({ ok: false, failure: { message: 'f has changed' } });
    });

    it('when its own disk does, and never calls the file missing', async () => {
      const attempt = await worker.viewOf('echo a > f');
      await runIn(attempt.folder, 'rmdir scratch');
      expect((await attempt.run('cat f')).stderr).toContain('Input/output error');
      expect(await attempt.view.close()).toMatchObject({ ok: false, failure: { code: 'disk-failed' } });
    });

    it('when the server is killed, and the next view replaces the stale mount', async () => {
      const attempt = await worker.viewOf('echo a > f');
      const { reached } = hold(attempt, 'open');
      const task = attempt.start('cat f; true');
      await reached;
      process.kill(worker.serverPid, 'SIGKILL');
      expect(await task.ended).toMatchObject({ status: 0 });
      expect(await attempt.view.close()).toEqual({ ok: false, failure: await attempt.view.failed });
      await compareWithFolder('echo a > f', 'cat f');
      expect(worker.mounts).toBe(1);
    });
  });

  it('ends its waiting tasks and is unmounted when the node is killed', async () => {
    const folder = join(worker.folder, 'other node');
    mkdirSync(folder);
    const script = `
      const { Worker } = await import(${JSON.stringify(join(import.meta.dirname, 'worker.ts'))});
      const attempt = await new Worker(${JSON.stringify(folder)}).viewOf('touch f');
      attempt.source.before = () => new Promise(() => console.log('waiting'));
      attempt.start('stat f 2> "${folder}/error"');`;
    const node = startProcess([process.execPath, '--input-type=module', '-e', script]);
    await once(node.process.stdout ?? node.process, 'data');
    const other = new Worker(folder);
    expect(other.mounts).toBe(1);
    node.process.kill('SIGKILL');
    await waitFor(() => expect(readFileSync(join(folder, 'error'), 'utf8')).toContain('cannot stat'));
    await waitFor(() => expect(other.mounts).toBe(0));
  });

  describe.skipIf(!isRoot || findSystemTool('fusermount3') === null)('for an ordinary user', () => {
    /** Runs seeds as nobody. A mount namespace gives it a device node of its own, and paths to Node and the sources that it may use. */
    async function runAsNobody(deviceMode: string, path: string, seeds: string): Promise<string> {
      const script = `set -e; stage=$0
        mount -t tmpfs -o mode=755 stage "$stage"
        mknod -m ${deviceMode} "$stage/fuse" c 10 229; mount --bind "$stage/fuse" /dev/fuse
        touch "$stage/node"; mount --bind "$1" "$stage/node"
        mkdir "$stage/sources"; mount --rbind "$2" "$stage/sources"
        mkdir -m 1777 "$stage/tmp"; mount --rbind "$stage" /tmp; cd /
        exec setpriv --reuid=65534 --regid=65534 --clear-groups env PATH=${path} TMPDIR=/tmp/tmp \\
          /tmp/node /tmp/sources/test/integration/view/run.ts --operations 200 ${seeds}`;
      const sources = join(import.meta.dirname, '../../..');
      const argv = ['unshare', '--mount', 'sh', '-c', script, worker.newScene().scratch, process.execPath, sources];
      const { stdout, stderr } = await startProcess(argv).ended;
      return stdout + stderr;
    }

    it('mounts through fusermount3, also over the mount of a killed server', async () => {
      expect(await runAsNobody('666', '/usr/bin:/bin', '--from 6 --seeds 2')).toMatch(/^passed.*killed server/s);
    });

    it('says what is missing', async () => {
      const [noDevice, noTool] = await Promise.all([
        runAsNobody('600', '/usr/bin:/bin', ''),
        runAsNobody('666', '/none', ''),
      ]);
      expect(noDevice).toContain('may not open /dev/fuse');
      expect(noTool).toContain('sudo apt install fuse3');
    });
  });
});
