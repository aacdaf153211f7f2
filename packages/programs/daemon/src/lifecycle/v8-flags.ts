/**
 * V8 flags of the daemon. A young generation that does not grow saves 10 to 50 MiB and keeps the collector's pauses
 * short, at little CPU cost, because allocations live either for one step or for very long.
 *
 * Maglev after 100 calls instead of 400 saves a fifth of an idle node's CPU time in its first
 * minutes and an eighth for the first changes, because the same code runs repeatedly with stable argument types.
 * TurboFan after 30,000 calls instead of 3,000 saves another tenth for the first few thousand changes, and does not
 * slow the loop-heavy policy engine.
 *
 * The daemon sets them once its modules are loaded. Any V8 flag on the command line makes Node.js discard the compiled
 * form of its own modules, which costs 100 ms at startup.
 */
export const V8_FLAGS: readonly string[] = [
  '--semi-space-growth-factor=1',
  '--min-semi-space-size=2',
  '--invocation-count-for-maglev=100',
  '--minimum-invocations-after-ic-update=100',
  '--invocation-count-for-turbofan=30000',
];
