import AlarmClockOff from '@lucide/svelte/icons/alarm-clock-off';
import Ban from '@lucide/svelte/icons/ban';
import CircleCheck from '@lucide/svelte/icons/circle-check';
import CircleQuestionMark from '@lucide/svelte/icons/circle-question-mark';
import CircleX from '@lucide/svelte/icons/circle-x';
import Download from '@lucide/svelte/icons/download';
import Hourglass from '@lucide/svelte/icons/hourglass';
import House from '@lucide/svelte/icons/house';
import MoonStar from '@lucide/svelte/icons/moon-star';
import Play from '@lucide/svelte/icons/play';
import Scale from '@lucide/svelte/icons/scale';
import Send from '@lucide/svelte/icons/send';
import ShieldX from '@lucide/svelte/icons/shield-x';
import Unplug from '@lucide/svelte/icons/unplug';
import Upload from '@lucide/svelte/icons/upload';
import type { CoordinationPin } from '../../../shared/domain/member.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import type { Icon, Tone } from '../../components/Icon.ts';
import type { Peer } from '../../../shared/contract/peers.ts';
import type { Theme } from '../../state/theme.svelte.ts';
import { t } from '../../../shared/language/words.ts';

/** The icon, colour and explanation of each task state. The label is the state's own name, as on the command line. */
export const taskStateStyles: Readonly<Record<TaskState, { icon: Icon; tone: Tone; meaning: string }>> = {
  waiting: { icon: Hourglass, tone: 'quiet', meaning: t`Not placed on a machine yet.` },
  assigned: { icon: Send, tone: 'busy', meaning: t`Given to a machine that has not started it yet.` },
  fetching: { icon: Download, tone: 'busy', meaning: t`Its machine is getting the input files.` },
  running: { icon: Play, tone: 'accent', meaning: t`The program runs.` },
  uploading: { icon: Upload, tone: 'busy', meaning: t`The program ended; its outputs are on their way back.` },
  succeeded: { icon: CircleCheck, tone: 'good', meaning: t`Done, and the result is accepted.` },
  failed: { icon: CircleX, tone: 'bad', meaning: t`The program failed and no tries are left.` },
  cancelled: { icon: Ban, tone: 'quiet', meaning: t`Someone stopped it.` },
  'timed-out': { icon: AlarmClockOff, tone: 'bad', meaning: t`It ran longer than it was allowed to.` },
  lost: { icon: Unplug, tone: 'warn', meaning: t`Its machine cannot be reached; it may still be running there.` },
  rejected: { icon: ShieldX, tone: 'warn', meaning: t`The owner of the machine does not allow it.` },
  unknown: {
    icon: CircleQuestionMark,
    tone: 'quiet',
    meaning: t`Its machine is out of reach, and may still be running it.`,
  },
};

/** The icon, label and explanation of each coordination pin. */
export const pinLabels: Readonly<Record<CoordinationPin, { icon: Icon; word: string; about: string }>> = {
  'home-base': {
    icon: House,
    word: t`Home base`,
    about: t`For a machine that is always on. It decides whenever it can; the others may all sleep. While it is off, they wait for it or vote without it.`,
  },
  'never-coordinate': {
    icon: MoonStar,
    word: t`Never coordinates`,
    about: t`For a machine that sleeps much or has a slow disk. It decides only when nobody else is there.`,
  },
  none: {
    icon: Scale,
    word: t`As the swarm sees it`,
    about: t`The more of the time it is seen awake, the more it decides.`,
  },
};

const peerStateLabels = { online: t`Online`, unreachable: t`Unreachable`, 'never-seen': t`Never seen` } as const;
const awayLabels = { asleep: t`Asleep`, off: t`Off` } as const;

export const peerStateLabel = ({ state, away }: Pick<Peer, 'state' | 'away'>): string =>
  away === undefined ? peerStateLabels[state] : awayLabels[away];

export const swarmStateLabels = {
  none: { word: t`No swarm`, tone: 'quiet' },
  alone: { word: t`Alone`, tone: 'accent' },
  healthy: { word: t`Healthy`, tone: 'good' },
  degraded: { word: t`Degraded`, tone: 'warn' },
  electing: { word: t`Electing`, tone: 'busy' },
  'no-quorum': { word: t`No majority`, tone: 'bad' },
} as const satisfies Record<string, { word: string; tone: Tone }>;

/** Describes whose tasks a machine accepts, as a sentence for its owner. */
export function describeAcceptPolicy(accepts: { from: string; members?: readonly string[] }): string {
  if (accepts.from === 'nobody') return t`Runs only your own work`;
  if (accepts.from === 'everyone') return t`Runs work from everyone in the swarm`;
  const count = accepts.members?.length ?? 0;
  return count === 1 ? t`Runs work from 1 machine you chose` : t`Runs work from ${count} machines you chose`;
}

export const themeLabels: Readonly<Record<Theme, string>> = {
  system: t`Like the system`,
  light: t`Light`,
  dark: t`Dark`,
};
