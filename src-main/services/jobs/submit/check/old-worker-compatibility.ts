import { FailureError } from '../../../../../shared/domain/failure.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { levelOf } from '../../../../core/levels/feature-levels.ts';
import { checkFeatureLevel, type LevelView } from '../../../../core/node/level-gate.ts';
import { expandUnquoted, labelOf, type PlaceholderValues } from '../../../common/placeholders.ts';
import { taskItemAt } from '../../../files/manifests/long-list.ts';
import { quotedCommand } from '../../run/attempt/task-command.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';

type Plan = Pick<SubmissionPlan, 'items' | 'long'> & {
  readonly spec: Pick<SubmissionPlan['spec'], 'argv' | 'outputs' | 'env'>;
};

/**
 * Workers below feature level 34 paste values into a command as they are. While the swarm has any, this throws
 * `unsupported-version` for a job that they would run differently. All other jobs run everywhere.
 */
export function checkOlderWorkers(plan: Plan, view: LevelView): void {
  if (view.state.levels.can.quotedPlaceholders) return;
  const feature = featureMisreadByOlderWorkers(plan);
  const failure = feature === null ? null : checkFeatureLevel(feature, levelOf.quotedPlaceholders, view);
  if (failure !== null) throw new FailureError(failure);
}

function featureMisreadByOlderWorkers(plan: Plan): Text | null {
  const { argv, outputs, env } = plan.spec;
  const list = plan.long?.type === 'some' ? plan.long.of : plan.long;
  if (list?.type === 'range' && list.digits !== undefined) return msg('feature.longPaddedRange');
  const literals = [...argv, ...outputs, ...Object.values(env)].join(' ').match(/(?<!\$)\{\{[^{}]*\}\}/g) ?? [];
  for (const values of tasksOf(plan)) {
    const literal = literals.find((text) => expandUnquoted(text, values) !== text);
    if (literal !== undefined) return msg('feature.literalPlaceholder', { literal });
    const pasted = argv.map((word) => expandUnquoted(word, values));
    if (quotedCommand(argv, values, 'if-needed').some((word, position) => word !== pasted[position]))
      return msg('feature.quoting', { label: labelOf(values).slice(0, 100) });
  }
  return null;
}

function* tasksOf({ items, long }: Plan): Generator<PlaceholderValues> {
  for (const { index, file, line, named } of items) yield { index, named, file: file?.path, line: line ?? undefined };
  // Checking a million tasks would take seconds. Values without special characters need no quoting, so only the first
  // of those is checked.
  for (let position = 0; position < (long?.count ?? 0); position++) {
    const item = taskItemAt({ items: [], long }, position);
    if (item === undefined) continue;
    const isPlainValue = /^\w[\w./:-]*$/.test(item.line ?? '0');
    if (position === 0 || !isPlainValue) yield item;
  }
}
