import type { FollowedState } from '../../../../shared/domain/task.ts';
import type { ProjectLogs } from './project-logs.ts';

export interface EmptyingDependencies {
  readonly projectLogs: Pick<ProjectLogs, 'emptiedAt' | 'empty'>;
}

export interface ProjectToEmpty {
  /** The real path. */
  readonly root: string;
  readonly isFresh: boolean;
}

/** What a manifest says about emptying the project's workspaces; undefined if that was never needed. Throws on disk errors. */
export async function emptyingOf(
  { projectLogs }: EmptyingDependencies,
  { root, isFresh }: ProjectToEmpty,
): Promise<FollowedState | undefined> {
  const emptiedAt = await (isFresh ? projectLogs.empty(root) : projectLogs.emptiedAt(root));
  return emptiedAt === 0 ? undefined : { serial: emptiedAt, emptiedAt };
}
