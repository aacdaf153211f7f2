// holdfastd: the cluster daemon that runs on every node.

import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { raisePriority } from '@holdfast/executor';
import { EXIT } from '@holdfast/model';
import { ClusterNode } from '@holdfast/node';
import { REQUEST_HANDLERS } from '@holdfast/requests';
import { DEFAULT_CONFIGURATION_PATH } from './configuration/local-configuration.ts';
import { GOSSIP_TOPICS } from './lifecycle/gossip-topics.ts';
import { hostAdapters, type ProgramFiles } from './lifecycle/host-adapters.ts';
import { networkAdapters } from './lifecycle/network-adapters.ts';
import { runDaemon } from './lifecycle/run-daemon.ts';
import { V8_FLAGS } from './lifecycle/v8-flags.ts';
import { DAEMON_VERSION } from './lifecycle/version.ts';

const USAGE = `usage: holdfastd [--config FILE]

Run the cluster daemon of this node in the foreground.
  --config FILE  Read the node settings from FILE (default: ${DEFAULT_CONFIGURATION_PATH})
  --version      Show the version
  --help         Show this help
`;

/** Locates the helper programs: sibling bundles when bundled, or their source files when run from source. */
function programFiles(): ProgramFiles {
  if (import.meta.url.endsWith('.ts')) {
    return {
      policyWorker: new URL('./policy/policy-worker.ts', import.meta.url),
      accessWorker: new URL('./access/access-worker.ts', import.meta.url),
      checkWorker: new URL('./changes/check-worker.ts', import.meta.url),
    };
  }
  return {
    policyWorker: new URL('./policy-worker.mjs', import.meta.url),
    accessWorker: new URL('./access-worker.mjs', import.meta.url),
    checkWorker: new URL('./check-worker.mjs', import.meta.url),
    spawner: fileURLToPath(new URL('./spawner.mjs', import.meta.url)),
    alertProgram: fileURLToPath(new URL('./alert.mjs', import.meta.url)),
    root: fileURLToPath(new URL('../../../..', import.meta.url)),
  };
}

function readArguments(): { config: string; version: boolean; help: boolean } {
  try {
    const { values } = parseArgs({
      options: {
        config: { type: 'string', default: DEFAULT_CONFIGURATION_PATH },
        version: { type: 'boolean', default: false },
        help: { type: 'boolean', default: false },
      },
    });
    return values;
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n${USAGE}`);
    process.exit(EXIT.usage);
  }
}

const values = readArguments();
if (values.version) process.stdout.write(`holdfastd ${DAEMON_VERSION}\n`);
else if (values.help) process.stdout.write(USAGE);
else {
  raisePriority();
  for (const flag of V8_FLAGS) setFlagsFromString(flag);
  void runDaemon(values.config, {
    ...networkAdapters(GOSSIP_TOPICS),
    ...hostAdapters(programFiles()),
    createCore: (options) => new ClusterNode(options, REQUEST_HANDLERS),
  });
}
