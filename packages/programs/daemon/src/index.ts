/** @holdfast/daemon: connects the node core to disk, network and processes. See README.md. */
export { type LocalConfiguration, loadLocalConfiguration } from './configuration/local-configuration.ts';
export { Daemon, type DaemonOptions } from './lifecycle/daemon.ts';
export type { DaemonIdentity, NodeAdapters, TransportRequest } from './lifecycle/node-adapters.ts';
export { runDaemon } from './lifecycle/run-daemon.ts';
