/** Messaging benchmark: compares calls, topics and queues across machines with NATS, and port forwarding with ssh. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { findSystemTool } from '../../tools/system-tools.ts';
import { LocalSwarm } from '../../swarm/local-swarm.ts';
import { NodeProcess } from '../../swarm/node-process.ts';
import { runRecordingFailure, type FailedStep } from '../record-failure.ts';
import type { MissingTool } from '../system-under-test.ts';
import { waitForIdleHost } from '../files/wait-for-idle.ts';
import { startSshd } from '../files/sshd.ts';
import { withTempFolder } from '../cleanup.ts';
import { hostInfo } from '../host-info.ts';
import { runLoad, logProgress, quantile, round, summarise, type LoadSlice, type LoadSummary } from '../measure.ts';
import { installClients } from '../rivals/client-libraries.ts';
import { natsVersion } from '../rivals/nats.ts';
import { builtNode, profilingEnvironment } from '../skein-under-test.ts';
import { renderTable, type ReportRow } from '../report-table.ts';
import type { MessagingClient } from './messaging-client.ts';
import { timeDownload, openSkeinTunnel, openSshTunnel, startSource } from './port-forwards.ts';
import {
  messagingPatterns,
  type MessagingTarget,
  type MessagingPattern,
  type MessagingRow,
} from './messaging-patterns.ts';
import type { TalkOptions } from './options.ts';
import { measureQueueBacklog } from './queue-backlog.ts';

const own = 'Skein';
const rival = 'NATS';
/** The executables that the competitors need, with their Debian packages. */
const needs = { 'nats-server': 'nats-server', sshd: 'openssh-server', ssh: 'openssh-client' } as const;

interface Talk {
  readonly options: TalkOptions;
  readonly folder: string;
  readonly nodes: readonly NodeProcess[];
  readonly here: NodeProcess;
  readonly there: NodeProcess;
  readonly isInstalled: (program: keyof typeof needs) => boolean;
}

/** Runs the requested rows. Prints the table to standard error and one JSON document to standard output. */
export async function runTalk(options: TalkOptions): Promise<number> {
  const failed: FailedStep[] = [];
  const table: ReportRow[] = [];
  const missing = options.rivals ? missingPrograms() : [];
  await withTempFolder('talk', [], async (folder, cleanup) => {
    const program = await builtNode();
    cleanup.swarmTakesOver();
    const environment = profilingEnvironment(options.profiles);
    const build = (name: string, home: string): NodeProcess => {
      const flags = ['--log-level', 'warn'];
      return new NodeProcess({ name, home, flags, program, environment });
    };
    const swarm = await LocalSwarm.found({ name: 'talk', machines: ['one', 'two', 'three'], build });
    const isInstalled: Talk['isInstalled'] = (name) => options.rivals && missing.every((each) => each.name !== name);
    const [here, there] = swarm.nodes;
    if (here === undefined || there === undefined) throw new Error('two machines were asked for');
    const talk = { options, folder, nodes: swarm.nodes, here, there, isInstalled };
    try {
      for (const exchange of messagingPatterns) {
        const rows = exchange.rows.filter(({ row }) => options.rows.includes(row));
        const what = rows.map(({ row }) => row).join(', ');
        if (rows.length > 0)
          await runRecordingFailure(
            { failed },
            what,
            async () => void table.push(...(await measure(talk, exchange, rows))),
          );
      }
      if (options.rows.includes('waiting'))
        await runRecordingFailure(
          { failed },
          'waiting',
          async () => void table.push(...(await measureQueueBacklog(here))),
        );
      if (options.rows.includes('forward'))
        await runRecordingFailure({ failed }, 'forward', async () => void table.push(await measureForward(talk)));
    } finally {
      cleanup.swarmIsGone();
      await swarm.dispose();
    }
  });
  logProgress(`\n${renderTable([own, rival, 'ssh -L'], table)}\n`);
  for (const { name, missing: how } of missing) logProgress(`not installed: ${name} (${how})`);
  for (const { what, why } of failed) logProgress(`FAILED: ${what}: ${why}`);
  const document = {
    v: 1,
    kind: 'TalkBench',
    at: new Date().toISOString(),
    machine: hostInfo(),
    options,
    table,
    failed,
  };
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
  return failed.length === 0 ? 0 : 1;
}

/** Alternates between the systems in each round, so that background noise affects all alike. */
async function measure(
  { options, folder, nodes, isInstalled }: Talk,
  exchange: MessagingPattern,
  rows: readonly MessagingRow[],
): Promise<ReportRow[]> {
  const callers = new Map<string, MessagingClient>();
  const slices = new Map<string, LoadSlice[]>();
  const keyOf = (who: string, { row }: MessagingRow): string => `${who} ${row}`;
  const version = isInstalled('nats-server') ? (natsVersion() ?? '') : '';
  try {
    callers.set(own, await exchange.start(nodes));
    if (version !== '') {
      await installClients();
      const inside = join(folder, rows[0]?.row ?? '');
      await mkdir(inside);
      callers.set(rival, await exchange.startNats(inside, version));
    }
    for (const { roundTrip: ask } of callers.values()) await runLoad(options.sliceMs, 64, ask);
    for (let turn = 0; turn < options.rounds; turn++) {
      for (const row of rows) {
        for (const [who, { roundTrip: ask }] of callers) {
          await waitForIdleHost();
          const slice = await runLoad(options.sliceMs, row.atOnce, ask);
          slices.set(keyOf(who, row), [...(slices.get(keyOf(who, row)) ?? []), slice]);
        }
      }
    }
  } finally {
    for (const caller of callers.values()) await caller.stop();
  }
  return rows.map((row): ReportRow => {
    const of = (who: string) => summarise(slices.get(keyOf(who, row)) ?? []);
    const show = ({ p50Ms, perSecond }: LoadSummary): string =>
      row.aim.by === 'time' ? `${p50Ms} ms` : `${perSecond} / s`;
    const isFair = exchange.isFair(version);
    return {
      work: `${row.work}${isFair || version === '' ? '' : ` (NATS ${version} confirms before it is on a disk)`}`,
      values: { [own]: show(of(own)), ...(callers.has(rival) ? { [rival]: show(of(rival)) } : {}) },
      ...compareWithTarget(row.aim, of(own), of(rival), isFair),
    };
  });
}

function compareWithTarget(
  aim: MessagingTarget,
  mine: LoadSummary,
  theirs: LoadSummary,
  isFair: boolean,
): Pick<ReportRow, 'ratio' | 'aim' | 'reached'> {
  const isTime = aim.by === 'time';
  const ratio = isTime ? mine.p50Ms / theirs.p50Ms : mine.perSecond / theirs.perSecond;
  const ratioText = Number.isNaN(ratio) ? '-' : `${round(ratio, 2)} x ${rival}`;
  if (isTime && aim.of === 'ms')
    return { ratio: ratioText, aim: `at most ${aim.most} ms`, reached: mine.p50Ms <= aim.most };
  const limit = isTime ? aim.most : aim.least;
  if (limit === null) return { ratio: ratioText, aim: '', reached: null };
  return {
    ratio: ratioText,
    aim: `at ${isTime ? 'most' : 'least'} ${limit} x ${rival}`,
    reached: Number.isNaN(ratio) || !isFair ? null : isTime ? ratio <= limit : ratio >= limit,
  };
}

async function measureForward({ options, folder, here, there, isInstalled }: Talk): Promise<ReportRow> {
  const { port, server } = await startSource(options.bytes);
  const stops: (() => Promise<unknown>)[] = [];
  const seconds: Record<string, number[]> = {};
  try {
    const ways = [{ who: own, way: await openSkeinTunnel(here, there, port) }];
    if (isInstalled('sshd') && isInstalled('ssh')) {
      const sshd = await startSshd(folder, []);
      stops.push(() => sshd.stop());
      ways.push({ who: 'ssh -L', way: await openSshTunnel(sshd, port) });
    }
    stops.unshift(...ways.map(({ way }) => way.stop));
    for (let turn = 0; turn <= options.rounds; turn++) {
      for (const { who, way } of ways) {
        await waitForIdleHost();
        const took = await timeDownload(way.port, options.bytes);
        if (turn > 0) (seconds[who] ??= []).push(took);
      }
    }
  } finally {
    for (const stop of stops) await stop();
    server.close();
  }
  const rateOf = (who: string): number => options.bytes / 1_048_576 / quantile(seconds[who] ?? [], 0.5);
  const ratio = rateOf(own) / rateOf('ssh -L');
  return {
    work: `${options.bytes / 1_048_576} MiB through a port`,
    values: Object.fromEntries(Object.keys(seconds).map((who) => [who, `${Math.round(rateOf(who))} MiB/s`])),
    ratio: Number.isNaN(ratio) ? '-' : `${round(ratio, 2)} x ssh -L`,
    aim: 'at least that of ssh -L',
    reached: Number.isNaN(ratio) ? null : ratio >= 1,
  };
}

const missingPrograms = (): readonly MissingTool[] =>
  Object.entries(needs).flatMap(([name, from]) =>
    findSystemTool(name) === null ? [{ name, missing: `apt-get install ${from}` }] : [],
  );
