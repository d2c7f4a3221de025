/** The loop of editing and building, beside rsync and ssh over a shared connection. */
import type { ProjectRow } from './options.ts';
import type { TaskScenario } from './task-scenario.ts';

const itemCount = 200;

/** A repository of random sources. Its name is new each time, and the commands find it by a wildcard. */
const newProject = (files: number, filesPerFolder: number): string => `
  rm -rf project-* there; mkdir project-$$; cd project-$$
  awk 'BEGIN { for (i = 0; i < ${files / filesPerFolder}; i++) print "d" int(i / 100) "/e" i }' | xargs mkdir -p items
  awk -v seed=$$ 'BEGIN {
    srand(seed)
    for (i = 0; i < ${files + itemCount}; i++) {
      folder = int(i / ${filesPerFolder})
      file = i < ${files} ? "d" int(folder / 100) "/e" folder "/f" i ".c" : "items/" i ".in"
      for (line = 0; line < 150; line++) print "int v" line " = " int(rand() * 1e9) ";" > file
      close(file)
    }
  }'
  echo 0 > edited; echo target > .gitignore; git init -q; git add .; sleep 1`;

const medium = newProject(5_000, 20);
const large = newProject(30_000, 2.3);

const connect = 'cd project-*; ssh="ssh -F $1 -o ControlMaster=auto -o ControlPath=$1.master -o ControlPersist=30"';
const push = 'rsync -a --delete --exclude .git -e "$ssh" ./ "rival:$2"';
const pull = 'rsync -a -e "$ssh" "rival:$2/" ./';
const overSsh = (command: string): string => `${connect}; ${push} && $ssh rival "cd $2 && ${command}" && ${pull}`;
const here = (words: string): string => `cd project-*; "$1" here -n --on two ${words}`;

const edit = (label: string, prepare: string, most: number): TaskScenario => ({
  label: `one file edited and one result, in ${label}`,
  isCommand: true,
  prepare,
  skein: here('-- cp edited result'),
  rivals: { ssh: overSsh('cp edited result') },
  check: 'cd project-*; cmp edited result && date >> edited',
  aim: { most, than: 'ssh' },
});

const firstRun = (label: string, prepare: string): TaskScenario => ({
  label: `the first run, in ${label}`,
  isCommand: false,
  prepare,
  skein: here('-- true'),
  rivals: { ssh: overSsh('true') },
  check: prepare,
  aim: { most: 2.5, than: 'ssh' },
});

const list = here(`--each-file 'items/*.in' -- sh -c 'cksum "$0" > "\${0%.in}.sum"' {file} > /dev/null`);
const checkList = `cd project-*; test $(ls items/*.sum | wc -l) = ${itemCount} && rm items/*.sum`;

export const projectScenarios: Readonly<Record<ProjectRow, TaskScenario>> = {
  'edit-medium': edit('5,000 files', medium, 1.5),
  'edit-large': edit('30,000 files and 13,000 folders', large, 1.5),
  'first-medium': firstRun('5,000 files', medium),
  'first-large': firstRun('30,000 files', large),
  items: {
    label: `${itemCount} items in 5,000 files, processor time`,
    isCommand: false,
    measure: 'processor',
    warmUps: 1,
    prepare: medium,
    skein: list,
    rivals: {
      'GNU Parallel': `${connect}; ${push} && parallel --will-cite -k -j4 --ssh "$ssh" -S rival --wd "$2" 'cksum {} > {.}.sum' ::: items/*.in && ${pull}`,
    },
    check: checkList,
    aim: { most: 1.2, than: 'GNU Parallel' },
  },
  'items-memory': {
    label: 'the worker’s peak memory, with a list in 30,000 files',
    isCommand: false,
    measure: 'memory',
    prepare: large,
    skein: list,
    rivals: {},
    check: checkList,
    aim: { most: 500 },
  },
};
