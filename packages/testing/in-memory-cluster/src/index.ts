/** @holdfast/in-memory-cluster: see README.md. */

export { bootCluster, fenceDevice, joinNode, joinNonVoter, primitive } from './cluster-fixtures.ts';
export { CrmCluster, FENCING, NODES, service } from './crm-cluster.ts';
export { clusterWith, configure, POWER, resets, serviceOn, shutDown } from './crm-fixtures.ts';
export { forecastLoss } from './forecast-loss.ts';
export { type InMemoryHost, overJson } from './in-memory-host.ts';
export { InMemoryWorld, type TimelessInput } from './in-memory-world.ts';
export { PowerCluster, powerDevice } from './power-cluster.ts';
export { monitored, replicatedDatabase, StackCluster } from './stack-cluster.ts';
export { blockStreams, dropLargePackets, hangDisk } from './stalls.ts';
