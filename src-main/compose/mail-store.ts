import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { openJournal } from '../adapters/disk/segment-journal.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { records } from '../formats/records.ts';
import { hasFiles, removeTree } from '../os/own-folders.ts';
import type { Logger } from '../ports/logger.ts';
import type { SwarmHome } from '../services/common/home-paths.ts';
import type { ChangeNotifier } from '../services/common/live-view.ts';
import { knownName } from '../services/common/name-resolution.ts';
import type { DiskMonitor } from '../services/disk/disk-monitor.ts';
import { importMail } from '../services/mail/import-mail.ts';
import { MailStore } from '../services/mail/mail-store.ts';
import { folderIn } from '../services/swarm/home-entries.ts';
import { archivedFolders, listArchives } from '../services/swarm/membership-archive.ts';
import { openMembership } from '../swarm/membership-file.ts';

interface MailStoreContext {
  readonly home: SwarmHome;
  readonly disk: DiskMonitor;
  readonly changes: ChangeNotifier;
  readonly logger: Logger;
}

/** Builds this machine's mail store. Releases up to 0.9 archived the mail with a membership; that mail is moved back. */
export async function openMailStore(context: MailStoreContext): Promise<MailStore> {
  const { home, logger } = context;
  const store = storeIn(home.mail, context);
  // An archive with a key is that of a cloned machine, whose original has the same mail.
  const archives = (await listArchives(home)).filter((archive) => !existsSync(join(archive, records.identity.file)));
  for (const folder of archivedFolders(home, archives, 'mail'))
    await restoreArchived(store, folder, context).catch((error: unknown) =>
      logger.warn('could not restore the mail of a former swarm', { folder, reason: String(error) }),
    );
  return store;
}

async function restoreArchived(store: MailStore, folder: string, context: MailStoreContext): Promise<void> {
  if (!(await hasFiles('own', { ...folderIn(context.home.root, 'mail'), path: folder }))) return;
  const archived = storeIn(folder, context);
  await archived.ready().finally(() => archived.close());
  await store.ready();
  await importMail(store, archived.state);
  const opened = await openMembership(join(folder, '..'));
  const membership = opened.ok ? opened.value : null;
  if (membership !== null) await store.saveNames((node) => knownName(membership, node));
  await removeTree(folder);
}

const storeIn = (folder: string, { disk, changes, logger }: MailStoreContext): MailStore =>
  new MailStore({
    open: () => openJournal(folder, { freeSpace: () => disk.freeSpace() }),
    clock: systemClock,
    logger,
    changed: () => changes.changed(),
  });
