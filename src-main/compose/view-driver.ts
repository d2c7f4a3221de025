import { join } from 'node:path';
import { runTool, startHelperProcess } from '../adapters/process/helper-process.ts';
import { FuseViewDriver } from '../adapters/view/fuse-view-driver.ts';
import { programFolder } from '../os/program-files.ts';
import type { ViewDriver } from '../ports/file-view.ts';

const serverFile = import.meta.url.endsWith('.ts') ? 'view-server.ts' : 'view-server.js';
/** The heap has room for twice the server's own limit (`memory-budget.ts`), which is an estimate. */
const serverFlags = ['--max-old-space-size=2048', '--disable-warning=ExperimentalWarning'];

/**
 * `mountPoint` is created in an existing folder that no other user can write to. It must be this node's alone, and the same at each
 * start, so that a mount which a crash has left is found.
 */
export const createViewDriver = (mountPoint: string): ViewDriver =>
  new FuseViewDriver({
    runTool,
    startServer: (onReport) =>
      startHelperProcess([...serverFlags, join(programFolder(import.meta.dirname), serverFile), mountPoint], onReport),
  });
