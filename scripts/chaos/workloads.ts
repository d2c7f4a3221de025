import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { seededRandom, type Random } from '../../src-main/core/machine/random.ts';
import { until } from '../swarm/node-process.ts';
import { CallWorkload } from './call-workload.ts';
import { runKvWorkload } from './kv-workload.ts';
import { FencedResource, runLockWorkload } from './lock-workload.ts';
import type { ChaosCluster } from './machines.ts';
import { MailboxWorkload } from './mailbox-workload.ts';
import { connectAll } from './machine-clients.ts';
import { PaymentWorkload } from './payment-workload.ts';
import { RecordWorkload } from './record-workload.ts';
import { QueueWorkload } from './queue-workload.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import { TaskWorkload } from './task-workload.ts';
import { StoredPostWorkload, TopicWorkload } from './topic-workload.ts';

const lockClientsPerNode = 2;
/** Longer than any client call may take. */
const stopTimeoutMs = 60_000;

/** All workloads that run during fault injection, plus the supervisors that restart node processes. */
export class ChaosWorkloads {
  readonly tasks: TaskWorkload;
  readonly calls: CallWorkload;
  readonly mail: MailboxWorkload;
  readonly queue: QueueWorkload;
  readonly topic: TopicWorkload;
  readonly posts: StoredPostWorkload;
  readonly #payments: PaymentWorkload;
  readonly #records: RecordWorkload;
  #isProducing = true;
  #isOver = false;
  #producersDone: Promise<unknown> = Promise.resolve();
  #allDone: Promise<unknown> = Promise.resolve();

  private constructor(
    tasks: TaskWorkload,
    calls: CallWorkload,
    mail: MailboxWorkload,
    { swarm, all }: ChaosCluster,
    recorder: ChaosRecorder,
  ) {
    this.tasks = tasks;
    this.calls = calls;
    this.mail = mail;
    this.queue = new QueueWorkload(recorder);
    this.topic = new TopicWorkload(recorder);
    this.posts = new StoredPostWorkload(recorder);
    this.#payments = new PaymentWorkload(recorder, swarm.folder);
    this.#records = new RecordWorkload(all, recorder);
  }

  static async start(cluster: ChaosCluster, recorder: ChaosRecorder, seed: number): Promise<ChaosWorkloads> {
    const { swarm, all } = cluster;
    const cwd = join(swarm.folder, 'empty');
    mkdirSync(cwd);
    const programs = await connectAll(all);
    const calls = new CallWorkload(programs, recorder);
    const mail = new MailboxWorkload(programs, recorder);
    const workloads = new ChaosWorkloads(
      new TaskWorkload({ machines: all, story: recorder, cwd }),
      calls,
      mail,
      cluster,
      recorder,
    );
    await calls.registerServices();
    await workloads.#records.publishFirstVersions();
    const resource = new FencedResource(recorder);
    const running = (): boolean => workloads.#isProducing;
    const randomOf = (index: number, number: number): Random => seededRandom(seed * 1_000 + index * 10 + number);
    const producers = programs.flatMap((program, index) => {
      const { machine } = program;
      return [
        mail.send(program, randomOf(index, 6), running),
        workloads.queue.put(machine, randomOf(index, 2), running),
        workloads.topic.publish(machine, randomOf(index, 4), running),
        workloads.posts.publish(machine, seededRandom(seed * 1_000 + 900 + index), running),
        workloads.#payments.pay(program, seededRandom(seed * 1_000 + 910 + index), running),
        workloads.#records.run(machine, seededRandom(seed * 1_000 + 920 + index), running),
        workloads.tasks.submit(machine, randomOf(index, 9), running),
      ];
    });
    const work = programs.flatMap((program, index) => {
      const { machine } = program;
      const random = (number: number): Random => randomOf(index, number);
      const client = (name: string | number) => ({ machine, recorder, running, client: `${machine.name}-${name}` });
      return [
        ...Array.from({ length: lockClientsPerNode }, (_, each) =>
          runLockWorkload({ ...client(each + 1), resource, random: random(each) }),
        ),
        calls.runCaller(program, random(5), running),
        workloads.#payments.serve(program),
        mail.read(program, random(7)),
        workloads.queue.take(machine, random(3)),
        workloads.topic.listen(machine),
        workloads.posts.listen(program),
        runKvWorkload({ ...client('keys'), random: random(8) }),
        machine.supervise(() => !workloads.#isOver),
      ];
    });
    const following = workloads.tasks.follow(seededRandom(seed + 1), () => !workloads.#isOver);
    workloads.#producersDone = Promise.all(producers);
    workloads.#allDone = Promise.all([workloads.#producersDone, ...work, following]);
    return workloads;
  }

  /**
   * Stops starting new operations; consumers and supervisors keep running. Resolves when every producer's pending call
   * has returned.
   */
  async stopProducing(): Promise<void> {
    this.#isProducing = false;
    await until('the last promises', stopTimeoutMs, () => this.#producersDone.then(() => true));
  }

  /**
   * Stops all workloads, and checks records and payments. The wait is bounded, so that a call that never returns is a violation instead of a hang.
   */
  async stop(): Promise<void> {
    await this.#records.check();
    this.#isOver = true;
    for (const load of [this.mail, this.queue, this.topic, this.posts, this.#payments]) load.stop();
    await until('every client to end', stopTimeoutMs, () => this.#allDone.then(() => true));
    this.#payments.check();
  }
}
