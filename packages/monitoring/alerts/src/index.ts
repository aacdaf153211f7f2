/** @holdfast/alerts: see README.md. */

export { AlertDispatcher } from './alert-dispatcher.ts';
export type { AlertFacts } from './alert-event.ts';
export { ALERTS_TOPIC } from './alert-gossip.ts';
export { AlertSender } from './alert-sender.ts';
export { logOutages } from './incidents/incident-events.ts';
export { IncidentManager } from './incidents/incident-manager.ts';
export { INCIDENTS_TOPIC } from './incidents/ledger-replicator.ts';
export { OutageWatch } from './incidents/outage-watch.ts';
export { LeaderlessWatch } from './leaderless-watch.ts';
