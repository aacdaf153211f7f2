/** @holdfast/in-memory-cluster: see README.md. */

export { bootCluster, fenceDevice, joinMember, joinNonVoter, primitive } from './cluster-fixtures.ts';
export { CrmCluster, FENCING, NODES, service } from './crm-cluster.ts';
export { POWER, clusterWith, configure, resets, shutDown } from './crm-fixtures.ts';
export { forecastLoss } from './forecast-loss.ts';
export { overJson, type InMemoryHost } from './in-memory-host.ts';
export { InMemoryWorld, type TimelessInput } from './in-memory-world.ts';
export { PowerCluster, powerDevice } from './power-cluster.ts';
export { serviceOn } from './crm-fixtures.ts';
