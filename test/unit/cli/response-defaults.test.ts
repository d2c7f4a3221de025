import { expect, it } from 'vitest';
import { createSkeinClient } from '../../../shared/contract/client.ts';
import { withResponseDefaults } from '../../../src-main/hosts/cli/response-defaults.ts';
import { fakeServices } from '../api/fake-services.ts';

const call = { signal: new AbortController().signal };

it('fills in defaults for the fields missing from the response of an older node', async () => {
  const { view, ...frame } = await fakeServices().swarm.overview(call);
  const { kept: _kept, ...former } = view;
  const older = { call: async () => ({ ...frame, view: former }) };
  const { overview } = createSkeinClient(withResponseDefaults(older)).swarm;
  expect((await overview()).view).toMatchObject({ kept: null, self: view.self });
});
