import { expect, it } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { ServiceSocket } from '../../../../src-main/hosts/node/service-socket.ts';
import { streamPair } from '../../services/paired-streams.ts';

it('a socket reused for successive requests retains no listeners of finished requests', () => {
  const socket = new ServiceSocket(streamPair(nodeId('ada'), nodeId('ben')).atLeft);
  const onTimeout = (): void => undefined;
  // Node's HTTP client makes these calls at the start and end of each request.
  socket.setTimeout(4_000, onTimeout);
  socket.setTimeout(0, onTimeout);
  expect(socket.listenerCount('timeout')).toBe(0);
  socket.destroy();
});
