import { spawnSync } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { UserShell } from '../docs/user-shell.ts';

const start = 'skein daemon start --listen 127.0.0.1 --no-mdns';
const plug = 'mount --bind ~/disk usb';
const copy = `--stdout '{name}.txt' -- cat {}`;

const asOf04 = `const file = process.argv[1], { mount, existing, ...plan } = JSON.parse(fs.readFileSync(file));
      assert(mount); fs.writeFileSync(file, JSON.stringify(plan))`;

/** Runs a script and its node in a mount namespace of their own, with a disk at `usb`. */
async function withDisk(script: string): Promise<string> {
  const shell = await UserShell.create();
  const cwd = await shell.folderWith({ 'in/a': 'a' });
  const sh = (text: string) => shell.run(text, cwd, join(shell.home, 'node'));
  onTestFinished(async () => {
    await sh('skein daemon stop || true');
    await rm(shell.home, { recursive: true, force: true });
  });
  return sh(`export -f eventually; unshare -rm bash -ex <<'END'
    refused() { if "$@" 2>&1; then return 1; fi; }
    mkdir ~/disk usb; mount -t tmpfs disk ~/disk; ${plug}
    { ${start}; skein init own; ${script}; } < /dev/null\nEND`);
}

describe.runIf(spawnSync('unshare', ['-rm', 'true']).status === 0)('an unplugged disk', () => {
  it('is named by the commands that need it, until the user does without it', async () => {
    const said = await withDisk(`cp -r in usb/library
      skein submit --wait --each-file 'in/*' --into usb/out ${copy}
      skein submit --wait --each-file 'usb/library/*' --into out ${copy}
      umount usb; touch usb/not-mounted
      refused skein again 1; refused skein again 1 --new-only; refused skein again 2
      refused skein submit --new-only --each-file 'in/*' --into usb/other ${copy}
      test "$(ls usb)" = not-mounted
      ${plug}; rm -r usb/out; skein again 1 --wait; test -e usb/out/a.txt
      umount usb; mkdir usb/out; skein again 1 --wait
      rm -r usb/out; skein again 1 --wait; test -e usb/out/a.txt`);
    expect(said.match(/usb is not connected/g)).toHaveLength(4);
    expect(said).not.toContain('spelling');
  });

  it('is waited for by a watch of 0.4, which recorded no disk', async () => {
    const said = await withDisk(`mkdir new; skein submit --watch new --into usb/out ${copy}; skein daemon stop
      plan=$(find "$SKEIN_HOME" -path '*/plans/*.json'); '${process.execPath}' -e '${asOf04}' "$plan"
      ${start}; eventually grep -q '"mount"' "$plan"; umount usb; cp in/a new
      eventually sh -c 'skein show 1 2>&1 | grep "is missing"'; test ! -e usb/out
      ${plug}; skein wait 1; cmp in/a usb/out/a.txt`);
    expect(said).toMatch(/the disk at .*usb is missing/);
  });

  it('does not make a schedule with --new-only replace its results', async () => {
    const submit = `skein submit --new-only --each-file 'in/*' --into usb/out`;
    const said = await withDisk(`${submit} --every '0 3 29 2 *' ${copy}; skein wait $(skein plan now 1)
      gate=$(skein submit --no-output --only-named -- sh -c "while [ -e '/.$PWD/usb/out' ]; do sleep .1; done")
      echo "steps: { copy: { after: $gate, command: 'cat {}', stdout: '{name}.txt', each-file: in/*, into: usb/out, new-only: true } }" > steps.yaml
      skein submit -f steps.yaml; echo corrected > usb/out/a.txt; echo b > in/b; umount usb
      refused skein plan now 1; eventually sh -c 'skein plan show 2 | grep "is missing"'
      ${plug}; eventually test -e usb/out/b.txt; skein wait last; ls -m usb/out; cat usb/out/a.txt`);
    expect(said).toMatch(/\na.txt, b.txt\ncorrected/);
  });

  it('is waited for by a watch of 0.4 although it was unplugged during the update', async () => {
    const said = await withDisk(`skein submit --watch in --into usb/out ${copy}; eventually test -e usb/out/a.txt
      plan=$(find "$SKEIN_HOME" -path '*/plans/*.json'); skein daemon stop
      '${process.execPath}' -e '${asOf04}' "$plan"; find "$SKEIN_HOME" -path '*ledger/*' -type f -delete
      umount usb; ${start}; echo b > in/b; eventually sh -c 'skein show 2 2>&1 | grep "is missing"'; test ! -e usb/out
      ${plug}; skein wait 2; cmp in/b usb/out/b.txt`);
    expect(said).toMatch(/the folder .*usb\/out is missing/);
  });

  it('is waited for between the steps of a workflow', async () => {
    const said = await withDisk(`cp -r in usb; echo "while [ -e '$PWD/usb/in' ]; do sleep .1; done" > usb/gate
      echo "steps: { gate: { command: sh gate, only-named: true }, copy: { after: gate, command: 'cat {}', stdout: b, each-file: in/* } }" > usb/steps.yaml
      (cd usb; skein submit -f steps.yaml); eventually sh -c 'skein ps | grep running'; umount usb
      eventually sh -c 'skein plan show 2 | grep "not connected"'; ${plug}; eventually cmp in/a usb/b; echo same`);
    expect(said).toMatch(/same\n$/);
  });
});
