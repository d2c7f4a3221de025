/** Tells the owner what does not work in the sandbox. */
import type { Finding } from '../../../shared/contract/diagnosis.ts';
import type { SandboxState } from '../../../shared/contract/sandbox.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { UnusableProgram } from '../../ports/sandbox.ts';

/** `sandbox` is null if it is off. */
export function sandboxFindings(sandbox: SandboxState | null): Unrendered<Finding>[] {
  const { flaw = null, networkFlaw, pastaNeed } = sandbox ?? {};
  if (flaw !== null) return [{ about: 'files', state: 'notice', text: msg('machine.sandboxBroken'), next: flaw }];
  if (networkFlaw === undefined) return [];
  const downloads = { missing: msg('machine.downloadPasta'), outdated: msg('machine.downloadNewerPasta') };
  const next = pastaNeed === undefined ? '' : downloads[pastaNeed];
  return [{ about: 'files', state: 'notice', text: networkFlaw, next }];
}

/** A program that other members have asked for in vain, because it cannot start in the sandbox. */
export function unusableProgramFinding({ program, cause, file }: UnusableProgram): Unrendered<Finding> {
  const words = {
    hidden: { text: msg('machine.programHidden', { program, file }), next: msg('machine.programHiddenNext') },
    packaged: { text: msg('machine.programPackaged', { program }), next: msg('machine.programPackagedNext') },
    library: { text: msg('machine.programLibrary', { program, file }), next: msg('machine.programLibraryNext') },
  };
  return { about: 'files', state: 'notice', ...words[cause] };
}
