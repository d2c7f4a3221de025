/** Heavy and light tasks on one machine: Skein with no flags, against the best that a person can choose. */
import { mkdtemp, readdir, readFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { SmallMemory } from '../../swarm/small-memory.ts';
import { withTempFolder } from '../cleanup.ts';
import { timeShell } from '../files/time-shell.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress, quantile, round } from '../measure.ts';

export const loadRowNames = ['videos', 'threads', 'short', 'sleeping'] as const;

export interface LoadOptions {
  readonly rows: readonly (typeof loadRowNames)[number][];
  readonly rounds: number;
  /** Another clone to compare the short tasks with. */
  readonly checkout: string | undefined;
}

type Figures = Readonly<Record<string, number>>;

const limitMs = 1_800_000;
const ownCheckout = join(import.meta.dirname, '../../..');
const writeClip =
  'ffmpeg -nostdin -v error -f lavfi -i testsrc2=3840x2160:30 -t 1.5 -preset ultrafast -pix_fmt yuv420p 0.mp4';

/** Starts a swarm of one machine. `sh` runs a line with `skein` in `folder`, and returns its seconds. */
async function machine(folder: string, slots: number, { megabytes = 0, checkout = ownCheckout } = {}) {
  const home = await mkdtemp(join(folder, '.home-'));
  const memory = megabytes === 0 ? null : new SmallMemory(`${home}.meminfo`, megabytes);
  const args = [folder, join(checkout, 'scripts/skein.cjs'), home];
  const sh = (line: string, inside?: readonly string[]): Promise<number> =>
    timeShell(`set -e; cd "$1"; S=$2 H=$3; skein() { "$S" --home "$H" "$@"; }; ${line}`, args, limitMs, inside);
  await sh(`skein daemon start --listen 127.0.0.1 --no-mdns --slots ${slots}`, memory?.inside);
  await memory?.watch(home);
  await sh('skein init bench; skein run -- true');
  const stop = (): Promise<void> => sh('skein daemon stop').then(() => memory?.[Symbol.dispose]());
  return { sh, kills: () => memory?.killed.size ?? 0, [Symbol.asyncDispose]: stop };
}

/** The median seconds of each contender, which take turns. */
async function inTurns(rounds: number, contenders: Record<string, () => Promise<number>>): Promise<Figures> {
  const times = new Map<string, number[]>();
  for (let turn = 0; turn < rounds; turn++)
    for (const [name, run] of Object.entries(contenders)) times.set(name, [...(times.get(name) ?? []), await run()]);
  return Object.fromEntries([...times].map(([name, seconds]) => [name, round(quantile(seconds, 0.5), 2)]));
}

async function videos(folder: string, { rounds }: LoadOptions): Promise<Figures> {
  const convert = 'rm -f ./*p.mp4; skein submit --wait --saved videos';
  let peakMegabytes: number;
  {
    await using large = await machine(folder, 1);
    await large.sh(
      `${writeClip}; ${convert}; skein show last --json >shown; for n in $(seq 15); do cp 0.mp4 $n.mp4; done`,
    );
    peakMegabytes = Math.ceil(
      Number(/"peakBytes": *(\d+)/.exec(await readFile(join(folder, 'shown'), 'utf8'))?.[1]) / 2 ** 20,
    );
  }
  // Three fit beside the node, and four do not.
  const megabytes = Math.round(3.5 * peakMegabytes) + 200;
  let kills = 0;
  const withSlots = (slots: number) => async (): Promise<number> => {
    await using small = await machine(folder, slots, { megabytes });
    const seconds = await small.sh(convert);
    if ((await readdir(folder)).filter((name) => name.endsWith('p.mp4')).length !== 16)
      throw new Error('videos are missing');
    kills += small.kills();
    return seconds;
  };
  const seconds = await inTurns(
    rounds,
    Object.fromEntries([16, 3, 2, 1].map((slots) => [`${slots} slots`, withSlots(slots)])),
  );
  return { peakMegabytes, megabytes, ...seconds, kills };
}

/** Each program runs in every slot: as Skein starts it, with a thread for each core, and with one. */
async function threads(folder: string, { rounds }: LoadOptions): Promise<Figures> {
  const cores = availableParallelism();
  await using one = await machine(folder, cores);
  await one.sh(writeClip);
  const programs = {
    NumPy: `\${PYTHON:-python3} -c 'import numpy; a = numpy.random.rand(300, 300); [numpy.linalg.inv(a) for _ in range(15)]'`,
    ImageMagick: 'convert -size 2500x2500 gradient: -blur 0x4 -resize 50% null:',
    FFmpeg: 'ffmpeg -nostdin -v error -i 0.mp4 -s 960x540 -c:v libx264 -f null -',
  };
  const choices = { default: '', 'all cores': `--env OMP_NUM_THREADS=${cores}`, 'one core': '--cores 1' };
  const contenders = Object.entries(programs).flatMap(([name, command]) =>
    Object.entries(choices).map(
      ([choice, flags]) =>
        [
          `${name}, ${choice}`,
          () => one.sh(`skein submit --wait --array 1-${2 * cores} ${flags} -- ${command}`),
        ] as const,
    ),
  );
  return await inTurns(rounds, Object.fromEntries(contenders));
}

async function short(folder: string, { rounds, checkout = ownCheckout }: LoadOptions): Promise<Figures> {
  await using own = await machine(folder, 4);
  await using other = await machine(folder, 4, { checkout });
  const job = 'skein submit --wait --array 1-1000 -- true';
  return await inTurns(5 * rounds, { 'this checkout': () => own.sh(job), 'other checkout': () => other.sh(job) });
}

async function sleeping(folder: string, { rounds }: LoadOptions): Promise<Figures> {
  const fill = async (): Promise<number> => {
    await using small = await machine(folder, 16, { megabytes: 3_000 });
    await small.sh(
      `date +%s.%N >starts; skein submit --wait --array 1-16 -- sh -c "date +%s.%N >>'/.$PWD/starts'; sleep 3"`,
    );
    const starts = (await readFile(join(folder, 'starts'), 'utf8')).trim().split('\n').map(Number);
    return Math.max(...starts) - Math.min(...starts);
  };
  return inTurns(rounds, { 'until 16 slots are full': fill });
}

export async function runLoadBench(options: LoadOptions): Promise<number> {
  const figures: Record<string, Figures> = {};
  await withTempFolder('load', [], async (folder) => {
    for (const row of options.rows) {
      figures[row] = await { videos, threads, short, sleeping }[row](await mkdtemp(join(folder, row)), options);
      logProgress(`bench: ${row}: ${JSON.stringify(figures[row])}`);
    }
  });
  process.stdout.write(`${JSON.stringify({ host: hostInfo(), ...figures }, null, 2)}\n`);
  return 0;
}
