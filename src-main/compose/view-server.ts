/** The entry point of the process that serves the node's views. Argument: the mount point. */
import { runTool } from '../adapters/process/helper-process.ts';
import { serveViews } from '../adapters/view/server/serve-views.ts';

await serveViews(process.argv[2] ?? '', runTool);
