import type { HashRouter } from './router.svelte.ts';

/** Returns a function that tells whether the present page is still open. An action that ends later must not lead away from another. */
export function rememberPage(router: Pick<HashRouter, 'route'>): () => boolean {
  const { place, item } = router.route;
  return () => router.route.place === place && router.route.item === item;
}
