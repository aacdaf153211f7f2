import { watch } from 'node:fs';
import type { Machine } from '../namespaces/machine.ts';
import { VIRTUAL_IP } from '../rack/rack.ts';
import { follow } from '../run-command.ts';
import { until } from '../timing.ts';

interface HostEvent {
  /** Epoch milliseconds. */
  readonly atMs: number;
  readonly node: Machine;
  readonly kind: 'address-added' | 'address-removed' | 'dummy-started';
}

/** Sees through netlink and inotify where the virtual IP and the Dummy resources are, without querying a cluster. */
export class HostWatcher {
  readonly events: HostEvent[] = [];
  /** The hosts that have the virtual IP. */
  readonly holders = new Set<Machine>();
  /** Called after each start and stop. `dummy` is the ID of a Dummy resource, or undefined for the virtual IP. */
  onChange: (kind: 'started' | 'stopped', node: Machine, dummy?: string) => void = () => undefined;
  readonly #watched = new Map<Machine, { readonly dummies: Set<string>; stop(): void }>();

  /** The number of Dummy resources that run on all hosts together. */
  get dummies(): number {
    return [...this.#watched.values()].reduce((sum, { dummies }) => sum + dummies.size, 0);
  }

  hasDummy(node: Machine, id: string): boolean {
    return this.#watched.get(node)?.dummies.has(id) ?? false;
  }

  watch(node: Machine): void {
    const record = (kind: HostEvent['kind']) => this.events.push({ atMs: Date.now(), node, kind });
    const monitor = follow(
      'nsenter',
      ['-t', String(node.pid), '-n', 'ip', '-o', 'monitor', 'address'],
      (line) => {
        if (!line.includes(` ${VIRTUAL_IP}/`) || !this.#watched.has(node)) return;
        const isRemoved = line.startsWith('Deleted');
        this.holders[isRemoved ? 'delete' : 'add'](node);
        record(isRemoved ? 'address-removed' : 'address-added');
        this.onChange(isRemoved ? 'stopped' : 'started', node);
      },
    );
    const dummies = new Set<string>();
    // Each creation and deletion is a `rename`. A look at the file would miss a stop that a start has already followed.
    const files = watch(`/proc/${node.pid}/root/run`, (type, name) => {
      const id = /^Dummy-(.*)\.state$/.exec(name ?? '')?.[1];
      if (type !== 'rename' || id === undefined) return;
      const isStopped = dummies.delete(id);
      if (!isStopped) {
        dummies.add(id);
        record('dummy-started');
      }
      this.onChange(isStopped ? 'stopped' : 'started', node, id);
    });
    const stop = () => {
      monitor.kill('SIGKILL');
      files.close();
    };
    this.#watched.set(node, { dummies, stop });
  }

  forget(node: Machine): void {
    this.#watched.get(node)?.stop();
    this.#watched.delete(node);
    this.holders.delete(node);
  }

  /** Waits until a host other than `former` has added the virtual IP after `sinceMs`. */
  takeover(former: Machine, sinceMs: number): Promise<HostEvent> {
    return until('the takeover of the virtual IP', 90_000, () =>
      this.events.find(
        ({ atMs, node, kind }) => atMs >= sinceMs && node !== former && kind === 'address-added',
      ),
    );
  }
}
