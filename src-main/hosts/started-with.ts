/**
 * What the engine of a node process is started with: it sizes its heap before any of the program runs. Left to itself, it shrinks
 * the young generation of an idle program to 1 MiB. The buffers of each connection then count as old by its next packet, and to
 * collect them is a fifth of what a coordinator of fifty machines pays.
 */
export const engineFlag = '--min-semi-space-size=4';

/**
 * For the C library of Linux, which reads it before any thread begins; see mallopt(3). Left to itself, it has a stock of memory for
 * each thread, whose end nobody can have it give back: ten megabytes after some work.
 */
export const libraryVariables = { MALLOC_ARENA_MAX: '1' } as const;
