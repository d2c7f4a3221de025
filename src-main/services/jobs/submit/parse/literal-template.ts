/** The command of a job that has no list, and therefore no placeholders. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { projectProgramOf } from '../../../../../shared/domain/program-use.ts';
import { escapeBraces } from '../../../common/placeholders.ts';
import type { CommandTemplate, TemplateInput } from './command-template.ts';

/** A program that plans a job's tasks makes a list of its own. `on: all` is none: it runs one command on several machines. */
export const hasList = (submission: Pick<CheckedSubmission, 'each' | 'matrix' | 'replicas' | 'uses'>): boolean =>
  submission.each.type !== 'once' ||
  (submission.matrix ?? submission.replicas ?? projectProgramOf(submission)) !== undefined;

/** Workers replace the placeholders that a task has a value for, whatever its job, so those are escaped. */
export function literalTemplate({ argv, outputs, env, each }: TemplateInput): CommandTemplate {
  const names = each.type === 'machines' ? ['index', 'line'] : ['index'];
  const escape = (text: string): string => escapeBraces(text, names);
  return {
    argv: argv.map(escape),
    outputs: outputs.map(escape),
    env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, escape(value)])),
    named: () => undefined,
  };
}
