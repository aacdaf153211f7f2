/**
 * V8 flags of the daemon. Maglev after 100 calls instead of 400 saves a fifth of an idle node's CPU time in its first
 * minutes and an eighth for the first changes, because the same code runs repeatedly with stable argument types.
 * TurboFan after 30,000 calls instead of 3,000 saves another tenth for the first few thousand changes, and does not
 * slow the loop-heavy policy engine.
 *
 * The daemon sets them once its modules are loaded. Any V8 flag on the command line makes Node.js discard the compiled
 * form of its own modules, which costs 100 ms at startup.
 */
export const COMPILER_FLAGS: readonly string[] = [
  '--invocation-count-for-maglev=100',
  '--minimum-invocations-after-ic-update=100',
  '--invocation-count-for-turbofan=30000',
];
