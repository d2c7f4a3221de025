/** What `scripts/describe.py` prints. It may come from another member, and is then not trusted. */
import { posix } from 'node:path';
import * as z from 'zod/mini';
import { isObject, parseJson } from '../../../../shared/domain/json.ts';

const name = z.string().check(z.maxLength(4_096));
const path = name.check(z.refine((text) => posix.resolve('/', text) === text && !/[\0\\]/.test(text)));
/** Blender's own limit. */
const frame = z.int().check(z.gte(0), z.lte(1_048_574));

const referenceSchema = z.object({
  path,
  /** If `path` is a folder: the files in it. `#` stands for a number, and `*` for any part of a name. */
  members: z.array(name),
  /** The files of a numbered sequence that the render reads, as far as that is known. */
  expected: z.optional(z.array(name)),
  isLibrary: z.boolean(),
  /** A library from which objects are linked. */
  hasObjects: z.optional(z.boolean()),
  /** Its absence is no fault. */
  isOptional: z.boolean(),
  isRelative: z.boolean(),
});
export type Reference = z.infer<typeof referenceSchema>;

const reportSchema = z.object({
  scene: name,
  frames: z
    .object({ first: frame, last: frame, step: z.int().check(z.gte(1)) })
    .check(z.refine((f) => f.first <= f.last)),
  engine: name,
  isVideo: z.boolean(),
  hasOutputPath: z.boolean(),
  hasPicture: z.boolean(),
  hasScripts: z.boolean(),
  computesPaths: z.boolean(),
  stampsPath: z.boolean(),
  runsScripts: z.boolean(),
  layers: z.array(name),
  /** Not baked, unless the folder `bake` has the last frame. */
  simulations: z.array(z.object({ name, bake: z.optional(name) })),
  references: z.array(referenceSchema),
});
export type SceneReport = z.infer<typeof reportSchema>;

/** The reports in Blender's output, by the portable path of their scene. Null for a scene that it could not open. */
export function parseSceneReports(output: string): Map<string, SceneReport | null> {
  const reports = new Map<string, SceneReport | null>();
  for (const [, line = ''] of output.matchAll(/^SKEIN-SCENE (.*)/gm)) {
    const value = parseJson(line);
    if (isObject(value) && typeof value['scene'] === 'string')
      reports.set(value['scene'], reportSchema.safeParse(value).data ?? null);
  }
  return reports;
}
