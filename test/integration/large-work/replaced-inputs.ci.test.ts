import { expect, it } from 'vitest';
import { sharedHousehold } from './household.ts';

const { folder } = sharedHousehold(['ada', 'bob']);

it.runIf(process.platform === 'linux').each(['echo b >>list', 'sed -i 1ab list'])(
  'an input keeps its extended attributes after %s',
  async (edit) => {
    const { sh } = await folder({ list: 'a\n' });
    const said = await sh(`python3 -c 'import os; os.setxattr("list", "user.rating", b"5")'
    skein submit --wait --input list --output list -- sh -c '${edit}; chmod 444 list' >&2
    cat list; python3 -c 'import os; print(os.getxattr("list", "user.rating"))'; ls -l list`);
    expect(said).toMatch(/^a\nb\nb'5'\n-r--r--r--/);
  },
);

it.each([
  ['does not return, and its result is kept', '', 'echo b >>list', /^\.\/list \(from job \d+\)$/],
  ['does not return unchanged', '', 'touch list', /^$/],
  ['does not rename a result in another folder', '--into out', 'echo b >>list', /^\.\/out\/list$/],
])('an input that was deleted meanwhile %s', async (_, flags, edit, files) => {
  const { sh } = await folder({ list: 'a\n' });
  await sh(
    `skein submit --wait ${flags} --each-file list --output {file} -- sh -c "rm '/.$PWD/list'; ${edit}" || true`,
  );
  expect(await sh('find . -type f')).toMatch(files);
});
