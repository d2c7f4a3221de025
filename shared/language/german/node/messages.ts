import type { NodeMessages } from '../../english/node/messages.ts';
import { blender } from './blender.ts';
import { coordination } from './coordination.ts';
import { disk } from './disk.ts';
import { doctor } from './doctor.ts';
import { drill } from './drill.ts';
import { feature } from './feature.ts';
import { files } from './files.ts';
import { fuse } from './fuse.ts';
import { input } from './input.ts';
import { jobFile } from './job-file.ts';
import { join } from './join.ts';
import { log } from './log.ts';
import { machine } from './machine.ts';
import { messaging } from './messaging.ts';
import { network } from './network.ts';
import { node } from './node.ts';
import { packages } from './packages.ts';
import { placement } from './placement.ts';
import { question } from './question.ts';
import { recovery } from './recovery.ts';
import { restart } from './restart.ts';
import { results } from './results.ts';
import { run } from './run.ts';
import { schedule } from './schedule.ts';
import { split } from './split.ts';
import { status } from './status.ts';
import { stored } from './stored.ts';
import { submit } from './submit.ts';
import { swarm } from './swarm.ts';
import { task } from './task.ts';
import { term } from './term.ts';
import { transfer } from './transfer.ts';
import { verify } from './verify.ts';

/** In ICU MessageFormat. `<t>{reason}</t>` marks a value that is itself a message and is translated too. */
export const nodeMessages: NodeMessages = {
  ...blender,
  ...coordination,
  ...disk,
  ...doctor,
  ...drill,
  ...feature,
  ...files,
  ...fuse,
  ...input,
  ...jobFile,
  ...join,
  ...log,
  ...machine,
  ...messaging,
  ...network,
  ...node,
  ...packages,
  ...placement,
  ...question,
  ...recovery,
  ...restart,
  ...results,
  ...run,
  ...verify,
  ...schedule,
  ...split,
  ...status,
  ...stored,
  ...submit,
  ...swarm,
  ...task,
  ...term,
  ...transfer,
};
