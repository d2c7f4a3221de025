import type { SkeinContract } from './contract.ts';
import { isObject } from '../domain/json.ts';

/**
 * The procedures that leave nothing behind once their call or connection has ended. Any other is a write, so that one
 * that is forgotten here is never reported as not carried out. Every client decides by this table; `npm run reference`
 * copies it for Python. It stands apart from the schemas because clients do not load those.
 */
export const reads: { readonly [Area in keyof SkeinContract]: readonly (keyof SkeinContract[Area])[] } = {
  swarm: ['overview', 'watch', 'invitations', 'findLink', 'requests', 'recoverPlan', 'diagnose'],
  peers: ['list', 'watch', 'ping', 'loads', 'links', 'knownPrograms', 'programs', 'closest'],
  outages: ['watch', 'preview'],
  policy: ['get', 'offers', 'running', 'questions'],
  startup: ['get'],
  host: ['process', 'watch', 'log'],
  management: ['about', 'changes'],
  tasks: [
    'inputWanted',
    'findProject',
    'answers',
    'feed',
    'watchSubmission',
    'reading',
    'questions',
    'dryRun',
    'preview',
    'list',
    'watch',
    'watchChanges',
    'show',
    'watchOne',
    'timeline',
    'swarmTimeline',
    'previewRetry',
    'asked',
    'findByFile',
    'explain',
    'readLog',
    'readOutput',
    'giveWay',
    'lastErrors',
    'failures',
    'unaskedFiles',
  ],
  plans: ['latest', 'times', 'list', 'watch', 'show'],
  jobFiles: ['read', 'reread', 'write', 'saved'],
  locks: ['list', 'watch', 'hold', 'show', 'guard', 'barrier'],
  kv: ['get', 'range', 'watch', 'watchKeys', 'watchOne', 'usage'],
  files: ['places', 'look', 'expand', 'answers', 'questions', 'watchQuestions'],
  disk: ['kept'],
  sandbox: ['get'],
  consensus: ['status', 'watch', 'log', 'watchLog'],
  services: ['list', 'watch', 'offer', 'forward'],
  queues: ['list', 'watch', 'show', 'watchOne', 'take', 'begin'],
  topics: ['list', 'watch', 'listeners', 'subscribe'],
  table: ['own', 'watch', 'get', 'place', 'lookup', 'known', 'find'],
  mail: ['list', 'watch', 'show', 'watchOne', 'read'],
  sending: ['list', 'watch'],
  results: ['list', 'byInput', 'read', 'download'],
};

/** Whether a call may have an effect that outlasts it. `management.call` has that of the procedure that it passes on. */
export function isWrite([area = '', name = '']: readonly string[], input?: unknown): boolean {
  if (area === 'management' && name === 'call' && namesProcedure(input)) return isWrite(input.procedure.split('.'));
  return (reads as Record<string, readonly string[] | undefined>)[area]?.includes(name) !== true;
}

const namesProcedure = (input: unknown): input is { readonly procedure: string } =>
  typeof input === 'object' && input !== null && 'procedure' in input && typeof input.procedure === 'string';

/** The writes that go ahead after a lock around them is lost. Any other takes `fences`, so a new one is fenced unless it is listed here. */
const unfencedWrites: { readonly [Area in keyof SkeinContract]?: 'all' | readonly (keyof SkeinContract[Area])[] } = {
  // These concern only this machine, or are needed when there is no majority to check a fence.
  swarm: [
    'nameSelf',
    'create',
    'join',
    'meet',
    'meetAt',
    'handOver',
    'leave',
    'startOver',
    'recover',
    'recoverObject',
    'recoverReview',
    'renew',
    'keepKey',
  ],
  peers: ['connect', 'wake'],
  outages: 'all',
  policy: 'all',
  startup: 'all',
  host: 'all',
  files: 'all',
  disk: 'all',
  sandbox: 'all',
  sending: ['see'],
  results: ['fetch', 'reveal'],
  // These concern a grant or delivery of their own.
  locks: ['acquire', 'release', 'downgrade'],
  queues: ['settle'],
  mail: ['confirm'],
  // Only the service can check a token.
  services: ['call'],
};

/** Whether a procedure takes `fences`. Clients add those of the locks that enclose the call. */
export function isFenced([area = '', name = '']: readonly string[]): boolean {
  const unfenced = (unfencedWrites as Record<string, 'all' | readonly string[] | undefined>)[area] ?? [];
  return isWrite([area, name]) && unfenced !== 'all' && !unfenced.includes(name);
}

/** Returns the input with `fences`, if its procedure takes them and the caller has not chosen any itself. */
export function withFences(path: readonly string[], input: unknown, fences: readonly string[]): unknown {
  if (!isFenced(path) || !isObject(input)) return input;
  const { fences: chosen = fences, ...fields } = input;
  return Array.isArray(chosen) && chosen.length === 0 ? fields : { ...fields, fences: chosen };
}
