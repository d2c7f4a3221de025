/** What tasks get of the submitter's profile, personal programs and activated environment. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { canOpenTerminal, openTerminal } from '../../e2e/cluster/terminal.ts';
import { hasFuse } from '../view/has-fuse.ts';
import { householdWithViews } from './household.ts';

describe.skipIf(!hasFuse() || findSystemTool('bwrap') === null)('a task', () => {
  const { folder } = householdWithViews();

  async function withProfile(variables: string, files: Record<string, string>) {
    const made = await folder(files);
    await made.sh(`echo 'export ${variables}' | tee ~/.profile > ~/.zprofile`);
    onTestFinished(async () => void (await made.sh(': > ~/.profile; : > ~/.zprofile')));
    return { ...made, sh: (script: string) => made.sh(`. ~/.profile\n${script}`) };
  }

  it('has the whole profile on its own machine, and elsewhere what the user has agreed to', async () => {
    const { sh } = await withProfile('AGENCY_MODE=live AGENCY_TOKEN=abcdefgh AGENCY_PATH=$HOME/lib', {
      'a.sh': 'env | grep ^AGENCY_[MT] | sort; for path in $(env | sed -n "s/^AGENCY_P.*=//p"); do cat $path/a; done',
    });
    const run = (name: string) => sh(`skein run --on ${name} -- sh a.sh 2>&1 | sed /^Sending/d`);
    await sh('mkdir -p ~/lib; echo module > ~/lib/a');
    expect(await run('ada')).toBe('AGENCY_MODE=live\nAGENCY_TOKEN=abcdefgh\nmodule');
    expect(await sh('unset AGENCY_TOKEN AGENCY_PATH; skein run --on ada -- sh a.sh')).toBe('AGENCY_MODE=live');
    const command = 'skein answers --send-profile AGENCY_MODE,AGENCY_PATH';
    expect(await run('bob')).toContain(command);
    expect(await run('bob')).toContain(command);
    expect(await sh('skein show last')).toMatch(/only here +\$AGENCY_MODE, \$AGENCY_PATH.*\$AGENCY_TOKEN/);
    expect(await sh(`cd ..; ${command}`)).toMatch(/\$AGENCY_MODE +of your profile.* send/);
    for (const name of ['bob', 'cy']) expect(await run(name)).toBe('AGENCY_MODE=live\nmodule');
    await sh(`skein answers --keep '$AGENCY_MODE' --forget '$AGENCY_PATH'`);
    expect(await run('bob')).toMatch(/^[^=]*--send-profile AGENCY_PATH$/);
  });

  it.skipIf(!canOpenTerminal)('gets variables and a secret that a module names after one question each', async () => {
    const files = { 'a.sh': '. ./b*', 'b.sh': 'echo "got $SHOP_TOKEN $(env | grep -c ^SHOP_R)"' };
    const { cwd, env } = await withProfile('SHOP_RATE=19 SHOP_TOKEN=abcdefgh', files);
    const { type, shows, close } = openTerminal(cwd, env);
    onTestFinished(close);
    type('. ~/.profile; for name in bob cy; do skein run --on $name -- sh a.sh; done\n');
    await shows(/settings from your account.*\$SHOP_RATE.*\[y\/n\]/s);
    type('y\n');
    await shows(/\$SHOP_TOKEN.*\[y\/n\]/s);
    type('y\n');
    expect(await shows(/got abcdefgh 1.*got abcdefgh 1/s)).toBeTruthy();
  });

  it('has the activated environment in a script, and in a sandbox no update checks', async () => {
    const { sh } = await folder({
      'env/pyvenv.cfg': '',
      'env/bin/uname': '#!/bin/sh\necho mine',
      'a.sh': 'echo $(uname) $npm_config_update_notifier $PIP_DISABLE_PIP_VERSION_CHECK',
    });
    const script = `chmod +x env/bin/uname; export VIRTUAL_ENV=$PWD/env PATH=$PWD/env/bin:$PATH
      for name in ada bob cy; do skein run --on $name -- sh a.sh; done
      skein run --on bob --env NPM_CONFIG_UPDATE_NOTIFIER=true --env PIP_DISABLE_PIP_VERSION_CHECK=0 -- sh a.sh`;
    expect(await sh(script)).toBe('mine\nmine false 1\nmine\nmine 0');
  });

  it('runs the user’s own script that another one calls, or none', async () => {
    const { sh } = await folder({ 'a.sh': 'uname | cat' });
    await sh(String.raw`mkdir -p ~/own; printf '#!/bin/sh\necho mine' > ~/own/uname; chmod +x ~/own/uname`);
    const run = (name: string) => sh(`PATH=~/own:$PATH skein run --on ${name} -- sh a.sh 2>&1 || echo "code $?"`);
    expect(await run('cy')).toMatch(/refused by a machine: uname is another program here.*code \d+$/s);
    expect(await run('bob')).toMatch(/^(?!.*Linux).*skein answers --send .*code 2$/s);
    await sh('skein answers --keep ~/own/uname');
    expect(await run('bob')).toMatch(/^(?!.*Linux).*uname: not found/s);
    await sh('skein answers --forget ~/own/uname');
    await sh('skein answers --send ~/own');
    expect(await run('bob')).toMatch(/^mine$/m);
    await sh('cp ~/own/uname ~/own/rows');
    for (const name of ['ada', 'bob'])
      expect(await sh(`PATH=~/own:$PATH skein run --on ${name} -- rows 2>&1`)).toMatch(
        /^(?!.*(needs|its path)).*mine/s,
      );
    expect(await run('ada')).toMatch(/^mine$/m);
  });
});
