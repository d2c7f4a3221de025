import { expect, it } from 'vitest';
import { createIdentity, type Identity } from '../../../../src-main/adapters/libp2p/identity.ts';
import { Libp2pHashTable } from '../../../../src-main/adapters/libp2p/kademlia.ts';
import { boundNotes } from '../../../../src-main/adapters/libp2p/library-notes.ts';
import {
  hashTableRecordsMax,
  hashTableTombstonesMax,
  providedContentsMax,
} from '../../../../src-main/adapters/libp2p/limits.ts';
import { RecordStore } from '../../../../src-main/adapters/libp2p/record-store.ts';
import { keyBytes, signRecord } from '../../../../src-main/adapters/libp2p/table-records.ts';
import { nodeId } from '../../../../shared/domain/ids.ts';

const hourMs = 3_600_000;
const anna = nodeId('anna');

/** A store in which anna has used all her places. */
function fullStore() {
  const clock = { now: 0 };
  const store = new RecordStore(() => clock.now);
  const put = (name: string, sequence = 1, value: Uint8Array | null = Buffer.from('value'), owner = anna): void =>
    store.put({ owner, name, sequence, value }, new Uint8Array());
  for (let index = 0; index < hashTableRecordsMax; index++) put(`record ${index}`);
  return { clock, store, put };
}

it('a machine has its own few places in the hash table, which nobody else can take', () => {
  const { clock, put } = fullStore();
  expect(() => put('one more')).toThrow('too many records');
  put('record 3', 2);
  put('one more', 1, Buffer.from('value'), nodeId('boris'));
  // Nobody has renewed them since.
  clock.now = 4 * hourMs;
  put('one more');
});

it('a tombstone frees a place and keeps the removed record out, and tombstones displace only each other', () => {
  const { store, put } = fullStore();
  put('record 0', 2, null);
  expect(() => put('record 0', 1)).toThrow('a newer record');
  put('one more');
  for (let index = 0; index < hashTableTombstonesMax; index++) put(`gone ${index}`, 1, null);
  expect(store.get(anna, 'record 0')).toBeUndefined();
  expect(store.get(anna, 'record 1')).toMatchObject({ sequence: 1 });
});

it('a record expires two days after its last renewal, however often it is read', () => {
  const { clock, store, put } = fullStore();
  clock.now = 47 * hourMs;
  put('record 1');
  expect(store.get(anna, 'record 0')).toBeDefined();
  clock.now = 49 * hourMs;
  expect(store.get(anna, 'record 0')).toBeUndefined();
  expect(store.get(anna, 'record 1')).toBeDefined();
});

it('accepts no public keys, no forged removal, and nothing of an observer', async () => {
  const identity = await createIdentity();
  const validators = (mayPublish: boolean) =>
    new Libp2pHashTable(identity, { isMember: () => true, isAlone: () => false, mayPublish: () => mayPublish })
      .validators;
  const key = keyBytes(identity.id, 'note');
  const record = signRecord(identity, { name: 'note', sequence: 1, value: new Uint8Array() });
  validators(true).skein(key, record);
  const forged = Buffer.from(record.toString().replace('"value":""', '"value":null'));
  expect(() => validators(true).skein(key, forged)).toThrow('not a record signed');
  expect(() => validators(false).skein(key, record)).toThrow('not a record signed');
  expect(validators(true).pk).toThrow('no public keys');
});

it('the library notes members only, and the latest contents of each', async () => {
  const [member, stranger] = [await createIdentity(), await createIdentity()];
  const noted = new Set<string>();
  type Notes = Parameters<typeof boundNotes>[0];
  type Key = Parameters<Notes['put']>[0];
  const notes: Notes = {
    put: (key) => {
      noted.add(key.toString());
      return key;
    },
    delete: (key) => void noted.delete(key.toString()),
  };
  boundNotes(notes, (id) => id === member.id);
  const note = (name: string): unknown => notes.put({ toString: () => name } as Key, new Uint8Array());
  const peer = ({ privateKey }: Identity): string => `/peers/${privateKey.publicKey.toCID().toString()}`;
  note(peer(member));
  note(peer(stranger));
  note('/dht/record/some');
  expect([...noted]).toEqual([peer(member), '/dht/record/some']);
  noted.clear();
  for (let content = 0; content <= providedContentsMax; content++)
    for (const { id } of [member, stranger]) note(`/dht/provider/${content}/${id}`);
  expect(noted.size).toBe(providedContentsMax);
  expect(noted).not.toContain(`/dht/provider/0/${member.id}`);
});
