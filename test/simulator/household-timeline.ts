import type { NodeId } from '../../shared/domain/ids.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import { between, chance } from './random-streams.ts';
import {
  hourMs,
  drawTransitions,
  type UsageProfile,
  type HouseholdRunOptions,
  type Transition,
} from './household-profiles.ts';
import { bestPossibleAvailabilityMs } from './availability-oracle.ts';
import type { SimNode } from './sim-node.ts';
import type { World } from './world.ts';

/** Times in milliseconds. */
export interface HouseholdReport {
  readonly transitions: number;
  /**
   * Time in which at least one machine was scheduled to be awake, even if crashed. `coordinatedMs` is the part of it
   * with a coordinator.
   */
  readonly someoneAwakeMs: number;
  readonly coordinatedMs: number;
  /** The same two figures for the time in which at least two machines were scheduled to be awake. */
  readonly twoAwakeMs: number;
  readonly coordinatedTwoMs: number;
  /** The most of `someoneAwakeMs` and of `twoAwakeMs` that any sequence of voter sets could have covered (`availability-oracle.ts`). */
  readonly possibleMs: number;
  readonly possibleTwoMs: number;
  /** The longest continuous time in which a machine was awake but there was no coordinator. */
  readonly longestOutageMs: number;
  readonly coordinatorChanges: number;
}

/**
 * Length of a scene: the fully simulated period after each transition. It exceeds the session TTL, so that it includes
 * expiry.
 */
const sceneMs = 30_000;
/** A scene in which the coordinator is lost is extended by at most this long. Restarts and elections take seconds. */
const prolongedMs = 60_000;
const sampleEveryMs = 1_000;
/** How much of each hour after a scene is simulated: enough for machines to notice which peers are present. */
const hourlySampleMs = 2_000;
/** Most departures are announced, but a battery that runs out gives no warning. */
const announcedShare = 0.85;
const founded = 30_000;
const pinnedMs = 5_000;

/** Accumulates how much of the time with machines awake had a coordinator. */
class AvailabilityMeter {
  someoneAwakeMs = 0;
  coordinatedMs = 0;
  twoAwakeMs = 0;
  coordinatedTwoMs = 0;
  longestOutageMs = 0;
  coordinatorChanges = 0;
  leader: NodeId | null = null;
  #outageMs = 0;
  #lastLeader: NodeId | null = null;

  /** Attributes the current state to the last `forMs`. */
  sample(world: World, forMs: number): void {
    const wanted = world.nodes.filter((each) => !each.retired).length;
    const running = world.nodes.filter((each) => each.up && !each.clock.asleep);
    this.leader = running.find(({ machine }) => machine?.role === 'coordinator')?.id ?? null;
    const coordinated = this.leader === null ? 0 : forMs;
    if (wanted >= 1) this.someoneAwakeMs += forMs;
    if (wanted >= 1) this.coordinatedMs += coordinated;
    if (wanted >= 2) this.twoAwakeMs += forMs;
    if (wanted >= 2) this.coordinatedTwoMs += coordinated;
    if (this.leader !== null) this.#outageMs = 0;
    else if (wanted >= 1) this.#outageMs += forMs;
    this.longestOutageMs = Math.max(this.longestOutageMs, this.#outageMs);
  }

  sceneEnded(): void {
    if (this.leader === null) return;
    if (this.#lastLeader !== null && this.#lastLeader !== this.leader) this.coordinatorChanges += 1;
    this.#lastLeader = this.leader;
  }
}

/**
 * Simulates a household's sleep and wake schedule. After each transition, a scene is simulated in full. The hours after
 * it are only sampled: between samples the whole world is frozen, and only the calendar clocks advance.
 */
export function runHouseholdTimeline(
  world: World,
  profiles: readonly UsageProfile[],
  { days, silent }: HouseholdRunOptions,
): HouseholdReport {
  const announced = silent ? 0 : announcedShare;
  const random = world.forks.named('household');
  const transitions = drawTransitions(profiles, days, random);
  world.runUntil(world.queue.now + founded);
  world.nodes.forEach((node, index) => {
    if (profiles[index]?.homeBase === true) node.client?.pin(node.id, 'home-base');
  });
  world.runUntil(world.queue.now + pinnedMs);
  firstNight(world, profiles, transitions, (node, shutDownShare) =>
    leave(world, node, random, { shutDownShare, announced }),
  );
  const meter = new AvailabilityMeter();
  for (const [index, transition] of transitions.entries()) {
    const node = world.nodes[transition.machine];
    if (node === undefined || world.isBroken) break;
    const gapMs = (transitions[index + 1]?.atMs ?? days * 24 * hourMs) - transition.atMs;
    if (transition.awake) wake(world, node);
    else leave(world, node, random, { shutDownShare: profiles[transition.machine]?.shutDownShare ?? 0, announced });
    const playedMs = runScene(world, sceneMs, gapMs, meter);
    fastForward(world, gapMs - playedMs, meter);
    meter.sceneEnded();
  }
  for (const node of world.nodes) wake(world, node);
  const { someoneAwakeMs, coordinatedMs, twoAwakeMs, coordinatedTwoMs, longestOutageMs, coordinatorChanges } = meter;
  return {
    transitions: transitions.length,
    someoneAwakeMs,
    coordinatedMs,
    twoAwakeMs,
    coordinatedTwoMs,
    possibleMs: bestPossibleAvailabilityMs(transitions, days, 1),
    possibleTwoMs: bestPossibleAvailabilityMs(transitions, days, 2),
    longestOutageMs,
    coordinatorChanges,
  };
}

/** Simulates the evening before: machines that are not awake at midnight leave one after another. */
function firstNight(
  world: World,
  profiles: readonly UsageProfile[],
  transitions: readonly Transition[],
  goes: (node: SimNode, shutDownShare: number) => void,
): void {
  world.nodes.forEach((node, index) => {
    if (transitions.some(({ atMs, machine }) => atMs === 0 && machine === index)) return;
    goes(node, profiles[index]?.shutDownShare ?? 0);
    world.runUntil(world.queue.now + sceneMs);
  });
}

/**
 * Runs the world for `forMs`, or `gapMs` if that is shorter, and returns the time simulated. If the coordinator is lost
 * meanwhile, for example by a crash or a clock change, it runs longer, so that a brief outage is not counted for hours.
 */
function runScene(world: World, forMs: number, gapMs: number, meter: AvailabilityMeter): number {
  let led = meter.leader !== null;
  let playedMs = 0;
  while (playedMs < Math.min(gapMs, forMs + prolongedMs) && !world.isBroken) {
    if (playedMs >= forMs && (meter.leader !== null || !led)) break;
    const stepMs = Math.min(sampleEveryMs, gapMs - playedMs);
    world.runUntil(world.queue.now + stepMs);
    meter.sample(world, stepMs);
    led ||= meter.leader !== null;
    playedMs += stepMs;
  }
  return playedMs;
}

/** Skips ahead to the next transition. Time in which all machines sleep is only counted, not simulated. */
function fastForward(world: World, forMs: number, meter: AvailabilityMeter): void {
  for (let leftMs = forMs; leftMs > 0 && !world.isBroken;) {
    const dark = world.nodes.every((each) => each.retired);
    const stepMs = dark ? leftMs : Math.min(hourMs, leftMs);
    const simulatedMs = dark ? 0 : runScene(world, hourlySampleMs, stepMs, meter);
    world.advanceCalendars(stepMs - simulatedMs);
    meter.sample(world, stepMs - simulatedMs);
    leftMs -= stepMs;
  }
}

function leave(
  world: World,
  node: SimNode,
  random: Random,
  { shutDownShare, announced }: { readonly shutDownShare: number; readonly announced: number },
): void {
  const shutsDown = chance(random, shutDownShare);
  if (chance(random, announced)) {
    node.dispatch({ type: 'departing', departure: shutsDown ? 'shutdown' : 'suspend' });
    world.runUntil(world.queue.now + between(random, 100, 2_000));
  }
  powerDown(world, node, shutsDown);
}

function powerDown(world: World, node: SimNode, shutsDown: boolean): void {
  world.log(`${node.id} ${shutsDown ? 'is shut down' : 'falls asleep'}`);
  // Prevent automatic restarts until the machine is due again, whether it has just crashed or loses power while asleep.
  node.retired = true;
  if (shutsDown || !node.up) return node.stop(false);
  node.clock.sleep(1_000 * hourMs);
  world.network.suspend(node.id);
}

function wake(world: World, node: SimNode): void {
  world.log(`${node.id} wakes`);
  node.retired = false;
  node.clock.wakeNow();
  world.network.resume(node.id);
  node.start();
  node.dispatch({ type: 'departing', departure: null });
}
