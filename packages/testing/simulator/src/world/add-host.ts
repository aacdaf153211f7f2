import type { NodeOptions } from '@holdfast/node';
import { DEFAULT_TIMING, type Envelope } from '@holdfast/protocol';
import { DlmAgent } from '../dlm/dlm-agent.ts';
import { DATABASE } from '../workload/extras.ts';
import { type HostEnvironment, SimulatedHost } from './host.ts';
import { HEALTHY_AGENTS, HostServices, type ServiceObserver } from './services.ts';
import { SimulatedWatchdog } from './simulated-watchdog.ts';
import type { WorldContext } from './world-context.ts';

/** State and callbacks shared by all hosts of a world. */
export interface SharedParts
  extends Pick<HostEnvironment, 'codec' | 'flushesOnCleanExit' | 'carryOut' | 'daemonEnded'> {
  readonly clusterUuid: string;
  /** Services that are between `migrate_to` and `migrate_from`. */
  readonly migrating: Set<string>;
}

/** Adds a host to a world, with its services and watchdog, and connects it to the checkers. */
export function addHost(world: WorldContext, name: string, shared: SharedParts): void {
  const services = new HostServices({
    host: name,
    queue: world.queue,
    random: world.random.fork(),
    faults: HEALTHY_AGENTS,
    migrating: shared.migrating,
    extras: world.extras,
    arrive: (resource, target) => arrive(world, name, resource, target),
    observer: observerOf(world),
  });
  if (world.extras.dlm) services.dlm = new DlmAgent(world, name, world.random.fork());
  world.services.set(name, services);
  const watchdog = new SimulatedWatchdog(world.queue, () => {
    world.resetObserver?.watchdogExpired(name);
    world.reset(name, 'its watchdog was not fed');
    world.scheduleBoot(name, 'reboot');
  });
  world.watchdogs.set(name, watchdog);
  const environment = hostEnvironmentOf(world, name, services, shared);
  const makeOptions = (host: SimulatedHost) => nodeOptionsOf(world, host, shared.clusterUuid);
  world.hosts.set(name, new SimulatedHost(name, environment, makeOptions));
}

/** Simulates `migrate_to` of a virtual machine, which resumes on the target if that is reachable. */
function arrive(world: WorldContext, from: string, resource: string, target: string): boolean {
  const services = world.services.get(target);
  if (!services || !world.isOn(target)) return false;
  const connected = world.linkNumbers().some((link) => world.network.isConnected(from, target, link));
  if (connected) world.queue.after(0, () => services.arrived(resource));
  return connected;
}

function observerOf(world: WorldContext): ServiceObserver {
  return {
    started: (host, resource) => {
      world.note(`${host}: ${resource} is active`);
      world.checkers.started(host, resource);
      world.observer?.changed('started', host, resource);
    },
    stopped: (host, resource) => {
      world.note(`${host}: ${resource} is not active`);
      world.checkers.stopped(host, resource);
    },
    stoppedByAgent: (host, resource) => world.observer?.changed('stopped', host, resource),
    lied: (host, resource) => {
      world.note(`${host}: the agent of ${resource} lies`);
    },
    found: (host, resource) => {
      world.note(`${host}: ${resource} is found active`);
      world.checkers.found(host, resource);
    },
    neverStarted: (host, resource) => world.checkers.recovery.foundStopped(host, resource),
    wrongParameters: (host, problem) => world.checkers.report('S20-changes', `on ${host}: ${problem}`),
    began: (run) => world.checkers.progress.agentBegan(run),
    commanded: (host, run) => {
      world.note(`${host}: ${run.operation} ${run.resource}`);
      world.observeQuorum();
      world.checkers.commanded(world.host(host), run);
    },
    agentReturned: (host, run, rcCode) => {
      world.checkers.agentReturned(host, run, rcCode);
      if (run.resource === DATABASE) world.scores.publish(host);
    },
  };
}

function nodeOptionsOf(world: WorldContext, host: SimulatedHost, clusterUuid: string): NodeOptions {
  const timing = world.timings.get(host.name) ?? world.design.timing ?? DEFAULT_TIMING;
  world.checkers.quorum.detectionMs.set(host.name, timing.detectionTimeoutMs);
  return {
    name: host.name,
    clusterUuid,
    clusterName: 'simulated',
    peerId: host.peerId,
    addresses: world.contact(host.name).addresses,
    ...timing,
    initialToleranceMs: world.design.toleranceMs,
    randomSeed: world.random.uint32(),
    cores: 2,
    bootId: `boot-${host.boots}`,
    incarnationId: `${host.name}-${host.generation}`,
    ...(host.featureLevel === undefined ? {} : { featureLevel: host.featureLevel }),
  };
}

function hostEnvironmentOf(
  world: WorldContext,
  name: string,
  services: HostServices,
  shared: SharedParts,
): HostEnvironment {
  const mark = world.trace.markOf(name);
  const messageMark = world.trace.markOf('message');
  return {
    queue: world.queue,
    random: world.random.fork(),
    services,
    codec: shared.codec,
    flushesOnCleanExit: shared.flushesOnCleanExit,
    carryOut: shared.carryOut,
    beforeDaemonExit: () => world.observeQuorum(),
    daemonEnded: shared.daemonEnded,
    coreFailed: (host, error) => {
      const text = error instanceof Error ? `${error.message}\n${error.stack ?? ''}` : String(error);
      world.checkers.report('assertion', `${host.name}: ${text}`);
    },
    inputReceived: (kind, nowMs) => {
      world.trace.mix(world.queue.nowMs, mark);
      world.trace.mix(nowMs, world.trace.markOf(kind));
    },
    messageReceived: (host, { nowMs, from, message }) => {
      world.trace.mix(world.queue.nowMs, mark);
      world.trace.mix(nowMs, messageMark);
      world.checkers.delivered(host, from, message as Envelope);
    },
    stepped: (host) => world.checkers.stepped(host),
    synced: (host, batch) => world.checkers.synced(host.name, batch),
    persisted: ({ name }, operation) => {
      if (operation.op === 'append') {
        world.checkers.log.appended(name, operation.entries);
        world.faultHooks?.appended(name, operation.entries);
      } else if (operation.op === 'truncateFrom') world.checkers.log.truncated(name, operation.index);
    },
  };
}
