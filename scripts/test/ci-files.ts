/**
 * The slow test files that CI runs after `npm test`. Each subject has a test with real nodes, disks or programs,
 * chosen by coverage and measured duration. To make room for another, start from the slowest files that `.ci/run` prints.
 */
import { projects } from './test-suites.ts';

const filesBySubject = {
  'lost data': [
    'folder-model/folder-model',
    'unit/adapters/disk/crash-states',
    'unit/adapters/disk/outside-files',
    'unit/services/folder-changes',
    'integration/disk-journal',
    'integration/user-file-operations',
    'integration/differential/damage-and-losses',
    'integration/differential/failing-writes',
    'integration/large-work/apply-and-undo',
    'integration/large-work/full-home',
    'integration/large-work/interrupted-submit',
    'integration/large-work/renames-and-undo',
    'integration/large-work/workspace-state',
    'integration/large-work/replaced-inputs',
    'integration/large-work/unplugged-disks',
    'integration/large-work/user-files',
  ],
  permissions: [
    'integration/api/web-server',
    'integration/inherited-descriptors',
    'integration/large-work/consent',
    'integration/owner-approval',
    'integration/removed-member',
    'integration/sandbox',
  ],
  'failover and consensus': [
    'e2e/cluster/no-quorum',
    'integration/divergence',
    'integration/quorum-recovery',
    'integration/restored-backup',
    'integration/voter-handover-on-stop',
    'simulator/simulator',
  ],
  locks: ['e2e/cluster/locks-and-leaving'],
  'released homes and versions': ['integration/released-homes', 'integration/mixed-versions'],
  'pairing and networks': ['integration/libp2p-network', 'integration/libp2p-pairing', 'integration/libp2p-relay'],
  diagnosis: ['integration/unreachable-machines'],
  'task assignment': ['integration/balanced-jobs', 'integration/decentralized-jobs', 'integration/large-work/race'],
  'jobs and their results': ['integration/created-files', 'integration/kinds-of-jobs', 'integration/rerun-jobs'],
  'memory, cores and graphics cards': ['integration/memory-and-cores', 'integration/large-work/gpus'],
  projects: ['integration/differential/project-parts', 'integration/differential/any-command'],
  packages: ['integration/differential/environment-isolation'],
  recipes: ['integration/added-program', 'integration/docs/recipes', 'integration/differential/blender-reading'],
  'splitting large files': ['integration/large-work/early-pieces'],
  'workflows, schedules and watched folders': ['integration/workflow-steps', 'integration/large-work/watch'],
  'long-running programs': ['integration/large-work/long-running'],
  'managing other machines': ['integration/large-work/management'],
  'values and client libraries': [
    'integration/api/descriptions',
    'integration/client',
    'integration/conformance/nothing-ignored',
    'integration/conformance/owners-and-deadlines',
    'integration/python-module',
  ],
  'queues, topics and mail': ['integration/queues', 'integration/topics', 'integration/mail'],
  'services and the hash table': ['integration/services', 'integration/dht'],
  'sending files': ['integration/sending'],
  'starting at login, and sleep': ['integration/autostart', 'integration/stay-awake', 'integration/wake-on-lan'],
  'the window in a browser': ['e2e/windowed-real/signing-in'],
  'branches for other systems': ['integration/macos/node-as-on-macos', 'e2e/electron/other-systems'],
};

export const ciFiles = Object.values(filesBySubject).flatMap((files) => files.map((file) => `test/${file}.test.ts`));
export const ciProjects = [...projects.heavy, ...projects.integration, ...projects.media, ...projects.endToEnd];
