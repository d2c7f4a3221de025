import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { household } from './household.ts';

/** There is no card here, so scripts print what the vendors' tools would. */
const tools: Record<string, [string, string]> = {
  green: ['nvidia-smi', 'GPU-aaaa-1111, 8192\nGPU-bbbb-2222, 12282\nGPU-cccc-3333, 4096'],
  red: [
    'rocm-smi',
    '=== Memory Usage (Bytes) ===\nGPU[0]\t\t: VRAM Total Memory (B): 25753026560\nGPU[0]\t\t: VRAM Total Used Memory (B): 27824128',
  ],
};
const { folder } = household(Object.keys(tools), {
  build(name, home) {
    const [tool, output] = tools[name] ?? [];
    mkdirSync(`${home}-bin`);
    writeFileSync(`${home}-bin/${tool}`, `#!/bin/sh\necho '${output}'`, { mode: 0o755 });
    return new NodeProcess({
      name,
      home,
      flags: ['--slots', '4'],
      environment: {
        PATH: `${home}-bin:${process.env['PATH']}`,
        ...(name === 'green' && { CUDA_VISIBLE_DEVICES: 'GPU-a,GPU-b' }),
      },
    });
  },
});

it('never gives two tasks the same card', async () => {
  const { sh, cwd } = await folder();
  const use = `cd /.${cwd}; mkdir $CUDA_VISIBLE_DEVICES && sleep 0.3 && rmdir $CUDA_VISIBLE_DEVICES && echo $CUDA_VISIBLE_DEVICES`;
  expect(await sh(`skein submit --on green --gpus 1 --array 1-6 -k -- sh -c '${use}' | sort -u`)).toBe(
    'GPU-aaaa-1111\nGPU-bbbb-2222',
  );
});

it('chooses machines and cards by their number and memory', async () => {
  const { sh } = await folder();
  expect(await sh('skein run --gpus 2 -- printenv CUDA_VISIBLE_DEVICES')).toBe('GPU-aaaa-1111,GPU-bbbb-2222');
  expect(await sh("skein run --on green --gpus 1 --needs 'vram>=12G' -- printenv CUDA_VISIBLE_DEVICES")).toBe(
    'GPU-bbbb-2222',
  );
  expect(await sh("skein run --gpus 1 --needs 'vram>=20G' -- printenv ROCR_VISIBLE_DEVICES")).toBe('0');
});

it('waits for a card that another program has filled, and says so', async () => {
  const { sh } = await folder();
  const tool = await sh("skein run --on red -- sh -c 'command -v rocm-smi'");
  await sh(`sed -i.old s/27824128/25000000000/ ${tool}; skein submit --on red --gpus 1 -- true`);
  await expect.poll(() => sh('skein explain last')).toMatch(/red +other programs have filled its graphics memory/);
  await sh(`mv ${tool}.old ${tool}; skein wait last`);
});

it.runIf(process.platform === 'linux')(
  'hides the owner’s card from every task, and from the service that replaces the node',
  async () => {
    const { sh } = await folder({ systemctl: '#!/bin/sh' });
    expect(await sh('skein run --on green --env CUDA_VISIBLE_DEVICES=GPU-c -- printenv CUDA_VISIBLE_DEVICES')).toBe(
      'GPU-aaaa-1111,GPU-bbbb-2222',
    );
    await sh('chmod +x systemctl; PATH="$PWD:$PATH" XDG_CONFIG_HOME="$PWD" skein service on --next-login');
    expect(await sh('cat systemd/user/skein.service')).toContain('Environment="CUDA_VISIBLE_DEVICES=GPU-a,GPU-b"');
  },
);
