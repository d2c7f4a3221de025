import { expect, it } from 'vitest';
import type { MachineAttributes } from '../../../../shared/domain/machine-attributes.ts';
import { type WakeOnLanInfo } from '../../../../shared/domain/wake-on-lan.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { AttributePublisher } from '../../../../src-main/services/replica/attribute-publisher.ts';
import { SessionManager } from '../../../../src-main/services/replica/session-manager.ts';
import { level40 } from '../../../released-levels.ts';
import { LocalReplica, ManualClock, settled, silentLogger } from '../fakes.ts';

const ttlMs = 20_000;

it('a machine publishes its attributes once all support that and again on significant changes, and they are retained while it is offline', async () => {
  const clock = new ManualClock();
  const replica = new LocalReplica();
  const sessionManager = new SessionManager({
    self: replica.self,
    name: 'me',
    ttlMs,
    replica,
    clock,
    logger: silentLogger,
    capacity: () => ({ slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } }),
    firstRecord: { incarnation: 'aa', boot: 1 },
    nextRecord: async () => ({ incarnation: 'aa', boot: 2 }),
  });
  const facts: Omit<MachineAttributes, 'tags'> = {
    os: 'linux',
    arch: 'x64',
    processor: 'Ryzen',
    cores: 8,
    memoryBytes: 8_000,
    diskBytes: 1_000,
    graphics: [],
  };
  let diskBytes = 1_000;
  let tags: readonly string[] = [];
  let wake: WakeOnLanInfo | null = null;
  const attributePublisher = new AttributePublisher({
    replica,
    sessionManager,
    logger: silentLogger,
    hasView: async () => true,
    tags: () => tags,
    wakeable: () => wake,
    survey: async () => ({ ...facts, diskBytes }),
  });
  const told = (): readonly MachineAttributes[] =>
    replica.commands.flatMap((command) => (command.type === 'machine-described' ? command.facts : []));
  sessionManager.start();
  await settled();
  expect(told()).toEqual([]);

  replica.apply({ type: 'level-raised', level: level40 });
  await clock.advance(ttlMs);
  expect(told()).toEqual([{ ...facts, tags }]);

  diskBytes = 950;
  await clock.advance(ttlMs);
  expect(told()).toHaveLength(1);
  diskBytes = 500;
  await clock.advance(ttlMs);
  tags = ['studio'];
  await attributePublisher.publish();
  expect(told().slice(1)).toEqual([
    { ...facts, diskBytes, tags: [] },
    { ...facts, diskBytes, tags },
  ]);

  wake = { cards: [{ address: '3c:97:0e:11:22:33', network: '192.168.1.23/24' }], slots: 1, members: [], hours: '' };
  await attributePublisher.publish();
  expect(told()[3]).toEqual({ ...facts, diskBytes, tags, wake });

  await sessionManager.stop();
  const restored = restoreSnapshot(takeSnapshot(replica.state()));
  expect(restored.ok && restored.value.inventory.attributesOf(replica.self)).toEqual({
    ...facts,
    diskBytes,
    tags,
    wake,
  });
});
