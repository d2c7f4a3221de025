/** The questions that tasks raise while they run, as a person at a terminal and a script meet them. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { canOpenTerminal, openTerminal } from '../../e2e/cluster/terminal.ts';
import { hasFuse } from '../view/has-fuse.ts';
import { householdWithViews } from './household.ts';

describe.skipIf(!hasFuse() || findSystemTool('bwrap') === null)('a task that opens a file elsewhere', () => {
  const { folder, machine } = householdWithViews();

  /** The job's folder is `work`, and `job.sh` runs there. */
  async function office(script: string) {
    const files = { 'one/a': 'A\n', 'one/b': 'B\n', 'two (old)/c': 'C\n', 'two (old)/d': 'D\n', 'work/job.sh': script };
    const { sh, cwd, env } = await folder(files);
    return {
      sh: (commands: string) => sh(`cd work\n${commands}`),
      terminal() {
        const terminal = openTerminal(`${cwd}/work`, env);
        onTestFinished(() => terminal.close());
        return terminal;
      },
    };
  }

  it.skipIf(!canOpenTerminal)('asks on the terminal despite pipes, and remembers file, no and folder', async () => {
    const { sh, terminal } = await office('cat - ../one/a; cat ../one/b 2> /dev/null || echo no; cat ../two*/? 2>&1');
    const { type, shows } = terminal();
    type('echo in | skein run --on bob -- sh job.sh | tr -d "\\n" > ../out; echo "code $?"\n');
    await shows(/cat on bob wants to read \S+\/one\/a\s.*\[y\/a\/n\]/s);
    type('\ny\n');
    await shows(/Type one letter.*one\/b\s.*\[y\/a\/n\]/s);
    type('n\n');
    await shows(/wants to list the folder.*\[y\/a\/n\]/s);
    type('a\n');
    await shows(/code 0/);
    expect(await sh('cat ../out')).toBe('inAnoCD');
    expect(await sh('echo in | skein run --on cy -- sh job.sh')).toBe('in\nA\nno\nC\nD');
  });

  it.skipIf(!canOpenTerminal)('borrows the keys of run -t, and gives them back after an answer elsewhere', async () => {
    const { sh, terminal } = await office('cat ../one/a ../one/b; read word; echo "got $word"');
    const { type, shows } = terminal();
    type('skein run -t --on bob -- sh job.sh; echo "code $?"\n');
    await shows(/one\/a\s.*\[y\/a\/n\]/s);
    type('y\r');
    await shows(/one\/b\s.*\[y\/a\/n\]/s);
    await sh('skein answers --send ../one');
    await shows(/no longer open/);
    type('sesame\r');
    expect((await shows(/got (\w+).*code (\d+)/s)).slice(1)).toEqual(['sesame', '0']);
  });

  it('fails a script with exit code 2 and no changes, and names the command that makes it work', async () => {
    const { sh } = await office('echo x > early; cat "../two (old)/c" > out; true');
    const said = await sh('skein run --on bob -- sh job.sh 2>&1 || echo "code $?"; ls');
    expect(said).toMatch(/cat on bob wants to read .*\/two \(old\)\/c.*code 2\njob.sh$/s);
    const commands = said.match(/skein answers --send .*/g) ?? [];
    expect(commands).toHaveLength(1);
    expect(await sh(`${commands[0]} > /dev/null; skein run --on bob -- sh job.sh; cat out`)).toBe('C');
    expect(await sh('skein answers')).toMatch(/two \(old\)\/c +a file or listing +send/);
  });

  it('names the folder in which a script has written several files', async () => {
    const { sh } = await office('echo 1 > ../one/x; echo 2 > ../one/y');
    expect(await sh('! skein run --on bob -- sh job.sh 2>&1')).toMatch(/answers --send \S+\/one$/m);
  });

  it('says after each job what a remembered no has kept from it, and how to take that back', async () => {
    const { sh } = await office('cat ../one/a ../one/absent "../two (old)/c" hidden 2> /dev/null; true');
    await sh('touch hidden; echo hidden > .skeinignore; skein answers --keep ../one/a --keep "../two (old)"');
    const notesOf = async (command: string) => (await sh(`skein ${command} 2>&1`)).match(/Not sent.*/g)?.sort() ?? [];
    const notes = await notesOf('run --on bob -- sh job.sh');
    expect(notes).toEqual([
      expect.stringMatching(/you said no: \S+\/one\/a\. .*skein answers --forget \S+\/one\/a$/),
      expect.stringMatching(/you said no: \S+\/two \(old\)\/c\. .*skein answers --forget '\S+\/two \(old\)'$/),
    ]);
    expect(await notesOf('submit --wait --on cy -- sh job.sh')).toEqual(notes);
    for (const note of notes) await sh(note.slice(note.indexOf('skein answers')));
    expect(await notesOf('wait last')).toEqual(notes.map((note) => note.replace(/ To take that.*/, '')));
    expect(await sh('! skein run --on bob -- sh job.sh 2>&1')).toMatch(/wants to read \S+\/one\/a/);
  });

  it('says the same of an ignore pattern and a repository that an answer keeps here', async () => {
    const { sh } = await office('cat data/rates .git/HEAD 2> /dev/null; true');
    await sh(
      'git init -q; mkdir data; touch data/rates; echo data/ > .gitignore; skein answers --keep data --keep .git',
    );
    const said = await sh('skein run --on bob -- sh job.sh 2>&1');
    expect(said).toMatch(/you said no: data\b.*--forget data\/$/m);
    expect(said).toMatch(/you said no: \.git\b.*--forget \.git$/m);
  });

  it('waits in the background and says so, until it is answered or a script waits for it', async () => {
    const { sh } = await office('cat ../one/a "../two (old)/c"');
    const asked = async () => (await machine().api.files.questions()).questions.map(({ path }) => path.at(-1));
    const job = await sh('skein submit --on cy -- sh job.sh');
    await expect.poll(asked).toEqual(['a']);
    for (const command of ['ps', `show ${job}`, 'status', 'answers'])
      expect(await sh(`skein ${command} 2>&1`)).toMatch(
        /waits for your answer: cat on cy.*answers --send \S+\/one\/a/s,
      );
    await sh('skein answers --send ../one/a; skein answers --keep ../one/b');
    await expect.poll(asked).toEqual(['c']);
    expect(await sh('skein answers --forget ../one/a | grep /one/')).toMatch(/^\S+\/one\/b .* keep here$/);
    expect(await sh(`skein wait ${job} 2>&1 || echo "code $?"`)).toMatch(/answers --send '.*two \(old\)\/c'.*code 2/s);
  });
});
