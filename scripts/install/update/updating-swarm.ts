import { join } from 'node:path';
import { LocalSwarm } from '../../swarm/local-swarm.ts';
import { defaultProgram, NodeProcess, until } from '../../swarm/node-process.ts';
import { patienceMs } from './client.ts';

const flags = ['--slots', '2'];

/** The node in the package of a release. */
export const nodeOf = (release: string): string => join(release, 'out/node/main.js');

/** Three machines, which start with a release and get other versions one by one. */
export class UpdatingSwarm {
  readonly #swarm: LocalSwarm;
  /** The latest process of each machine. */
  readonly #nodes: Map<string, NodeProcess>;

  private constructor(swarm: LocalSwarm) {
    this.#swarm = swarm;
    this.#nodes = new Map(swarm.nodes.map((node) => [node.name, node]));
  }

  /** Runs `test` with a new swarm of this release, and then deletes it. */
  static async with(release: string, test: (swarm: UpdatingSwarm) => Promise<void>): Promise<void> {
    const founded = await LocalSwarm.found({
      name: 'update',
      machines: ['anna', 'boris', 'chloe'],
      build: (name, home) => new NodeProcess({ name, home, flags, program: nodeOf(release) }),
    });
    const swarm = new UpdatingSwarm(founded);
    try {
      await test(swarm);
    } finally {
      await Promise.all(swarm.running().map((node) => node.stop()));
      await founded.dispose();
    }
  }

  get folder(): string {
    return this.#swarm.folder;
  }

  node(name: string): NodeProcess {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`there is no machine ${name}`);
    return node;
  }

  running(): NodeProcess[] {
    return [...this.#nodes.values()].filter(({ running }) => running);
  }

  /** Waits until all running machines name the same one of them as the coordinator, and returns its name. */
  coordinator(): Promise<string> {
    return until('a coordinator', patienceMs, async () => {
      const views = await Promise.all(this.running().map(({ api }) => api.swarm.overview()));
      const [name, other] = new Set(views.map(({ view }) => view.coordinator?.node.name));
      return name !== undefined && other === undefined && this.node(name).running ? name : null;
    });
  }

  /** Stops a machine if it runs, and starts it with another node, by default that of this version. */
  async restart(name: string, program = defaultProgram): Promise<void> {
    const old = this.node(name);
    await old.stop();
    const node = new NodeProcess({ name, home: old.home, flags, program });
    this.#nodes.set(name, node);
    await node.start();
  }

  /** Waits until a machine sees the swarm at this feature level, which must be lower than that of its own version. */
  async untilLevel(name: string, level: number): Promise<void> {
    await until(`level ${level} on ${name}`, patienceMs, async () => {
      const { view } = await this.node(name).api.swarm.overview();
      return view.versions?.level === level || null;
    });
  }

  async untilNewestLevel(): Promise<void> {
    await this.coordinator();
    for (const { name, api } of this.running())
      await until(`the newest level on ${name}`, patienceMs, async () => {
        const { view } = await api.swarm.overview();
        return view.versions === null || null;
      });
  }

  async untilTaskRunsOn(name: string): Promise<void> {
    await until(`a task on ${name}`, patienceMs, async () => {
      const { peers } = (await this.node(name).api.peers.list()).view;
      return peers.find((peer) => peer.name === name && Number(peer.running) > 0) ?? null;
    });
  }
}
