/** `npm run test:update [-- SCENARIO…]`: updates swarms of real releases, which are built from git, to this version. */
import { updateBusySwarm } from './update/from-last-release.ts';
import { updateAroundOlderNode, updateReturningNode, updateWithForgottenMember } from './update/from-older-release.ts';

const scenarios: Record<string, () => Promise<void>> = {
  busy: updateBusySwarm,
  'forgotten-member': updateWithForgottenMember,
  'older-node': updateAroundOlderNode,
  'returning-node': updateReturningNode,
};

const named = process.argv.slice(2);
for (const name of named.length > 0 ? named : Object.keys(scenarios)) {
  const scenario = scenarios[name];
  if (scenario === undefined) throw new Error(`${name} is not one of ${Object.keys(scenarios).join(', ')}`);
  console.log(`\n${name}`);
  await scenario();
}
