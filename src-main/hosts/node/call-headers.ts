import { serviceCallHeaders } from '../../../shared/contract/service-calls.ts';
import { isForwardedHeader } from '../call-mux.ts';

/** The headers of a caller's request that go to the service. This node's token never does, whichever header holds it. */
export function headersForService<Value>(
  headers: Iterable<readonly [string, Value]>,
  apiToken: string,
): Map<string, Value> {
  const forwarded = new Map(
    [...headers].filter(([name, value]) => isForwardedHeader(name) && !String(value).includes(apiToken)),
  );
  const authorization = forwarded.get(serviceCallHeaders.authorization);
  forwarded.delete(serviceCallHeaders.authorization);
  return authorization === undefined ? forwarded : forwarded.set('authorization', authorization);
}
