/** A period in which a client believed that it held `resource`. `end` is null while it still does. */
export interface Tenure {
  readonly resource: string;
  readonly client: string;
  readonly token: number;
  readonly start: number;
  readonly end: number | null;
}

/**
 * A write to `resource` with a fencing token, which the resource accepted or rejected. Lists of these are in time
 * order.
 */
export interface FencedWrite {
  readonly resource: string;
  readonly client: string;
  readonly token: number;
  readonly at: number;
  readonly accepted: boolean;
}

/**
 * Checks the timeline of each lock as its clients saw it. Each token has one holder, and a grant received later has a
 * larger token. With `exclusive`, tenures must not overlap either, which holds only if no holder can be asleep,
 * suspended or disconnected while its lease expires. O(n log n).
 */
export function checkTenures(tenures: readonly Tenure[], { exclusive }: { exclusive: boolean }): string[] {
  const problems: string[] = [];
  const owners = new Map<string, string>();
  for (const { resource, client, token } of tenures) {
    const name = `${resource}#${token}`;
    const owner = owners.get(name);
    if (owner !== undefined) problems.push(`${name} was granted to ${owner} and to ${client}`);
    owners.set(name, client);
  }
  for (const ofOne of byResource(tenures)) {
    let latest: Tenure | null = null;
    for (const tenure of ofOne.toSorted((left, right) => left.token - right.token)) {
      if (latest !== null && tenure.start < latest.start)
        problems.push(`${show(tenure)} was received before ${show(latest)}, but its token is larger`);
      if (exclusive && latest !== null && tenure.start < (latest.end ?? Number.POSITIVE_INFINITY))
        problems.push(`${show(latest)} and ${show(tenure)} overlap`);
      latest = tenure;
    }
  }
  return problems;
}

/** Checks that no resource accepted a token lower than one it had already seen (L3). */
export function checkFencedWrites(writes: readonly FencedWrite[]): string[] {
  const problems: string[] = [];
  for (const ofOne of byResource(writes)) {
    let highest = Number.NEGATIVE_INFINITY;
    for (const { resource, client, token, at, accepted } of ofOne) {
      if (accepted && token < highest)
        problems.push(`${resource} accepted #${token} of ${client} at ${at}, after it had seen #${highest}`);
      if (!accepted && token >= highest)
        problems.push(`${resource} refused #${token} of ${client} at ${at}, the highest so far`);
      highest = Math.max(highest, token);
    }
  }
  return problems;
}

function byResource<Item extends { readonly resource: string }>(items: readonly Item[]): Item[][] {
  return [...Map.groupBy(items, ({ resource }) => resource).values()];
}

const show = ({ resource, client, token, start, end }: Tenure): string =>
  `${resource}#${token} of ${client} [${start.toFixed(1)}, ${end === null ? 'now' : end.toFixed(1)}]`;
