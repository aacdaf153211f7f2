import type { ComponentLogger, Logger } from '@libp2p/interface';

const ignore = (): void => {};

// A no-op logger, shared because libp2p creates a scope for each stream and logs each frame.
const quiet: Logger = Object.assign(ignore, {
  error: ignore,
  trace: ignore,
  enabled: false,
  newScope: (): Logger => quiet,
});

/** Discards libp2p's own log output. This package logs the relevant events itself. */
export const quietLogger: ComponentLogger = { forComponent: () => quiet };
