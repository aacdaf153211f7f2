import { ALERTS_TOPIC, INCIDENTS_TOPIC } from '@holdfast/alerts';
import { WARNINGS_TOPIC } from '@holdfast/early-warning';
import { STATUS_TOPIC } from '@holdfast/node';
import { FAULTS_TOPIC } from './node-faults.ts';

/** The gossip topics that nodes subscribe to. Messages on any other topic are not delivered. */
export const GOSSIP_TOPICS: readonly string[] = [
  STATUS_TOPIC,
  ALERTS_TOPIC,
  WARNINGS_TOPIC,
  INCIDENTS_TOPIC,
  FAULTS_TOPIC,
];
