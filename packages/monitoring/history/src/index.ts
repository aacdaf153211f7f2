/** @holdfast/history: see README.md. */

export { EventSource } from './event-source.ts';
export { readHistoryQuery } from './history-messages.ts';
export { History, type FactsRequest } from './history.ts';
export { JsonText } from './json-text.ts';
export { packText, writeInput } from './pack-input.ts';
