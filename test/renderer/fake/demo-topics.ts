import type { Topic, TopicEvent } from '../../../shared/contract/topics.ts';
import { nodes, type DemoVariant } from './demo-swarm.ts';

const minuteMs = 60_000;

export function demoTopics(variant: DemoVariant, now: number): { topics: Topic[] } {
  if (variant === 'empty') return { topics: [] };
  return {
    topics: [
      {
        name: 'renders',
        order: 'sender',
        kept: 212,
        received: 212,
        missed: 0,
        perMinute: 4,
        lastAt: now - 12_000,
        lastBy: nodes.render,
      },
      {
        name: 'front-desk',
        order: 'causal',
        kept: 18,
        received: 18,
        missed: 0,
        perMinute: 0,
        lastAt: now - 9 * minuteMs,
        lastBy: nodes.desk,
      },
      {
        name: 'takes',
        order: 'total',
        kept: 64,
        received: 64,
        missed: 0,
        perMinute: 1,
        lastAt: now - 44_000,
        lastBy: nodes.studio,
      },
    ],
  };
}

export const demoPosts = (now: number): TopicEvent[] => [
  { type: 'missed', sender: nodes.render, count: 500 },
  post(nodes.render, now - 14 * minuteMs, 'reel-07: frame 1,200 of 4,800'),
  post(nodes.studio, now - 11 * minuteMs, 'reel-08 is in the queue'),
  { type: 'missed', sender: nodes.attic, count: 2 },
  post(nodes.render, now - 12_000, 'reel-07: done, 4,800 frames in 38 min'),
];

const post = (sender: Topic['lastBy'], at: number, body: string): TopicEvent => ({
  type: 'post',
  sender,
  at,
  body,
  order: 'sender',
  number: 1,
});

export const demoListeners = {
  machines: [
    { ...nodes.desk, count: 1 },
    { ...nodes.studio, count: 2 },
  ],
};
