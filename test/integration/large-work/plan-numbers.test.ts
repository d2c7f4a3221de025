/** `submit` prints a plan's number for workflow steps and schedules, and scripts pass it on as they would a job's. */
import { beforeAll, expect, it, vi } from 'vitest';
import { household } from './household.ts';

vi.setConfig({ testTimeout: 180_000 });
const { folder, machine } = household(['ada'], { slots: 2 });
const codeOf = 'code() { skein "$@" > /dev/null 2>> said && echo 0 || echo $?; }';

// Successful jobs that a plan could be taken for.
beforeAll(async () => {
  for (let count = 0; count < 20; count++) await machine().api.tasks.submit({ argv: ['true'], cwd: machine().home });
}, 60_000);

it('waits for a gathering job, and other commands do not take its number for a job', async () => {
  const { sh } = await folder({ 'a.txt': 'a\n' });
  const plan = await sh(`first=$(skein submit --each-file a.txt -- cp {file} {stem}.copy)
    skein submit --gather $first -- sh -c 'cat {results}; exit 3'`);
  expect(plan).toMatch(/^\d+$/);
  expect(await sh(`skein wait ${plan} 2> said || echo $?`)).toBe('10');
  expect(JSON.parse(await sh(`skein wait ${plan} --json || true`))).toMatchObject({ jobs: [{ state: 'failed' }] });

  const commands = ['show @', 'logs @', 'cancel @', 'retry @', 'run --after @ -- true'];
  for (const command of [...commands, `submit --at 'in 1 hour' --after @ -- true`])
    expect(await sh(`skein ${command.replace('@', plan)} 2>&1 || echo $?`), command).toMatch(/not of a job.*\n2$/s);
});

it('gives each job of a chain with --after the files that the one before has left', async () => {
  const { sh, cwd } = await folder({ 'page.txt': 'old' });
  const gate = `/.${cwd}.go`;
  await sh(`skein submit -- sh -c 'until test -e ${gate}; do sleep .1; done; printf new > page.txt; printf 1 > made'
    skein submit --after last -- sh -c 'cat page.txt made > second'
    skein submit --after last -- cp second third
    skein plans > ../plans; touch ${gate}; skein wait last`);
  expect(await sh('cat ../plans')).toMatch(/until Plan 9\d+ has succeeded/);
  expect(await sh('cat third')).toBe('new1');

  const followed = await sh(`rm ${gate}
    skein submit --only-named -- sh -c 'until test -e ${gate}; do sleep .1; done; printf newer > page.txt' >&2
    touch ../said; skein run --after last -- cat page.txt 2> ../said &
    until grep -q 'Waiting for job' ../said; do sleep .1; done; touch ${gate}; wait $!`);
  expect(followed).toBe('newer');
});

it('waits for the steps of a workflow, and does not call a skipped one a success', async () => {
  const flow = (first: string) => `steps:
  first: { command: '${first}' }
  second: { after: first, command: 'true' }
  alarm: { after: 'first:failed', command: 'true' }`;
  const { sh } = await folder({ 'good.yaml': flow('true'), 'bad.yaml': flow('false') });
  const codes = await sh(`${codeOf}; code wait "$(skein submit -f good.yaml)"
    set -- $(skein submit -f bad.yaml); code wait $@; code wait $2; code wait $3`);
  expect(codes.split('\n')).toEqual(['0', '10', '11', '0']);
});

it('waits for a job or workflow that runs later, and refuses a plan that repeats', async () => {
  const { sh } = await folder({ 'flow.yaml': 'steps:\n  one: { command: touch made }' });
  // On a slow machine the time may have passed before it is submitted.
  const codes = await sh(`${codeOf}
    soon() { for s in 2 10 40; do skein submit --at "$(date -u -d "$s seconds" +%FT%TZ)" "$@" && return; done; }
    code wait $(soon -- false)
    code wait $(soon -f flow.yaml); test -e made
    plan=$(skein submit --at 'tomorrow 7:00' -- true); code wait $plan --timeout 1s
    skein plan remove $plan; code wait $plan
    code wait $(skein submit --every '30 days' -- true)`);
  expect(codes.split('\n')).toEqual(['10', '0', '8', '3', '2']);
});

it('goes on waiting for a plan while the node restarts', async () => {
  const { sh } = await folder();
  const plan = await sh(`skein submit --at 'tomorrow 8:00' -- true`);
  const waited = sh(`skein wait ${plan} 2> said || echo $?`);
  const said = () => sh('cat said || true');
  await expect.poll(said, { timeout: 60_000 }).toContain('It runs on');
  await machine().stop();
  await machine().start();
  await expect.poll(said, { timeout: 60_000 }).toContain('The node is back');
  await sh(`skein plan pause ${plan}`);
  await expect.poll(said, { timeout: 60_000 }).toContain('It is paused');
  await sh(`skein plan remove ${plan}`);
  expect(await waited).toBe('11');
});
