/**
 * Forwards a subscription's frames until it ends or the caller disconnects. In both cases the source is asked to stop,
 * even while it is waiting for its next frame.
 */
export async function* forwardSubscription<Frame>(
  source: AsyncIterable<Frame>,
  signal: AbortSignal,
  toError: (error: unknown) => Error,
  convert: (frame: Frame) => Frame = (frame) => frame,
): AsyncGenerator<Frame, void, void> {
  const frames = source[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await nextUnlessAborted(frames, signal);
      if (next === null || next.done === true) return;
      yield convert(next.value);
    }
  } catch (error) {
    throw toError(error);
  } finally {
    // Not awaited: a stuck source must not keep the call open after the caller has disconnected.
    void Promise.resolve(frames.return?.()).catch(toError);
  }
}

/**
 * Returns the next frame, or null once `signal` aborts. The abort listener is removed after each frame, so listeners do
 * not accumulate.
 */
function nextUnlessAborted<Frame>(
  frames: AsyncIterator<Frame>,
  signal: AbortSignal,
): Promise<IteratorResult<Frame> | null> {
  return new Promise((resolve, reject) => {
    const leave = (): void => resolve(null);
    if (signal.aborted) return leave();
    signal.addEventListener('abort', leave, { once: true });
    void frames
      .next()
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', leave));
  });
}
