/** Answers of a calm crowd differ in little but the names of their machines: a voter says once what they have in common. */
import { nodeId, sessionId } from '../../../shared/domain/ids.ts';
import { sameBallot } from '../../core/paxos/ballot.ts';
import type { Parcel, Passable, RelayMessage, Tally, TallyLine } from '../../wire/relayed.ts';

export type Heartbeat = Extract<Passable, { type: 'heartbeat' }>;

/** The answers to this sign of life as a tally, and in parcels those that say anything else. */
export function tallied(heartbeat: Heartbeat, answers: readonly Parcel[]): readonly RelayMessage[] {
  const lines: TallyLine[] = [];
  const parcels: Parcel[] = [];
  for (const parcel of answers) {
    const line = lineOf(heartbeat, parcel);
    if (line === null) parcels.push(parcel);
    else lines.push(line);
  }
  const { ballot, beat, committed } = heartbeat;
  const tally: readonly RelayMessage[] = lines.length === 0 ? [] : [{ type: 'tally', ballot, beat, committed, lines }];
  return parcels.length === 0 ? tally : [...tally, { type: 'passed-on', parcels }];
}

/** What the machines had said. */
export const parcelsOf = ({ ballot, beat, committed, lines }: Tally): readonly Parcel[] =>
  lines.map(({ client, session = sessionId(client), sequence, answeredBelow, renewal }) => {
    const { from, incarnation } = partsOf(client);
    const command = { type: 'session-renewed', session, renewal } as const;
    return {
      from,
      messages: [
        { type: 'heartbeat-ack', ballot, beat, committed, incarnation, seated: false },
        { type: 'propose', requests: [{ client, sequence, answeredBelow, command }] },
      ],
    };
  });

/** Null where a line would not give these very messages back. */
function lineOf(heartbeat: Heartbeat, { from, messages: [answer, proposal] }: Parcel): TallyLine | null {
  if (answer?.type !== 'heartbeat-ack' || proposal?.type !== 'propose' || answer.seated) return null;
  const { ballot, beat, committed } = heartbeat;
  if (answer.beat !== beat || answer.committed !== committed || !sameBallot(answer.ballot, ballot)) return null;
  const [request, another] = proposal.requests;
  if (request?.command.type !== 'session-renewed' || another !== undefined) return null;
  const { client, sequence, answeredBelow } = request;
  const parts = partsOf(client);
  if (parts.from !== from || parts.incarnation !== answer.incarnation) return null;
  const { session, renewal } = request.command;
  return { client, sequence, answeredBelow, renewal, session: session === client ? undefined : session };
}

/** A client is named `machine#incarnation.boot`. */
function partsOf(client: string): { readonly from: Parcel['from']; readonly incarnation: string } {
  const hash = client.indexOf('#');
  return { from: nodeId(client.slice(0, hash)), incarnation: client.slice(hash + 1, client.lastIndexOf('.')) };
}
