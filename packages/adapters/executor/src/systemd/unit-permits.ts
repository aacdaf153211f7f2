/*
 * A guarded unit starts only while its directory of permits is not empty: see unit-guard.ts. A permit is an empty file,
 * so it needs neither a reload of systemd nor free space. It outlasts the daemon, but not a boot.
 *
 * The directory is in memory. It is written synchronously, because the thread pool may be waiting for a stalled disk.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UNIT_DIRECTORY } from './drop-in.ts';

/**
 * - `cluster`: the cluster runs the resource on this host.
 * - `for-UNIT`: it runs that other unit here, which starts this one.
 * - `maintenance`: it leaves the resource to the operator.
 */
export type Permit = 'cluster' | `for-${string}` | 'maintenance';

/** The permits of the units of this host. */
export class UnitPermits {
  readonly #unitDirectory: string;

  /** @param unitDirectory systemd's runtime unit directory */
  constructor(unitDirectory = UNIT_DIRECTORY) {
    this.#unitDirectory = unitDirectory;
  }

  directoryOf(unit: string): string {
    return join(this.#unitDirectory, 'holdfast-permits', unit);
  }

  /** Whether a permit of the unit has been set since the boot, either way. Every probe sets one. */
  isKnown(unit: string): boolean {
    return existsSync(this.directoryOf(unit));
  }

  /** Grants or revokes a permit. A failure shows when the unit is started, and must not fail a stop or a monitor. */
  set(units: readonly string[], permit: Permit, isGranted: boolean): void {
    if (!existsSync(this.#unitDirectory)) return;
    for (const unit of units) {
      const path = join(this.directoryOf(unit), permit);
      try {
        mkdirSync(this.directoryOf(unit), { recursive: true });
        if (!isGranted) rmSync(path, { force: true });
        else if (!existsSync(path)) writeFileSync(path, '');
      } catch {
        // The other units may still get theirs.
      }
    }
  }

  /** Whether the cluster runs a unit here, for another reason than that of the permit `except`. */
  isHeld(unit: string, except?: Permit): boolean {
    return this.#ofCluster(unit).some((each) => each !== except);
  }

  /** Revokes all permits but that of maintenance, so that no other resource starts a stopped unit again. */
  withdraw(units: readonly string[]): void {
    for (const unit of units)
      for (const permit of new Set<Permit>(['cluster', ...this.#ofCluster(unit)]))
        this.set([unit], permit, false);
  }

  #ofCluster(unit: string): Permit[] {
    if (!this.isKnown(unit)) return [];
    return (readdirSync(this.directoryOf(unit)) as Permit[]).filter((each) => each !== 'maintenance');
  }
}
