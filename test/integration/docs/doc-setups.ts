/**
 * The preconditions of the examples in the docs. Each example runs on the machine `desk`, in a fresh folder with the
 * files below, in a swarm with `laptop` and `render-box`. `tablet` is running but is not a member. Scripts that an
 * example calls as `./name` are generated.
 */
import type { ProgramName } from '../../../scripts/tools/example-tools.ts';

export const notRun: readonly (readonly [commands: RegExp, reason: string])[] = [
  [/^(sudo|npm|npx|tar|cd) /, 'installs, builds or changes the firewall; test:install and test:deb install for real'],
  [/^(mkdir notes|for day in )/, 'creates sample files; the fixtures include some'],
  [/^skein here -t /, 'needs a terminal; here.ci.test.ts has one'],
  [/^skein mail withdraw --to /, 'needs a recipient that is away; mail.ci.test.ts runs it'],
  [/^skein recover new-swarm /, 'asks before it replaces the swarm; start-over.test.ts runs it'],
  [/ --with /, 'downloads from conda-forge; test:programs does that'],
  [/skein (service |uninstall)/, 'changes the services of this machine'],
  [/^skein (join$|join [^']|peer connect |wake |daemon start )/, 'reaches beyond the loopback interface'],
  [/ -- (cmd|powershell|pwsh) /, 'needs Windows; test:windows runs cmd under Wine'],
];

export const textFiles: Readonly<Record<string, string>> = {
  'notes/monday.txt': 'call Anna\n',
  'list.txt': 'pears\napples\n',
  'hosts.txt': 'alpha\nbeta\n',
  'people.csv': 'name,city\nAnna,Rome\nBoris,São Paulo\n',
  'main.c': 'int main(void) { return 0; }\n',
  'old/may.log': 'started\n',
  'src/count.py': 'print(2)\n',
  'shot.raw': 'raw\n',
  'scan.tif': 'tiff\n',
  Makefile: 'built: main.c\n\tcp main.c built\n',
};

/** Scripts that generate the other files, if the tool is installed. */
export const madeFiles: Readonly<Partial<Record<ProgramName, string>>> = {
  convert: 'mkdir holiday; for f in photo.jpg holiday.jpg one.png two.png holiday/beach.png; do convert rose: $f; done',
  ffmpeg: 'ffmpeg -v error -f lavfi -i testsrc=size=64x48:duration=0.2 film.mov',
  blender: `blender -b --factory-startup --python-expr "import bpy; scene = bpy.context.scene
scene.render.engine = 'CYCLES'; scene.cycles.samples = 1; scene.cycles.use_denoising = False
scene.render.resolution_x = scene.render.resolution_y = 16; scene.frame_end = 2
bpy.ops.wm.save_as_mainfile(filepath='$PWD/scene.blend')"`,
};

/** Stubs for tools that would act on the desktop or the databases of the person running the tests. */
export const standIns: Readonly<Record<string, string>> = {
  'notify-send': '#!/bin/sh\n',
  pg_dump: '#!/bin/sh\necho "CREATE TABLE orders ();"\n',
};

/** Substitutions applied to every example, so that it fits a small machine and contacts only the test's own servers. */
export const replacements: readonly (readonly [RegExp, string])[] = [
  [/--array 1-\d+/, '--array 1-2'],
  [/--memory \d+G/, '--memory 1G'],
  [/--cores \d+/, '--cores 1'],
  [/gpu, ram>=\d+G/, 'ram>=1G'],
  [/ffmpeg>=\d+/, 'ffmpeg>=4'],
  [/(--http|--tcp) \d+/, '$1 "$WEB_PORT"'],
  [/\b(81|JOB)\b/g, '$$JOB'],
  [/ --port \d+/, ''],
  [/\bTASK\b/, '0'],
  [/--full-rights MACHINE/, '--full-rights laptop'],
  [/queue remove NAME NUMBER/, 'queue remove typos 1'],
  [/skein undo$/, 'skein undo --yes'],
];

/**
 * All scripts are bash. Besides `on` and `eventually`, they can call `job ARGUMENTS…` (submits a job that need not
 * succeed and sets `$JOB`), `prints PATTERN COMMAND…`, and `called NAME` (checks that the script `./NAME` ran). The
 * example's standard output is in the file `$OUT`.
 */
export interface Setup {
  /** The examples that this setup applies to. The first matching setup is used. */
  readonly for: RegExp;
  readonly before?: string;
  /** The part of the example to replace with `$VALUE`, which `before` sets. */
  readonly value?: string;
  readonly on?: string;
  /** The example does not exit by itself, so `after` runs concurrently. */
  readonly keepsRunning?: true;
  /** Checks the example's effect, and undoes anything that would disturb other examples. */
  readonly after?: string;
}

const leave = 'on tablet skein leave --yes';
const joinTablet = 'on tablet skein join "$(skein invite --yes)"';
const acceptAll =
  'skein accept commands --from everyone --when always --only any --full-rights none --cores all --memory all --slots 2 --no-ask --no-wake';
const saveThumbs = 'skein save thumbs.yaml';
const holdLock = 'VALUE=$(skein lock hold deploy --until-released)';
const serveWiki = 'on laptop skein serve wiki --http "$WEB_PORT" &';
const resized = `[ "$(identify -format %w small.jpg)" = 800 ]`;

export const functions = `
job() { JOB=$(skein submit "$@"); echo "$JOB" >> ~/given-jobs; }
prints() { "\${@:2}" | grep "$1"; }
called() { grep -q "^$1" ~/calls; }
`;

export const setups: readonly Setup[] = [
  { for: /^skein answers --keep build/, before: 'echo build/ > .gitignore', after: 'prints build/ skein answers' },
  {
    for: /^skein answers --forget PROGRAM/,
    before: 'skein answers --only-named PROGRAM; prints PROGRAM skein answers',
    after: 'test -z "$(skein answers | grep PROGRAM)"',
  },
  // Joining
  { for: /^skein init /, on: 'tablet', after: leave },
  {
    for: /^skein join '/,
    before: 'VALUE=$(skein invite --yes)',
    value: "'skein://join/…'",
    on: 'tablet',
    after: leave,
  },
  {
    for: /^skein approve /,
    before:
      'on tablet skein join "$(skein invite)" & eventually prints . skein requests -o name; VALUE=$(skein requests -o name)',
    value: '\\S+$',
    after: `wait $!; ${leave}`,
  },
  {
    for: /^skein peer revoke /,
    before: `${joinTablet}; VALUE=tablet`,
    value: '(?<=revoke )\\S+',
    after: `${leave} || true`,
  },

  { for: /^skein peer role /, before: joinTablet, after: `prints 'tablet.*submitter' skein peer list; ${leave}` },

  // Jobs
  { for: /--watch /, after: 'eventually test -e packed/notes/monday.txt.gz; skein plan remove notes' },
  {
    for: /^skein plan \w+ notes/,
    before: "skein submit --name notes --watch '*.none' -- cat",
    after: 'skein plan remove notes || true',
  },
  {
    for: /--keep-running/,
    after: 'eventually called serve.sh; cat "$OUT" >> ~/given-jobs; skein cancel "$(cat "$OUT")"',
  },
  { for: /-f words.yaml/, after: 'sort list.txt | cmp sorted.txt' },
  { for: /81:failed|^skein retry /, before: 'job -- false; skein wait $JOB || true' },
  { for: /--gather 81/, before: "job --each-file '*.png' --output '{stem}.gif' -- convert {file} {stem}.gif" },
  { for: /^skein (cancel|priority|hold|release) /, before: 'job -- sleep 60', after: 'skein cancel $JOB || true' },
  {
    for: /^skein accept 81/,
    on: 'laptop',
    before:
      'on laptop skein accept commands --ask-again; job --on laptop -- true; eventually prints true on laptop skein accept',
    after: `skein wait $JOB; on laptop ${acceptAll}`,
  },
  { for: /\b(81|JOB)\b/, before: 'job --wait -- true' },
  { for: /^skein submit .*old.* gzip /, after: 'test -e old/may.log.gz; test ! -e old/may.log' },
  {
    for: /^skein undo( --yes)?\s*(#|$)/,
    before: "job --each-file 'old/*.log' --wait -- gzip {file}",
    after: 'test -e old/may.log; test ! -e old/may.log.gz',
  },
  { for: /^skein show last/, before: 'job --wait -- true', after: 'grep succeeded "$OUT"' },
  { for: /^skein run .* wc -l /, after: `grep '1 notes/monday.txt' "$OUT"` },
  { for: /--saved thumbs/, before: saveThumbs },
  { for: /^skein explain film\//, before: 'skein submit -f film.yaml' },
  { for: /^skein plan \w+ backup/, before: "skein submit --every 'day at 02:00' --name backup -- ./archive.sh" },
  {
    for: /--each-message /,
    value: '(?<=--each-message )\\S+',
    before: 'VALUE=queue-$RANDOM; skein queue put $VALUE holiday.jpg',
  },
  { for: /tag:studio/, before: 'skein tag studio' },
  { for: /^skein progress /, before: 'export SKEIN_PROGRESS=$PWD/progress', after: 'grep 42 progress' },

  // Machines
  { for: /--only saved:thumbs/, before: saveThumbs, after: acceptAll },
  { for: /^skein accept commands/, after: acceptAll },
  { for: / cat ~\/backup.log$/, before: 'echo saved > ~/backup.log', after: `grep 'laptop: saved' "$OUT"` },
  { for: /^skein sandbox on/, after: 'skein sandbox off' },
  { for: /^skein pause/, after: 'skein resume' },
  {
    for: / --machine laptop$/,
    before: 'on laptop skein accept management',
    after: 'on laptop skein refuse management',
  },
  { for: /^skein peer unplug /, keepsRunning: true, after: 'eventually on render-box skein peer plug' },

  // Locks and values
  { for: /^skein lock latch /, keepsRunning: true, after: 'eventually called server' },
  {
    for: /^skein lock barrier /,
    before: 'for machine in laptop render-box; do on $machine skein lock barrier start --parties 3 -- true & done',
  },
  { for: /^skein lock hold /, after: 'skein lock release deploy --token "$(cat "$OUT")"' },
  { for: /^skein lock (release|force) /, before: holdLock, value: '42' },
  {
    for: /skein kv txn/,
    before: holdLock,
    value: '77',
    after: 'prints b skein kv get live; skein lock release deploy --token $VALUE',
  },
  { for: /^skein kv (get|ls) /, before: 'skein kv put site/title Geese', after: 'grep -E "Geese|site/title" "$OUT"' },
  {
    for: /^skein kv cas /,
    before: `VALUE=$(skein kv put site/title Geese --json | sed -E 's/.*"revision":([0-9]+).*/\\1/')`,
    value: '42',
  },
  {
    for: /^skein kv watch /,
    keepsRunning: true,
    after: `eventually eval 'skein kv put site/title Ducks; grep Ducks "$OUT"'`,
  },
  { for: /^curl /, before: 'skein kv put release seven', after: 'grep seven "$OUT"' },
  {
    for: /^skein dht find /,
    before:
      'head -c 5000000 /dev/urandom > film.mov; skein run --on laptop --input film.mov -- true; eventually skein dht find film.mov',
  },
  { for: /^skein dht get /, before: 'on laptop skein dht put menu soup', after: 'grep soup "$OUT"' },

  // Messages
  {
    for: /^skein queue take /,
    before: 'skein queue put photos holiday.jpg',
    keepsRunning: true,
    after: 'eventually called shrink.sh',
  },
  { for: /^skein queue put photos a.jpg/, after: 'prints a.jpg skein queue take photos --until-empty -- cat' },
  {
    for: /^skein queue remove /,
    before: 'skein queue put typos sl',
    after: "prints '0 ready' skein queue show typos",
  },
  { for: /^skein queue (show|retry) /, before: 'skein queue put photos holiday.jpg' },
  {
    for: /^skein topic sub --prefix /,
    keepsRunning: true,
    after: `eventually eval 'on laptop skein topic pub home/door open; grep home/door "$OUT"'`,
  },
  {
    for: /^skein topic sub /,
    keepsRunning: true,
    after: `eventually eval 'on laptop skein topic pub builds done; grep done "$OUT"'`,
  },
  { for: /^skein mail send /, on: 'laptop' },
  {
    for: /^skein mail read .*--follow/,
    before: 'on laptop skein mail send desk orders tea',
    keepsRunning: true,
    after: 'eventually called brew.sh',
  },
  { for: /^skein mail read /, before: 'on laptop skein mail send desk orders tea', after: 'grep tea "$OUT"' },
  { for: /skein send (?!.*--text)/, before: 'on laptop skein inbox always desk', after: 'ls ~/Downloads/*' },
  {
    for: /^skein inbox (accept|decline)/,
    value: '7',
    before: `on laptop skein send desk list.txt & eventually prints waits skein inbox; VALUE=$(skein inbox -o name | sort -n | tail -1)`,
    after: 'skein inbox ask laptop',
  },

  // Services
  { for: /^skein serve clock /, keepsRunning: true, after: 'eventually prints : on laptop skein call clock' },
  {
    for: /^skein call clock/,
    before: 'on laptop skein serve clock -- date & eventually prints clock skein services',
    after: 'grep : "$OUT"',
  },
  {
    for: /^skein serve resize /,
    keepsRunning: true,
    after: `eventually eval 'on laptop skein call resize < photo.jpg > small.jpg'; ${resized}`,
  },
  {
    for: /^skein call resize /,
    before: 'on laptop skein serve resize -- convert - -resize 800 - & eventually prints resize skein services',
    after: resized,
  },
  {
    for: /^skein serve \w+ --http/,
    keepsRunning: true,
    after: 'eventually prints welcome on laptop skein call wiki /',
  },
  { for: /^skein serve \w+ --tcp/, keepsRunning: true, after: 'eventually prints db on laptop skein services' },
  {
    for: /^skein forward /,
    before: `${serveWiki} eventually prints wiki skein services`,
    keepsRunning: true,
    after: 'eventually grep 127.0.0.1 "$OUT"; prints welcome curl -s "$(cat "$OUT")"',
  },
];
