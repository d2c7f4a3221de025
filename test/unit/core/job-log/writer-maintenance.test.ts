import { expect, it } from 'vitest';
import { nodeId, sessionId, slot } from '../../../../shared/domain/ids.ts';
import { LogCopy } from '../../../../src-main/core/job-log/log-copy.ts';
import { commandsToReachBase } from '../../../../src-main/core/job-log/writer-maintenance.ts';
import { level32, level39, level40 } from '../../../released-levels.ts';
import { capacity, Log } from '../state-machine/harness.ts';

it.each([level32, level39])(
  'a job log at level %i is raised to the base level, and keeps the sessions that support it',
  (level) => {
    const log = new Log();
    log.state.levels.initialize(level);
    for (const [name, supports] of Object.entries({ old: level, updated: level40 })) {
      const machine = { session: sessionId(`${name}#1.1`), node: nodeId(name), name };
      log.do({
        type: 'session-opened',
        ...machine,
        ttlMs: 1,
        capacity: capacity(1),
        program: { version: '', supports },
      });
    }
    const copy = new LogCopy(nodeId('old'), log.state, slot(1));
    for (const command of commandsToReachBase(copy)) expect(log.do(command).type).toBe('done');
    expect([log.state.levels.level, log.state.sessions.list().map(({ name }) => name)]).toEqual([level40, ['updated']]);
    expect(commandsToReachBase(copy)).toEqual([]);
  },
);
