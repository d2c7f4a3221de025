import { taskRulesAt } from '../frozen/task-rules.ts';
import type { LevelTable } from '../levels/level-table.ts';
import type { TaskRules } from '../tasks/task-rules.ts';

/** The rules by which the next entry of this log is applied. */
export const taskRulesOf = ({ levels }: { readonly levels: LevelTable }): TaskRules => taskRulesAt(levels.level);
