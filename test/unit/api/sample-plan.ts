import type { Plan } from '../../../shared/contract/plans.ts';

export const samplePlan: Plan = {
  id: 1,
  name: 'backup',
  command: './backup.sh',
  folder: '/home/ada',
  state: 'active',
  missed: 'run',
  overlap: false,
  when: { type: 'every', text: 'day at 02:00', timeZone: 'Europe/Berlin' },
  nextAt: Date.parse('2026-11-24T01:00Z'),
  runs: [{ dueAt: Date.parse('2026-11-23T01:00Z'), state: 'succeeded', job: 12, reason: '' }],
};
