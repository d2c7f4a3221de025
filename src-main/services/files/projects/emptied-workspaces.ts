import { join } from 'node:path';
import type { FollowedState } from '../../../../shared/domain/task.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import type { PlacedFiles } from '../ledger/placed-files.ts';
import { statEach } from '../paths/existence.ts';
import type { ProjectLogs } from './project-logs.ts';

export interface EmptyingDependencies {
  readonly projectLogs: Pick<ProjectLogs, 'emptiedAt' | 'empty'>;
  readonly ledger: { readonly files: Pick<PlacedFiles, 'inFolder'> };
  readonly store: { readonly statReader: FileStatReader };
}

export interface ProjectToEmpty {
  /** The real path. */
  readonly root: string;
  readonly isFresh: boolean;
  /** Set if a workspace may keep its copy of an ignored result that the user has deleted, as in the plans that release 0.8 has stored. */
  readonly mayKeep: ((path: string) => boolean) | undefined;
}

/** What a manifest says about emptying the project's workspaces; undefined if that was never needed. Throws on disk errors. */
export async function emptyingOf(
  peer: EmptyingDependencies,
  project: ProjectToEmpty,
): Promise<FollowedState | undefined> {
  const last = await peer.projectLogs.emptiedAt(project.root);
  const mustEmpty = project.isFresh || (await hasDeletedResult(peer, project, last));
  const emptiedAt = mustEmpty ? await peer.projectLogs.empty(project.root) : last;
  return emptiedAt === 0 ? undefined : { serial: emptiedAt, emptiedAt };
}

async function hasDeletedResult(
  { ledger, store }: EmptyingDependencies,
  { root, mayKeep }: ProjectToEmpty,
  since: number,
): Promise<boolean> {
  if (mayKeep === undefined) return false;
  const results = (await ledger.files.inFolder(root)).filter(({ run }) => run.submittedAt >= since);
  const stats = await statEach(
    store.statReader,
    results.map(({ entry }) => join(root, entry.path)),
  );
  return results.some(({ entry }, index) => stats[index] === null && mayKeep(entry.path));
}
