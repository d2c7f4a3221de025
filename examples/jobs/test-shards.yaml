# Vitest, Jest and Playwright take --shard. The folder goes along as it is, with its node_modules.
title: Split a test suite
about: Runs a test suite in parts, each on whichever machine is free
fields:
  shards: { default: 4, about: How many parts }
  runner: { default: vitest run, about: 'Or jest, or playwright test' }
# $1 has no quotes, so that the shell splits the runner into its words.
command: sh -c 'npx --no $1 --shard={index}/{shards}' sh {runner}
array: 1-{shards}
input: .
no-output: true # test runners leave caches behind
