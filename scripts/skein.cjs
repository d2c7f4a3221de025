#!/usr/bin/env node
/**
 * The CLI launcher. In a clone it runs the CLI from the sources, silently setting up first if necessary; in a package
 * it runs the built bundle. This file and those it loads are CommonJS, which starts faster. Code that runs before a
 * newer Node.js is found must work on old system versions such as 12.
 */
const { existsSync } = require('fs');
const { join } = require('path');
const { machineEnvironment, newNode, nodeMajor, nodeTooOld, report, root } = require('./launch/machine.cjs');

async function run() {
  const isClone = existsSync(join(root, 'src-main'));
  // The CLI itself runs on Node 20, which saves a process. The processes it starts need a newer version.
  if (nodeMajor < 20 && newNode() !== undefined) {
    require('./launch/run-on.cjs').runOn(newNode(), __filename, process.argv.slice(2), process.env);
    return;
  }
  // A clone can be set up on Node 18.
  if (nodeMajor < (isClone ? 18 : 20)) throw nodeTooOld();
  const program = isClone
    ? await require('./launch/built-command-line.cjs').builtCommandLine()
    : join(root, 'out', 'cli', 'main.cjs');
  const node = newNode();
  if (node === undefined) throw nodeTooOld();
  process.execPath = node;
  // An npm script expects the tools that npm put on PATH; a user who runs npx does not.
  if (isClone || process.env.npm_command === 'exec') process.env = machineEnvironment();
  require(program);
}

run().catch(report);
