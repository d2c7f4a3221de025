const { spawn } = require('child_process');
const { constants } = require('os');
const { machineEnvironment, report, StartError } = require('./machine.cjs');

/** Runs `node file args…` in the foreground and exits with the child's exit status. */
function runOn(node, file, args, env = machineEnvironment()) {
  const child = spawn(node, [file, ...args], { stdio: 'inherit', env });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      // A terminal has already sent Ctrl+C to every process in the group.
      if (signal === 'SIGINT' && process.stdin.isTTY) return;
      child.kill(signal);
    });
  }
  child.on('error', (error) => {
    report(new StartError(`could not start ${node}: ${error.message}`, 'delete the folder node_modules and try again'));
  });
  child.on('exit', (code, signal) => {
    process.exit(signal === null ? code : 128 + constants.signals[signal]);
  });
}

module.exports = { runOn };
