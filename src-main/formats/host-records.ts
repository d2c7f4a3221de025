import * as z from 'zod/mini';
import { defineRecord, json } from '../store/record.ts';
import { count, KiB, orElse, port, version } from './fields.ts';

/** The records by which the command line, the desktop app and clients find, reach and start the node. */
export const hostRecords = {
  apiToken: defineRecord({
    file: 'api-token',
    about: 'the bearer token for the HTTP API on the web port',
    format: {
      parse: (content) => /^\s*([\w-]{43})\s*$/.exec(content.toString())?.[1],
      print: (token: string) => `${token}\n`,
    },
    bytesMax: KiB,
    ifDamaged: 'ignore',
  }),
  control: defineRecord({
    file: 'control.json',
    about:
      'while a node runs: the addresses of its control socket (`path`) and its web server (`web`), and its `version`',
    format: json(
      z.object({
        v: version,
        path: z.string(),
        pid: count,
        web: z.string(),
        version: z.optional(z.string()),
        locked: z.optional(z.boolean()),
        folder: z.optional(z.string()),
      }),
    ),
    bytesMax: 4 * KiB,
    ifDamaged: 'ignore',
  }),
  webPort: defineRecord({
    file: 'web.json',
    about: 'the previous web port, so that addresses and browser sessions survive a restart',
    format: json(z.object({ v: orElse(version, 1), port })),
    bytesMax: KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  /** Read and written by the command line and the desktop app, in `hosts/autostart-choice.ts`. */
  autostart: defineRecord({
    file: '.skein-autostart.json',
    about: 'whether start at login has been set, so that a new schedule does not turn it on again',
    format: json(z.object({ choice: z.enum(['service', 'app', 'off']) })),
    bytesMax: KiB,
    ifDamaged: 'ignore',
  }),
};
