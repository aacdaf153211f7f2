import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync } from '@holdfast/store/files';

/** The SMBIOS UUID with which a state directory was last used. A hypervisor gives a clone another one. */
export class HardwareRecord {
  readonly #path: string;
  readonly #present: string | undefined;

  constructor(stateDir: string, source = '/sys/class/dmi/id/product_uuid') {
    this.#path = join(stateDir, 'hardware-uuid');
    this.#present = read(source);
  }

  /** False if either UUID is unknown, as on a host without SMBIOS. */
  get hasChanged(): boolean {
    const stored = read(this.#path);
    return stored !== undefined && this.#present !== undefined && stored !== this.#present;
  }

  save(): void {
    try {
      if (this.#present !== undefined && read(this.#path) !== this.#present)
        replaceFileSync(this.#path, `${this.#present}\n`);
    } catch {
      // A full disk must not keep the node out. The next start tries again.
    }
  }
}

function read(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim().toLowerCase() || undefined;
  } catch {
    return undefined;
  }
}
