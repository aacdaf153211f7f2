import { defineAgent, ReplicationBoard } from '@holdfast/agent-sdk';
import { withCluster } from './connection.ts';
import { monitor } from './monitor.ts';
import { PARAMETERS } from './parameters.ts';
import { startServer, stopServer } from './server.ts';
import { mongodPath, validateClone, validateConfigFile, validateParameters } from './validate.ts';

/** Resource agent for one member of a MongoDB replica set. */
export const mongodb = defineAgent({
  name: 'mongodb',
  version: '1.0',
  shortText: 'Member of a MongoDB replica set',
  longText:
    'Runs one mongod on each node of an ordered clone, and initiates the replica set once. MongoDB elects its own ' +
    'primary, so the clone is not promotable. The agent never changes the members of an existing set.',
  parameters: PARAMETERS,
  pidFile: '${HA_RSCTMP}/mongodb-${OCF_RESOURCE_INSTANCE}.pid',
  resident: true,
  keepsConnections: true,
  times: {
    start: { timeoutMs: 600_000 },
    stop: { timeoutMs: 120_000 },
    monitor: { timeoutMs: 30_000, intervalMs: 5000 },
  },

  async validate(context) {
    validateParameters(context);
    mongodPath(context);
  },

  monitor,

  async start(context) {
    await validateClone(context);
    await validateConfigFile(context);
    await startServer(context);
  },

  // The monitors restart with the new parameters.
  reload: async () => undefined,

  async stop(context) {
    // Withdraw the report first, so that the member does not count as a vote while it shuts down.
    await withCluster(context, () => new ReplicationBoard(context).withdraw());
    await stopServer(context);
  },
});
