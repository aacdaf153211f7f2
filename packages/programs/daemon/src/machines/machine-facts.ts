import { existsSync, readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { hostOfAddress } from '@holdfast/model';
import type { MachineFacts } from '@holdfast/protocol';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import { DAEMON_VERSION } from '../lifecycle/version.ts';
import { hostAddresses } from './arp.ts';
import { findPlatform } from './platform.ts';
import { findSelinux } from './selinux.ts';

/** Returns current information about this host. */
export function machineFacts({
  name,
  links,
  watchdog,
  dashboard,
  heartbeatIntervalMs,
  detectionTimeoutMs,
}: LocalConfiguration): Omit<MachineFacts, 'missing'> {
  return {
    node: name,
    version: DAEMON_VERSION,
    wallMs: Date.now(),
    uptime: { hostMs: Math.round(uptime() * 1000), daemonMs: Math.round(process.uptime() * 1000) },
    watchdog: watchdog === null ? null : { device: watchdog, present: existsSync(watchdog) },
    firewall: firewallHere(),
    ...findPlatform(),
    ...findSelinux(),
    timing: { heartbeatIntervalMs, detectionTimeoutMs },
    addresses: hostAddresses().map(({ address, cidr }) => ({
      cidr,
      isLink: links.some(({ listen, advertise }) => [listen, advertise].map(hostOfAddress).includes(address)),
    })),
    ...(dashboard ? { dashboard: dashboard.address } : {}),
  };
}

/** Detects the firewall manager from its files, since running the manager starts an interpreter and takes 1 s. */
function firewallHere(): MachineFacts['firewall'] {
  if (existsSync('/run/firewalld.pid') || existsSync('/run/firewalld/firewalld.pid')) return 'firewalld';
  try {
    return /^ENABLED=yes/im.test(readFileSync('/etc/ufw/ufw.conf', 'utf8')) ? 'ufw' : null;
  } catch {
    return null;
  }
}
