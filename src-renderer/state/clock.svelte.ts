/**
 * The UI's clock. All ages and countdowns read it, so the page wakes once a second and not once per row. `elapsedMs` is
 * monotonic: countdowns never rely on the wall clock.
 */
export class UiClock {
  wallTime = $state(Date.now());
  elapsedMs = $state(performance.now());
  #timer: ReturnType<typeof setInterval> | undefined;

  start(): void {
    this.#timer ??= setInterval(() => this.tick(), 1_000);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  tick(): void {
    this.wallTime = Date.now();
    this.elapsedMs = performance.now();
  }
}
