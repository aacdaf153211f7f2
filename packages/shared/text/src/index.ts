/** @holdfast/text: text handling that knows nothing of clusters. See README.md. */

export * from './control-characters.ts';
export * from './duration-text.ts';
export * from './edit-distance.ts';
export { errorLineIn } from './error-line.ts';
export * from './event-stream.ts';
export * from './expand-variables.ts';
export { Pattern } from './pattern/pattern.ts';
export * from './quote-for-shell.ts';
export * from './scan-arguments.ts';
export * from './table.ts';
