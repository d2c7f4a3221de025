import { resolve } from 'node:path';
import type { Clock } from '../../../ports/clock.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import { lastMatch } from '../../common/last-match.ts';
import type { Program, OutputSample } from '../program.ts';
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

/**
 * Parses `Fra:12 Mem:… | Sample 32/128`: the progress within one frame, and that frame's position in the command's
 * frame range.
 */
function blenderProgress({ command, end }: OutputSample): number | null {
  const [line, frame] = lastMatch(end, /^.*\bFra: ?(\d+)\b.*$/gm) ?? [];
  if (line === undefined) return null;
  const [, done = 0, all = 1] = /\b(?:Sample|Rendered) (\d+)\/(\d+)\b/.exec(line) ?? [];
  const part = /\| Finished$/.test(line) ? 1 : Number(done) / Number(all);
  const [first, final] = parseFrameRange(command) ?? [];
  if (first === undefined || final === undefined) return null;
  return (100 * (Number(frame) - first + part)) / (final - first + 1);
}

function parseFrameRange(command: string): readonly [number, number] | null {
  const [, one, until = one] = / (?:-f|--render-frame) (\d+)(?:\.\.(\d+))?(?= |$)/.exec(command) ?? [];
  if (one !== undefined) return [Number(one), Number(until)];
  const start = / (?:-s|--frame-start) (\d+)/.exec(command)?.[1];
  const end = / (?:-e|--frame-end) (\d+)/.exec(command)?.[1];
  return start === undefined || end === undefined ? null : [Number(start), Number(end)];
}
