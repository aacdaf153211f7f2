import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const CONF = '/proc/sys/net/ipv6/conf';
/** The settings that a new interface inherits. */
const DEFAULT = 'default';
/**
 * The per-interface settings that are preserved, in the order of their restoration. `accept_ra` is last, because
 * enabling `forwarding` on one interface also deletes the routes of all others. `force_forwarding` needs Linux 6.17.
 */
const PRESERVED = ['forwarding', 'force_forwarding', 'accept_ra'] as const;

/**
 * Sets `all/forwarding` and leaves the settings of each interface, present or future, as they were.
 *
 * For IPv6, `all/forwarding` alone decides whether packets are forwarded. Writing it has two side effects, though. The
 * kernel copies the value to each interface, where 1 means that the interface acts as a router and ignores router
 * advertisements. It also deletes the routes that were learned from advertisements, except on interfaces with
 * `accept_ra=2`. This function therefore raises `accept_ra` for the duration of the write, and undoes the copies.
 */
export function setIpv6Forwarding(isEnabled: boolean): void {
  if (!isEnabled && read(DEFAULT, 'forwarding') === '1') {
    // A plain write, as by sysctl, has made all interfaces routers. Another one makes them hosts again.
    writeFileSync(join(CONF, 'all', 'forwarding'), '0');
    return;
  }
  const before = new Map<string, readonly (string | undefined)[]>();
  const protect = (name: string) => {
    const values = PRESERVED.map((setting) => read(name, setting));
    before.set(name, values);
    if (read(name, 'accept_ra') === '1' && read(name, 'forwarding') === '0') write(name, 'accept_ra', '2');
  };
  try {
    for (const name of interfaceNames()) protect(name);
    writeFileSync(join(CONF, 'all', 'forwarding'), isEnabled ? '1' : '0');
  } finally {
    for (const [at, setting] of PRESERVED.entries()) {
      for (const name of interfaceNames()) {
        const value = (before.get(name) ?? before.get(DEFAULT))?.[at];
        if (value !== undefined && value !== read(name, setting)) write(name, setting, value);
      }
    }
  }
}

/** Yields `default` before it lists the interfaces, so that one created meanwhile is either listed or inherits. */
function* interfaceNames(): Generator<string> {
  yield DEFAULT;
  yield* readdirSync(CONF).filter((name) => name !== 'all' && name !== DEFAULT);
}

/** Returns undefined if the interface has disappeared or the kernel lacks the setting. */
function read(name: string, setting: string): string | undefined {
  try {
    return readFileSync(join(CONF, name, setting), 'utf8').trim();
  } catch {
    return undefined;
  }
}

function write(name: string, setting: string, value: string): void {
  try {
    writeFileSync(join(CONF, name, setting), value);
  } catch (error) {
    if (read(name, setting) !== undefined) throw error;
  }
}
