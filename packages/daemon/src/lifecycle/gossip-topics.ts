import { STATUS_TOPIC } from '@holdfast/node';
import { ALERTS_TOPIC, WARNINGS_TOPIC } from '@holdfast/observe';

/** Topics on which members hear each other. What is told on another one nobody gets. */
export const GOSSIP_TOPICS: readonly string[] = [STATUS_TOPIC, ALERTS_TOPIC, WARNINGS_TOPIC];
