import type { UserTransfer, SendingView } from '../../../shared/contract/sending.ts';
import { nodes } from './demo-swarm.ts';

const mebibyte = 1_024 ** 2;

/** File and text transfers between the users of the demo swarm. */
export function demoSending(now: number): SendingView {
  const parcel = (id: number, machine: UserTransfer['machine'], change: Partial<UserTransfer>): UserTransfer => ({
    id,
    machine,
    incoming: true,
    at: now - (20 - id) * 61_000,
    text: null,
    names: [],
    nameCount: 1,
    fileCount: 1,
    bytes: 0,
    state: 'done',
    arrived: 0,
    bytesPerSecond: 0,
    note: '',
    paths: [],
    seen: true,
    ...change,
  });
  return {
    parcels: [
      parcel(19, nodes.laptop, {
        names: ['Rough cut 3', 'notes.txt', 'cover.png'],
        nameCount: 3,
        fileCount: 214,
        bytes: 840 * mebibyte,
        state: 'asked',
        seen: false,
      }),
      parcel(18, nodes.studio, { text: 'https://intranet.example/reels/4?take=12', bytes: 40, seen: false }),
      parcel(17, nodes.render, {
        names: ['Reel 4.mov'],
        incoming: false,
        bytes: 3_100 * mebibyte,
        state: 'coming',
        arrived: 1_900 * mebibyte,
        bytesPerSecond: 104 * mebibyte,
      }),
      parcel(15, nodes.attic, { names: ['grade.cube'], incoming: false, bytes: 920_000, state: 'away' }),
      parcel(12, nodes.studio, {
        names: ['Titles.pdf'],
        bytes: 2.4 * mebibyte,
        paths: ['/home/ada/Downloads/Titles (2).pdf'],
      }),
    ],
    always: [nodes.studio],
  };
}
