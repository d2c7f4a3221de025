import type { TaskStatusKind } from '../../../../shared/contract/task-status.ts';
import type { TaskState } from '../../../../shared/domain/task.ts';

export type Tone = 'good' | 'bad' | 'busy' | 'warn' | 'quiet' | 'strong' | 'paper';

/** Colours text for a terminal, or leaves it plain. */
export type Paint = (tone: Tone, text: string) => string;

const sequences: Readonly<Record<Tone, string>> = {
  good: '32',
  bad: '31',
  busy: '36',
  warn: '33',
  quiet: '2',
  strong: '1',
  // Black on white, regardless of the terminal's colour scheme.
  paper: '38;5;16;48;5;231',
};

export const plain: Paint = (_tone, text) => text;
/**
 * A random prefix that marks Skein's own colour codes until they are printed, so that text from other machines cannot
 * inject any.
 */
export const colourMarker = `\u001B[${Array.from({ length: 4 }, () => Math.floor(10_000 * Math.random())).join(';')};`;
export const coloured: Paint = (tone, text) => `${colourMarker}${sequences[tone]}m${text}${colourMarker}0m`;

/**
 * Decides whether to use colour: `NO_COLOR` disables it and `FORCE_COLOR` enables it; otherwise it is used on a
 * terminal unless `TERM=dumb`. See no-color.org.
 */
export function choosePaint(env: Readonly<Record<string, string | undefined>>, isTerminal: boolean): Paint {
  if ((env['NO_COLOR'] ?? '') !== '') return plain;
  const forced = env['FORCE_COLOR'] ?? '';
  if (forced !== '' && forced !== '0') return coloured;
  return isTerminal && env['TERM'] !== 'dumb' ? coloured : plain;
}

/** Each state has a symbol, so that states can be told apart without colour. */
const stateStyles: Readonly<Record<TaskState | TaskStatusKind | 'moved', readonly [glyph: string, tone: Tone]>> = {
  waiting: ['○', 'quiet'],
  held: ['‖', 'warn'],
  queued: ['◔', 'quiet'],
  installing: ['+', 'busy'],
  preparing: ['◑', 'busy'],
  suspended: ['◌', 'warn'],
  unreachable: ['?', 'warn'],
  delivering: ['↑', 'busy'],
  undelivered: ['!', 'warn'],
  assigned: ['◔', 'busy'],
  fetching: ['↓', 'busy'],
  running: ['●', 'busy'],
  uploading: ['↑', 'busy'],
  succeeded: ['✓', 'good'],
  failed: ['✗', 'bad'],
  cancelled: ['⊘', 'quiet'],
  'timed-out': ['⧖', 'bad'],
  lost: ['?', 'warn'],
  rejected: ['⊗', 'warn'],
  moved: ['→', 'quiet'],
  unknown: ['·', 'quiet'],
};

export function formatTaskState(state: keyof typeof stateStyles, paint: Paint): string {
  const [glyph, tone] = stateStyles[state];
  return paint(tone, `${glyph} ${state}`);
}
