import type { Command, Option } from 'commander';
import { commandPath } from './command-tree.ts';

/** What `skein` and `skein -h` list, by heading. */
export const commonCommands: Readonly<Record<string, readonly string[]>> = {
  'Get started:': ['init', 'invite', 'join', 'accept', 'status', 'open'],
  'Run jobs:': ['run', 'here', 'submit', 'ps', 'logs', 'cancel'],
};

/** The flags that `-h` shows, in this order, for commands that have too many. Other commands show all of theirs. */
export const commonFlags: Readonly<Record<string, string>> = {
  run: '--on --needs --input --with --output --into --no-apply --tty --env --timeout --dry-run',
  here: '--on --needs --setup --with --input --output --no-apply --fresh --tty --each-file --shards --env --dry-run',
  submit:
    '--each-file --each-line --array --input --project --with --output --into --no-apply --on --needs --every --file --wait --dry-run',
  split: '--by --to --pipe --header --no-header --input --with --overwrite --on --retries --dry-run',
  accept: '--from --only --ask --when --cores --memory --slots --always',
};

interface FlagSummaries {
  readonly commands: readonly string[];
  readonly flags: Readonly<Record<string, string>>;
}

/** One-line texts for flags whose description is too long for `-h`. Each must still name any deletion or overwrite. */
export const flagSummaries: readonly FlagSummaries[] = [
  {
    commands: ['run', 'here', 'submit', 'split'],
    flags: {
      '--each-file': 'one task per matching file; {} is its path',
      '--each-line': 'one task per line of a file; {} is the line',
      '--array': 'one task per number, such as 1-100; {} is the number',
      '--shards': 'run n copies; {index} counts from 1 to {count}',
      '--by': 'size of a piece: 30s, 20pages, 10000lines or 100M',
      '--to': 'file for the joined result',
      '--pipe': 'split standard input; write to standard output',
      '--header': 'give every piece the CSV header row',
      '--input': 'send this file or folder to every task',
      '--project': 'send the project; edits replace your files',
      '--with': 'install a conda-forge package, such as ffmpeg',
      '--setup': 'install dependencies first, once per machine',
      '--output': 'return only these files; edited inputs replace yours',
      '--into': 'save the results in this folder',
      '--no-apply': 'keep your own files as they are',
      '--overwrite': 'let results replace existing files',
      '--fresh': 'first delete the other machine’s copy of the project',
      '--on': 'run only on this machine; “all” runs on every one',
      '--needs': 'require hardware or programs, such as gpu,ram>=8G',
      '--every': 'run on a schedule, such as “day at 02:00”',
      '--file': 'read the job from a YAML or JSON file',
      '--tty': 'run in a terminal, for shells and editors',
      '--env': 'set an environment variable',
      '--wait': 'wait for the job to finish',
      '--dry-run': 'list the tasks and files to send, but run nothing',
    },
  },
  {
    commands: ['pause', 'resume', 'keep', 'peer drain', 'daemon restart', 'daemon log', 'daemon changes'],
    flags: { '--machine': 'do this on another machine, or on “all” (admins only)' },
  },
  {
    commands: ['invite'],
    flags: { '--role': 'observer, submitter, worker (default) or admin' },
  },
  {
    commands: ['show'],
    flags: { '--csv': 'print the tasks as a CSV table' },
  },
  {
    commands: ['again'],
    flags: { '--wait': 'wait for the job to finish' },
  },
  {
    commands: ['save'],
    flags: { '--share-secrets': 'let all members read its webhook and other secrets' },
  },
  {
    commands: ['approve'],
    flags: { '--force': 'approve even if this machine must leave its own swarm for that' },
  },
  {
    commands: ['peer show'],
    flags: { '--load': 'show its load over this period instead (default: 1h)' },
  },
  {
    commands: ['peer unplug'],
    flags: { '--yes': 'do not ask, even if the swarm would lose its majority' },
  },
  {
    commands: ['accept'],
    flags: {
      '--only': 'allow only these programs; “any” allows all',
      '--when': 'set conditions, such as “nobody here, 22:00-07:00”',
      '--memory': 'total memory that other members can use, or “all”',
      '--always': 'with a job id: also approve its machine’s future jobs',
    },
  },
  {
    commands: ['daemon start', 'daemon run'],
    flags: {
      '--port': 'port for other machines (default: 41731)',
      '--session-ttl-ms': 'lose locks and tasks after this long offline',
    },
  },
  {
    commands: ['daemon restart'],
    flags: {
      '--installed': 'switch to the version that is now installed',
      '--drain': 'first wait for its tasks and locks',
      '--no-drain': 'interrupt its tasks and locks (default for one machine)',
    },
  },
  {
    commands: ['serve'],
    flags: {
      '--check': 'take calls only while a GET of this path succeeds',
      '--repeatable': 'retry an interrupted call on another instance',
      '--slots': 'calls to run at the same time (default: CPU count)',
    },
  },
  {
    commands: ['call', 'forward'],
    flags: {
      '--policy': 'how to choose an instance, such as round-robin',
      '--timeout': 'give up after this long',
      '--method': 'HTTP method (default: POST with input, otherwise GET)',
      '--header': 'HTTP header, such as “accept: text/plain”',
    },
  },
  {
    commands: ['lock', 'lock acquire', 'lock try', 'lock latch'],
    flags: {
      '--slots': 'allow n holders at the same time (a semaphore)',
      '--delay': 'how long a lost lock stays unavailable (default: 15s)',
      '--until-released': 'hold it until “skein lock release”, even while offline',
    },
  },
  {
    commands: ['lock barrier'],
    flags: { '--timeout': 'stop waiting for the others after this long' },
  },
  {
    commands: ['queue put'],
    flags: {
      '--file': 'use a file of up to 1 GiB as the message',
      '--key': 'ignore later messages with the same key',
    },
  },
  {
    commands: ['queue take'],
    flags: {
      '--jobs': 'messages to process at the same time (default: 1)',
      '--timeout': 'stop a command after this long, and fail its message',
    },
  },
  {
    commands: ['topic pub'],
    flags: { '--order': 'ordering guarantee: none, sender (default), causal or total' },
  },
  {
    commands: ['topic sub'],
    flags: {
      '--prefix': 'follow every topic that starts with this name',
      '--from': 'also print earlier messages, from this number on',
    },
  },
  {
    commands: ['mail send'],
    flags: { '--wait': 'wait for delivery, even if the machine is offline' },
  },
  {
    commands: ['recover'],
    flags: {
      '--abandon': 'voters to give up for good; omit it for a preview',
      '--no-wait': 'fail at once if a second admin must confirm',
      '--timeout': 'how long to wait for a second admin (default: 10m)',
    },
  },
];

export function commonFlagsOf(command: Command): Option[] {
  const visible = command.options.filter(({ hidden }) => !hidden);
  const names = commonFlags[commandPath(command)]?.split(' ');
  return names?.flatMap((name) => visible.filter(({ long }) => long === name)) ?? visible;
}

/** Undefined if the flag's own description is short enough. */
export function flagSummaryOf(command: Command, { long = '' }: Option): string | undefined {
  const path = commandPath(command);
  return flagSummaries.find(({ commands, flags }) => commands.includes(path) && long in flags)?.flags[long];
}
