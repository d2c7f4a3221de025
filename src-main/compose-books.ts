import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { nodeId } from '../shared/domain/ids.ts';
import { openJournal } from './adapters/disk/segment-journal.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import type { Base, Machine } from './compose-base.ts';
import { Books, type BooksOptions } from './services/jobs/log/books.ts';
import { JoinedReplica } from './services/jobs/log/joined-replica.ts';
import { keptIn } from './services/common/folder-entries.ts';
import type { Replica } from './services/log/replica.ts';
import type { SwarmHome } from './services/swarm/swarm-home.ts';

/** The same, for whoever works with jobs and need not know where each of them stands. */
export interface Joined extends Omit<Base, 'replica'> {
  readonly replica: Replica;
}

/** The jobs that the coordinator does not give out, and the log with them beside its own. */
export function createBooks(
  { disk, logger, name }: Machine,
  { self, record, network, replica: log, membership }: Base,
  { home, ...offered }: Pick<BooksOptions, 'capacity' | 'loadOf'> & { readonly home: SwarmHome },
): { readonly books: Books; readonly replica: Replica } {
  const open = (folder: string): ReturnType<BooksOptions['openJournal']> =>
    openJournal(folder, { makeRoom: () => disk.makeRoom() });
  const books = new Books({
    ...{ self, log, logger, ...offered },
    run: `${self}#${record.incarnation}.${record.boot}`,
    name: () => membership.member(self)?.name ?? name,
    openJournal: () => open(home.book),
    shared: {
      authors: async () => (await keptIn(home.sharedBooks)).map((author) => nodeId(author)),
      of: (author) => {
        const folder = join(home.sharedBooks, author);
        return { open: () => open(folder), forget: () => rm(folder, { recursive: true, force: true }) };
      },
    },
    streams: network.streams,
    clock: systemClock,
    random: Math.random,
    connected: () => network.transport.connected(),
    roleOf: (id) => membership.member(id)?.role ?? null,
  });
  return { books, replica: new JoinedReplica({ log, books, refusal: () => disk.refusal() }) };
}
