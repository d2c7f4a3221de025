import { failureError } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import type { Submitting } from '../planning.ts';
import { ProjectLayout, scriptFiles, taskScripts } from './project-paths.ts';
import type { SceneQuestion } from './scene-reader.ts';

/** Has a member with this version describe the scenes, and returns what it has printed. Throws a FailureError. */
export async function askMember(
  questions: readonly SceneQuestion[],
  version: string,
  stats: FileStatReader,
  { runHelperJob }: Submitting,
): Promise<string> {
  const layout = new ProjectLayout(
    questions.flatMap(({ scene, libraries }) => [scene, ...libraries].map(({ path }) => path)),
  );
  const items = questions.map(({ scene, libraries }, index) => ({
    ...{ file: null, line: scene.path.replace(/.*\//, ''), index },
    named: { project: JSON.stringify({ scene: scene.path, root: layout.root }) },
    namedFiles: layout.place([scene, ...libraries]),
  }));
  const output = await runHelperJob({
    name: english(msg('blender.readingJob')),
    argv: ['blender', '-b', '--python', `${taskScripts}/describe.py`, '--', '{project}'],
    uses: ['blender'],
    needs: `blender=${version}`,
    shared: await scriptFiles(stats),
    items,
  });
  if (output === null) throw failureError('cancelled', msg('blender.readingCancelled'));
  return output;
}
