import type { MailMessage, MailView } from '../../../shared/contract/mail.ts';
import { nodes, type DemoVariant } from './demo-swarm.ts';

const minuteMs = 60_000;

export function demoMail(variant: DemoVariant, now: number): MailView {
  if (variant === 'empty') return { boxes: [], outbox: [] };
  const waiting = { isGivenUp: false, bytes: 210, preview: 'Two coffees and a tea for the meeting room, please' };
  return {
    boxes: [
      {
        name: 'disk-reports',
        messages: 3,
        bytes: 214,
        oldestAt: now - 130 * minuteMs,
        isRead: false,
        from: [
          { machine: nodes.render, messages: 2 },
          { machine: nodes.attic, messages: 1 },
        ],
      },
      {
        name: 'orders',
        messages: 1,
        bytes: 62,
        oldestAt: now - 2_000,
        isRead: true,
        from: [{ machine: nodes.desk, messages: 1 }],
      },
    ],
    outbox: [
      {
        ...waiting,
        id: 41,
        to: nodes.laptop,
        box: 'orders',
        at: now - 42 * minuteMs,
        reason: `${nodes.laptop.name} is away.`,
      },
      {
        ...waiting,
        id: 42,
        to: nodes.laptop,
        box: 'orders',
        at: now - 3 * minuteMs,
        reason: `${nodes.laptop.name} is away.`,
      },
    ],
  };
}

export const demoLetters = (now: number): { messages: MailMessage[] } => ({
  messages: [
    { id: 12, from: nodes.render, at: now - 10 * minuteMs, body: '{"disk": "/scratch", "free": "41 GB"}' },
    { id: 9, from: nodes.attic, at: now - 70 * minuteMs, body: '{"disk": "/", "free": "118 GB"}' },
    { id: 7, from: nodes.render, at: now - 130 * minuteMs, body: '{"disk": "/scratch", "free": "212 GB"}' },
  ],
});
