import type { Connection } from '@libp2p/interface';
import { expect, test } from 'vitest';
import { pingOf } from '../src/stream-tuning.ts';

// Every test that brings a link up calls `pingOf` on a real connection.
test.each([{}, { muxer: {} }])('a connection without a muxer that can ping is an error: %j', (connection) => {
  expect(() => pingOf(connection as Connection)).toThrow('libp2p has changed');
});
