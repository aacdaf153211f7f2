import { closeSync, openSync, readSync } from 'node:fs';
import { readIfPresent } from '../../shared/processes/run-files.ts';

/** The name of a track that stands for the interface of the default route. Linux allows no interface of that name. */
const DEFAULT = 'default';
/** The default routes come first in /proc/net/route, and a router's whole table can have a million lines. */
const ROUTE_BYTES = 4096;

/** A network manager deletes the routes of an interface that has lost its carrier. */
let hadDefaultRoute = false;

/** Returns true if a tracked interface is up and has a carrier. */
export function isInterfaceUp(name: string): boolean {
  if (name !== DEFAULT) return hasCarrier(name);
  const routes = firstRoutes();
  const uplinks = routes.filter(({ isDefault }) => isDefault);
  hadDefaultRoute ||= uplinks.length > 0;
  // The clients of a host without a default route may be behind any of its interfaces.
  return hadDefaultRoute
    ? uplinks.some(({ nic }) => hasCarrier(nic))
    : routes.every(({ nic }) => hasCarrier(nic));
}

/** Interfaces without carrier detection, such as tunnels, are "unknown" while they are up. */
function hasCarrier(name: string): boolean {
  return /^(up|unknown)$/.test(readIfPresent(`/sys/class/net/${name}/operstate`) ?? '');
}

function firstRoutes(): { readonly nic: string; readonly isDefault: boolean }[] {
  const [file, buffer] = [openSync('/proc/net/route', 'r'), Buffer.alloc(ROUTE_BYTES)];
  try {
    // The first line has the titles, and the last one may be cut. A route without an interface has `*`.
    return buffer
      .toString('latin1', 0, readSync(file, buffer))
      .split('\n')
      .slice(1, -1)
      .map((line) => line.split('\t'))
      .flatMap(([nic = '*', , , , , , , mask]) =>
        nic === '*' ? [] : { nic, isDefault: mask === '00000000' },
      );
  } finally {
    closeSync(file);
  }
}
