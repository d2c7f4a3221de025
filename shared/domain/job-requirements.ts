import { amount, joined, type Text } from '../language/message.ts';
import { fail, ok, type Result } from './failure.ts';
import { parseTag, type MachineAttributes } from './machine-attributes.ts';
import { parseByteSize } from './byte-sizes.ts';
import { msg } from '../language/msg.ts';

/** One requirement that a job places on a machine. */
export type Requirement =
  | { readonly type: 'system'; readonly os: string }
  | { readonly type: 'processor'; readonly arch: string }
  | { readonly type: 'cores' | 'memory' | 'disk' | 'vram'; readonly least: number }
  /** `named` is part of the card's name; empty if any card will do. */
  | { readonly type: 'graphics'; readonly named: string }
  | { readonly type: 'tag'; readonly tag: string }
  /** Satisfied by any one of `needs`. */
  | { readonly type: 'either'; readonly needs: readonly Requirement[] }
  /** Installed executables are not among a machine's attributes, so the machine is queried for them. */
  | ExecutableRequirement;

export interface ExecutableRequirement {
  readonly type: 'program';
  readonly program: string;
  readonly wanted: { readonly sign: Comparator; readonly version: string } | null;
}

type Comparator = '>=' | '<=' | '>' | '<' | '=';

export const requirementsMax = 16;
export const requirementCharsMax = 100;

const isTag = /^tag:/i;

const examples = msg('input.requirementExamples');

const systems: Readonly<Record<string, string>> = {
  linux: 'linux',
  macos: 'darwin',
  mac: 'darwin',
  darwin: 'darwin',
  windows: 'win32',
  win32: 'win32',
};
const systemNames: Readonly<Record<string, string>> = { linux: 'Linux', darwin: 'macOS', win32: 'Windows' };
const processors: Readonly<Record<string, string>> = {
  x64: 'x64',
  amd64: 'x64',
  x86_64: 'x64',
  arm64: 'arm64',
  aarch64: 'arm64',
};

/**
 * Parses “gpu, ram>=8G” into a list of requirements without spaces, each valid for `parseRequirement`. Fails with
 * `bad-input`.
 */
export function parseRequirementList(input: string): Result<readonly string[]> {
  const needs = [...new Set(input.split(',').map((each) => each.replace(/\s+/g, '')))].filter((each) => each !== '');
  if (needs.length > requirementsMax)
    return fail('limit-reached', msg('input.tooManyRequirements', { max: requirementsMax }), msg('input.useTag'));
  const read: string[] = [];
  for (const text of needs) {
    const need = parseRequirement(text);
    if (!need.ok) return need;
    const parts = text.split('|').map(normaliseTag);
    const wrong = parts.find((part) => !part.ok);
    if (wrong !== undefined) return wrong;
    read.push(parts.map((part) => (part.ok ? part.value : '')).join('|'));
  }
  return ok(read);
}

function normaliseTag(part: string): Result<string> {
  if (!isTag.test(part)) return ok(part);
  const tag = parseTag(part.slice('tag:'.length));
  return tag.ok ? ok(`tag:${tag.value}`) : tag;
}

/**
 * Parses one requirement. Fails with `bad-input` and a hint. All machines must parse it identically, so nothing here
 * depends on which characters a Unicode version treats as letters.
 */
export function parseRequirement(text: string): Result<Requirement> {
  if (text.includes('|')) return parseAlternatives(text);
  if (isTag.test(text)) return ok({ type: 'tag', tag: text.slice('tag:'.length) });
  const [, name = '', sign = '', value = ''] = /^([^<>=]+)(?:(>=|<=|>|<|=)(.+))?$/.exec(text) ?? [];
  switch (name.toLowerCase()) {
    case 'os':
      return oneOf(text, sign, systems[value.toLowerCase()], (os) => ({ type: 'system', os }));
    case 'arch':
      return oneOf(text, sign, processors[value.toLowerCase()], (arch) => ({ type: 'processor', arch }));
    case 'gpu':
      return sign === '' || sign === '=' ? ok({ type: 'graphics', named: value.toLowerCase() }) : unreadable(text);
    case 'cores':
      return atLeast(text, sign, 'cores', /^\d{1,6}$/.test(value) ? Number(value) : null);
    case 'ram':
    case 'memory':
      return atLeast(text, sign, 'memory', parseByteSize(value));
    case 'vram':
      return atLeast(text, sign, 'vram', parseByteSize(value));
    case 'disk':
      return atLeast(text, sign, 'disk', parseByteSize(value));
    default:
      return parseExecutableRequirement(text, name, sign, value);
  }
}

/**
 * Parses “gpu|cores>=16”. Executables cannot be alternatives, because every machine would have to be queried before any
 * could be ruled out.
 */
function parseAlternatives(text: string): Result<Requirement> {
  const needs: Requirement[] = [];
  for (const part of text.split('|')) {
    const need = part === '' ? unreadable(text) : parseRequirement(part);
    if (!need.ok) return need;
    if (need.value.type === 'program')
      return fail('bad-input', msg('input.programAlternatives', { part }), msg('input.checkInCommand'));
    needs.push(need.value);
  }
  return ok({ type: 'either', needs });
}

const unreadable = (text: string): ReturnType<typeof fail> =>
  fail('bad-input', msg('input.invalidRequirement', { text }), examples);

const oneOf = (
  text: string,
  sign: string,
  value: string | undefined,
  need: (value: string) => Requirement,
): Result<Requirement> => (sign === '=' && value !== undefined ? ok(need(value)) : unreadable(text));

const atLeast = (
  text: string,
  sign: string,
  type: 'cores' | 'memory' | 'disk' | 'vram',
  least: number | null,
): Result<Requirement> => (sign === '>=' && least !== null ? ok({ type, least }) : unreadable(text));

const signs: readonly Comparator[] = ['>=', '<=', '>', '<', '='];

function parseExecutableRequirement(text: string, program: string, sign: string, version: string): Result<Requirement> {
  if (text.length > requirementCharsMax || !/^[^\s<>=;|&$`'"*?(){}]+$/.test(program)) return unreadable(text);
  if (sign === '') return ok({ type: 'program', program, wanted: null });
  const known = signs.find((each) => each === sign);
  if (known === undefined || !/^\d+(\.\d+)*$/.test(version)) return unreadable(text);
  return ok({ type: 'program', program, wanted: { sign: known, version } });
}

export const executableRequirements = (needs: readonly string[]): readonly ExecutableRequirement[] =>
  needs.flatMap((text) => {
    const need = parseRequirement(text);
    return need.ok && need.value.type === 'program' ? need.value : [];
  });

/** A machine sold with 8 GB reports slightly less, because the system reserves some. */
const memoryTolerance = 0.9;

/** Describes each requirement that a machine does not meet, as a phrase to follow its name. Executables are not checked. */
export const describeUnmetRequirements = (needs: readonly string[], attributes: MachineAttributes): readonly Text[] =>
  needs.flatMap((text) => {
    const need = parseRequirement(text);
    return need.ok ? (whyUnmet(need.value, attributes) ?? []) : msg('placement.unknownRequirement', { text });
  });

/** A “16 GB” card with error correction reports 15 GiB, but one of 11 GB must not pass for 12. */
const vramTolerance = 0.93;

/** Whether a graphics card with this much memory meets the `vram` requirements among `needs`. */
export const hasRequiredVram = (needs: readonly string[], bytes: number): boolean =>
  needs
    .map(parseRequirement)
    .every((need) => !need.ok || need.value.type !== 'vram' || bytes >= vramTolerance * need.value.least);

function whyUnmet(need: Requirement, attributes: MachineAttributes): Text | null {
  switch (need.type) {
    case 'system':
      return attributes.os === need.os
        ? null
        : msg('placement.otherSystem', { os: systemNames[attributes.os] ?? attributes.os });
    case 'processor':
      return attributes.arch === need.arch ? null : msg('placement.otherArchitecture', { arch: attributes.arch });
    case 'cores':
      return attributes.cores >= need.least
        ? null
        : msg('placement.fewerCores', { cores: attributes.cores, needed: need.least });
    case 'memory':
      return attributes.memoryBytes >= memoryTolerance * need.least
        ? null
        : msg('placement.lessMemory', { memory: gibibytes(attributes.memoryBytes), needed: gibibytes(need.least) });
    case 'disk':
      return attributes.diskBytes >= need.least
        ? null
        : msg('placement.lessDisk', { free: gibibytes(attributes.diskBytes), needed: gibibytes(need.least) });
    case 'vram': {
      const largest = Math.max(0, ...(attributes.vram ?? []));
      return largest >= vramTolerance * need.least
        ? null
        : msg('placement.lessVram', { vram: gibibytes(largest), needed: gibibytes(need.least) });
    }
    case 'graphics':
      if (attributes.graphics.some((card) => card.toLowerCase().replace(/\s+/g, '').includes(need.named))) return null;
      return msg('placement.noGraphicsCard', { vendor: need.named === '' ? '' : `${need.named} ` });
    case 'tag':
      return attributes.tags.includes(need.tag) ? null : msg('placement.noTag', { tag: need.tag });
    case 'either': {
      const lacks = need.needs.map((each) => whyUnmet(each, attributes));
      return lacks.every((lack) => lack !== null) ? joined(lacks, ' and ') : null;
    }
    case 'program':
      return null;
  }
}

const gibibytes = (bytes: number): Text => amount(Math.round((bytes / 1_024 ** 3) * 10) / 10, '');

/** Compares only as many version components as the requirement has, so 6.1 equals 6. */
export function satisfiesVersion(
  version: string,
  { sign, version: wanted }: NonNullable<ExecutableRequirement['wanted']>,
): boolean {
  const [actual, required] = [version, wanted].map((text) => text.split('.').map(Number));
  const difference = (required ?? []).map((part, at) => (actual?.[at] ?? 0) - part).find((each) => each !== 0) ?? 0;
  if (difference === 0) return sign.includes('=');
  return difference > 0 ? sign.startsWith('>') : sign.startsWith('<');
}
