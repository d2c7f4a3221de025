import type { SkeinServices } from '../../api/service-interfaces.ts';

interface Services {
  readonly host: Omit<SkeinServices['host'], 'watch'>;
  readonly tasks: SkeinServices['tasks'];
}
type Frames = ReturnType<Services['tasks']['watchOne']>;

const rememberedMax = 1_000;

/** Makes `host.process` report the jobs that local commands wait for, so that a restart can wait for those commands. */
export function withAwaitedJobs({
  host,
  tasks,
}: Services): Services & { readonly wasAwaited: (job: number) => boolean } {
  /** The job of each watch that a command has open. */
  const watched = new Map<Frames, number>();
  /** The latest jobs whose end a command has seen. */
  const seenEnding: number[] = [];
  async function* track(frames: Frames): Frames {
    try {
      for await (const frame of frames) {
        const { id, endedAt } = frame.view.job;
        watched.set(frames, id);
        if (endedAt !== null) seenEnding.push(id);
        if (seenEnding.length > rememberedMax) seenEnding.shift();
        yield frame;
      }
    } finally {
      watched.delete(frames);
    }
  }
  return {
    wasAwaited: (job) => [...watched.values(), ...seenEnding].includes(job),
    host: {
      ...host,
      process: async (...call) => ({ ...(await host.process(...call)), awaitedJobs: [...new Set(watched.values())] }),
    },
    tasks: {
      ...tasks,
      watchOne: (input, call) => {
        const frames = tasks.watchOne(input, call);
        return input.attached === true || input.awaited === true ? track(frames) : frames;
      },
    },
  };
}
