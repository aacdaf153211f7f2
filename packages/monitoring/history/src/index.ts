/** @holdfast/history: see README.md. */

export { EventSource } from './event-source.ts';
export { type FactsRequest, History } from './history.ts';
export { readHistoryQuery } from './history-messages.ts';
export { JsonText } from './json-text.ts';
export { packText, writeInput } from './pack-input.ts';
