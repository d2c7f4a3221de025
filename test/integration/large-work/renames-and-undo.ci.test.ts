import { existsSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sharedHousehold } from './household.ts';
import { isUsable } from '../../../scripts/tools/example-tools.ts';

const { folder } = sharedHousehold(['ada', 'bob']);
const slow = { timeout: 120_000 };

async function workIn(files: Record<string, string>) {
  const { sh } = await folder(Object.fromEntries(Object.entries(files).map(([path, text]) => [`work/${path}`, text])));
  return {
    sh: (script: string) => sh(`cd work; ${script}`),
    said: (command: string, where = 'work') => sh(`cd ${where}; set +ex; skein ${command} 2>&1; echo "exit $?"`),
    outside: sh,
  };
}

const rights = "find . -mindepth 1 -printf '%P %m %G %i\\n' | sort";
const filesOnly = (listing: string) => listing.replace(/^(team\S*) (2\d+ \d+) \d+$/gm, '$1 $2');

describe('a rename with --apply', slow, () => {
  it('moves the files themselves, keeps the folder’s rights, and leaves what was not sent', async () => {
    const { sh, said } = await workIn({ 'team/a': 'a', 'team/b': 'b', 'team/c.tmp': 'c', '.gitignore': '*.tmp\n' });
    await sh('chmod 2770 team; chmod 660 team/a');
    const before = await sh(rights);
    const inodes = await sh('stat -c %i team/a team/b');
    expect(await said('here --gitignore -- mv team new')).toMatch(
      /Renamed here too \(2\).*kept here: team\..*skein apply \d+ --force/s,
    );
    expect(await sh('stat -c %i new/a new/b')).toBe(inodes);
    expect(await sh('stat -c %a new new/a; ls team')).toBe('2770\n660\nc.tmp');
    expect(await said('undo --yes')).toContain('rename  new/a → team/a');
    expect(filesOnly(await sh(rights))).toBe(filesOnly(before));
  });

  it.each([
    { edited: 'a', files: 'a d e', says: /Renamed here too \(1\): c\..*kept here: a\./s, not: /too \(2\)/ },
    { edited: 'e', files: 'a b c d e', says: /kept here: a, c\./, not: /Renamed here|Replaced/ },
  ])(
    'names only what is on the disk after undo, an edit of $edited, and apply',
    async ({ edited, files, says, not }) => {
      const { sh, said } = await workIn({ a: 'a', c: 'c', e: 'e' });
      await sh(`skein here --apply -- sh -c 'mv a b; mv c d; echo new > e'; skein undo --yes; echo mine > ${edited}`);
      await said('apply last --yes');
      const summary = await said('wait last');
      expect(await sh('ls | xargs')).toBe(files);
      expect(summary).toMatch(says);
      expect(summary).not.toMatch(not);
    },
  );

  it('swaps and shifts large files without room for a copy, again and again', async () => {
    const { sh } = await workIn({ a: 'a', b: 'b', c: 'c', d: 'd' });
    await sh('for name in *; do head -c 5000000 /dev/zero >> $name; done; touch -d 2020-01-01 *; skein keep 1M');
    const heads = 'for name in *; do printf "$name=%s " $(head -c 1 $name); done';
    try {
      await sh(`skein here --apply -- sh -c 'mv a t; mv b a; mv t b; mv d e; mv c d'`);
      for (let round = 0; round < 2; round++) {
        expect(await sh(heads)).toBe('a=b b=a d=c e=d');
        expect(await sh(`skein undo last --yes > /dev/null; ${heads}`)).toBe('a=a b=b c=c d=d');
        await sh('skein apply last');
      }
    } finally {
      await sh('skein keep auto');
    }
  });

  it('keeps the permissions that the command has set, whatever the umask', async () => {
    const { sh } = await workIn({ a: 'a', b: 'b' });
    await sh(`umask 077; skein here --apply -- sh -c 'chmod 664 a b; mv b c'`);
    expect(await sh('stat -c %a a c')).toBe('664\n664');
  });

  it('is written as a new file if another task of the project has failed', async () => {
    const { sh, said } = await workIn({ 'a.in': 'a', 'b.in': 'b' });
    const command = `here --apply --each-file '*.in' -- sh -c 'test {stem} = a && mv {file} {stem}.out'`;
    expect(await said(command)).toMatch(/kept here: a\.in\. Other tasks/);
    expect(await sh('cat a.in a.out')).toBe('aa');
  });
});

describe('a deletion that is doubtful', slow, () => {
  it('waits for skein apply if the command names another folder, unless the file has a successor', async () => {
    const { sh, said } = await workIn({ 'a.pdf': 'a', 'b.log': 'b' });
    const told = await said(`here --apply -- sh -c 'rm a.pdf; gzip b.log; ls /usr/share > /dev/null'`);
    expect(told).toMatch(/kept here: a\.pdf\. The command may have moved them to \/usr\/share.*skein apply \d+/);
    expect(await sh('ls')).toBe('a.pdf\nb.log.gz');
    expect(await sh('skein apply last > /dev/null; ls')).toBe('b.log.gz');
  });

  it('is one if a script without a sandbox has moved the file away, but not if it has only removed it', async () => {
    const archive = await folder();
    const scripts = { 'move.sh': `mv a.pdf '${archive.cwd}'`, 'clean.sh': 'rm b.pdf' };
    const { sh } = await workIn({ 'a.pdf': 'a', 'b.pdf': 'b', ...scripts });
    expect(await sh('! skein here --on bob -- sh move.sh 2>&1')).toMatch(/kept here: a\.pdf\. .*without a sandbox/);
    expect(await sh('skein here --on bob -- sh clean.sh; ls *.pdf')).toBe('a.pdf');
  });

  it('is also one if that folder does not exist here', async () => {
    const { said } = await workIn({ 'a.pdf': 'a' });
    expect(await said(`run --apply -- sh -c 'rm a.pdf; test ! -d /archive'`)).toContain(
      'may have moved them to /archive',
    );
  });

  it('is not one if the command only has a pattern or a program that begins with a slash', async () => {
    const { sh } = await workIn({ a: 'a', b: 'b' });
    expect(await sh(`skein here --apply -- sh -c 'sed -i /x/d b; /bin/rm a 2> /dev/null'; ls`)).toBe('b');
  });
});

describe('undo', slow, () => {
  it('without a job goes back through the changes of the current folder', async () => {
    const { sh, said, outside } = await workIn({ a: '0', 'sub/b': 'b' });
    expect(await said(`here --apply -- sh -c 'printf 01 > a'`)).toMatch(
      /Replaced here \(1\): a\. To take the job back/,
    );
    await sh(`skein here -- sh -c 'echo 2 >> a'; skein here -- cat a`);
    await outside('mkdir other; cd other; skein run -- touch elsewhere');
    expect(await said('undo --yes', 'work/sub')).toMatch(/No job has made a change in .*sub.*exit [1-9]/s);
    expect(await sh('skein undo --yes > /dev/null; cat a')).toBe('01');
    expect(await sh('skein undo --yes > /dev/null; cat a; ls ../other')).toBe('0elsewhere');
  });

  it('finds a renamed folder from within, and makes no new one', async () => {
    const { said, outside } = await workIn({ 'a.log': 'a' });
    await outside('cd work; skein here --apply -- gzip a.log; cd ..; mv work old');
    expect(await said('undo last --yes', '.')).toMatch(/are not in .*work, so nothing was changed.*exit [1-9]/s);
    await outside('sleep 0.1; mkdir work');
    expect(await said('undo last --yes')).toMatch(/are not in .*work.*exit [1-9]/s);
    expect(await outside('cd old; skein undo --yes > /dev/null; ls . ../work')).toBe('.:\na.log\n\n../work:');
    expect(await outside('cd /; skein apply last > /dev/null; cd - > /dev/null; ls old')).toBe('a.log.gz');
  });

  it('does not take another folder for the job’s because one file is the same', async () => {
    const { said, outside } = await workIn({ notes: 'n', main: 'm' });
    await outside(`cd work; skein here --apply -- sh -c 'rm notes; echo new > main; echo MIT > LICENSE'`);
    await outside('mv work old; mkdir other; cp -p old/LICENSE other');
    expect(await said('undo --yes', 'other')).toMatch(/No job has made a change/);
    expect(await said('undo last --yes', 'other')).toMatch(/nothing was changed/);
    expect(await outside('ls other; cd old; skein undo --yes > /dev/null; ls')).toBe('LICENSE\nmain\nnotes');
  });

  it('works in a restored backup, also if the job has only deleted', async () => {
    const { sh, outside } = await workIn({ a: 'a', kept: 'kept' });
    await outside('cd work; skein here --apply -- rm a; cd ..; cp -r work backup; rm -r work; mv backup work');
    expect(await sh('skein undo last --yes > /dev/null; cat a')).toBe('a');
  });
});

describe('files that the user or the system has touched meanwhile', slow, () => {
  it('keeps a duplicate whose twin is gone', async () => {
    const { sh, said } = await workIn({ a: 'photo', z: 'photo' });
    const here = await sh('pwd');
    await sh(`echo 'rm z ${here}/a' > .remove`);
    expect(await said('here -- sh .remove')).toMatch(/kept here: z\. It may be the only copy/);
    expect(await sh('cat z')).toBe('photo');
  });

  it('undoes a job that a later one was in the way of', async () => {
    const { sh, said } = await workIn({ a: 'a' });
    const first = /skein undo (\d+)/.exec(await said('here --apply -- mv a b'))?.[1];
    await sh('skein here --apply -- mv b c');
    expect(await said(`undo ${first} --yes`)).toContain('exit 1');
    expect(await sh('for turn in 1 2; do skein undo --yes > /dev/null; done; ls')).toBe('a');
  });

  it('does not take a folder with one copied result for that of the job', async () => {
    const { sh, said, outside } = await workIn({ 'big.jpg': 'big' });
    await sh(`skein here --apply -- sh -c 'echo small > small.jpg; rm big.jpg'`);
    await outside('mkdir best; cp -p work/small.jpg best; rm -r work');
    expect(await said('undo --yes', 'best')).toContain('No job has made a change');
    expect(await outside('ls best')).toBe('small.jpg');
  });

  it('takes Finder’s and Explorer’s files along with their folders', async () => {
    const { sh, said } = await workIn({ 'trip/a': 'a', 'old/b': 'b' });
    await sh('echo view > trip/.DS_Store; echo pictures > old/Thumbs.db');
    const output = await said(`here --apply -- sh -c 'mv trip 2020; rm -r old'`);
    expect(output).toMatch(/Renamed here too \(1\): trip\/a\.\s+Deleted here too: old, old\/b\./);
    const files = 'find . -type f | sort | xargs';
    expect(await sh(files)).toBe('./2020/.DS_Store ./2020/a');
    await sh('touch 2020/desktop.ini; skein undo --yes');
    expect(await sh(`${files}; ls`)).toBe('./old/Thumbs.db ./old/b ./trip/.DS_Store ./trip/a\nold\ntrip');
  });

  it('keeps a new file whose content came from one that undo has to leave', async () => {
    const { sh, said } = await workIn({ main: 'tax\nrest\n' });
    await sh(`skein here --apply -- sh -c 'grep tax main > tax; sed -i /tax/d main'; echo note >> main`);
    expect(await said('undo --yes')).toContain('exit 1');
    expect(await sh('cat tax')).toBe('tax');
  });

  it('keeps one of two duplicates that two jobs remove at once', async () => {
    const { sh, outside } = await workIn({ a: 'photo', b: 'photo' });
    const meeting = await outside('mkdir meeting; realpath meeting');
    await sh(
      `echo 'touch ${meeting}/$1; until test -e ${meeting}/a -a -e ${meeting}/b; do sleep 0.05; done; rm $1' > .remove`,
    );
    await sh('for name in a b; do skein here -- sh .remove $name & done; wait');
    expect(await sh('cat *')).toBe('photo');
  });

  it('keeps the dates of folders, here and on the worker', async () => {
    const { sh } = await workIn({ 'jan/a': 'a', 'feb/b': 'b' });
    await sh('touch -d 2024-01-15 jan; touch -d 2024-02-15 feb; skein here --on bob --apply -- mv jan first');
    expect(await sh('date -r first +%F')).toBe('2024-01-15');
    expect(await sh('echo edited > feb/b; skein here --on bob -- date -r feb +%F')).toBe('2024-02-15');
    expect(await sh('skein undo --yes > /dev/null; date -r jan +%F')).toBe('2024-01-15');
  });

  it('removes the folder that a task of a list has emptied and removed', async () => {
    const { sh } = await workIn({ 'in/x/a': 'a', 'in/y/b': 'b', 'in/y/other.txt': 'c' });
    await sh(
      `skein submit --each-file 'in/*/?' --only-named --wait -- sh -c 'mv $0 .; rmdir $(dirname $0)' {file} || test $? = 10`,
    );
    expect(await sh('find * | sort | xargs')).toBe('a b in in/y in/y/other.txt');
  });

  it('finds a renamed folder in which I have changed all results', async () => {
    const { sh, said, outside } = await workIn({ 'a.wav': 'a', 'b.wav': 'b' });
    await sh(`skein here --apply -- sh -c 'for f in *.wav; do echo small $f > $f.mp3; rm $f; done'`);
    await outside('for f in work/*; do echo tag >> $f; done; mv work library');
    expect(await said('undo --yes', 'library')).toContain('exit 1');
    expect(await outside('cat library/*.wav')).toBe('ab');
  });

  it('gives a new folder no permissions of one that a task of a list has only emptied', async () => {
    const { sh } = await workIn({ 'inbox/a': 'a' });
    await sh(
      `chmod 777 inbox; skein submit --each-file 'inbox/*' --only-named --wait -- sh -c 'mkdir new; mv $0 new; rmdir inbox' {file}`,
    );
    expect(await sh('stat -c %a new')).toBe('755');
  });

  it('gives an input the date that a task of a list has set', async () => {
    const { sh } = await workIn({ 'a.jpg': 'a', 'b.jpg': 'b' });
    await sh(`skein submit --each-file '*.jpg' --apply --wait -- touch -d 2020-05-05 {file}`);
    expect(await sh('date -r b.jpg +%F')).toBe('2020-05-05');
  });
});

describe.skipIf(!isUsable('setfacl') || !isUsable('setfattr'))('tags and access lists', slow, () => {
  it('follows the default access list of a folder, as the command would', async () => {
    const { sh, outside } = await workIn({ a: 'a' });
    const command = `sh -c 'mkdir new; echo > new/file; echo > top; mkdir -m 700 own'`;
    const modes = 'stat -c %a new new/file top own | xargs';
    await outside(`mkdir local; setfacl -d -m g:users:rwx,o::- local work; cd local; ${command}`);
    expect(await sh(`skein here -- ${command}; ${modes}`)).toBe(await outside(`cd local; ${modes}`));
  });

  it('keeps the group and the access list of a file that is edited and renamed', async () => {
    const { sh } = await workIn({ old: 'text' });
    const rightsOf = (name: string) => `getfacl -n ${name} | tail -n +2`;
    const before = await sh(`chmod 600 old; setfacl -m u:102:rw old; ${rightsOf('old')}`);
    expect(await sh(`skein here --apply -- sh -c 'sed -i s/t/T/ old; mv old new'; ${rightsOf('new')}`)).toBe(before);
  });

  it('leaves each photo its own tag when renames have to be written as new files', async () => {
    const { sh } = await workIn({ '1': 'one', '2': 'two' });
    await sh('for name in 1 2; do setfattr -n user.tag -v $(cat $name) $name; done');
    await sh(`skein here --apply -- sh -c 'mv 1 t; mv 2 1; mv t 2; false' || true`);
    expect(await sh('cat 1 2; getfattr --only-values -n user.tag 1 2')).toBe('twoonetwoone');
  });
});

const canMountCard =
  process.getuid?.() === 0 && ['/dev/fuse', '/dev/loop-control'].every(existsSync) && isUsable('mount.exfat-fuse');

describe.skipIf(!canMountCard)('a card that ignores letter case', slow, () => {
  async function withCard(files: Record<string, string>) {
    const work = await workIn(files);
    const device = await work.outside('truncate -s 16M image; mkfs.exfat image > /dev/null; losetup -f --show image');
    onTestFinished(async () => void (await work.outside(`umount card; losetup -d ${device}`)));
    await work.outside(`mkdir card; mount.exfat-fuse ${device} card > /dev/null`);
    return work;
  }

  it('gets the old names back in a folder that was moved there after the job', async () => {
    const { sh, outside } = await withCard({ 'A.JPG': 'a', 'B.JPG': 'b' });
    await sh(`skein here --apply -- sh -c 'mv A.JPG A.jpg; mv B.JPG B.jpg'`);
    await outside('cp -r --preserve=timestamps work card; rm -r work');
    expect(await outside('cd card/work; skein undo --yes > /dev/null; grep . *')).toBe('A.JPG:a\nB.JPG:b');
    expect(await outside('cd card/work; skein apply last > /dev/null; grep . *')).toBe('A.jpg:a\nB.jpg:b');
    expect(await outside('cd card/work; skein undo --yes > /dev/null; grep . *')).toBe('A.JPG:a\nB.JPG:b');
  });

  it('takes an edit together with a new spelling', async () => {
    const { outside } = await withCard({ 'A.JPG': 'old' });
    const command = `skein here --apply -- sh -c 'echo new > A.jpg; rm A.JPG'`;
    expect(await outside(`cp work/A.JPG card; cd card; ${command}; grep -H . *`)).toBe('A.jpg:new');
  });
});
