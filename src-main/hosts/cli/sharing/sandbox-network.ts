/** Helps the owner to give sandboxed tasks a working network. */
import type { SandboxState } from '../../../../shared/contract/sandbox.ts';
import type { CliContext } from '../cli-context.ts';
import { askYesOrNo, canPrompt } from '../terminal/prompt.ts';

const downloadAdvice = 'from conda-forge, without administrator’s rights: skein sandbox --download';
const outdated = 'This system’s pasta is old, so a task may wait two minutes for a closed port.';

/** On a terminal, asks whether to download `pasta` if that is needed. Returns the state afterwards. */
export async function offerPasta(context: CliContext, state: SandboxState): Promise<SandboxState> {
  if (state.pastaNeed === undefined || !canPrompt(context)) return state;
  const why = state.pastaNeed === 'missing' ? 'The sandbox’s network needs pasta, which is missing.' : outdated;
  if (!(await askYesOrNo(context, `${why} Get it from conda-forge?`))) return state;
  return (await context.node()).client.sandbox.set({ download: true });
}

/** The lines that say what to do, if anything. */
export function networkAdvice({ networkFlaw, pastaNeed }: SandboxState): string[] {
  if (networkFlaw === undefined)
    return pastaNeed === undefined ? [] : [outdated, `To get a newer one ${downloadAdvice}`];
  return [
    networkFlaw,
    ...(pastaNeed === 'missing' ? [`Or get it ${downloadAdvice}`] : []),
    // The AppArmor profiles of old versions can keep them out of the task's namespace.
    ...(pastaNeed === 'outdated' ? [`This system’s pasta is old. To get a newer one ${downloadAdvice}`] : []),
    'Or let them use this machine’s network, with the servers on its localhost: skein sandbox --share-network',
  ];
}
