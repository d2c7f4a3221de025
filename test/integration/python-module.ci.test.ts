import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { findSystemTool } from '../../scripts/tools/system-tools.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until } from '../../scripts/swarm/node-process.ts';

const folder = fileURLToPath(new URL('../../examples/python', import.meta.url));

const program = `
import threading
from skein import Skein, SkeinError

skein, taken, both = Skein(), [], threading.Event()

def work(message):
    if message["body"] == "bad":
        raise ValueError("no good")
    taken.append(message["body"])
    if len(taken) == 2:
        both.set()

threading.Thread(target=skein.take, args=("photos", work), daemon=True).start()
skein.ask("queues/put", queue="photos", messages=[{"body": "bad", "retries": 0}, {"body": "one"}])
job = skein.submit(["sh", "-c", "sleep 1; echo $0", "{line}"], lines=["a", "b"], repeatable=True, only_named=True)
try:
    with skein.lock("printer", delayMs=0) as lock:
        print("holds it", flush=True)
        print("lost:", lock.lost.wait(30))
except SkeinError as error:
    print(error.code)
print([(task.label, task.state, task.text()) for task in job.results()], job.done()["state"])
with skein.lock("printer"):
    skein.ask("queues/put", queue="photos", messages=[{"body": "two"}])
print(both.wait(30), taken)
try:
    skein.ask("kv/get", kye="x")
except SkeinError as error:
    print(error.code, error)
`;

it.skipIf(findSystemTool('python3') === null)(
  'Python clients resume jobs and queues after a node restart, and detect a lost lock',
  async () => {
    const swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada'] });
    const [ada] = swarm.nodes;
    if (ada === undefined) throw new Error('one machine was asked for');
    const env = { ...process.env, SKEIN_HOME: ada.home, PYTHONPATH: folder, PYTHONDONTWRITEBYTECODE: '1' };
    const running = spawn('python3', ['-c', program], { env, stdio: ['ignore', 'pipe', 'inherit'] });
    try {
      let said = '';
      running.stdout.on('data', (text: Buffer) => (said += text.toString()));
      const ended = once(running, 'close');
      await until('the program to hold the lock', 20_000, async () => (said === 'holds it\n' ? true : null));
      await ada.stop();
      await ada.start();
      await ended;
      expect(said.split('\n')).toEqual([
        'holds it',
        'lost: True',
        'unknown-outcome',
        "[('a', 'succeeded', 'a\\n'), ('b', 'succeeded', 'b\\n')] succeeded",
        "True ['one', 'two']",
        'bad-input key: is missing. Correct it and try again.',
        '',
      ]);
      expect(JSON.stringify(await ada.api.queues.show({ queue: 'photos' }))).toContain('no good');
    } finally {
      running.kill();
      await swarm.dispose();
    }
  },
  90_000,
);
