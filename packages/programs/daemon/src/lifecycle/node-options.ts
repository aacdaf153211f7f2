import { randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { readBootId } from '@holdfast/linux';
import type { FirstRecord } from '@holdfast/node';
import type { LocalConfiguration } from '../configuration/local-configuration.ts';
import type { DaemonIdentity, NodeAdapters } from './node-adapters.ts';

/** Builds the options with which the node core starts a new incarnation. */
export function nodeOptions({
  configuration,
  first,
  identity,
}: {
  configuration: LocalConfiguration;
  first: FirstRecord;
  identity: DaemonIdentity;
}): Parameters<NodeAdapters['createCore']>[0] {
  return {
    name: first.name,
    clusterUuid: first.clusterUuid,
    clusterName: first.clusterName,
    peerId: identity.peerId,
    addresses: configuration.links.map((link) => link.advertise),
    heartbeatIntervalMs: configuration.heartbeatIntervalMs,
    detectionTimeoutMs: configuration.detectionTimeoutMs,
    initialToleranceMs: configuration.silenceToleranceMs,
    randomSeed: randomBytes(4).readUInt32LE(),
    utcOffsetSeconds: (wallMs: number) => -new Date(wallMs).getTimezoneOffset() * 60,
    cores: availableParallelism(),
    bootId: readBootId(),
    incarnationId: randomBytes(8).toString('hex'),
  };
}
