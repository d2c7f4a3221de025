import { base32 } from 'multiformats/bases/base32';
import { expect, it } from 'vitest';
import { createIdentity, type Identity } from '../../../../src-main/adapters/libp2p/identity.ts';
import { Libp2pDht } from '../../../../src-main/adapters/libp2p/kademlia.ts';
import { limitDatastore } from '../../../../src-main/adapters/libp2p/datastore-limits.ts';
import { providedBlobsMax } from '../../../../src-main/adapters/libp2p/limits.ts';
import { serviceKey } from '../../../../src-main/adapters/libp2p/dht-provider-keys.ts';
import { DhtRecordStore } from '../../../../src-main/adapters/libp2p/dht-record-store.ts';
import { dhtRecordKey, signDhtRecord } from '../../../../src-main/adapters/libp2p/dht-record-format.ts';
import { dhtBytesMax, dhtRecordsMax } from '../../../../src-main/core/machine/limits.ts';
import { nodeId } from '../../../../shared/domain/ids.ts';

const hourMs = 3_600_000;
const anna = nodeId('anna');

/** Returns a store in which anna has used up her record quota. */
function fullStore() {
  const clock = { now: 0 };
  const store = new DhtRecordStore(() => clock.now);
  const put = (name: string, sequence = 1, value: Uint8Array | null = Buffer.from('value'), owner = anna): void =>
    void store.put({ owner, name, sequence, value }, new Uint8Array());
  for (let index = 0; index < dhtRecordsMax; index++) put(`record ${index}`);
  return { clock, store, put };
}

it('each machine has its own record quota in the hash table, which others cannot use up', () => {
  const { clock, put } = fullStore();
  expect(() => put('one more')).toThrow('too many records');
  put('record 3', 2);
  put('one more', 1, Buffer.from('value'), nodeId('boris'));
  // By this time the records have gone unrenewed long enough to be displaced.
  clock.now = 4 * hourMs;
  put('one more');
});

it('refuses records past the total size, and evicts as many stale ones as a large record needs', () => {
  const { clock, store, put } = fullStore();
  const large = Buffer.alloc(4_096);
  const used = Array.from({ length: dhtRecordsMax }, (_, index) => `record ${index}value`).join('').length;
  const fitting = Math.floor((dhtBytesMax - used) / (large.length - 'value'.length));
  for (let index = 0; index < fitting; index++) put(`record ${index}`, 2, large);
  expect(() => put('record 999', 2, large)).toThrow('too many records');
  expect(store.get(anna, 'record 999')).toMatchObject({ sequence: 1 });
  clock.now = 4 * hourMs;
  put('record 999', 2, large);
  expect(store.get(anna, `record ${fitting + 1}`)).toBeUndefined();
  expect(store.get(anna, 'record 998')).toBeDefined();
});

it('a tombstone frees quota and blocks the removed record, and tombstones evict only each other', () => {
  const { store, put } = fullStore();
  put('record 0', 2, null);
  expect(() => put('record 0', 1)).toThrow('a newer record');
  put('one more');
  for (let index = 0; index < dhtRecordsMax; index++) put(`gone ${index}`, 1, null);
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

it('rejects public keys, forged removals and records from observers', async () => {
  const identity = await createIdentity();
  const validators = (mayPublish: boolean) =>
    new Libp2pDht(identity, { isMember: () => true, members: () => [], mayPublish: () => mayPublish }).validators;
  const key = dhtRecordKey(identity.id, 'note');
  const record = signDhtRecord(identity, { name: 'note', sequence: 1, value: new Uint8Array() });
  validators(true).skein(key, record);
  const forged = Buffer.from(record.toString().replace('"value":""', '"value":null'));
  expect(() => validators(true).skein(key, forged)).toThrow('not a record signed');
  expect(() => validators(false).skein(key, record)).toThrow('not a record signed');
  expect(validators(true).pk).toThrow('no public keys');
});

it('the libp2p datastore records only members, and only the latest provided blobs of each', async () => {
  const member = await createIdentity();
  const stranger = await createIdentity();
  const noted = new Set<string>();
  type Notes = Parameters<typeof limitDatastore>[0];
  type Key = Parameters<Notes['put']>[0];
  const notes: Notes = {
    put: (key) => {
      noted.add(key.toString());
      return key;
    },
    delete: (key) => void noted.delete(key.toString()),
  };
  limitDatastore(notes, (id) => id === member.id);
  const note = (name: string): unknown => notes.put({ toString: () => name } as Key, new Uint8Array());
  const peer = ({ privateKey }: Identity): string => `/peers/${privateKey.publicKey.toCID().toString()}`;
  note(peer(member));
  note(peer(stranger));
  note('/dht/record/some');
  expect([...noted]).toEqual([peer(member), '/dht/record/some']);
  noted.clear();
  for (let content = 0; content <= providedBlobsMax; content++)
    for (const { id } of [member, stranger]) note(`/dht/provider/${content}/${id}`);
  expect(noted.size).toBe(providedBlobsMax);
  expect(noted).not.toContain(`/dht/provider/0/${member.id}`);
  const service = `/dht/provider/${base32.baseEncode(serviceKey('wiki').multihash.bytes)}/${member.id}`;
  note(service);
  for (let content = 0; content <= providedBlobsMax; content++) note(`/dht/provider/more-${content}/${member.id}`);
  expect(noted.size).toBe(providedBlobsMax + 1);
  expect(noted).toContain(service);
});
