/**
 * Runs under a lock and appends a line with its fencing token to a file every two milliseconds until it is killed.
 *
 * Arguments: the file, the machine name and a mode. `plain` exits on SIGTERM, `deaf` ignores it, and `daemon` leaves
 * the writing to a `deaf` child in its own session.
 */
import { spawn } from 'node:child_process';
import { appendFileSync } from 'node:fs';

const [file = '', machine = '', mode = 'plain'] = process.argv.slice(2);
const line = `${process.env['SKEIN_FENCING_TOKEN'] ?? '0'} ${machine}\n`;

if (mode !== 'plain') process.on('SIGTERM', () => undefined);
if (mode === 'daemon')
  spawn(process.execPath, [import.meta.filename, file, machine, 'deaf'], { detached: true, stdio: 'ignore' });
setInterval(() => mode !== 'daemon' && appendFileSync(file, line), 2);
