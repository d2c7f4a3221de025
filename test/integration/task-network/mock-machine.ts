/**
 * Runs in a network and mount namespace of its own, as a machine with servers on its loopback, and prints what its sandboxed tasks
 * reach. The address 10.9.9.9 stands for a server elsewhere.
 */
import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import { bubblewrap } from '../../../src-main/adapters/process/bubblewrap.ts';
import { ChildProcessRunner } from '../../../src-main/adapters/process/child-process-runner.ts';
import { localSockets } from '../../../src-main/adapters/system/local-sockets.ts';
import { SandboxPolicy } from '../../../src-main/services/jobs/run/admit/sandbox-policy.ts';

const [folder = ''] = process.argv.slice(2);
const sh = (code: string) => execFileSync('sh', ['-ec', code], { cwd: folder });
sh(`ip link set lo up; ip addr add 10.9.9.9/32 dev lo; ip link add eth0 type veth peer name far
  ip addr add 192.168.9.2/24 dev eth0; ip link set far up; ip link set eth0 up; ip route add default via 192.168.9.1
  echo nameserver 127.0.0.53 > resolv.conf; mount --bind resolv.conf /etc/resolv.conf`);

const greet = () => createServer((socket) => socket.on('error', () => undefined).end('hello'));
await once(greet().listen(6_379), 'listening');
await once(greet().listen('\0display'), 'listening');
const names = createSocket('udp4').bind(53, '127.0.0.53');
names.on('message', (query, { address, port }) => {
  const question = query.subarray(12, query.indexOf(0, 12) + 5);
  const answer = question.at(-3) === 1 ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4, 10, 9, 9, 9] : [];
  const header = [...query.subarray(0, 2), 0x81, 0x80, 0, 1, 0, Math.sign(answer.length), 0, 0, 0, 0];
  names.send(Uint8Array.of(...header, ...question, ...answer), port, address);
});

const home = join(folder, 'home');
mkdirSync(home);
writeFileSync(join(home, 'sandbox.json'), '{"on":true,"network":true}');
const runner = new ChildProcessRunner({ stateDir: home });
const guest = nodeId('guest');
const policy = await SandboxPolicy.open(home, bubblewrap, {
  self: nodeId('owner'),
  policy: () => ({ accepts: { from: 'everyone' }, fullRights: [] }),
});

async function start(code: string, submitter = guest) {
  const root = mkdtempSync(join(home, 'task-'));
  const cwd = join(root, 'work');
  mkdirSync(cwd);
  const attempt = { root, progress: join(root, 'progress') };
  const output = { stdoutPath: join(root, 'stdout'), stderrPath: join(root, 'stderr'), outputBytesMax: 2 ** 26 };
  const request = { ...output, argv: ['perl', '-MIO::Socket', '-e', code], cwd, env: { PATH: '/usr/bin:/bin' } };
  const task = unwrapResult(await policy.wrapRunner(runner, attempt, submitter).start({ ...request, timeoutMs: null }));
  return { ...task, ...output, lacksNetwork: policy.lacksNetwork(attempt), port: policy.portOf(guest, attempt, 6_379) };
}

async function reached(): Promise<string> {
  const task = await start(`$| = 1; print "task";
    for (qw(localhost 0.0.0.0 192.168.9.2 192.168.9.1 10.0.2.2 far.test)) {
      print " $_" if IO::Socket::INET->new(PeerAddr => "$_:6379", Timeout => 1) }
    print " display" if IO::Socket::UNIX->new(Peer => "\\0display")`);
  await task.exit;
  return readFileSync(task.stdoutPath, 'utf8');
}

/** The task speaks first, and answers only after the end of what it is sent. */
async function talkToTask(): Promise<string> {
  const task =
    await start(`$client = IO::Socket::INET->new(LocalAddr => "127.0.0.1:6379", Listen => 1, ReuseAddr => 1)->accept;
    print $client "got "; $text = <$client>; print $client $text`);
  for (;;) {
    const socket = await localSockets.connect(task.port, 10_000).catch(() => sleep(20));
    if (socket === undefined) continue;
    await socket.write(Buffer.from('ping'));
    await socket.closeWrite();
    const reply = Buffer.concat(await Array.fromAsync(socket.chunks)).toString();
    await task.exit;
    return reply;
  }
}

/** What Skein makes of a task's exit. */
async function verdictOn(code: string, submitter = guest) {
  const { failureRemarks = [], remarks = [], missedNetwork } = await (await start(code, submitter)).exit;
  return [...[...failureRemarks, ...remarks].map((remark) => english(remark)), missedNetwork].join('');
}

const connect = (address: string) => `IO::Socket::INET->new("${address}")`;

async function lacksNetwork(submitter = guest): Promise<boolean> {
  const task = await start('', submitter);
  await task.exit;
  return task.lacksNetwork;
}

const flaw = async () => (await policy.set({ network: true })).networkFlaw;

// This comes first, because a network that could be entered once is not tested again.
sh('mkdir bin; ln -s "$(command -v bwrap)" bin');
const { PATH } = process.env;
process.env['PATH'] = join(folder, 'bin');
const withoutNamespace = [await flaw(), await start('', nodeId('third')).catch((error: Error) => error.message)];
process.env['PATH'] = PATH;

const seen: Record<string, unknown> = { withoutNamespace, own: await reached(), port: await talkToTask() };
seen['withNetwork'] = {
  lacksNetwork: await lacksNetwork(),
  failsOnLocalhost: await verdictOn(`${connect('localhost:6379')} or exit 1`),
  skipsLocalhost: await verdictOn(connect('localhost:6379')),
  awaitsOwnServer: await verdictOn(`${connect('localhost:8080')};
    $server = IO::Socket::INET->new(LocalAddr => "localhost:8080", Listen => 1); ${connect('localhost:8080')} or die`),
  failsOtherwise: await verdictOn(`${connect('far.test:6379')} and exit 1`),
};
await policy.set({ sharesNetwork: true });
seen['shared'] = await reached();
await policy.set({ network: false });
seen['none'] = await reached();
seen['closed'] = [await verdictOn(connect('far.test:6379')), await verdictOn('')];

sh('mount -t tmpfs tmpfs /dev/net');
seen['flaw'] = await flaw();
const other = nodeId('other');
seen['withoutNetwork'] = {
  lacksNetwork: await lacksNetwork(other),
  address: await verdictOn(connect('10.9.9.9:6379'), other),
  name: await verdictOn(connect('far.test:6379'), other),
  localName: await verdictOn('gethostbyname("localhost") or die', other),
  localhost: await verdictOn(connect('localhost:6379'), other),
};

sh('umount /dev/net; mount -t tmpfs tmpfs /etc');
seen['withoutResolver'] = await flaw();

await runner.stop();
console.log(JSON.stringify(seen));
process.exit(0);
