/**
 * `npm run models [-- --quick|--all] [--only PATTERN] [--minutes N] [--trace]`: checks the models in `test/models` and
 * their deliberately broken variants with Spin, and prints each result. An incomplete search proves nothing and counts
 * as a failure.
 */
import { parseArgs } from 'node:util';
import { checkVariant, isAsExpected, type ModelVerdict } from './model-checker.ts';
import { killModelProcesses } from './model-processes.ts';
import { modelVariants, type ModelVariant } from './model-variants.ts';
import { findModelTools, modelToolsMissing, type ModelTools } from './spin.ts';

const { values } = parseArgs({
  options: {
    /** Only the variants that are marked as quick. */
    quick: { type: 'boolean', default: false },
    /** Also the variants that need a lot of time or memory. */
    all: { type: 'boolean', default: false },
    /** Only variants whose name contains this text. */
    only: { type: 'string', default: '' },
    /** Time limit for all variants together: 6 by default, or 90 with `--all`. */
    minutes: { type: 'string' },
    /** Print the trace of every violation, including expected ones. */
    trace: { type: 'boolean', default: false },
  },
});

interface Plan {
  readonly lanes: number;
  readonly memoryMib: number;
}

/** Two short checks at a time keep two cores busy within about 4 GB. Long checks run alone. */
const short: Plan = { lanes: 2, memoryMib: 1_900 };
const long: Plan = { lanes: 1, memoryMib: 6_000 };

const nameOf = ({ model, defines }: ModelVariant): string => `${model} ${defines.join(' ')}`;
const columns = (cells: readonly (string | number)[]): string => {
  const [model, variant, expected, result, states, depth, seconds, memory] = cells.map(String);
  const left = `${model?.padEnd(15)} ${variant?.padEnd(46)} ${expected?.padEnd(24)} ${result?.padEnd(24)}`;
  return `${left} ${states?.padStart(10)} ${depth?.padStart(6)} ${seconds?.padStart(7)} ${memory?.padStart(6)}`;
};

function lineOf(variant: ModelVariant, verdict: ModelVerdict): string {
  const expected = variant.claims.length === 0 ? 'holds' : `violates ${variant.claims.join(' or ')}`;
  const { kind, detail, states, depth, seconds, memoryMib } = verdict;
  const result =
    kind === 'holds' ? 'holds' : kind === 'violated' ? `violates ${detail}` : `${kind.toUpperCase()}: ${detail}`;
  const numbers = [states, depth, seconds.toFixed(1), memoryMib];
  const line = columns([variant.model, variant.defines.join(' '), expected, result, ...numbers]);
  return isAsExpected(variant, verdict) ? line : `${line}  <-- not as expected`;
}

const noTimeLeft: ModelVerdict = {
  kind: 'cut',
  detail: 'no time left to begin',
  states: 0,
  depth: 0,
  seconds: 0,
  memoryMib: 0,
  trace: '',
};

async function checkAll(
  tools: ModelTools,
  chosen: readonly ModelVariant[],
  plan: Plan,
  deadline: number,
): Promise<number> {
  const queue = [...chosen];
  let unexpected = 0;
  const lane = async (): Promise<void> => {
    for (let variant = queue.shift(); variant !== undefined && !interrupted; variant = queue.shift()) {
      const searchMs = deadline - performance.now();
      const verdict: ModelVerdict =
        searchMs <= 0 ? noTimeLeft : await checkVariant(tools, variant, { searchMs, memoryMib: plan.memoryMib });
      if (interrupted) return;
      process.stdout.write(`${lineOf(variant, verdict)}\n`);
      const asExpected = isAsExpected(variant, verdict);
      if (!asExpected) unexpected += 1;
      if (values.trace || !asExpected) process.stdout.write(verdict.trace === '' ? '' : `${verdict.trace}\n`);
    }
  };
  await Promise.all(Array.from({ length: plan.lanes }, lane));
  return unexpected;
}

let interrupted = false;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.on(signal, () => {
    interrupted = true;
    killModelProcesses();
  });
}
// No verifier may outlive this process, however it exits.
process.on('exit', killModelProcesses);

async function main(): Promise<number> {
  const minutes = Number(values.minutes ?? (values.all ? '90' : '6'));
  const wanted = (variant: ModelVariant): boolean =>
    (!values.quick || variant.quick) && (values.all || !variant.long) && nameOf(variant).includes(values.only);
  const chosen = modelVariants.filter(wanted);
  if (!(minutes > 0) || chosen.length === 0) {
    process.stderr.write(
      'models: nothing to check: --minutes takes a number above 0, --only a part of a line of the table; --all adds the long ones\n',
    );
    return 2;
  }
  const tools = findModelTools();
  if (tools === null) return modelToolsMissing;
  const deadline = performance.now() + minutes * 60_000;
  process.stdout.write(`${columns(['model', 'variant', 'expected', 'result', 'states', 'depth', 'seconds', 'MiB'])}\n`);
  let unexpected = 0;
  for (const plan of [short, long]) {
    const part = chosen.filter((variant) => variant.long === (plan === long));
    unexpected += await checkAll(tools, part, plan, deadline);
  }
  if (interrupted) {
    process.stderr.write('models: interrupted; nothing was left running\n');
    return 130;
  }
  process.stdout.write(`${chosen.length} variants, ${unexpected} not as expected\n`);
  return unexpected === 0 ? 0 : 1;
}

process.exitCode = await main();
