import type { KadDHTComponents } from '@libp2p/kad-dht';
import { peerIdFromString } from '@libp2p/peer-id';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';
import { serviceInstancesMax } from '../../formats/swarm-requests.ts';
import { serviceKeyPrefix } from './dht-provider-keys.ts';
import { providedBlobsMax } from './limits.ts';

type Datastore = Pick<KadDHTComponents['datastore'], 'put' | 'delete'>;
type Key = Parameters<Datastore['put']>[0];

const providerPrefix = '/dht/provider/';
const peerPrefix = '/peers/';
/** One more for the key that stands for any service. */
const providedServicesMax = serviceInstancesMax + 1;

/**
 * Bounds libp2p's in-memory datastore, which otherwise keeps every provider record and peer that members report, even
 * peers that do not exist. Only members are recorded, each with only its most recently announced blobs and services.
 */
export function limitDatastore(datastore: Datastore, isMember: (id: NodeId) => boolean): void {
  const put = datastore.put.bind(datastore);
  const blobs = new Map<NodeId, Map<string, Key>>();
  const services = new Map<NodeId, Map<string, Key>>();
  const recordProvider = (key: Key, name: string): boolean => {
    const provider = nodeId(name.slice(name.lastIndexOf('/') + 1));
    if (!isMember(provider)) return false;
    const isService = name.startsWith(providerPrefix + serviceKeyPrefix);
    const provided = isService ? services : blobs;
    const keys = provided.get(provider) ?? new Map<string, Key>();
    provided.set(provider, keys);
    keys.delete(name);
    keys.set(name, key);
    const [oldest] = keys;
    if (keys.size <= (isService ? providedServicesMax : providedBlobsMax) || oldest === undefined) return true;
    keys.delete(oldest[0]);
    void datastore.delete(oldest[1]);
    return true;
  };
  datastore.put = (key, ...rest) => {
    const name = key.toString();
    if (name.startsWith(providerPrefix) && !recordProvider(key, name)) return key;
    const isStranger =
      name.startsWith(peerPrefix) && !isMember(nodeId(peerIdFromString(name.slice(peerPrefix.length)).toString()));
    return isStranger ? key : put(key, ...rest);
  };
}
