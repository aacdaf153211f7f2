/** The health of one server, according to its health checks. */
export interface ServerHealth {
  readonly up: boolean;
  /** Number of consecutive checks that contradict `up`. */
  readonly against: number;
  /** Time of the last change of `up`, in milliseconds on the caller's clock. */
  readonly sinceMs: number;
  /** Error of the last failed check, while the server is down or failing. */
  readonly problem?: string;
}

/** Numbers of consecutive checks that change a server's state. */
export interface HealthLimits {
  /** Successful checks after which a server is marked up. */
  readonly rise: number;
  /** Failed checks after which a server is marked down. */
  readonly fall: number;
}

/** Returns the health after one more check. The first check decides at once, regardless of `rise` and `fall`. */
export function afterCheck(
  health: ServerHealth | undefined,
  problem: string | undefined,
  limits: HealthLimits,
  nowMs: number,
): ServerHealth {
  const isGood = problem === undefined;
  const reason = isGood ? {} : { problem };
  if (!health) return { up: isGood, against: 0, sinceMs: nowMs, ...reason };
  if (isGood === health.up) return { up: health.up, against: 0, sinceMs: health.sinceMs, ...reason };
  const against = health.against + 1;
  const changes = against >= (isGood ? limits.rise : limits.fall);
  if (changes) return { up: isGood, against: 0, sinceMs: nowMs, ...reason };
  return { ...health, against, ...reason };
}
