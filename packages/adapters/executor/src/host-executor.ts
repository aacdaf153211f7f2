import { hostname } from 'node:os';
import { baseEnvironment } from '@holdfast/formats';
import type { Configuration } from '@holdfast/model';
import type { AgentRunner, FenceRunner, Logger, ProcessRunner } from '@holdfast/ports';
import { AgentDescriptions } from './agents/agent-descriptions.ts';
import { AgentLocator } from './agents/agent-locator.ts';
import { HostAgentRunner } from './agents/host-agent-runner.ts';
import { MetadataCache } from './agents/metadata-cache.ts';
import { FENCE_DIRECTORIES } from './agents/missing-agents.ts';
import { HostFenceRunner } from './fencing/host-fence-runner.ts';
import { HostProcessRunner } from './programs/host-process-runner.ts';
import { ClusterSecrets } from './secrets/cluster-secrets.ts';
import { OutputRedactor } from './secrets/output-redactor.ts';
import type { SecretHost } from './secrets/resource-secrets.ts';
import { SpawnerClient } from './spawner/spawner-client.ts';
import { runningSystemctl } from './systemd/known-units.ts';

/** Paths and limits of this host. Everything but the logger has a default. */
export interface HostExecutorOptions {
  readonly logger: Logger;
  /** @default /usr/lib/ocf */
  readonly ocfRoot?: string;
  /** PROVIDER/TYPE directories searched before OCF_ROOT/resource.d, for the agents that Holdfast ships. */
  readonly ocfDirectories?: readonly string[];
  /** @default /etc/init.d */
  readonly lsbDirectory?: string;
  /** Directories searched for fence agents, in order. @default /usr/sbin, /usr/local/sbin */
  readonly fenceDirectories?: readonly string[];
  /** Directory in which agents keep state until the next boot (HA_RSCTMP). @default /run/resource-agents */
  readonly runFolder?: string;
  /** Directory that records in-flight operations, so that none outlives a killed daemon. @default none */
  readonly journalDirectory?: string;
  /** Directory in which agents find cluster commands such as crm_attribute. */
  readonly commandDirectory?: string;
  /** Extra environment variables for every agent, such as the marker of a development node. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Maximum number of concurrent agent runs. @default 32 */
  readonly maxParallel?: number;
  /** Delay from SIGTERM to SIGKILL for resource agents. @default 2000 */
  readonly graceMs?: number;
  /** Path of the spawner script, set by a bundled daemon. @default the one in this package */
  readonly spawnerPath?: string;
  /** Path of systemctl; null disables systemd resources. @default detected if systemd is running */
  readonly systemctl?: string | null;
  /** systemd's runtime unit directory, which is cleared at boot. @default /run/systemd/system */
  readonly unitDirectory?: string;
  /** The name of this node and the directories of its secrets. @default the host name and the usual directories */
  readonly secretHost?: SecretHost;
  /** Returns the cluster's configuration, whose secrets are masked in every agent's output. @default none */
  readonly applied?: () => Configuration | undefined;
}

/** The agent, fence and alert runners of a host, and access to its installed agents. */
export interface HostExecutor {
  readonly agentRunner: AgentRunner;
  readonly fenceRunner: FenceRunner;
  readonly processRunner: ProcessRunner;
  readonly locator: AgentLocator;
  /** Metadata of the installed agents. Available only while a runner is started. */
  readonly descriptions: AgentDescriptions;
}

/** Creates this host's runners, unstarted. Their shared spawner runs from the first `start` to the last `stop`. */
export function createHostExecutor(options: HostExecutorOptions): HostExecutor {
  const { logger } = options;
  const ocfRoot = options.ocfRoot ?? '/usr/lib/ocf';
  const runFolder = options.runFolder ?? '/run/resource-agents';
  const locator = new AgentLocator({ ...options, ocfRoot });
  const spawner = new SpawnerClient({
    logger,
    baseEnvironment: baseEnvironment(
      {
        ocfRoot,
        runFolder,
        nodeBinary: process.execPath,
        ...(options.commandDirectory === undefined ? {} : { commandDirectory: options.commandDirectory }),
        ...(options.environment === undefined ? {} : { more: options.environment }),
      },
      process.env,
    ),
    ...(options.spawnerPath === undefined ? {} : { spawnerPath: options.spawnerPath }),
    ...(options.journalDirectory === undefined ? {} : { journalDirectory: options.journalDirectory }),
  });
  const systemctl = options.systemctl === undefined ? runningSystemctl() : (options.systemctl ?? undefined);
  const descriptions = new AgentDescriptions({
    spawner,
    locator,
    ocfRoot,
    fenceDirectories: options.fenceDirectories ?? FENCE_DIRECTORIES,
  });
  const metadata = new MetadataCache(descriptions);
  const { secretHost = { node: hostname() }, applied = () => undefined } = options;
  const redactor = new OutputRedactor(metadata, new ClusterSecrets(applied, metadata, secretHost));
  const secrets = { redactor, secretHost };
  return {
    agentRunner: new HostAgentRunner({
      spawner,
      logger,
      host: {
        locator,
        systemctl,
        commandDirectory: options.commandDirectory,
        applied: options.applied,
        ...(options.unitDirectory === undefined ? {} : { unitDirectory: options.unitDirectory }),
      },
      runFolder,
      metadata,
      ...secrets,
      ...(options.maxParallel === undefined ? {} : { maxParallel: options.maxParallel }),
      ...(options.graceMs === undefined ? {} : { graceMs: options.graceMs }),
    }),
    fenceRunner: new HostFenceRunner({
      spawner,
      logger,
      commandDirectory: options.commandDirectory,
      ...secrets,
      ...(options.fenceDirectories === undefined ? {} : { folders: options.fenceDirectories }),
    }),
    processRunner: new HostProcessRunner({ spawner }),
    locator,
    descriptions,
  };
}
