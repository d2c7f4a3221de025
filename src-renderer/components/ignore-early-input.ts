const delayMs = 700;

/** For buttons that grant something: a click or a key that was meant for what was there before must not reach them. */
export function ignoreEarlyInput(element: HTMLElement): () => void {
  element.inert = true;
  const timer = setTimeout(() => (element.inert = false), delayMs);
  return () => clearTimeout(timer);
}
