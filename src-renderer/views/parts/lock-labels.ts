import CircleQuestionMark from '@lucide/svelte/icons/circle-question-mark';
import Hourglass from '@lucide/svelte/icons/hourglass';
import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
import LockKeyholeOpen from '@lucide/svelte/icons/lock-keyhole-open';
import type { Lock } from '../../../shared/contract/locks.ts';
import type { LockStatusKind } from '../../../shared/domain/lock-status.ts';
import { t } from '../../../shared/language/i18n.ts';
import type { Icon } from '../../components/Icon.ts';

export const lockLabels: Readonly<Record<LockStatusKind, { word: string; tone: string; icon: Icon }>> = {
  held: { word: t('locks.held'), tone: 'accent', icon: LockKeyhole },
  'held-offline': { word: t('locks.heldOffline'), tone: 'warn', icon: LockKeyhole },
  delayed: { word: t('locks.delayed'), tone: 'warn', icon: Hourglass },
  awaited: { word: t('locks.awaited'), tone: 'busy', icon: Hourglass },
  uncertain: { word: t('locks.unknown'), tone: 'warn', icon: CircleQuestionMark },
  free: { word: t('locks.free'), tone: 'quiet', icon: LockKeyholeOpen },
};

/** The first machine that holds a lock, and how many more. This one is “you”, unless it only runs a task that holds it. */
export function holderNames(holders: readonly Pick<Lock['holders'][number], 'node' | 'job'>[], self: string): string {
  const you = t('overview.you');
  const names = new Set(holders.map(({ node, job }) => (node.id === self && job === undefined ? you : node.name)));
  const [first = '—'] = names.has(you) ? [you] : names;
  return names.size > 1 ? `${first} +${names.size - 1}` : first;
}
