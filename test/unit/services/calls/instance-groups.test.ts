import { expect, it } from 'vitest';
import { nodeId, wallTime } from '../../../../shared/domain/ids.ts';
import { commandGroup } from '../../../../src-main/hosts/command-group.ts';
import {
  areInterchangeable,
  openTo,
  pinnedTo,
  pinOf,
  serverGroup,
} from '../../../../src-main/services/calls/instance-groups.ts';
import type { ServiceInstance } from '../../../../src-main/services/calls/registry.ts';

const on = (name: string, more: Partial<ServiceInstance> = {}): ServiceInstance => ({
  id: name,
  service: 'db',
  node: nodeId(name),
  number: 1,
  since: wallTime(0),
  speaks: 'http',
  version: '',
  tags: [],
  isRepeatable: false,
  ...more,
});
const command = (name: string, ...argv: string[]) => on(name, { group: commandGroup(argv) });
const server = (name: string) => on(name, { group: serverGroup(nodeId(name), 5432) });

it.each([
  ['two offers of the same command', [command('ada', 'cat'), command('ben', 'cat')], true],
  ['commands with different arguments', [command('ada', 'cat', 'a'), command('ben', 'cat', 'b')], false],
  ['two servers on the same port', [server('ada'), server('ben')], false],
  ['a command and an offer of an older node', [command('ada', 'cat'), on('ben')], true],
  ['two commands and an offer of an older node', [command('ada', 'cat'), on('ben'), command('cleo', 'tac')], false],
  ['a server and an offer of an older node', [server('ada'), on('ben')], false],
  ['TCP servers of older nodes', [on('ada', { speaks: 'tcp' }), on('ben', { speaks: 'tcp' })], false],
])('knows whether %s are interchangeable', (_what, instances, expected) => {
  expect(areInterchangeable(instances)).toBe(expected);
});

it('a pin follows its group to other machines, or its machine to another command, but nothing else', () => {
  const pin = pinOf(command('ada', 'cat'));
  expect(pinnedTo(pin, [command('ben', 'cat'), command('cleo', 'tac')])).toMatchObject([{ id: 'ben' }]);
  expect(pinnedTo(pin, [command('ada', 'tac'), command('cleo', 'tac')])).toMatchObject([{ id: 'ada' }]);
  expect(pinnedTo(pin, [command('cleo', 'tac')])).toEqual([]);
});

it('an instance that is reserved for other callers does not count', () => {
  const reserved = on('ben', { callers: ['cleo'] });
  expect(openTo(nodeId('dora'), [server('ada'), reserved])).toMatchObject([{ id: 'ada' }]);
  expect(openTo(nodeId('dora'), [reserved])).toEqual([reserved]);
});
