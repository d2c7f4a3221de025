import { describe, expect, it } from 'vitest';
import { nodeId, type NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec } from '../../../../../shared/domain/task.ts';
import { createIdentity, type Identity } from '../../../../../src-main/adapters/libp2p/identity.ts';
import { posixNameOf, systemLocales } from '../../../../../src-main/adapters/process/local-locale.ts';
import type { AttemptWork } from '../../../../../src-main/services/common/attempt-work.ts';
import { identityOf } from '../../../../../src-main/services/files/ledger/runs.ts';
import { localeVariablesFor } from '../../../../../src-main/services/jobs/run/attempt/locale-variables.ts';
import { timeZoneVariable } from '../../../../../src-main/services/jobs/run/attempt/time-zone-variable.ts';
import { callerLocale } from '../../../../../src-main/services/jobs/variables/caller-locale.ts';
import { inheritedVariables } from '../../../../../src-main/services/jobs/variables/inherited-variables.ts';
import { JobVariables, specForLog } from '../../../../../src-main/services/jobs/variables/job-variables.ts';

type Options = ConstructorParameters<typeof JobVariables>[0];
type Handler = (request: object, caller: { readonly peer: NodeId }) => Promise<object>;

const [ada, bob, cy] = await Promise.all([createIdentity(), createIdentity(), createIdentity()]);
const { signal } = new AbortController();

/** A job of Ada's for Bob, and the three machines' views of it. Only `workers` have attempts. */
function submitted(workers: readonly Identity[] = []) {
  const planned = { name: '', argv: ['a'], outputs: [], env: { TOKEN: 'secret' }, on: bob.id } as unknown as JobSpec;
  const handlers = new Map<NodeId, Handler>();
  const job = { submitter: ada.id, where: new Set(workers.map(({ id }) => id)) };
  const on = (identity: Identity): JobVariables =>
    new JobVariables({
      identity,
      membership: { members: () => [] },
      replica: { state: () => ({ tasks: { job: () => job } }) },
      manifests: { read: async () => manifest },
      connected: () => [...handlers.keys()],
      rpc: {
        serve: (_type: unknown, handler: Handler) => handlers.set(identity.id, handler),
        retry: (_type: unknown, _signal: unknown, attempt: () => unknown) => attempt(),
        askAll: async (_type: unknown, [node = nodeId('')]: NodeId[], request: object) =>
          new Map([[node, await handlers.get(node)?.(request, { peer: identity.id })]]),
      },
    } as unknown as Options);
  const submitter = on(ada);
  const manifest = submitter.forManifest(planned, undefined) as JobManifest;
  const spec = specForLog(planned);
  const work = { spec, submitter: ada.id, key: { job: 1 } } as AttemptWork;
  const envOn = async (identity: Identity, given = work) =>
    (await on(identity).forAttempt(given, manifest, signal)).env;
  return { planned, spec, manifest, work, envOn, leave: () => handlers.delete(ada.id) };
}

describe('the values of a job’s variables', () => {
  it('are neither in the log nor readable in the manifest, and the job stays the same work', () => {
    const { planned, spec, manifest } = submitted();
    expect(JSON.stringify([spec, manifest])).not.toContain('secret');
    expect(identityOf(spec)).toEqual(identityOf(planned));
  });

  it('reach a machine that they were not encrypted for only if it has an attempt', async () => {
    await expect(submitted().envOn(cy)).rejects.toThrow('could not be fetched');
    expect(await submitted([cy]).envOn(cy)).toEqual({ TOKEN: 'secret' });
  });

  it('come from another worker while the submitter is away', async () => {
    const { envOn, leave } = submitted([cy]);
    leave();
    expect([await envOn(bob), await envOn(cy)]).toEqual([{ TOKEN: 'secret' }, { TOKEN: 'secret' }]);
  });

  it('add nothing to what the log names', async () => {
    const { envOn, work, spec } = submitted();
    expect(await envOn(bob, { ...work, spec: { ...spec, env: {} } })).toEqual({});
  });
});

it('a job inherits what differs from the login environment, and what the node has too only as optional', async () => {
  const login: Record<string, string> = { THEME: 'dark', MODE: 'debug' };
  const node = { SEED: '7', LC_TIME: 'de_DE.UTF-8', NPM_TOKEN: 'abcdefgh' };
  const set = {
    MODE: 'release',
    OS: 'linux',
    COLOR: 'red',
    TEMP: '0.7',
    PROMPT: 'a cat',
    LD_LIBRARY_PATH: '.',
    ...(process.platform !== 'win32' && { term: 'cancer', user: 'ada', APPLE_ID: 'ada' }),
  };
  const ofMachine = {
    PATH: '/bin',
    LC_ALL: 'C',
    TMP: 'C:\\Temp',
    TERM_SESSION_ID: '1',
    SSH_AUTH_SOCK: '/s',
    CUDA_VISIBLE_DEVICES: '1',
    ...(process.platform === 'win32' && { Path: 'C:\\' }),
    https_proxy: 'proxy:3128',
    ACLOCAL_PATH: '/mingw64/share/aclocal',
  };
  const caller = { ...login, ...node, ...set, ...ofMachine, API_TOKEN: 'abcdefgh' };
  expect(
    await inheritedVariables(caller, mentioning(), node, { read: async () => (name) => login[name] }, unanswered),
  ).toEqual({
    env: set,
    optionalEnv: { SEED: '7' },
    ofLogin: {},
    namedSecrets: {},
    secrets: ['API_TOKEN'],
    secretsInFiles: [],
    unanswered: ['THEME'],
    kept: [],
    loginNames: ['THEME'],
    isLoginUnknown: false,
  });
});

const unanswered = async () => () => undefined;
const mentioning = (...words: string[]) => ({ words: new Set(words), inFiles: async () => new Set<string>() });

it('a Mac’s LC_CTYPE=UTF-8 asks for no language', async () => {
  const mac = { ...systemLocales, usable: async () => ({ LC_CTYPE: 'en_US.UTF-8' }) };
  if (process.platform !== 'win32')
    expect(await callerLocale({ LC_CTYPE: 'UTF-8' }, undefined, mac)).toEqual({ LC_CTYPE: 'C.UTF-8' });
  const onWorker = await localeVariablesFor({ LC_CTYPE: 'C.UTF-8' }, { ...systemLocales, fallback: 'en_US.UTF-8' }, {});
  expect(onWorker).toEqual({ LC_CTYPE: 'en_US.UTF-8' });
});

it('a job inherits the variables that its command names wherever they were set, unless they describe the machine', async () => {
  const login: Record<string, string> = { RATE: '19', THEME: 'dark', DISPLAY: ':0', API_TOKEN: 'abcdefgh' };
  const words = mentioning('RATE', 'SEED', 'DISPLAY', 'API_TOKEN');
  const read = async () => (name: string) => login[name];
  const { env, ofLogin, namedSecrets } = await inheritedVariables(
    { ...login, SEED: '7' },
    words,
    { SEED: '7' },
    { read },
    unanswered,
  );
  expect([env, ofLogin, namedSecrets]).toEqual([{ SEED: '7' }, { RATE: '19' }, { API_TOKEN: 'abcdefgh' }]);
});

it('a worker replaces its own locale by the job’s, but takes no path, no other variable and no locale that it lacks', async () => {
  const locale = { LANG: 'xx_XX.UTF-8', LC_CTYPE: 'UTF-8', LC_COLLATE: 'C', LC_TIME: '/tmp/x', LD_PRELOAD: 'x.so' };
  expect(await localeVariablesFor(locale, systemLocales, { LC_ALL: 'de_DE.UTF-8' })).toEqual({
    LANG: systemLocales.fallback,
    LC_CTYPE: systemLocales.fallback,
    LC_COLLATE: 'C',
    LC_ALL: '',
  });
});

it('the region of a Mac or a PC has a POSIX name', () => {
  const names = ['de_DE@rg=chzzzz', 'zh-Hans_CN', 'pt-BR', 'en'].map(posixNameOf);
  expect(names).toEqual(['de_DE.UTF-8', 'zh_CN.UTF-8', 'pt_BR.UTF-8', undefined]);
});

it('a worker takes a time zone, but no path, from a manifest', () => {
  expect([timeZoneVariable('JST-9', 0), timeZoneVariable('/etc/passwd', 0)]).toEqual([{ TZ: 'JST-9' }, {}]);
});
