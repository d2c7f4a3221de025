import type { JobManifest } from '../../../../shared/domain/task.ts';

/** All tasks of a job share one, so that a workspace recognises its list. */
const narrowed = new WeakMap<JobManifest, JobManifest>();

/** What a task in a view is sent ahead. It fetches the rest of a project that travels only for the machines without a view. */
export function manifestInView(manifest: JobManifest): JobManifest {
  const ahead = manifest.view?.ahead;
  if (ahead === undefined) return manifest;
  return narrowed.getOrInsertComputed(manifest, () => {
    const paths = new Set(ahead);
    return { ...manifest, shared: manifest.shared.filter(({ path }) => paths.has(path)) };
  });
}
