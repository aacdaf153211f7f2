import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createHostExecutor, LinuxWatchdog, missingAgents, NoWatchdog } from '@holdfast/executor';
import { decodePeerEnvelope } from '@holdfast/node';
import { type Envelope, encodeEnvelope } from '@holdfast/protocol';
import { openStore } from '@holdfast/store';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import { linkCommandsTo } from '../configuration/run-directory.ts';
import type { StatePaths } from '../configuration/state-directory.ts';
import type { EnvelopeCodec } from '../driver/envelope-port.ts';
import { decodeGossip, encodeGossip } from './gossip-codec.ts';
import type { NodeAdapters } from './node-adapters.ts';

/** The helper programs and worker scripts that the daemon starts. */
export interface ProgramFiles {
  /** Script of the process that spawns agents. Default: the source file. */
  readonly spawner?: string;
  readonly policyWorker: URL;
  readonly accessWorker: URL;
  readonly checkWorker: URL;
  /** The program that delivers webhook and mail alerts. Default: the source file. */
  readonly alertProgram?: string;
  /** The directory of this version's files. */
  readonly root?: string;
}

type HostAdapters = Pick<
  NodeAdapters,
  | 'openStore'
  | 'createRunners'
  | 'missingAgents'
  | 'createWatchdog'
  | 'createCodec'
  | 'policyWorker'
  | 'accessWorker'
  | 'checkWorker'
  | 'alertProgram'
>;

/** Returns the adapters for this host's disk, processes and watchdog. */
export function hostAdapters(programs: ProgramFiles): HostAdapters {
  return {
    policyWorker: programs.policyWorker,
    accessWorker: programs.accessWorker,
    checkWorker: programs.checkWorker,
    alertProgram:
      programs.alertProgram ??
      fileURLToPath(new URL('../../../../monitoring/alerts/src/program/main.ts', import.meta.url)),
    openStore,
    createRunners: ({ configuration, paths, logger, applied }) => {
      linkCommandsTo(paths.root, paths, (message) =>
        logger.log({ level: 'warn', event: 'run-files-kept', message, fields: {} }),
      );
      const executor = createHostExecutor({
        logger,
        ocfRoot: configuration.ocfRoot,
        ocfDirectories: ownFirst(configuration.agentDirs, programs),
        fenceDirectories: ownFirst(configuration.fenceAgentDirs, programs),
        runFolder: paths.agents,
        applied,
        secretHost: { node: configuration.name },
        journalDirectory: paths.operations,
        commandDirectory: paths.commands,
        environment: agentEnvironment(configuration, paths),
        ...(programs.spawner === undefined ? {} : { spawnerPath: programs.spawner }),
      });
      return {
        agents: executor.agentRunner,
        fences: executor.fenceRunner,
        processes: executor.processRunner,
        installed: () => executor.descriptions.names(),
        describe: (agents) => executor.descriptions.describe(agents),
        metadataOf: async (agent) => (await executor.descriptions.describe([agent]))[0]?.metadata,
        unreadable: (agents, options) => executor.descriptions.unreadable(agents, options),
      };
    },
    missingAgents: ({ ocfRoot, agentDirs, fenceAgentDirs }, agents) =>
      missingAgents(agents, {
        ocfRoot,
        ocfDirectories: ownFirst(agentDirs, programs),
        fenceDirectories: ownFirst(fenceAgentDirs, programs),
      }),
    // Development daemons share their host, which must not be reset when one of them is killed.
    createWatchdog: ({ watchdog, development }, logger) =>
      watchdog === null && development.marker !== null
        ? new NoWatchdog()
        : new LinuxWatchdog({ device: watchdog ?? undefined, logger }),
    createCodec: ({ clusterUuid }) => envelopeCodec(clusterUuid),
  };
}

/** Puts this version's agents before the installation's, which an upgrade replaces while the daemon runs. */
function ownFirst(directories: readonly string[], { root }: ProgramFiles): readonly string[] {
  if (root === undefined) return directories;
  return directories.flatMap((directory) => {
    const own = join(root, basename(directory));
    return dirname(resolve(directory)) === dirname(root) && existsSync(own) ? [own, directory] : [directory];
  });
}

/**
 * Returns the agents' environment, which points them to this daemon's socket. Development daemons share one host, so
 * they also tag their processes and give their agents a separate run directory.
 */
function agentEnvironment(
  configuration: LocalConfiguration,
  { agents }: StatePaths,
): Readonly<Record<string, string>> {
  const { marker } = configuration.development;
  return {
    ...configuration.agentEnvironment,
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
