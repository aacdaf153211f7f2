import { fileURLToPath } from 'node:url';
import { createHostExecutor, LinuxWatchdog, missingAgents, NoWatchdog } from '@holdfast/executor';
import { decodePeerEnvelope } from '@holdfast/node';
import { type Envelope, encodeEnvelope } from '@holdfast/protocol';
import { openStore } from '@holdfast/store';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import type { StatePaths } from '../configuration/state-directory.ts';
import type { EnvelopeCodec } from '../member/envelope-port.ts';
import { decodeGossip, encodeGossip } from './gossip-codec.ts';
import type { MemberAdapters } from './member-adapters.ts';

/** Programs that the daemon starts beside itself. */
export interface ProgramFiles {
  /** Script of the process that spawns agents; absent: the source's own. */
  readonly spawner?: string;
  readonly policyWorker: URL;
  readonly accessWorker: URL;
  /** Program behind alerts by webhook and mail; absent: the source's own. */
  readonly alertProgram?: string;
}

type HostAdapters = Pick<
  MemberAdapters,
  | 'openStore'
  | 'createRunners'
  | 'missingAgents'
  | 'createWatchdog'
  | 'createCodec'
  | 'policyWorker'
  | 'accessWorker'
  | 'alertProgram'
>;

/** Disk, processes and watchdog of this machine. */
export function hostAdapters(programs: ProgramFiles): HostAdapters {
  return {
    policyWorker: programs.policyWorker,
    accessWorker: programs.accessWorker,
    alertProgram:
      programs.alertProgram ??
      fileURLToPath(new URL('../../../observe/src/alerts/program/main.ts', import.meta.url)),
    openStore: (path) => openStore({ path }),
    createRunners: ({ configuration, paths, logger }) => {
      const executor = createHostExecutor({
        logger,
        ocfRoot: configuration.ocfRoot,
        ocfFolders: configuration.agentDirs,
        fenceFolders: configuration.fenceAgentDirs,
        runFolder: paths.agents,
        notesFolder: paths.operations,
        commandFolder: paths.commands,
        environment: agentEnvironment(configuration, paths),
        ...(programs.spawner === undefined ? {} : { spawnerPath: programs.spawner }),
      });
      return {
        agents: executor.agentRunner,
        fences: executor.fenceRunner,
        alerts: executor.alertRunner,
        installed: () => executor.descriptions.names(),
        describe: (agents) => executor.descriptions.describe(agents),
      };
    },
    missingAgents: ({ ocfRoot, agentDirs, fenceAgentDirs }, agents) =>
      missingAgents(agents, { ocfRoot, ocfFolders: agentDirs, fenceFolders: fenceAgentDirs }),
    createWatchdog: (configuration, logger) =>
      configuration.watchdog === null
        ? new NoWatchdog()
        : new LinuxWatchdog({ device: configuration.watchdog, logger }),
    createCodec: ({ clusterUuid }) => envelopeCodec(clusterUuid),
  };
}

/**
 * Agents find the daemon that runs them by its socket. Development daemons mark what they start, and keep the state of
 * agents apart that stands for a machine's: they share one.
 */
function agentEnvironment(
  configuration: LocalConfiguration,
  { agents }: StatePaths,
): Readonly<Record<string, string>> {
  const { marker } = configuration.development;
  return {
    HOLDFAST_SOCKET: configuration.socket,
    HOLDFAST_NODE: configuration.name,
    ...(marker === null ? {} : { HOLDFAST_DEV_NODE: marker, HA_VARRUN: agents }),
  };
}

function envelopeCodec(clusterUuid: string): EnvelopeCodec {
  return {
    encode: (message) => encodeEnvelope(message as Envelope),
    decode: (bytes) => decodePeerEnvelope(bytes, clusterUuid),
    encodeGossip,
    decodeGossip,
  };
}
