/**
 * Files on demand, between two machines at 50 Mbit/s: a first command in a large project beside rsync and ssh, and a build and a media
 * job beside the last release, which sends their files ahead.
 */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runIsolated } from '../chaos/isolation.ts';
import { installLastRelease } from '../install/last-release.ts';
import { LocalSwarm } from '../swarm/local-swarm.ts';
import { NodeProcess } from '../swarm/node-process.ts';
import { withTempFolder } from './cleanup.ts';
import { startSshd, type Sshd } from './files/sshd.ts';
import { createThrottledHosts, insideVariable, whyLinksUnavailable, type BenchHost } from './files/throttled-links.ts';
import { timeShell } from './files/time-shell.ts';
import { logProgress, quantile, round } from './measure.ts';
import { renderColumns } from './report-table.ts';
import { builtNode } from './skein-under-test.ts';

const linkMegabits = 50;
const limitMs = 600_000;

/** The scripts run in the row's folder. They have the function `skein`, and `$ssh` reaches the host `rival`. */
interface Row {
  readonly work: string;
  /** Runs once, and `reset` before each turn. */
  readonly prepare: string;
  readonly reset: string;
  readonly command: string;
  /** The same over ssh. Without it, the baseline is `command` with the last release. */
  readonly overSsh?: string;
  readonly check: string;
  readonly aim: number;
}

const rows: readonly Row[] = [
  {
    work: 'a first command that reads a hundredth of 30,000 files and 1 GB',
    prepare: `for n in $(seq 100); do mkdir $n; head -c 10000200 /dev/urandom | split -a 3 -b 33334 - $n/; done
      echo 'for n in $(seq 100); do cat $n/aaa $n/adw $n/ahs; done | cksum > sum' > read.sh; sh read.sh; mv sum expected`,
    reset: 'rm -f sum',
    command: 'skein run --on worker -- sh read.sh',
    overSsh: `rsync -a -e "$ssh" ./ "rival:$PWD-there" && $ssh rival "cd $PWD-there && sh read.sh" && rsync -a -e "$ssh" "rival:$PWD-there/sum" .`,
    check: 'cmp sum expected',
    aim: 0.1,
  },
  {
    work: 'building 100 C files with `here`',
    prepare: String.raw`for n in $(seq 100); do printf '#include <stdio.h>\nint f%d(void) { return puts(""); }\n' $n > $n.c; done
      printf 'all: $(patsubst %%.c,%%.o,$(wildcard *.c))\n' > Makefile`,
    reset: 'rm -f *.o',
    command: 'skein here --on worker -- make CFLAGS=-O2',
    check: 'test $(ls *.o | wc -l) = 100',
    aim: 1.2,
  },
  {
    work: 'converting 8 films with FFmpeg',
    prepare:
      'for n in $(seq 8); do ffmpeg -v error -f lavfi -i testsrc2=d=$((3 + n % 2)):s=640x360 -metadata title=$n $n.mkv; done',
    reset: 'rm -f *.mp4',
    command: "skein submit --on worker --each-file '*.mkv' --wait -- ffmpeg -v error -i {file} {stem}.mp4",
    check: 'test $(ls *.mp4 | wc -l) = 8',
    aim: 1.2,
  },
];

/** Runs a script in a folder on the submitter, and returns its seconds. */
type Contender = (script: string, folder: string) => Promise<number>;

export async function runOnDemand(rounds: number): Promise<number> {
  // Both need the network, which the isolated run lacks.
  const release = installLastRelease();
  const program = await builtNode();
  if (process.env[insideVariable] === undefined) {
    const reason = whyLinksUnavailable();
    if (reason !== null) throw new Error(`no links of their own for machines here: ${reason}`);
    const script = fileURLToPath(new URL('bench.ts', import.meta.url));
    return runIsolated(script, process.argv.slice(2), { [insideVariable]: 'yes' });
  }

  const hosts = createThrottledHosts(2, linkMegabits);
  const servers: Pick<Sshd, 'stop'>[] = [];
  await withTempFolder('on-demand', servers, async (folder) => {
    const sshd = await startSshd(folder, hosts);
    servers.push(sshd);
    const contender = async (node: string, commandLine: string): Promise<Contender> => {
      const swarm = await foundSwarm(node, hosts);
      servers.push({ stop: () => swarm.dispose() });
      const prelude = `set -e; cd "$1"; cli=$2; export SKEIN_HOME=$3; ssh="ssh -F $4"; skein() { node "$cli" "$@"; }`;
      const settings = [commandLine, swarm.nodes[0]?.home ?? '', sshd.clientConfig];
      return (script, cwd) => timeShell(`${prelude}\n${script}`, [cwd, ...settings], limitMs, sshd.inside);
    };
    const current = await contender(program, fileURLToPath(new URL('../skein.cjs', import.meta.url)));
    const last = await contender(join(release, 'out/node/main.js'), join(release, 'scripts/skein.cjs'));
    const results = [];
    for (const [at, row] of rows.entries())
      results.push(await measure(row, join(folder, `row-${at}`), { current, last }, rounds));
    const body = results.map((result) => Object.values(result).map(String));
    logProgress(renderColumns(['work', 'seconds', 'baseline', 'its seconds', 'ratio', 'aim'], body));
    process.stdout.write(`${JSON.stringify(results)}\n`);
  });
  return 0;
}

/** The worker has the default sandbox. */
function foundSwarm(program: string, hosts: readonly BenchHost[]): Promise<LocalSwarm> {
  const machines = ['submitter', 'worker'];
  const build = (name: string, home: string): NodeProcess => {
    const { address = '', inside = [] } = hosts[machines.indexOf(name)] ?? {};
    const flags = ['--listen', address, '--log-level', 'warn', '--slots', '2'];
    return new NodeProcess({ name, home, flags, inside, program });
  };
  return LocalSwarm.found({ name: 'on-demand', machines, build, keepsSandbox: true });
}

async function measure(
  row: Row,
  folder: string,
  { current, last }: Record<'current' | 'last', Contender>,
  rounds: number,
) {
  await mkdir(folder);
  await current(row.prepare, folder);
  const turn = async (contender: Contender, command: string): Promise<number> => {
    // Skein waits for files that have only just been written.
    await contender(`${row.reset}; sleep 3`, folder);
    const seconds = await contender(command, folder);
    await contender(row.check, folder);
    return seconds;
  };
  const own: number[] = [];
  const baseline: number[] = [];
  // A first command happens once.
  for (let count = 0; count < (row.overSsh === undefined ? rounds : 1); count++) {
    own.push(await turn(current, row.command));
    baseline.push(await turn(last, row.overSsh ?? row.command));
  }
  const seconds = round(quantile(own, 0.5), 2);
  const baselineSeconds = round(quantile(baseline, 0.5), 2);
  return {
    work: row.work,
    seconds,
    baseline: row.overSsh === undefined ? 'the last release' : 'rsync and ssh',
    baselineSeconds,
    ratio: round(seconds / baselineSeconds, 2),
    aim: row.aim,
  };
}
