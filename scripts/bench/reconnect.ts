/** How soon members notice a network fault, and how soon they are connected again after it: four machines in namespaces. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Lan } from '../lan/lan.ts';
import type { Machine } from '../lan/machine.ts';
import { whyNoLan } from '../lan/network.ts';
import { until } from '../swarm/node-process.ts';
import { hostInfo } from './host-info.ts';
import { logProgress } from './measure.ts';

interface Fault {
  readonly name: string;
  readonly seconds: number;
  readonly victim: Machine;
  readonly inject: () => void;
  readonly heal: () => void;
}

/** Shorter faults may pass unnoticed. */
const noticedFromSeconds = 8;
const giveUpMs = 60_000;

export async function runReconnect(): Promise<number> {
  const whyNot = whyNoLan({ filters: true });
  if (whyNot !== null) throw new Error(whyNot);
  await using lan = await Lan.create();
  await lan.add('desk');
  const open = await lan.add('open');
  const firewalled = await lan.add('walled');
  const firewalled2 = await lan.add('walled2');
  for (const { host } of [firewalled, firewalled2]) host.firewall();
  // Without mDNS and link-local addresses, which would make it easier.
  for (const { host } of lan.machines) {
    host.blockMulticast();
    host.disableIpv6();
  }
  await lan.formSwarm();
  const { network } = lan;
  const reboot = {
    name: 'router reboot',
    seconds: 30,
    victim: open,
    inject: () => network.routerOff(),
    heal: () => network.routerOn(),
  };
  const rows = [];
  for (const fault of [...faultsOf(open, 101), ...faultsOf(firewalled, 102), reboot]) {
    const row = {
      fault: fault.name,
      seconds: fault.seconds,
      machine: fault.victim.name,
      ...(await measure(lan, fault)),
    };
    logProgress(JSON.stringify(row));
    rows.push(row);
  }
  process.stdout.write(`${JSON.stringify({ machine: hostInfo(), rows }, null, 2)}\n`);
  return 0;
}

function faultsOf(victim: Machine, newNumber: number): readonly Fault[] {
  const { host } = victim;
  const nft = (rules: string) => () => void host.namespace.run('nft', rules);
  const dropAll = ['input', 'postrouting'].map(
    (hook) => `chain at_${hook} { type filter hook ${hook} priority -1; policy drop; };`,
  );
  return [
    ...[2, 4, 20].map((seconds) => ({
      name: 'Wi-Fi drop',
      seconds,
      inject: () => host.linkDown(),
      heal: () => host.linkUp(),
    })),
    { name: 'sleep', seconds: 12, inject: () => victim.sleep(), heal: () => victim.wake() },
    {
      name: 'packet loss with the link up',
      seconds: 12,
      inject: nft(`table inet loss { ${dropAll.join(' ')} }`),
      heal: nft('delete table inet loss'),
    },
    { name: 'address change', seconds: 0, inject: () => undefined, heal: () => host.readdress(newNumber) },
  ].map((fault) => ({ ...fault, victim }));
}

async function measure({ machines }: Lan, { seconds, victim, inject, heal }: Fault) {
  const others = machines.filter((one) => one !== victim);
  const allAnswer = () => machines.flatMap((from) => machines.map((to) => untilAnswer(from, to)));
  await Promise.all(allAnswer());
  // Also varies the phase of the fault against heartbeats and polls.
  await sleep(3_000 + Math.random() * 2_000);
  inject();
  const over = sleep(seconds * 1_000);
  const noticedMs = seconds < noticedFromSeconds ? null : await msUntil(others.map((one) => untilMissed(one, victim)));
  await over;
  heal();
  return { noticedMs, reconnectedMs: await msUntil(allAnswer()) };
}

async function msUntil(conditions: readonly Promise<unknown>[]): Promise<number> {
  const startedAt = performance.now();
  await Promise.all(conditions);
  return Math.round(performance.now() - startedAt);
}

const untilMissed = (by: Machine, missed: Machine): Promise<unknown> =>
  until(`${by.name} to miss ${missed.name}`, giveUpMs, async () => {
    const { peers } = (await by.api.peers.list()).view;
    return peers.find(({ name, state }) => name === missed.name && state !== 'online') ?? null;
  });

/** A ping on a dead connection is not waited for. */
const untilAnswer = (from: Machine, to: Machine): Promise<unknown> =>
  until(`${to.name} to answer ${from.name}`, giveUpMs, () =>
    Promise.race([from.api.peers.ping({ id: to.name }), sleep(200, null)]),
  );
