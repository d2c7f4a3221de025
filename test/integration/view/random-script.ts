/** Makes a random tree with the folders `work` and `out`, and a shell script that changes both from inside `work`. */
import { spawnSync } from 'node:child_process';
import { lutimesSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pieceBytes } from '../../../src-main/core/machine/limits.ts';
import { Dice } from './dice.ts';

const names = ['a', 'b', 'c', 'd', 'e', 'g h', 'über'];
const roots = ['.', '../out'];
/** Small files share a blob, and large ones are stored in pieces. */
const sizes = [30, 30, 30, 30, 70_000, pieceBytes + 1];

function fill(folder: string, dice: Dice, depth = 0): void {
  mkdirSync(folder, { recursive: true });
  for (const name of names.filter(() => !dice.oneIn(depth === 0 ? 5 : 2))) {
    const path = join(folder, name);
    if (depth < 2 && dice.oneIn(3)) fill(path, dice, depth + 1);
    else if (dice.oneIn(8)) symlinkSync(dice.pick(names), path);
    else {
      // Empty files and twins are those whose renames cannot be told by their content.
      const content = dice.oneIn(5) ? dice.pick(['', 'twin\n']) : dice.bytes(dice.pick(sizes));
      writeFileSync(path, content, { mode: dice.pick([0o644, 0o644, 0o755, 0o600]) });
    }
    const time = dice.pastTime();
    lutimesSync(path, time, time);
  }
}

const entriesIn = (cwd: string, folder: string): string[] =>
  readdirSync(join(cwd, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    return entry.isDirectory() ? [path, ...entriesIn(cwd, path)] : path;
  });

function someCommand(cwd: string, dice: Dice): string {
  const entries = roots.flatMap((root) => entriesIn(cwd, root)).sort();
  const anyEntry = (): string => dice.pick([...entries, './a']);
  const path = `'${anyEntry()}'`;
  const target = `'${dirname(anyEntry())}/${dice.pick(names)}'`;
  const line = `line ${dice.below(1_000)}`;
  return dice.pick([
    `echo ${line} > ${target}`,
    `echo ${line} >> ${path}`,
    `echo ${line} >> ${target}`,
    `printf X | dd of=${path} bs=1 seek=2 conv=notrunc status=none`,
    `sed -i '1i ${line}' ${path}`,
    `mv -T ${path} ${target}`,
    `mv -T ${path} ${target}`,
    `mv -T ${path} ${target}`,
    `cp -T ${path} ${target}`,
    `rm ${path}`,
    `rm -r ${path}`,
    `mkdir ${target}`,
    `chmod ${dice.pick(['700', '755', '750'])} ${path}`,
    `touch -c -d @${Math.floor(dice.pastTime())} ${path}`,
    `ln -sT '${dice.pick(names)}' ${target}`,
    `test ! -L ${path} && ln -T ${path} ${target}`,
  ]);
}

/** Creates `start` and `local` in `folder`. The script has run in `local`. `files` are some of those in `work`. */
export function randomScript(folder: string, seed: number, length: number) {
  const dice = new Dice(`script ${seed}`);
  const start = join(folder, 'start');
  for (const root of roots) fill(join(start, 'work', root), dice);
  spawnSync('cp', ['-a', 'start', 'local'], { cwd: folder });

  const cwd = join(folder, 'local', 'work');
  const files = readdirSync(cwd, { withFileTypes: true }).flatMap((entry) =>
    entry.isFile() && dice.oneIn(2) ? entry.name : [],
  );
  const commands: string[] = [];
  while (commands.length < length) {
    const command = someCommand(cwd, dice);
    if (spawnSync('sh', ['-c', command], { cwd }).status === 0) commands.push(command);
  }
  return { script: `set -e\n${commands.join('\n')}\n`, files };
}
