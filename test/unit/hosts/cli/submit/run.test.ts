import { readFile } from 'node:fs/promises';
import { afterEach, describe, expect, it } from 'vitest';
import type { AttemptView, Job, JobDetail } from '../../../../../shared/contract/job-views.ts';
import { ctrlCReason } from '../../../../../shared/domain/attach.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { berta, detail, framed, job, noon, stayOpen, task, type Fakes } from '../../../api/fake-services.ts';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

const attempt = (over: Partial<AttemptView>): AttemptView => ({
  number: 1,
  node: berta,
  token: 55,
  state: 'running',
  assignedAt: noon,
  startedAt: noon,
  endedAt: null,
  outcome: '',
  exitCode: null,
  signal: null,
  reason: '',
  ...over,
});

function jobWith(over: Partial<Job>, attempts: readonly AttemptView[]): JobDetail {
  const state = over.state ?? 'running';
  const changed = { ...job, delivery: null, taskCount: 1, ...over };
  return { ...detail, job: changed, tasks: [{ ...task, state, attempts: [...attempts] }], tasksTotal: 1 };
}

/** Fakes a single-task job that ends in the given state with the given output. */
function once(ending: JobDetail, output: { stdout?: string; stderr?: string } = {}): Fakes {
  return {
    tasks: {
      submit: async () => ({ job: 81, taskCount: 1, inputBytes: 0, warnings: [] }),
      watchOne: (_input, call) => stayOpen([framed(jobWith({}, [attempt({})])), framed(ending, 2)], call),
      readLog: async ({ stream, offset }) => {
        const text = (output[stream] ?? '').slice(offset);
        const totalBytes = (output[stream] ?? '').length;
        return {
          offset,
          nextOffset: totalBytes,
          totalBytes,
          text,
          ended: true,
          missingBytes: 0,
          droppedBytes: 0,
          source: 'worker',
        };
      },
    },
  };
}

const failed = (exitCode: number | null, outcome = '') =>
  jobWith({ state: 'failed' }, [attempt({ state: 'failed', exitCode, outcome })]);

describe('skein run', () => {
  it('passes on output and success', async () => {
    cli = await cliHarness(
      once(jobWith({ state: 'succeeded' }, [attempt({ exitCode: 0 })]), { stdout: 'hello\n', stderr: 'careful\n' }),
    );
    expect(await cli.skein(['run', '--', 'echo', 'hello'])).toEqual({ code: 0, out: 'hello\n', err: 'careful\n' });
  });

  it.each([[1], [7], [127], [137]])('passes on the exit code %i', async (exitCode) => {
    cli = await cliHarness(once(failed(exitCode)));
    expect((await cli.skein(['run', '--', 'x'])).code).toBe(exitCode);
  });

  it('lists the machines when none of them has the executable', async () => {
    const reason = 'none of ada, ben has ffmpeg';
    const ended = attempt({ state: 'failed', exitCode: 127, outcome: 'there is no program ffmpeg on this machine' });
    cli = await cliHarness(once(jobWith({ state: 'failed', reason }, [ended])));
    expect(await cli.skein(['run', '--', 'ffmpeg'])).toMatchObject({ code: 127, err: expect.stringContaining(reason) });
  });

  it('exits with 125 when the swarm could not run the task', async () => {
    cli = await cliHarness(once(failed(null, 'inputs could not be fetched')));
    const { code, err } = await cli.skein(['run', '--', 'x']);
    expect(code).toBe(125);
    expect(err).toContain('inputs could not be fetched');
  });

  it.each([
    ['SIGKILL', 137],
    ['SIGTERM', 143],
    ['SIGUNKNOWN', 125],
  ])('exits with the code that a shell would when %s killed the task', async (signal, code) => {
    cli = await cliHarness(once(jobWith({ state: 'failed' }, [attempt({ state: 'failed', signal })])));
    expect((await cli.skein(['run', '--', 'x'])).code).toBe(code);
  });

  it('reports how much output exceeded the retention limit', async () => {
    const fakes = once(jobWith({ state: 'succeeded' }, [attempt({ exitCode: 0 })]));
    const end = { offset: 0, nextOffset: 0, totalBytes: 0, text: '', ended: true, missingBytes: 0, droppedBytes: 0 };
    cli = await cliHarness({
      tasks: {
        ...fakes.tasks,
        readLog: async ({ stream }) => ({ ...end, droppedBytes: stream === 'stdout' ? 2_048 : 0, source: 'worker' }),
      },
    });
    const { code, err } = await cli.skein(['run', '--', 'x']);
    expect(err).toContain('The program wrote 2.0 KiB more to stdout than is kept.\n');
    expect(code).toBe(125);
  });

  it('passes on every byte unchanged, including binary output', async () => {
    const all = Buffer.from(Array.from({ length: 1_024 }, (_, at) => (at * 7) % 256));
    const fakes = once(jobWith({ state: 'succeeded' }, [attempt({ exitCode: 0 })]));
    cli = await cliHarness({
      tasks: {
        ...fakes.tasks,
        readLog: async ({ stream, offset, encoding }) => {
          const bytes = stream === 'stdout' ? all.subarray(offset, offset + 100) : Buffer.alloc(0);
          return {
            offset,
            nextOffset: offset + bytes.length,
            totalBytes: stream === 'stdout' ? all.length : 0,
            text: '',
            ...(encoding === 'base64' ? { base64: bytes.toString('base64') } : {}),
            ended: true,
            missingBytes: 0,
            droppedBytes: 0,
            source: 'worker',
          };
        },
      },
    });
    const running = cli.start(['run', '--', 'x']);
    expect((await running.result).code).toBe(0);
    expect(running.bytes()).toEqual(all);
    const logs = cli.start(['logs', '81.0']);
    await logs.result;
    expect(logs.bytes()).toEqual(all);
  });

  it.each([
    [[], 'a line\nanother'],
    [['-n'], ''],
  ])('with %j forwards piped input to the task as: “%s”', async (flags, expected) => {
    let given = '';
    const ended = Promise.withResolvers<void>();
    const fakes = once(jobWith({ state: 'succeeded' }, [attempt({ exitCode: 0 })]));
    cli = await cliHarness({
      tasks: {
        ...fakes.tasks,
        submit: async ({ stdin }) => {
          if (stdin === undefined) ended.resolve();
          return { job: 81, taskCount: 1, inputBytes: 0, warnings: [], stdin: stdin !== undefined };
        },
        inputWanted: async function* () {
          for (;;) yield { offset: given.length };
        },
        feed: async ({ base64, ended: isLast }) => {
          given += Buffer.from(base64, 'base64').toString();
          if (isLast) ended.resolve();
          return {};
        },
        watchOne: async function* () {
          await ended.promise;
          yield framed(jobWith({ state: 'succeeded' }, [attempt({ exitCode: 0 })]));
        },
      },
    });
    expect(await cli.skein(['run', ...flags, '--', 'cat'], 'a line\nanother')).toEqual({ code: 0, out: '', err: '' });
    expect(given).toBe(expected);
  });

  it('cancels the job silently when the reader of its output closes the pipe', async () => {
    const cancelled = Promise.withResolvers<string>();
    cli = await cliHarness({
      tasks: {
        ...once(failed(1)).tasks,
        watchOne: (_input, call) => stayOpen([framed(jobWith({}, [attempt({})]))], call),
        cancel: async ({ selector }) => {
          cancelled.resolve(selector);
          return { cancelled: 1 };
        },
      },
    });
    const running = cli.start(['run', '--', 'yes']);
    // The pipe can only break after a write, which happens after the job is submitted.
    void cancelled.promise.then(() => clearInterval(closing));
    const closing = setInterval(() => running.closePipe(), 5);
    expect(await cancelled.promise).toBe('81');
    expect(await running.result).toEqual({ code: 141, out: '', err: '' });
  });

  it('prints the output of an attempt that finished before it was seen running', async () => {
    cli = await cliHarness(
      once(jobWith({ state: 'succeeded' }, [attempt({ startedAt: null, endedAt: noon, exitCode: 0 })]), {
        stdout: 'hello\n',
      }),
    );
    expect((await cli.skein(['run', '--', 'x'])).out).toBe('hello\n');
  });

  it('exits with 125 when the job cannot be submitted', async () => {
    cli = await cliHarness({
      tasks: { submit: () => Promise.reject(failureError('no-quorum', 'no majority')) },
    });
    expect(await cli.skein(['run', '--', 'x'])).toEqual({ code: 125, out: '', err: 'skein: no majority\n' });
  });

  it.each([
    {
      what: 'each attempt in order',
      attempts: [attempt({ exitCode: 1, endedAt: 2 }), attempt({ number: 2, exitCode: 0 })],
      out: '1\n2\n',
    },
    {
      what: 'the winner of two',
      attempts: [attempt({ number: 2, state: 'cancelled', endedAt: 2 }), attempt({ exitCode: 0 })],
      out: '1\n',
    },
  ])('prints the output of $what', async ({ attempts, out }) => {
    const two = jobWith({ state: 'succeeded' }, attempts);
    cli = await cliHarness({
      tasks: {
        ...once(two).tasks,
        readLog: async ({ stream, attempt: number, offset }) => ({
          offset,
          nextOffset: 2,
          totalBytes: 2,
          text: stream === 'stdout' && offset === 0 ? `${number ?? 0}\n` : '',
          ended: true,
          missingBytes: 0,
          droppedBytes: 0,
          source: 'worker',
        }),
      },
    });
    expect((await cli.skein(['run', '--', 'x'])).out).toBe(out);
  });

  it('waits until the output files are delivered', async () => {
    const delivery = { delivered: 0, pending: 1, folder: '/out', error: '', remarks: [] };
    const fakes = once(jobWith({ state: 'succeeded' }, [attempt({ exitCode: 0 })]));
    const delivered = Promise.withResolvers<void>();
    cli = await cliHarness({
      tasks: {
        ...fakes.tasks,
        watchOne: async function* (_input, call) {
          yield framed(jobWith({ state: 'succeeded', delivery }, [attempt({ exitCode: 0 })]));
          await delivered.promise;
          yield* stayOpen(
            [
              framed(
                jobWith({ state: 'succeeded', delivery: { ...delivery, delivered: 1, pending: 0 } }, [
                  attempt({ exitCode: 0 }),
                ]),
                2,
              ),
            ],
            call,
          );
        },
      },
    });
    const running = cli.start(['run', '--', 'x']);
    let over = false;
    void running.result.then(() => (over = true));
    await cli.skein(['ps']);
    expect(over).toBe(false);
    delivered.resolve();
    expect((await running.result).code).toBe(0);
  });

  it('cancels at the first Ctrl+C and exits at the second', async () => {
    const cancelled: string[] = [];
    cli = await cliHarness({
      tasks: {
        submit: async () => ({ job: 81, taskCount: 1, inputBytes: 0, warnings: [] }),
        watchOne: (_input, call) => stayOpen([framed(jobWith({}, []))], call),
        cancel: async ({ selector }) => {
          cancelled.push(selector);
          return { cancelled: 1 };
        },
      },
    });
    // Ctrl+C only takes effect once the command listens for it, which is after the job is submitted.
    const running = cli.start(['run', '--', 'x']);
    await expect.poll(() => (running.interrupt(), running.err())).toContain('Cancelling job 81');
    await expect.poll(() => cancelled).toContain('81');
    running.interrupt();
    const { code, err } = await running.result;
    expect(code).toBe(130);
    expect(err).toContain('skein show 81');
  });

  it.each([[['run']], [['run', '--on', 'all']], [['here', '--shards', '2']]])(
    '%j ends at one signal while its node is stopped, and leaves the cancellation to the node',
    async (command) => {
      const watched = Promise.withResolvers<void>();
      const view = framed(jobWith({}, []));
      cli = await cliHarness({
        tasks: {
          submit: async () => ({ job: 81, taskCount: 1, inputBytes: 0, warnings: [] }),
          show: async () => view,
          watchOne: (_input, call) => (watched.resolve(), stayOpen([view], call)),
        },
      });
      const running = cli.start([...command, '--', 'x']);
      await watched.promise;
      await cli.replaceNode(null);
      await expect.poll(() => running.err()).toContain('The node has stopped.');
      running.interrupt();
      const { code, err } = await running.result;
      expect(code).toBe(130);
      expect(err).toContain('Job 81 may still be running. The node cancels it as soon as it can.');
      expect(await readFile(`${cli.home}/.skein-cancel/81`, 'utf8')).toBe(ctrlCReason);
    },
  );
});

describe('skein wait', () => {
  it.each([
    ['succeeded', {}, 0],
    ['failed', { counts: { ...job.counts, failed: 1 } }, 10],
    ['timed-out', {}, 10],
    ['cancelled', {}, 11],
  ] as const)('exits with the matching code for a job in the state %s', async (state, over, code) => {
    cli = await cliHarness(once(jobWith({ state, ...over }, [])));
    expect((await cli.skein(['wait', '81'])).code).toBe(code);
  });

  it('exits with 8 on timeout', async () => {
    cli = await cliHarness({});
    expect((await cli.skein(['wait', '81', '--timeout', '50ms'])).code).toBe(8);
  });
});

describe('skein submit', () => {
  it('submits piped input as a file that every task reads', async () => {
    let found = '';
    cli = await cliHarness({
      tasks: {
        submit: async ({ stdin }) => {
          if (stdin?.type === 'file') found = await readFile(stdin.path, 'utf8');
          return { job: 81, taskCount: 2, inputBytes: 6, warnings: [], stdin: true };
        },
      },
    });
    expect((await cli.skein(['submit', '--stdin', '--array', '1-2', '--', 'cat'], 'hello\n')).out).toBe('81\n');
    expect(found).toBe('hello\n');
  });
});

describe('one command on every machine', () => {
  const onMachine = (index: number, name: string, exitCode: number) => ({
    ...task,
    index,
    label: name,
    state: exitCode === 0 ? ('succeeded' as const) : ('failed' as const),
    attempts: [attempt({ node: { ...berta, name }, exitCode })],
  });

  function fakes(exitCodes: readonly [number, number], eachMachine = true, stdout = 'one\ntwo'): Fakes {
    const tasks = [onMachine(0, 'ada', exitCodes[0]), onMachine(1, 'ben', exitCodes[1])];
    const state = exitCodes.some(Boolean) ? 'failed' : 'succeeded';
    const ended = { ...jobWith({ state, taskCount: 2 }, []), tasks, tasksTotal: 2, eachMachine };
    return {
      tasks: {
        ...once(ended, { stdout }).tasks,
        show: async () => framed(ended),
        watchOne: (_input, call) => stayOpen([framed(ended)], call),
      },
    };
  }

  it.each(['run', 'here'])('%s --on all names the machine on each whole line', async (verb) => {
    cli = await cliHarness(fakes([0, 0]));
    const { code, out } = await cli.skein([verb, '--on', 'all', '--', 'x']);
    expect(code).toBe(0);
    expect(out.split('\n').sort()).toEqual(['', 'ada: one', 'ada: two', 'ben: one', 'ben: two']);
  });

  it('keeps lines whole that end after a large part of output', async () => {
    cli = await cliHarness(fakes([0, 0], true, `${'a\n'.repeat(200_000)}end`));
    const { out } = await cli.skein(['run', '--on', 'all', '--', 'x']);
    expect([...new Set(out.split('\n'))].sort()).toEqual(['', 'ada: a', 'ada: end', 'ben: a', 'ben: end']);
  });

  it('names the machines that failed, and exits with the highest code', async () => {
    cli = await cliHarness(fakes([7, 3]));
    const { code, err } = await cli.skein(['run', '--on', 'all', '--', 'x']);
    expect(code).toBe(7);
    expect(err).toMatch(/skein: ada: .*\nskein: ben: /);
  });

  it.each([
    [true, 'ada: one\nada: two\nben: one\nben: two\n'],
    [false, 'one\ntwoone\ntwo'],
  ])('is the only job whose output --keep-order changes (%s)', async (eachMachine, expected) => {
    cli = await cliHarness(fakes([0, 0], eachMachine));
    expect((await cli.skein(['submit', '-k', '--', 'x'])).out).toBe(expected);
  });
});

it('--keep-order prints the tasks that have ended while a later one still runs', async () => {
  let isFinished = false;
  const current = (offset = 0): JobDetail => {
    const state = isFinished ? 'succeeded' : 'running';
    const states = ['succeeded', 'succeeded', state] as const;
    const tasks = states.map((each, index) => ({ ...task, index, state: each, attempts: [attempt({ state: each })] }));
    return { ...jobWith({ state, taskCount: 3 }, []), tasks: tasks.slice(offset), tasksTotal: 3 };
  };
  cli = await cliHarness({
    tasks: {
      submit: async () => ({ job: 81, taskCount: 3, inputBytes: 0, warnings: [] }),
      show: async ({ offset }) => framed(current(offset)),
      watchOne: (_input, call) => stayOpen([framed(current())], call),
      readLog: async ({ selector, stream }) => {
        // The last task ends only once the output of the others is read.
        isFinished = true;
        const text = stream === 'stdout' ? `${selector}\n` : '';
        const range = { offset: 0, nextOffset: text.length, totalBytes: text.length };
        return { ...range, text, ended: true, missingBytes: 0, droppedBytes: 0, source: 'tail' };
      },
    },
  });
  expect(await cli.skein(['submit', '-k', '--', 'x'])).toMatchObject({ code: 0, out: '81.0\n81.1\n81.2\n' });
});

describe('skein logs', () => {
  it('prints one stream from its first byte, page by page', async () => {
    const all = 'a'.repeat(10);
    cli = await cliHarness({
      tasks: {
        readLog: async ({ offset, stream }) => {
          const text = stream === 'stderr' ? all.slice(offset, offset + 4) : '';
          const totalBytes = stream === 'stderr' ? all.length : 0;
          return {
            offset,
            nextOffset: offset + text.length,
            totalBytes,
            text,
            ended: false,
            missingBytes: 0,
            droppedBytes: 0,
            source: 'worker',
          };
        },
      },
    });
    expect((await cli.skein(['logs', '81.0', '--stderr'])).out).toBe(all);
    expect((await cli.skein(['logs', '81.0'])).out).toBe('');
  });

  it('points to --stderr for a task that failed without standard output', async () => {
    const tasks = [{ ...task, state: 'failed' as const, attempts: [attempt({ state: 'failed' })] }];
    const empty = { offset: 0, nextOffset: 0, totalBytes: 0, text: '', ended: true, missingBytes: 0, droppedBytes: 0 };
    cli = await cliHarness({
      tasks: { show: async () => framed({ ...detail, tasks }), readLog: async () => ({ ...empty, source: 'worker' }) },
    });
    expect((await cli.skein(['logs', '81'])).err).toContain('add --stderr');
    expect((await cli.skein(['logs', '81', '--stderr'])).err).toBe('');
  });

  it('reads the output of later tasks ahead, and still prints it in order', async () => {
    const attempts = [attempt({ state: 'succeeded' })];
    const tasks = Array.from({ length: 100 }, (_, index) => ({
      ...task,
      index,
      state: 'succeeded' as const,
      attempts,
    }));
    const laterWasAsked = Promise.withResolvers<void>();
    cli = await cliHarness({
      tasks: {
        show: async () => framed({ ...detail, job: { ...job, taskCount: 100 }, tasks, tasksTotal: 100 }),
        readLog: async ({ selector }) => {
          if (selector === '81.0') await laterWasAsked.promise;
          if (selector === '81.20') laterWasAsked.resolve();
          if (selector === '81.5') throw failureError('peer-unreachable', 'Its machine is off.');
          const text = `${selector}\n`;
          const end = { totalBytes: text.length, ended: true, missingBytes: 0, droppedBytes: 0 };
          return { offset: 0, nextOffset: text.length, text, source: 'tail', ...end };
        },
      },
    });
    const { code, out } = await cli.skein(['logs', '81', '--raw']);
    expect(out).toBe(tasks.flatMap(({ index }) => (index === 5 ? [] : `81.${index}\n`)).join(''));
    expect(code).not.toBe(0);
  });

  it('says once who can read a job that this machine may not', async () => {
    const tasks = [0, 1].map((index) => ({ ...task, index, attempts: [attempt({ state: 'succeeded' })] }));
    cli = await cliHarness({
      tasks: {
        show: async () => framed({ ...detail, job: { ...job, taskCount: 2 }, tasks, tasksTotal: 2 }),
        readLog: () => Promise.reject(failureError('not-authorised', 'Only berta can.', 'Read it on berta.')),
      },
    });
    expect(await cli.skein(['logs', '81'])).toMatchObject({ err: 'skein: Only berta can.\n  Read it on berta.\n' });
  });

  it('prints the logs of all tasks of a job in order, prefixing each line with its item, or its id if that is hidden, unless --raw is given', async () => {
    const states = ['succeeded', 'failed', 'waiting'] as const;
    const tasks = states.map((state, index) => ({
      ...task,
      index,
      label: index === 0 ? 'a.txt' : null,
      combination: ['800'],
      state,
      attempts: state === 'waiting' ? [] : [attempt({ state, number: index + 1 })],
    }));
    cli = await cliHarness({
      tasks: {
        show: async () => framed({ ...detail, job: { ...job, taskCount: 3 }, tasks, tasksTotal: 3 }),
        readLog: async ({ selector, offset, attempt: number }) => {
          const text = `${selector}#${number ?? 0}\nsecond`.slice(offset);
          const nextOffset = offset + text.length;
          const end = {
            totalBytes: nextOffset,
            ended: true,
            missingBytes: 0,
            droppedBytes: 0,
            source: 'worker',
          } as const;
          return { offset, nextOffset, text, ...end };
        },
      },
    });
    const out = async (...flags: string[]): Promise<string> => (await cli.skein(['logs', '81', ...flags])).out;
    expect(await out()).toBe('a.txt, 800: 81.0#1\na.txt, 800: second\n81.1: 81.1#2\n81.1: second\n');
    expect(await out('--failed')).toBe('81.1: 81.1#2\n81.1: second\n');
    expect(await out('--raw')).toBe('81.0#1\nsecond81.1#2\nsecond');
  });
});
