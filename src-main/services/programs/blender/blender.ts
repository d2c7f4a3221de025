import { resolve } from 'node:path';
import type { Clock } from '../../../ports/clock.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import type { Program } from '../program.ts';
import { blenderProgress } from './blender-progress.ts';
import { planScenes } from './plan-scenes.ts';
import { isAtOrBelow } from './scene-files.ts';
import { SceneReader } from './scene-reader.ts';

export function createBlenderProgram(runTool: RunTool, clock: Clock): Program {
  const reader = new SceneReader(runTool, clock);
  return {
    name: 'blender',
    installation: {
      title: 'Blender',
      homepage: 'https://www.blender.org/download/',
      apt: 'blender',
      brew: '--cask blender',
      winget: 'BlenderFoundation.Blender',
      folders: {
        darwin: [
          '/Applications',
          '$HOME/Applications',
          '$HOME/Library/Application Support/Steam/steamapps/common/Blender',
        ].map((folder) => `${folder}/Blender*.app/Contents/MacOS`),
        win32: ['$ProgramFiles/Blender Foundation/Blender*', '$ProgramFiles(x86)/Steam/steamapps/common/Blender'],
      },
    },
    // With another argument, Blender opens its window.
    versionArgument: '--version',
    peakMegabytes: () => 2_000,
    planner: {
      callerVariables: ['OCIO', 'BLENDER_OCIO'],
      // An input outside the folder is only a permission to send what the scenes use of it.
      inputsOf: ({ cwd, inputs }) => inputs.filter((path) => isAtOrBelow(cwd, resolve(cwd, path))),
      plan: (plan, context) => planScenes(reader, plan, context),
    },
    progress: blenderProgress,
  };
}
