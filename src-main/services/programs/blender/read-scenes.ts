/** Chooses the Blender that reads each scene, and finds the files that it names. */
import { usageError } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { chooseVersion, isAtLeast, leastVersionFor, type Installation } from './blender-version.ts';
import type { FoundReference, SceneFiles } from './scene-files.ts';
import type { AskMember, SceneQuestion, SceneReader } from './scene-reader.ts';
import { librariesOf, type Scene } from './scene.ts';

interface ReadingOptions {
  readonly files: SceneFiles;
  readonly installations: readonly Installation[];
  /** Asks a member that has this version. Absent for a preview, which sends nothing. */
  readonly ask?: ((questions: readonly SceneQuestion[], version: string) => Promise<string>) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Throws a FailureError. */
export async function readScenes(
  peer: { readonly self: NodeId; readonly scenes: SceneReader },
  selected: readonly Pick<Scene, 'item' | 'file'>[],
  { files, installations, ask, signal }: ReadingOptions,
): Promise<Scene[]> {
  // The result of an earlier step lies on a worker.
  const readable = (scenes: typeof selected) => scenes.flatMap(({ file }) => (file.stored === undefined ? file : []));
  const least = await leastVersionFor(readable(selected));
  const member: AskMember | null =
    ask === undefined || chooseVersion(installations, least, peer.self) === null
      ? null
      : async (questions) => {
          const newest = await leastVersionFor([...readable(selected), ...questions.flatMap((each) => each.libraries)]);
          const chosen = chooseVersion(installations, newest, peer.self);
          if (chosen === null)
            throw usageError(msg('blender.libraryTooNew', { version: newest }), msg('blender.installNewer'));
          return ask(questions, chosen.version);
        };

  async function read(wanted: typeof selected, asker: 'here' | AskMember | null, runsScripts = false) {
    const answers = await peer.scenes.read(readable(wanted), files, asker, signal);
    const scenes: Scene[] = [];
    for (const { item, file } of wanted) {
      const { report = null, isTrusted = false } = answers.get(file.path) ?? {};
      const references: FoundReference[] = [];
      for (const reference of report?.references ?? []) references.push(await files.find(reference, isTrusted));
      scenes.push({ item, file, references, report: isTrusted ? report : report && { ...report, runsScripts } });
    }
    return scenes;
  }

  const own = installations.find(({ node }) => node === peer.self)?.version;
  if (own === undefined || !isAtLeast(own, least)) return read(selected, member);
  const scenes = await read(selected, 'here');
  if (installations.every(({ version, slots }) => slots === 0 || isAtLeast(own, version))) return scenes;
  // Blender crashes on a library of a later version, or overlooks its files and simulations.
  const doubtful: Scene[] = [];
  for (const scene of scenes)
    if (scene.report === null || !isAtLeast(own, await leastVersionFor(librariesOf(scene)))) doubtful.push(scene);
  const runsScripts = scenes.some(({ report }) => report?.runsScripts);
  const again = await read(doubtful, member, runsScripts);
  return scenes.map((scene) => again.find(({ item, report }) => item === scene.item && report !== null) ?? scene);
}
