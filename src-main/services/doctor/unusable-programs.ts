/** Tells the owner which programs other members have asked for in vain, because they cannot start in the sandbox. */
import type { Finding } from '../../../shared/contract/diagnosis.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { UnusableProgram } from '../../ports/sandbox.ts';

export function unusableProgramFinding({ program, cause, file }: UnusableProgram): Unrendered<Finding> {
  const words = {
    hidden: { text: msg('machine.programHidden', { program, file }), next: msg('machine.programHiddenNext') },
    packaged: { text: msg('machine.programPackaged', { program }), next: msg('machine.programPackagedNext') },
    library: { text: msg('machine.programLibrary', { program, file }), next: msg('machine.programLibraryNext') },
  };
  return { about: 'files', state: 'notice', ...words[cause] };
}
