/** Measures what the machines and their links can do, without Skein. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Host } from '../../lan/network.ts';

/** Runs a Node.js script behind a command prefix, and returns the number that it prints. */
async function probe(inside: readonly string[], script: string): Promise<number> {
  const [command, ...args] = [...inside, process.execPath, '-e', script];
  return Number((await promisify(execFile)(command, args, { timeout: 60_000 })).stdout);
}

/** The number of slots that a node has there by default. The rivals run as many tasks at a time. */
export const defaultSlots = (inside: readonly string[]): Promise<number> =>
  probe(inside, 'console.log(String(os.availableParallelism()))');

/**
 * The processor time that each machine gets, relative to the first. Each is measured alone: what they lose by sharing one
 * computer depends on the work, and leaving it out can only lower the bound.
 */
export async function measureSpeeds(machines: readonly (readonly string[])[]): Promise<number[]> {
  const script = `
    const before = process.cpuUsage();
    const until = Date.now() + 2000;
    while (Date.now() < until);
    const { user, system } = process.cpuUsage(before);
    console.log(String(user + system));`;
  const used: number[] = [];
  for (const inside of machines) used.push(await probe(inside, script));
  return used.map((each) => each / (used[0] ?? 1));
}

/** The throughput of one TCP connection in bytes per second, after the burst that an idle link allows. */
export async function measureLink(from: Host, to: Host): Promise<number> {
  const send = `
    const server = net.createServer((socket) => {
      server.close();
      stream.pipeline(fs.createReadStream('/dev/zero', { highWaterMark: 1 << 20 }), socket, () => {});
    }).listen(5201);`;
  const receive = `
    const connect = () => net.connect(5201, '${from.address}', function () {
      setTimeout(() => {
        const bytes = this.bytesRead;
        const ms = performance.now();
        setTimeout(() => {
          console.log(String(Math.round((1000 * (this.bytesRead - bytes)) / (performance.now() - ms))));
          this.destroy();
        }, 1500);
      }, 500);
    }).on('error', () => setTimeout(connect, 50)).resume();
    connect();`;
  const [, rate] = await Promise.all([probe(from.namespace.inside, send), probe(to.namespace.inside, receive)]);
  return rate;
}
