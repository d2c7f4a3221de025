/**
 * Checks one variant of a Promela model: Spin generates a verifier in C, which is compiled and run to explore every
 * state.
 */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ModelTools } from './spin.ts';
import { runModelProcess as run, type ModelProcessResult } from './model-processes.ts';
import type { ModelVariant } from './model-variants.ts';

const modelsFolder = fileURLToPath(new URL('../../test/models/', import.meta.url));
const depthMax = 200_000;
/** Only ends a compiler that hangs. */
const buildMsMax = 1_800_000;
/** Only the end of a trace is shown, because that is where the violation happens. */
const traceLinesShown = 60;

export interface CheckBounds {
  /** Time limit for the search alone, in milliseconds. */
  readonly searchMs: number;
  readonly memoryMib: number;
}

export interface ModelVerdict {
  /** `cut` means that the search was incomplete and proves nothing. */
  readonly kind: 'holds' | 'violated' | 'cut' | 'failed';
  /** The claim that failed, the limit that ended the search, or the error output. */
  readonly detail: string;
  readonly states: number;
  readonly depth: number;
  readonly seconds: number;
  readonly memoryMib: number;
  /** The last steps before the violation, or empty if there was none. */
  readonly trace: string;
}

/** Whether the verdict is the expected one for the variant. An incomplete search never is. */
export const isAsExpected = ({ claims }: ModelVariant, { kind, detail }: ModelVerdict): boolean =>
  claims.length === 0 ? kind === 'holds' : kind === 'violated' && claims.includes(detail);

/** Checks a variant in a temporary folder outside the checkout. */
export async function checkVariant(
  tools: ModelTools,
  variant: ModelVariant,
  bounds: CheckBounds,
): Promise<ModelVerdict> {
  const folder = await mkdtemp(join(tmpdir(), 'skein-model-'));
  try {
    return await check(tools, variant, bounds, folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function check(
  tools: ModelTools,
  variant: ModelVariant,
  bounds: CheckBounds,
  folder: string,
): Promise<ModelVerdict> {
  const source = join(modelsFolder, `${variant.model}.pml`);
  const defines = variant.defines.map((name) => `-D${name}`);
  const written = await run(tools.spin, [...defines, '-a', source], folder, buildMsMax);
  if (written.exitCode !== 0 || /\b(Error|syntax error)\b/.test(written.output)) return failed(written.output);
  // Deliberately broken variants fail quickly, and optimising a small but branchy model takes the compiler minutes.
  const optimised = variant.claims.length === 0 && !variant.builtPlainly;
  const options = [optimised ? '-O2' : '-O0', '-w', '-DSAFETY', `-DMEMLIM=${bounds.memoryMib}`];
  const built = await run(tools.compiler, [...options, '-o', 'pan', 'pan.c'], folder, buildMsMax);
  if (built.exitCode !== 0) return failed(built.output);
  const searched = await run(join(folder, 'pan'), ['-E', `-m${depthMax}`], folder, bounds.searchMs);
  const verdict = parseVerdict(searched, await claimsOf(source));
  if (verdict.kind !== 'violated') return verdict;
  const replayed = await run(
    tools.spin,
    [...defines, '-t', '-p', '-k', `${variant.model}.pml.trail`, source],
    folder,
    buildMsMax,
  );
  return { ...verdict, trace: replayed.output.trimEnd().split('\n').slice(-traceLinesShown).join('\n') };
}

/**
 * Returns a model's claim names. Models declare them as variables that are never set, and use them as `assert(condition
 * || name)`.
 */
async function claimsOf(source: string): Promise<readonly string[]> {
  const declared = /^hidden byte ([a-z_, ]+);\s*\/\* claims/m.exec(await readFile(source, 'utf8'));
  return (declared?.[1] ?? '').split(',').map((name) => name.trim());
}

function parseVerdict(
  { output, seconds, stopped, exitCode }: ModelProcessResult,
  claims: readonly string[],
): ModelVerdict {
  const counts = {
    states: numberIn(/([\d.e+]+) states, stored/, output),
    memoryMib: Math.round(numberIn(/([\d.]+)\s+total actual memory usage/, output)),
    depth: numberIn(/depth reached (\d+)/, output),
    seconds,
    trace: '',
  };
  const assertion = /^pan:1: (.*)/m.exec(output)?.[1];
  if (assertion !== undefined) {
    const claim = claims.find((name) => new RegExp(`\\b${name}\\b`).test(assertion));
    if (claim === undefined) return { kind: 'failed', detail: assertion, ...counts };
    return { kind: 'violated', detail: claim, ...counts };
  }
  if (stopped !== null) return { kind: 'cut', detail: stopped, ...counts };
  if (/out of memory|reached -DMEMLIM/i.test(output)) return { kind: 'cut', detail: 'memory limit', ...counts };
  if (/max search depth too small/.test(output)) return { kind: 'cut', detail: 'depth limit', ...counts };
  if (/Search not completed|interrupted/i.test(output)) return { kind: 'cut', detail: 'interrupted', ...counts };
  if (/errors: 0\b/.test(output) && exitCode === 0) return { kind: 'holds', detail: '', ...counts };
  return { kind: 'failed', detail: output.slice(-300), ...counts };
}

const failed = (output: string): ModelVerdict => ({
  kind: 'failed',
  detail: output.trim().slice(0, 600),
  states: 0,
  depth: 0,
  seconds: 0,
  memoryMib: 0,
  trace: '',
});

const numberIn = (pattern: RegExp, text: string): number => Number(pattern.exec(text)?.[1] ?? 0);
