import { existsSync, readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import type { HostWatchdog } from '@holdfast/executor';
import { readBootId } from '@holdfast/linux';
import { type Configuration, ConfigurationFacts, hostOfAddress } from '@holdfast/model';
import type { ProcessRunner } from '@holdfast/ports';
import {
  acceptedWatchdogs,
  type LinkQuality,
  type MachineFacts,
  type UnitRisk,
  type WatchdogDevice,
} from '@holdfast/protocol';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import { DAEMON_VERSION } from '../lifecycle/version.ts';
import { peersBehindSmallMtu, peersWithoutDatagrams } from '../peers/node-reach.ts';
import type { PeerNetwork } from '../peers/peer-network.ts';
import { hostAddresses } from './arp.ts';
import { hostUnitRisks } from './host-unit-risks.ts';
import { findPlatform } from './platform.ts';
import { hostRedisRisks } from './redis-persistence.ts';
import { findSelinux } from './selinux.ts';

export interface MachineFactSources {
  readonly configuration: LocalConfiguration;
  /** Returns the cluster's configuration; undefined before this node has started. */
  readonly applied: () => Configuration | undefined;
  readonly missing: (agents: readonly string[]) => Promise<readonly string[]>;
  readonly runner: ProcessRunner;
  readonly watchdog: Pick<HostWatchdog, 'devices'>;
  readonly unguarded: () => readonly UnitRisk[];
  readonly network: Pick<PeerNetwork, 'connections'>;
  readonly early: { linkQuality(): readonly LinkQuality[] };
  readonly addresses: { readonly unrecorded: readonly string[] | undefined };
}

/** Returns current information about this host, including what concerns the given agents. */
export async function machineFacts(
  agents: readonly string[],
  sources: MachineFactSources,
): Promise<MachineFacts> {
  const { configuration, runner, network, early, addresses } = sources;
  const applied = sources.applied();
  const [watchdogs, missing, unitRisks, redisRisks] = await Promise.all([
    sources.watchdog.devices(),
    sources.missing(agents),
    hostUnitRisks(runner, agents),
    applied && agents.includes('ocf:heartbeat:redis') ? hostRedisRisks(applied) : [],
  ]);
  return {
    ...systemFacts(configuration),
    watchdog: chosenWatchdog(configuration, applied, watchdogs),
    watchdogs,
    ...(addresses.unrecorded && { unrecordedAddresses: addresses.unrecorded }),
    noDatagramsFrom: peersWithoutDatagrams(network.connections()),
    noLargePacketsTo: peersBehindSmallMtu(network.connections()),
    lossyLinks: early
      .linkQuality()
      .flatMap(({ peer, link, state }) => (state === 'lossy' ? { peer, link } : [])),
    missing,
    ...(redisRisks.length > 0 && { redisRisks }),
    ...(unitRisks && {
      unitRisks: [...unitRisks, ...sources.unguarded().filter(({ agent }) => agents.includes(agent))],
    }),
  };
}

function chosenWatchdog(
  { watchdog }: LocalConfiguration,
  applied: Configuration | undefined,
  devices: readonly WatchdogDevice[],
): MachineFacts['watchdog'] {
  if (watchdog !== null) return { device: watchdog, present: existsSync(watchdog) };
  const weakest = devices.length > 0 && applied && new ConfigurationFacts(applied).value('fencing-watchdog');
  const [chosen] = weakest ? acceptedWatchdogs(devices, weakest) : [];
  return chosen ? { device: chosen.path ?? chosen.driver, present: true } : null;
}

function systemFacts({
  name,
  links,
  dashboard,
  heartbeatIntervalMs,
  detectionTimeoutMs,
}: LocalConfiguration): Omit<MachineFacts, 'missing' | 'watchdog'> {
  return {
    node: name,
    version: DAEMON_VERSION,
    wallMs: Date.now(),
    uptime: { hostMs: Math.round(uptime() * 1000), daemonMs: Math.round(process.uptime() * 1000) },
    bootId: readBootId(),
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
