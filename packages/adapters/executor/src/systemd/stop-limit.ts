import { busyService } from './daemon-reload.ts';
import { removeDropIn, writeUnitFile } from './drop-in.ts';
import type { UnitOperation } from './unit-operation.ts';
import { stopTimeoutMsOf, type UnitProperties } from './unit-properties.ts';

const DROP_IN = '50-holdfast-stop.conf';
/** The part of a stop's timeout that is kept for SIGKILL and for the unit's `ExecStopPost=`. */
export const KILL_RESERVE_MS = 10_000;
/** How long a stop without a configured timeout waits for anything but systemd's work. It is systemd's usual limit. */
export const PATIENCE_MS = 90_000;

type Timed = Pick<UnitOperation, 'run' | 'context'>;

/**
 * Whether the configuration has no timeout for a stop, so that the units decide. The run's timeout differs from the limit
 * if an operator has given one, or if the instance was started with a longer one (rule 20).
 */
export function hasUnitsTimeout({ run }: Timed): boolean {
  return run.timeoutMs === Number(run.attributes.CRM_meta_timeout_limit);
}

/**
 * Lets a stop without a configured timeout go on for `PATIENCE_MS` from now. It is called whenever systemd is seen at
 * work, because systemd enforces the limits of each unit, and no property tells their sum.
 */
export function prolongStop(operation: Timed): void {
  if (hasUnitsTimeout(operation)) operation.context.limitTo(elapsedMsOf(operation) + PATIENCE_MS);
}

export function elapsedMsOf({ context }: Timed): number {
  return context.timeoutMs() - context.remainingMs();
}

/**
 * Gives the services of one stop the whole timeout of that operation, and notes which of them did not exit by
 * themselves. systemd would kill a service after its `DefaultTimeoutStopSec=`, which nobody has chosen for it. A limit
 * in the unit has been chosen, and stays.
 */
export class StopLimit {
  readonly #operation: UnitOperation;
  /** When each unit was first seen stopping. */
  readonly #sinceMs = new Map<string, number>();
  readonly #examined = new Set<string>();
  /** The services whose limit has been lifted, and which the cluster must therefore kill itself. */
  readonly #lifted = new Set<string>();
  readonly #kills = new Map<string, string>();

  constructor(operation: UnitOperation) {
    this.#operation = operation;
  }

  /** Describes the kills so far. */
  get remarks(): string[] {
    return [...this.#kills.values()];
  }

  /** Takes each reading of the units. */
  async watch(units: readonly UnitProperties[]): Promise<void> {
    const { session, context } = this.#operation;
    for (const unit of units) {
      const { name, ActiveState, Result, TimeoutStopUSec } = unit;
      // A unit that was down already has the result of an earlier run.
      if (Result === 'timeout' && this.#sinceMs.has(name) && !this.#kills.has(name))
        this.#kills.set(name, `systemd has killed ${name} after its TimeoutStopSec of ${TimeoutStopUSec}`);
      if (ActiveState !== 'deactivating') continue;
      const sinceMs = this.#sinceMs.get(name) ?? performance.now();
      this.#sinceMs.set(name, sinceMs);
      const waitedMs = performance.now() - sinceMs;
      if (!this.#examined.has(name)) await this.#lift(unit, waitedMs);
      if (context.remainingMs() > KILL_RESERVE_MS || !this.#lifted.has(name)) continue;
      // Repeated, because systemd may start another command of the stop.
      await session.request(['kill', '--signal=SIGKILL'], name);
      if (!this.#kills.has(name))
        this.#kills.set(
          name,
          `${name} was killed, because it had not exited after ${Math.round(waitedMs / 1000)} s`,
        );
    }
  }

  /** Removes the drop-ins, including those of an interrupted stop. Returns whether systemd has loaded one. */
  release(units: readonly UnitProperties[]): boolean {
    for (const { name } of units) removeDropIn(this.#operation.unitDirectory, name, DROP_IN);
    return units.some(isLifted);
  }

  /** A reload may take seconds, so only a slow stop gets one. systemd then computes the end of its wait again. */
  async #lift(unit: UnitProperties, waitedMs: number): Promise<void> {
    const { session, context, unitDirectory } = this.#operation;
    const { name } = unit;
    const limitMs = stopTimeoutMsOf(unit);
    if (!isLifted(unit) && waitedMs < limitMs / 3) return;
    const gainsTime = waitedMs + context.remainingMs() - KILL_RESERVE_MS > limitMs;
    const mayLift =
      gainsTime &&
      !hasUnitsTimeout(this.#operation) &&
      name.endsWith('.service') &&
      unit.SendSIGKILL === 'yes';
    const mayWait = mayLift && !isLifted(unit) && waitedMs < (2 * limitMs) / 3;
    if (mayWait && (await busyService(session.query, [name]))) return;
    this.#examined.add(name);
    if (!isLifted(unit)) {
      if (!mayLift) return;
      const { code, stdout } = await session.request(['cat'], name);
      if (code !== 0 || /^\s*Timeout(Stop)?Sec\s*=/m.test(stdout)) return;
      if (!writeUnitFile(unitDirectory, `${name}.d/${DROP_IN}`, '[Service]\nTimeoutStopSec=infinity\n'))
        return;
      await session.request(['daemon-reload']);
    }
    this.#lifted.add(name);
  }
}

function isLifted({ DropInPaths }: UnitProperties): boolean {
  return DropInPaths.includes(`/${DROP_IN}`);
}
