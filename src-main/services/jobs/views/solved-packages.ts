import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import { parsePackageFile } from '../../../../shared/domain/environment.ts';
import { compareText } from '../../../../shared/domain/ids.ts';
import type { JobManifest } from '../../../../shared/domain/task.ts';

/** The versions that a job has pinned, by name. */
export const solvedPackages = (manifest: JobManifest | null): Pick<JobDetail, 'builds'> =>
  manifest?.environment === undefined
    ? {}
    : {
        builds: manifest.environment.builds.map(({ platform, packages }) => ({
          platform,
          packages: packages.map(({ file }) => parsePackageFile(file)).sort((a, b) => compareText(a.name, b.name)),
        })),
      };
