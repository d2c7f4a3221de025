/** `npm run check`: runs all static checks, prints one line for each, then the output of those that failed. */
import { availableParallelism, constants, setPriority } from 'node:os';
import { runNodeTool, type ToolResult } from '../tools/run-tool.ts';

/** Only ends a check that hangs. */
const stepMsMax = 60 * 60_000;
/** Output is truncated, because one mistake can make the compiler print thousands of lines. */
const linesShownMax = 60;

interface Step {
  readonly name: string;
  readonly run: () => Promise<ToolResult>;
}

const tool =
  (name: string, args: readonly string[], packageName = name) =>
  (): Promise<ToolResult> =>
    runNodeTool(name, args, { package: packageName, timeoutMs: stepMsMax });

const projects = [
  'shared',
  'src-main/core',
  'src-main',
  'src-main/preload',
  'src-renderer',
  'test',
  'scripts',
  'examples/typescript',
];
/** The native compiler checks four times faster. The `typescript` package remains for the tools that need its API. */
const typeSteps: readonly Step[] = projects.map((project) => ({
  name: `types of ${project}`,
  run: tool('tsc', ['-p', `${project}/tsconfig.json`, '--noEmit', '--pretty', 'false'], 'typescript-native'),
}));

/** The slowest step comes first, so that it does not end up running alone at the end. */
const steps: readonly Step[] = [
  { name: 'format', run: tool('prettier', ['--check', '--log-level', 'warn', '.']) },
  { name: 'lint', run: tool('oxlint', ['--type-aware', '--format', 'unix']) },
  {
    name: 'lint of core and components',
    run: tool('eslint', ['--max-warnings', '0', 'src-main/core', 'src-renderer/**/*.svelte{,.ts}']),
  },
  ...typeSteps,
  {
    name: 'types of pages',
    run: tool('svelte-check', [
      '--tsconfig',
      'src-renderer/tsconfig.json',
      '--output',
      'human',
      '--fail-on-warnings',
      '--threshold',
      'warning',
    ]),
  },
  {
    name: 'imports',
    run: tool(
      'depcruise',
      ['--config', '.dependency-cruiser.mjs', '--output-type', 'err', 'shared', 'src-main', 'src-renderer', 'scripts'],
      'dependency-cruiser',
    ),
  },
  { name: 'unused code', run: tool('knip', ['--no-progress', '--no-config-hints']) },
];

// CI runs the checks beside the tests, whose timeouts must not be used up waiting for a processor. The tools inherit the priority.
if (process.argv.includes('--low-priority')) setPriority(constants.priority.PRIORITY_LOW);

/** At most two steps run at once. More compilers than cores would only compete for memory. */
const lanes = Math.min(2, availableParallelism());
const failed = new Map<string, string>();
const queue = [...steps];
await Promise.all(Array.from({ length: lanes }, runQueue));

// Print in step order, so that the output is the same from run to run.
for (const { name } of steps) {
  const output = failed.get(name);
  if (output !== undefined) process.stdout.write(`\n--- ${name}\n${firstLines(output)}\n`);
}
process.stdout.write(
  failed.size === 0 ? 'check: all steps passed\n' : `\ncheck: ${failed.size} of ${steps.length} steps failed\n`,
);
process.exitCode = failed.size === 0 ? 0 : 1;

async function runQueue(): Promise<void> {
  for (let step = queue.shift(); step !== undefined; step = queue.shift()) {
    const startedAt = performance.now();
    const result = await step.run();
    const seconds = ((performance.now() - startedAt) / 1000).toFixed(1).padStart(6);
    process.stdout.write(`${result.exitCode === 0 ? 'ok    ' : 'FAILED'} ${seconds} s  ${step.name}\n`);
    if (result.exitCode !== 0) failed.set(step.name, result.output);
  }
}

function firstLines(text: string): string {
  const lines = text.trimEnd().split('\n');
  const more = lines.length - linesShownMax;
  return more > 0 ? [...lines.slice(0, linesShownMax), `… and ${more} more lines`].join('\n') : lines.join('\n');
}
