import type { Command, Option } from 'commander';

/** Headings of the help, each with its space-separated entries, in display order. */
type HelpGroups = Readonly<Record<string, string>>;

const commandGroups: HelpGroups = {
  'Get started:': 'init invite join status open',
  'Run jobs:': 'run here submit split ps show logs wait cancel retry again explain fetch apply undo',
  'Manage jobs:': 'answers hold release priority remove handover plans plan save saved unsave progress',
  'Send files:': 'send inbox',
  'Manage the swarm:': 'peer nearby requests approve deny invitations uninvite wake leave',
  'Configure this machine:': 'accept refuse pause resume tag sandbox keep stay-awake daemon service uninstall',
  'Share services:': 'serve services call forward',
  'Coordinate programs:': 'lock kv queue topic mail dht',
  'Troubleshoot:': 'doctor consensus recover',
  'Other commands:': 'help version completion',
};

const jobFlagGroups: HelpGroups = {
  'Pieces:': '--by --to --pipe --header',
  'General:':
    '--name --tty --shards --fresh --wait --dry-run --as-written --env --cwd --stdin --no-stdin --private --public',
  'Many tasks:':
    '--each-file --each-line --each-row --array --each --batch --split --null --each-machine --each-message --no-header --encoding --first-only --new-only',
  'Input files:': '--project --only-named --input --exclude --gitignore --list-skipped --skip-results --no-copy',
  'Programs:': '--with --solve-again --uses --download --setup --setup-files',
  'Results:':
    '--output --no-output --stdout --keep-order --joblog --into --no-apply --apply --overwrite --expect-smaller --verify --allow-damaged --results-to',
  'Where to run:': '--on --not-on --needs --prefer --real-home --policy --assign --race --no-race',
  'Resources:': '--cores --memory --gpus --slots --at-once --priority',
  'Failures and time limits:': '--retries --timeout --timeout-usual --stop-after --repeatable --once',
  'When to run:': '--after --gather --lock --watch --every --at --missed --overlap',
  'Long-running programs:': '--state --keep-running --replicas --port',
  'When it ends:': '--on-end --webhook',
  'Job files:': '--file --saved --yes',
};

/** Groups the top-level commands by purpose, common ones first. */
export function groupCommands(program: Command): void {
  arrange(program.commands, commandGroups, (command) => command.name());
}

/** Groups the flags of `run` or `submit`. Call it after all flags have been added. */
export function groupJobFlags(command: Command): void {
  arrange(command.options, jobFlagGroups, (option) => option.long ?? '');
}

/** Items that are in no group come last, under commander's default heading. */
function arrange<Item extends Command | Option>(
  items: readonly Item[],
  groups: HelpGroups,
  nameOf: (item: Item) => string,
): void {
  const entries = Object.entries(groups).flatMap(([heading, names]) =>
    names.split(' ').map((name) => ({ heading, name })),
  );
  const positions = new Map<Item, number>();
  for (const item of items) {
    const position = entries.findIndex(({ name }) => name === nameOf(item));
    const entry = entries[position];
    if (entry !== undefined) item.helpGroup(entry.heading);
    positions.set(item, entry === undefined ? entries.length : position);
  }
  // Commander lists items in registration order and has no API to change that order.
  (items as Item[]).sort((a, b) => (positions.get(a) ?? 0) - (positions.get(b) ?? 0));
}
