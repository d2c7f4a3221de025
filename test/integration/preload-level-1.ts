/** Preloaded into a node process to turn it into a feature level 1 version, which knows nothing of job priorities. */
import { readFileSync } from 'node:fs';
import { rewriteSources } from '../simulator/mutants/rewrite-sources.ts';

const levelsFile = 'src-main/core/levels/feature-levels.ts';
// Read the file instead of importing it, because a module that is already loaded cannot be rewritten.
const [supported = ''] = /export const supportedLevel = .+;/.exec(readFileSync(levelsFile, 'utf8')) ?? [];

rewriteSources([
  {
    file: levelsFile,
    original: supported,
    mutated: 'export const supportedLevel = 1;',
  },
  {
    file: 'src-main/core/state-machine/job-schema.ts',
    original:
      "  priority: added(11, enumeration(jobPriorities), { level: levelOf.priorities, what: msg('feature.priority') }),\n",
    mutated: '',
  },
  {
    file: 'src-main/core/state-machine/job-schema.ts',
    original:
      "  among: added(12, boxedList('Nodes', node, membersMax), {\n    level: levelOf.machineChoice,\n    what: msg('feature.machineList'),\n  }),\n",
    mutated: '',
  },
  {
    file: 'src-main/services/mail/incoming-mail.ts',
    original: 'rpc.serve(requests.deliverMail,',
    mutated: "rpc.serve({ ...requests.deliverMail, service: 'unknown' },",
  },
  {
    file: 'src-main/wire/command-codecs.ts',
    original: '      ticketed: optional(8, bool),\n',
    mutated: '',
  },
  {
    file: 'src-main/wire/command-codecs.ts',
    original: '  role: optional(3, stringEnum(...roles)),\n',
    mutated: '',
  },
  {
    file: 'src-main/wire/command-codecs.ts',
    original: '      signature: optional(5, hex(64)),\n',
    mutated: '',
  },
]);
