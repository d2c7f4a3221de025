import type { StepName } from './steps.ts';
import { forwardedService } from './trial.ts';
import { filter, pieceSize, resultFiles, textFile } from './workloads/large-text.ts';
import { scriptFile } from './workloads/on-demand.ts';
import { buildScript } from './workloads/project.ts';
import { scheduleInterval } from './workloads/schedules.ts';
import { workflowFile } from './workloads/workflow.ts';

/** A line of shell that gets the items on standard input, and the processes that its baseline has to start as well. */
interface Command {
  readonly line: string;
  readonly starts: string;
}

const startNode = '"$node" -e 0';
const forEachItem = (line: string): string => `at=0; while read -r item; do ${line} </dev/null; at=$((at + 1)); done`;
const once = (line: string): Command => ({ line, starts: startNode });
const each = (line: string): Command => ({ line: forEachItem(`{ ${line}; }`), starts: forEachItem(startNode) });
const inWorkFolder = ({ line, starts }: Command): Command => ({ line: `cd work; ${line}`, starts });

/** Pipes a command that does not end by itself into `consumer`, and then stops it. */
const follow = (home: string, args: string, consumer: string): string => `
  trap 'kill "$(cat pid)"' EXIT
  exec 3<&0
  { "$node" "$skein" --home "${home}" ${args} & echo $! >pid; } | { ${consumer}; }
`;

const watchKeys = (consumer: string): string =>
  follow('$readerHome', 'kv watch "$name/" --from-revision "$revision"', consumer);
const runProject = inWorkFolder(once(`here here --on "$reader" -- sh -c '${buildScript}' </dev/null`));
const filterOnReader = `--on "$reader" -- ${filter.join(' ')}`;

export const commands: Readonly<Record<StepName, Command>> = {
  'kv put': each('here kv put "$name/$at" "$item"'),
  'kv get': each('there kv get "$name/$at"'),
  'kv ls': once(`there kv ls "$name/" | awk 'NR > 1 { print $NF }'`),
  'kv watch --from-revision': once(watchKeys('head -n "$count" | cut -f 4')),
  'kv put and watch': {
    line: watchKeys(`
      while read -r item <&3; do
        here kv put "$name/$item" "$item" </dev/null
        read -r _revision _type _key value
        echo "$value"
      done`),
    starts: `${startNode}; ${forEachItem(startNode)}`,
  },
  lock: each('here lock "$name" -- printenv SKEIN_FENCING_TOKEN'),
  'queue put': once('here queue put "$name" --each-line'),
  'queue take': {
    line: 'there queue take "$name" --until-empty -- awk 1',
    starts: `${startNode}; while read -r item; do echo "$item" | awk 1; done`,
  },
  'topic pub': once('here topic pub "$name" --each-line'),
  'topic sub': once(follow('$readerHome', 'topic sub "$name" --since 1h', 'head -n "$count" | cut -f 2')),
  'mail send': once('here mail send "$reader" "$name" --each-line'),
  'mail read': once('there mail read "$name" | cut -f 2'),
  'dht put': each('here dht put "$at" "$item"'),
  'dht get': each('there dht get "$at"'),
  call: each('echo "$item" | here call echo'),
  forward: {
    line: follow(
      '$writerHome',
      `forward ${forwardedService}`,
      `read -r address
      while read -r item <&3; do
        curl --silent --fail --noproxy '*' --data "$item" "http://$address/"
        echo
      done`,
    ),
    starts: `${startNode}; ${forEachItem('curl --version')}`,
  },
  submit: once('here submit --name "$name" --on "$reader" --each-line - --wait -- echo {line}'),
  logs: once('here logs last --raw'),
  here: runProject,
  'here after an edit': runProject,
  'run with files on demand': inWorkFolder(
    once(`here run --name "$name" --on "$reader" -- sh ${scriptFile} </dev/null`),
  ),
  split: inWorkFolder(
    once(`here split ${textFile} --by ${pieceSize} --to ${resultFiles.split} ${filterOnReader} </dev/null`),
  ),
  'split --pipe': inWorkFolder(
    once(`cat ${textFile} | here split --pipe --by ${pieceSize} ${filterOnReader} >${resultFiles.blocks}`),
  ),
  'run in a pipe': inWorkFolder(once(`cat ${textFile} | here run ${filterOnReader} >${resultFiles.pipe}`)),
  workflow: inWorkFolder(once(`here submit -f ${workflowFile} --wait </dev/null`)),
  'submit --every': inWorkFolder(
    each(
      `here submit --every '${scheduleInterval}' --name "$item" --on "$reader" --stdout "$item.txt" -- echo "$item"`,
    ),
  ),
  plans: once(`here plans | awk 'NR > 1 { print $2 }'`),
  'plan now': each('here plan now "$item" --wait'),
  'submit --watch': inWorkFolder(
    once(`here submit --watch 'inbox/*' --on "$reader" --stdout 'results/{name}.out' -- cat {file} </dev/null`),
  ),
  send: once('here send "$reader" "$name"'),
};

export const prelude = `
  node=$1 skein=$2 writerHome=$3 readerHome=$4 reader=$5 name=$6 count=$7 revision=$8
  here() { "$node" "$skein" --home "$writerHome" "$@"; }
  there() { "$node" "$skein" --home "$readerHome" "$@"; }
  set -e
  cd "$9"
  exec <items >printed
`;
