/** Finds the braces of a command that may belong to another language, as in `awk '{print}'` or Python's `f"{total}"`. */
import { isCommandLauncher } from '../../../../../shared/domain/command-launchers.ts';
import { tokenizeCommand } from '../../../common/command-words/command-tokenizer.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import { programName, shellScriptsIn } from '../../../common/shell-scripts.ts';

/** Programs that take code or a pattern as an ordinary argument. The name may be part of a longer word, such as the command of `ssh`. */
const filterProgram = /(?:^|[\s|;(/\\])(?:[gmn]?awk|(?:go)?jq|jaq|yq|mlr|g?sed|[ef]?grep|rg)(?:\.exe)?(?:\s|$)/i;
/** The options after which an interpreter takes code. */
const codeOption = /^(?:-[a-zA-Z]*[ceE]|-[pr]|--eval|--command|--python-expr|eval)$/;
/** As in `%{http_code}`, `HEAD^{tree}`, `@{upstream}` and `\input{chapter}`. */
const afterSigil = /(?:[%@^#]|\\[a-zA-Z]+)\{[^{}]*\}/g;

export function namesInCode(argv: readonly string[]): ReadonlySet<string> {
  const code = argv.flatMap((word) => word.match(afterSigil) ?? []);
  // The tokenizer drops here-documents, and does not know PowerShell's blocks.
  for (const { language, from, to } of shellScriptsIn(argv))
    code.push(...argv.slice(from, to).filter((script) => language === 'powershell' || script.includes('<<')));

  let isFilter = false;
  let isInterpreter = false;
  let previous = '';
  for (const { text, role } of tokenizeCommand(argv)) {
    if (role === 'program' || role === 'script') isFilter = isInterpreter = false;
    isFilter ||= filterProgram.test(text);
    if (isFilter || (isInterpreter && codeOption.test(previous))) code.push(text);
    isInterpreter ||= isCommandLauncher(programName(text));
    previous = text;
  }
  return new Set(placeholdersIn(code));
}
