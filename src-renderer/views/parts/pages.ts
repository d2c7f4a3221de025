import Database from '@lucide/svelte/icons/database';
import LayoutDashboard from '@lucide/svelte/icons/layout-dashboard';
import ListChecks from '@lucide/svelte/icons/list-checks';
import LockKeyhole from '@lucide/svelte/icons/lock-keyhole';
import Mailbox from '@lucide/svelte/icons/mailbox';
import Mails from '@lucide/svelte/icons/mails';
import Network from '@lucide/svelte/icons/network';
import Plug from '@lucide/svelte/icons/plug';
import Send from '@lucide/svelte/icons/send';
import RadioTower from '@lucide/svelte/icons/radio-tower';
import Settings from '@lucide/svelte/icons/settings';
import Vote from '@lucide/svelte/icons/vote';
import Waypoints from '@lucide/svelte/icons/waypoints';
import type { Component } from 'svelte';
import type { PageId } from '../../state/router.svelte.ts';
import { t } from '../../../shared/language/i18n.ts';

interface Page {
  readonly name: string;
  readonly icon: Component<{ size?: number; strokeWidth?: number }>;
  /** The key that opens the page when pressed after `g`. */
  readonly key: string;
  readonly group: 'people' | 'programs';
}

/** The pages; `pageIds` has their order. `App.svelte` maps each to its component. */
export const pages: Readonly<Record<PageId, Page>> = {
  overview: { name: t('common.overview'), icon: LayoutDashboard, key: 'o', group: 'people' },
  tasks: { name: t('common.tasks'), icon: ListChecks, key: 't', group: 'people' },
  send: { name: t('common.send'), icon: Send, key: 'e', group: 'people' },
  peers: { name: t('common.peers'), icon: Network, key: 'p', group: 'people' },
  settings: { name: t('common.settings'), icon: Settings, key: ',', group: 'people' },
  services: { name: t('common.services'), icon: Plug, key: 's', group: 'programs' },
  queues: { name: t('common.queues'), icon: Mails, key: 'q', group: 'programs' },
  topics: { name: t('common.topics'), icon: RadioTower, key: 'i', group: 'programs' },
  mail: { name: t('common.mailboxes'), icon: Mailbox, key: 'm', group: 'programs' },
  table: { name: t('common.hashTable'), icon: Waypoints, key: 'h', group: 'programs' },
  locks: { name: t('common.locks'), icon: LockKeyhole, key: 'l', group: 'people' },
  values: { name: t('common.values'), icon: Database, key: 'v', group: 'programs' },
  consensus: { name: t('common.consensus'), icon: Vote, key: 'c', group: 'programs' },
};
