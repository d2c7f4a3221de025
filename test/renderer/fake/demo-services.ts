import type { Service } from '../../../shared/contract/services.ts';
import { nodes, type DemoVariant } from './demo-swarm.ts';

type Instance = Service['instances'][number];

/** The services registered in the demo swarm. */
export function demoServices(variant: DemoVariant, now: number): { services: Service[] } {
  const instance = (id: string, node: Instance['node'], change: Partial<Instance> = {}): Instance => ({
    id,
    node,
    speaks: 'http',
    version: '',
    tags: [],
    since: now - 5_400_000,
    roundTripMs: 0.7,
    open: 0,
    done: 0,
    failed: 0,
    restsMs: 0,
    status: { kind: 'available', text: 'Available' },
    ...change,
  });
  const subtitles = [
    instance('s1', nodes.studio, { version: '2.1', tags: ['large model'], open: 2, done: 148 }),
    instance('s2', nodes.render, {
      version: '2.0',
      done: 96,
      failed: 3,
      restsMs: 4_000,
      status: { kind: 'skipped', text: 'Skipped after a failure' },
    }),
  ];
  return {
    services:
      variant === 'empty'
        ? []
        : [
            {
              name: 'footage-db',
              needsChoice: true,
              instances: [
                instance('d1', nodes.desk, { speaks: 'tcp', open: 1, done: 12 }),
                instance('d2', nodes.studio, { speaks: 'tcp' }),
              ],
            },
            { name: 'subtitles', instances: subtitles },
            {
              name: 'wiki',
              instances: [instance('w1', nodes.attic, { done: 31, status: { kind: 'offline', text: 'Asleep' } })],
            },
          ],
  };
}
