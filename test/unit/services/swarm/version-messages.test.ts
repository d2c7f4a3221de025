import { english } from '../../../../shared/language/message.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { expect, it } from 'vitest';
import { nodeId, sessionId } from '../../../../shared/domain/ids.ts';
import { outdatedNotice, versionsView } from '../../../../src-main/services/swarm/version-messages.ts';
import type { MembershipSet } from '../../../../src-main/swarm/membership-set.ts';
import { capacity } from '../../core/state-machine/harness.ts';
import { LocalReplica } from '../fakes.ts';

const config = { epoch: 0, id: 1, firstSlot: 1, voters: [], cuts: [] };

const remedy = 'Update Skein there, which keeps its data, or remove a machine that will not come back.';

function swarmOf(...names: readonly string[]) {
  const replica = new LocalReplica();
  const members = names.map((name) => ({ id: nodeId(name), name }));
  const membership = {
    members: () => members,
    member: (id: string) => members.find((member) => member.id === id),
  } as unknown as MembershipSet;
  const status = replica.status();
  replica.status = () => ({ ...status, config: config as never });
  const open = (name: string, supports: number): void => {
    replica.apply({
      type: 'session-opened',
      session: sessionId(`${name}#aa.1`),
      node: nodeId(name),
      name,
      ttlMs: 1_000,
      capacity: capacity(1),
      program: { version: '', supports },
    });
  };
  return { replica, membership, open };
}

it('a swarm with mixed versions lists the machines that need an update, until there are none', () => {
  const swarm = swarmOf('anna', 'mini', 'studio');
  swarm.open('anna', supportedLevel);
  swarm.open('mini', 40);
  swarm.replica.state().levels.initialize(40);
  expect(english(versionsView(swarm))).toEqual({
    level: 40,
    supports: supportedLevel,
    waitsFor: ['mini', 'studio'],
    words: 'The newest features are unavailable until Skein is updated on mini, studio. ' + remedy,
  });
  swarm.replica.state().levels.initialize(supportedLevel);
  expect(versionsView(swarm)).toBeNull();
});

it('a machine with a release before 0.9 is named, with what waits for it', () => {
  const swarm = swarmOf('anna', 'mini');
  swarm.open('anna', supportedLevel);
  swarm.open('mini', 39);
  const tooOld = 'Skein on mini is older than 0.9, and shares no jobs with this version.';
  expect(english(versionsView(swarm))?.words).toBe(
    `${tooOld} For now only updated machines share this machine’s jobs, and it cannot use queues or jobs with a lock. Still to be updated: mini. ${remedy}`,
  );
  swarm.replica.state().levels.initialize(40);
  expect(english(versionsView(swarm))?.words).toBe(
    `${tooOld} The newest features are unavailable until Skein is updated on mini. ${remedy}`,
  );
});

it('an outdated machine reports its version and what to do', () => {
  const notice = outdatedNotice;
  expect(english(notice)).toContain('This machine runs Skein');
  expect(english(notice)).toContain('is too old for the swarm');
  expect(english(notice)).toContain('Update Skein on this machine');
});
