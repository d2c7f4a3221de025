/**
 * Breadth benchmark: every feature through every interface, at a usual size and at ten times that, each beside a
 * baseline. It has no targets; it shows where to look.
 */
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { seededRandom } from '../../../src-main/core/machine/random.ts';
import { connect } from '../../../src-main/hosts/client/main.ts';
import { buildRenderer } from '../../build/build-renderer.ts';
import { LocalSwarm } from '../../swarm/local-swarm.ts';
import { NodeProcess, until } from '../../swarm/node-process.ts';
import { withTempFolder } from '../cleanup.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress, round } from '../measure.ts';
import { runRecordingFailure, type FailedStep } from '../record-failure.ts';
import { builtNode, profilingEnvironment } from '../skein-under-test.ts';
import { openCommandLine } from './command-line.ts';
import { features } from './features.ts';
import { openHttp } from './http.ts';
import { interfaceNames, type BreadthOptions, type FeatureName, type InterfaceName } from './options.ts';
import type { PlainPorts } from './plain-server.ts';
import { openPython } from './python.ts';
import { rankRows, renderRows, type Measurement } from './report.ts';
import { forwardedService, generateItems, type Bench, type Driver, type Timing, type Trial } from './trial.ts';
import { openTypeScript } from './typescript.ts';
import { openWindow } from './window.ts';

const drivers: Readonly<Record<InterfaceName, (bench: Bench) => Driver | Promise<Driver>>> = {
  typescript: openTypeScript,
  http: openHttp,
  python: openPython,
  cli: openCommandLine,
  window: openWindow,
};

interface Results {
  readonly measurements: Measurement[];
  readonly failed: FailedStep[];
}

/** Runs the requested rows. Prints the table to standard error and one JSON document to standard output. */
export async function runBreadth(options: BreadthOptions): Promise<number> {
  const from = performance.now();
  const results: Results = { measurements: [], failed: [] };
  // Node would parse these certificates at every start, which hides the differences between commands.
  delete process.env['NODE_EXTRA_CA_CERTS'];
  await withTempFolder('breadth', [], async (folder, cleanup) => {
    await using stack = new AsyncDisposableStack();
    cleanup.swarmTakesOver();
    const swarm = await createSwarm(folder, options);
    stack.defer(async () => {
      cleanup.swarmIsGone();
      await swarm.dispose();
    });
    const bench = { ...(await createBench(swarm, folder, stack)), profiles: options.profiles };
    for (const through of options.interfaces)
      await runRecordingFailure(results, through, () => measure(through, bench, folder, options, results));
  });
  report(options, results, performance.now() - from);
  return results.failed.length === 0 ? 0 : 1;
}

async function createSwarm(folder: string, { interfaces, profiles }: BreadthOptions): Promise<LocalSwarm> {
  const program = await builtNode();
  const pages = interfaces.includes('window') ? ['--ui', await buildRenderer()] : [];
  const flags = ['--log-level', 'warn', '--slots', '2', ...pages];
  // Files that are sent must not arrive in the user's own downloads folder.
  const environment = { ...profilingEnvironment(profiles), HOME: folder, XDG_CONFIG_HOME: folder };
  const build = (name: string, home: string) => new NodeProcess({ name, home, flags, program, environment });
  return LocalSwarm.found({ name: 'breadth', machines: ['one', 'two', 'three'], build });
}

/** Neither the writer nor the reader is the coordinator, as on most machines of a swarm. */
async function createBench(
  swarm: LocalSwarm,
  folder: string,
  stack: AsyncDisposableStack,
): Promise<Omit<Bench, 'profiles'>> {
  const coordinator = await swarm.coordinator();
  const [writer, reader] = swarm.nodes.filter((node) => node !== coordinator);
  if (writer === undefined || reader === undefined) throw new Error('the swarm has too few machines');
  await reader.api.sending.trust({ machine: writer.name, always: true });

  const plainServer = join(folder, 'plain.sock');
  const thread = new Worker(new URL('plain-server.ts', import.meta.url), { workerData: plainServer });
  stack.defer(async () => void (await thread.terminate()));
  const [{ serverPort, relayPort }] = (await once(thread, 'message')) as [PlainPorts];

  const provider = stack.adopt(await connect({ home: reader.home }), (client) => client.close());
  await provider.offer('echo', async (request) => new Response(await request.text()));
  await provider.api.services.offer({
    name: forwardedService,
    target: { host: '127.0.0.1', port: serverPort },
    speaks: 'tcp',
  });
  await until('both services to be known', 15_000, async () =>
    (await writer.api.services.list()).view.services.length === 2 ? true : null,
  );
  return { writer, reader, plainServer, relayPort };
}

async function measure(
  through: InterfaceName,
  bench: Bench,
  parent: string,
  options: BreadthOptions,
  results: Results,
): Promise<void> {
  const driver = await drivers[through](bench);
  const random = seededRandom(options.seed + interfaceNames.indexOf(through) * 2 ** 32);
  for (const feature of options.features) {
    logProgress(`bench: ${feature}, ${through}`);
    const size = driver.sizes?.[feature] ?? features[feature].size;
    const rounds = Math.min(options.rounds, features[feature].roundsMax ?? Infinity);
    await runRecordingFailure(results, `${feature}, ${through}`, async () => {
      for (const [turn, count] of turnSizes(size, rounds).entries()) {
        const name = `${through}-${feature}-${turn}`;
        const folder = join(parent, name);
        await mkdir(folder);
        const items = generateItems(random, count);
        const revision = (await bench.writer.api.kv.usage()).provenance.slot + 1;
        const timings = await runTrial(driver, feature, { ...bench, name, folder, items, revision });
        results.measurements.push(...timings.map((timing) => ({ ...timing, through, items: count })));
      }
    });
  }
  await driver.close?.();
}

async function runTrial(driver: Driver, feature: FeatureName, trial: Trial): Promise<readonly Timing[]> {
  const { prepare, cleanUp } = features[feature];
  try {
    await prepare?.(trial);
    return await driver.run(feature, trial);
  } finally {
    await cleanUp?.(trial);
  }
}

/** The large size gets a third of the turns, which keeps a run short. The usual size warms the nodes up for it. */
const turnSizes = (size: number, rounds: number): readonly number[] => [
  ...Array.from({ length: rounds }, () => size),
  ...Array.from({ length: Math.ceil(rounds / 3) }, () => 10 * size),
];

function report(options: BreadthOptions, { measurements, failed }: Results, elapsedMs: number): void {
  const rows = rankRows(measurements);
  logProgress(`\n${renderRows(rows)}\n`);
  for (const { what, why } of failed) logProgress(`FAILED: ${what}: ${why}`);
  const document = {
    v: 1,
    kind: 'BreadthBench',
    at: new Date().toISOString(),
    elapsedSeconds: round(elapsedMs / 1_000, 0),
    machine: hostInfo(),
    caveats: [
      'three nodes share this computer; the baselines have one server without replicas, so a ratio of 1 is out of reach for most steps',
      'the requests of all baselines come from Node, also beside Python; tasks run without the sandbox',
      'rsync, make and the pipe of the baselines work on local folders, without ssh, and do not sync their results',
    ],
    options,
    rows,
    failed,
  };
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
}
