import { expect, it } from 'vitest';
import { createSkeinClient } from '../../../../../shared/contract/client.ts';
import { withResponseDefaults } from '../../../../../src-main/hosts/cli/connection/response-defaults.ts';
import { fakeServices } from '../../../api/fake-services.ts';

const call = { signal: new AbortController().signal };

it('fills in defaults for the fields missing from the response of an older node', async () => {
  const { view, ...frame } = await fakeServices().swarm.overview(call);
  const { kept: _kept, ...former } = view;
  const older = { call: async () => ({ ...frame, view: former }) };
  const { overview } = createSkeinClient(withResponseDefaults(older)).swarm;
  expect((await overview()).view).toMatchObject({ kept: null, self: view.self });
});

it('derives the status of a machine for an older node, also in a live view', async () => {
  const frame = await fakeServices().peers.list(call);
  const paused = { ...frame.view.peers[0], status: undefined, slots: 0, running: 0, assigned: { count: 2, first: [] } };
  async function* frames() {
    yield { ...frame, view: { peers: [paused] } };
  }
  const { watch } = createSkeinClient({ call: async () => frames() }).peers;
  const { value } = await (await watch()).next();
  expect(value).toMatchObject({ view: { peers: [{ status: { kind: 'maybe-paused', tasks: 2 } }] } });
});
