import { expect, it } from 'vitest';
import { kvKey, nodeId } from '../../../../shared/domain/ids.ts';
import type { Role } from '../../../../shared/domain/member.ts';
import { english } from '../../../../shared/language/message.ts';
import type { Command } from '../../../../src-main/core/state-machine/command.ts';
import { NodeReplica, type NodeReplicaOptions } from '../../../../src-main/services/replica/node-replica.ts';
import { createState } from '../../../../src-main/core/state-machine/state.ts';
import { ManualClock } from '../fakes.ts';

const self = nodeId('a');
const command = (type: 'put' | 'get'): Command => ({
  type: 'kv-transacted',
  by: self,
  compares: [],
  elseOperations: [],
  thenOperations: [type === 'put' ? { type, key: kvKey('k'), value: 'v', session: null } : { type, key: kvKey('k') }],
});

it('rejects a command that the role of this machine does not allow without sending it', async () => {
  const left: Command[] = [];
  let role: Role | null = 'observer';
  const replica = new NodeReplica({
    self,
    requests: {
      propose: async (asked: Command) => {
        left.push(asked);
        return { ok: true, value: { type: 'done' } };
      },
    },
    node: { state: createState() },
    clock: new ManualClock(),
    refusal: () => null,
    role: () => role,
  } as unknown as NodeReplicaOptions);
  expect(english(await replica.propose(command('put')))).toEqual({
    ok: false,
    failure: {
      code: 'not-authorised',
      message: 'This machine was admitted as an observer and may not change values.',
      hint: 'Ask an admin for another role.',
    },
  });
  expect(left).toEqual([]);
  await replica.propose(command('get'));
  role = 'submitter';
  await replica.propose(command('put'));
  expect(left).toEqual([command('get'), command('put')]);
});
