import type { Overview } from '../../../shared/contract/swarm.ts';
import { translated } from '../../../shared/language/i18n.ts';
import { phrase } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

const secondMs = 1_000;
const minuteMs = 60 * secondMs;
const hourMs = 60 * minuteMs;

export const demoActivity = (now: number): Overview['activity'] => [
  {
    id: 12,
    at: now - 4 * secondMs,
    kind: 'task',
    text: translated(
      msg('swarm.jobEnded', {
        name: msg('term.quoted', { name: 'Thumbnails' }),
        outcome: 'succeeded',
        done: phrase`, ${msg('swarm.tasksDone', { succeeded: 26, taskCount: 26 })}`,
      }),
    ),
  },
  {
    id: 11,
    at: now - 31 * secondMs,
    kind: 'refused',
    text: translated(
      msg('swarm.lateResultRefused', { number: 88, name: msg('term.quoted', { name: 'OCR, archive box 17' }) }),
    ),
  },
  {
    id: 10,
    at: now - 65 * secondMs,
    kind: 'lock',
    text: 'studio-mac took the lock “nightly-backup”',
  },
  {
    id: 9,
    at: now - 4 * minuteMs,
    kind: 'member',
    text: 'attic has stopped answering',
  },
  {
    id: 8,
    at: now - 9 * minuteMs,
    kind: 'task',
    text: translated(
      msg('swarm.taskEnded', {
        number: 41,
        state: 'failed',
        name: msg('term.quoted', { name: 'Colour sweep' }),
        machine: 'studio-mac',
      }),
    ),
  },
  {
    id: 7,
    at: now - 19 * minuteMs,
    kind: 'coordinator',
    text: 'render-box is the coordinator: after old-laptop stopped answering, it won the Bully election in 42 ms because it has the highest priority of the voting machines in reach, and studio-mac confirmed it (2 of 3 votes)',
    details: 'Paxos ballot: epoch 0, configuration 2, round 3, rank (priority) 100.',
  },
  { id: 6, at: now - 42 * minuteMs, kind: 'policy', text: 'The admin at studio-mac paused this machine' },
  {
    id: 5,
    at: now - 2 * hourMs,
    kind: 'config',
    text: 'Voters are now render-box, studio-mac, ada-desk',
  },
  { id: 4, at: now - 30 * hourMs, kind: 'member', text: 'ben-laptop is online' },
];
