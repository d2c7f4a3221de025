import { untrack } from 'svelte';

export const pageIds = [
  'overview',
  'peers',
  'tasks',
  'locks',
  'send',
  'services',
  'queues',
  'topics',
  'mail',
  'table',
  'values',
  'consensus',
  'settings',
] as const;
export type PageId = (typeof pageIds)[number];

export interface Route {
  readonly place: PageId;
  /** The item that is open on the page: a job's id, a machine's id, a lock's name, or `new`. */
  readonly item: string | null;
  readonly filters: Readonly<Record<string, string>>;
}

/** Parses a hash such as `#/tasks/81?state=failed`. An unknown page leads to the overview. */
export function parseRoute(hash: string): Route {
  const [path = '', query = ''] = hash.replace(/^#\/?/, '').split('?');
  const [first = '', ...rest] = path.split('/');
  const place = pageIds.find((candidate) => candidate === first) ?? 'overview';
  const item = rest.length === 0 || rest[0] === '' ? null : decode(rest.join('/'));
  return { place, item, filters: Object.fromEntries(new URLSearchParams(query)) };
}

export function formatRoute(route: Route): string {
  const item = route.item === null ? '' : `/${encodeURIComponent(route.item)}`;
  const query = new URLSearchParams(route.filters).toString();
  return `#/${route.place}${item}${query === '' ? '' : `?${query}`}`;
}

function decode(text: string): string | null {
  try {
    return decodeURIComponent(text);
  } catch {
    return null;
  }
}

/** The window's current route. It is stored in the URL hash, so Back works and a view can be shared. */
export class HashRouter {
  route = $state.raw<Route>({ place: 'overview', item: null, filters: {} });
  /** While this is set, the route stays, and the function gets the one that was wanted. */
  guard = $state.raw<((wanted: Route) => void) | null>(null);
  readonly #page: Window;
  readonly #read = (): void => {
    const wanted = parseRoute(this.#page.location.hash);
    const current = formatRoute(untrack(() => this.route));
    if (this.guard === null || formatRoute(wanted) === current) this.route = wanted;
    else {
      this.#page.history.replaceState(null, '', current);
      this.guard(wanted);
    }
  };

  constructor(page: Window) {
    this.#page = page;
  }

  start(): void {
    this.#read();
    this.#page.addEventListener('hashchange', this.#read);
  }

  stop(): void {
    this.#page.removeEventListener('hashchange', this.#read);
  }

  go(place: PageId, item: string | null = null, filters: Readonly<Record<string, string>> = {}): void {
    this.#page.location.hash = formatRoute({ place, item, filters });
    this.#read();
  }

  /** Changes a filter without adding a history entry, so that typing does not fill the history. */
  filter(name: string, value: string): void {
    const { [name]: _before, ...others } = this.route.filters;
    const filters = value === '' ? others : { ...others, [name]: value };
    this.#page.history.replaceState(null, '', formatRoute({ ...this.route, filters }));
    this.#read();
  }
}
