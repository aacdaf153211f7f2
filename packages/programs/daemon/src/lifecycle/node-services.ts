import type { EarlyWarningMonitor } from '@holdfast/early-warning';
import type { HostWatchdog } from '@holdfast/executor';
import type { ClusterNode } from '@holdfast/node';
import { type DaemonView, HISTORY_PROTOCOL, type UnitRisk } from '@holdfast/protocol';
import type { AddressBook } from '../addresses/address-book.ts';
import { AgentDirectory } from '../agents/agent-directory.ts';
import { DatabaseSetup } from '../agents/database-setup.ts';
import { ImagePuller } from '../agents/image-puller.ts';
import { ServiceReloader } from '../agents/service-reloader.ts';
import { offerJoin } from '../join/join-requests.ts';
import { inspectData } from '../machines/inspect-data.ts';
import { MachineDirectory } from '../machines/machine-directory.ts';
import { machineFacts } from '../machines/machine-facts.ts';
import type { PeerNetwork } from '../peers/peer-network.ts';
import { checkSecrets } from '../secrets/check-secrets.ts';
import { ObjectStoreChecks } from '../witness/object-store-checks.ts';
import type { AgentActions } from './daemon-view.ts';
import type { Runners } from './node-adapters.ts';
import type { NodeRuntimeOptions } from './runtime-options.ts';

/** The parts of the running node that its services use. */
export interface ServedNode {
  readonly core: ClusterNode;
  readonly seen: DaemonView & AgentActions;
  readonly network: PeerNetwork;
  readonly runners: Runners;
  readonly early: EarlyWarningMonitor;
  readonly addresses: AddressBook;
  readonly watchdog: HostWatchdog;
  readonly unguarded: () => readonly UnitRisk[];
  /** Sends a request to the node core. */
  readonly request: DaemonView['request'];
}

export type NodeServices = ReturnType<typeof offerServices>;

/** Creates the features that run requests on any node. Each registers its own protocol. */
export function offerServices(
  { adapters, configuration, first, history }: NodeRuntimeOptions,
  node: ServedNode,
) {
  const { core, seen, network, runners, early, addresses, unguarded } = node;
  const { services } = network;
  const others = () => network.otherNames();
  const applied = () => core.configuration()?.configuration;
  const missing = (agents: readonly string[]) => adapters.missingAgents(configuration, agents);
  services.offerBytes(HISTORY_PROTOCOL, async (bytes) => history.answer(bytes));
  offerJoin(network, node.request);
  return {
    agents: new AgentDirectory(services, { ...runners, missing, others }),
    machines: new MachineDirectory(services, {
      facts: (agents) =>
        machineFacts(agents, {
          configuration,
          applied,
          missing,
          runner: runners.processes,
          network,
          early,
          addresses,
          watchdog: node.watchdog,
          unguarded,
        }),
      secrets: async () => {
        const current = applied();
        return current && checkSecrets(current);
      },
      inspect: (id) => inspectData(seen, id),
      others,
    }),
    images: new ImagePuller(services, { runner: runners.processes }),
    reloads: new ServiceReloader(services, { cluster: seen, metadataOf: runners.metadataOf }),
    databases: new DatabaseSetup(services, seen),
    objectStores: new ObjectStoreChecks(services, {
      clusterUuid: first.clusterUuid,
      voters: () => core.inspect().voters,
    }),
  };
}
