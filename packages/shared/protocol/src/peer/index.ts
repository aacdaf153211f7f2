export * from './envelope-codec.ts';
export * from './liveness-parts.ts';
export * from './peer-message.ts';
