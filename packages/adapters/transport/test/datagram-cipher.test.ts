import { MAX_COPY_BYTES } from '@holdfast/ports';
import { expect, test } from 'vitest';
import { DatagramOpener, DatagramSealer, readOffer } from '../src/datagram-cipher.ts';

const TEXT = Buffer.from('heartbeat');

function pair(): [DatagramSealer, DatagramOpener] {
  const sealer = new DatagramSealer();
  return [sealer, new DatagramOpener(sealer.offer)];
}

test('a datagram is encrypted, and the largest one fits into 1,200 bytes', () => {
  const [sealer, opener] = pair();
  expect(sealer.seal(TEXT).includes(TEXT)).toBe(false);
  const largest = sealer.seal(Buffer.alloc(MAX_COPY_BYTES + 1));
  expect(largest.length).toBeLessThanOrEqual(1200);
  expect(opener.open(largest)).toHaveLength(MAX_COPY_BYTES + 1);
});

test('an altered or truncated datagram is refused, and does not use up the counter of the original', () => {
  const [sealer, opener] = pair();
  const datagram = sealer.seal(TEXT);
  for (let at = 0; at < datagram.length; at++) {
    const altered = Buffer.from(datagram);
    altered[at]! ^= 1;
    expect([opener.open(altered), opener.open(datagram.subarray(0, at))]).toEqual([undefined, undefined]);
  }
  expect(opener.open(new DatagramSealer().seal(TEXT))).toBeUndefined();
  expect(opener.open(datagram)).toEqual(TEXT);
});

test('datagrams are accepted once each, in any order within the window', () => {
  const [sealer, opener] = pair();
  const datagrams = Array.from({ length: 100 }, () => sealer.seal(TEXT));
  const accepted = [5, 3, 5, 3, 99, 35, 36, 36, 5, 98].filter((at) => opener.open(datagrams[at]!));
  expect(accepted).toEqual([5, 3, 99, 36, 98]);
});

test('a restarted receiver refuses the datagrams that were sent before its hello', () => {
  const [sealer] = pair();
  const earlier = sealer.seal(TEXT);
  const opener = new DatagramOpener(sealer.offer);
  expect([opener.open(earlier), opener.open(sealer.seal(TEXT))]).toEqual([undefined, TEXT]);
});

test('a missing or malformed offer counts as none', () => {
  const offer = { ...new DatagramSealer().offer, nextKey: new DatagramSealer().offer.key };
  expect(readOffer(offer)).toEqual(offer);
  for (const value of [
    undefined,
    null,
    1,
    { ...offer, key: 'AAAA' },
    { ...offer, next: -1 },
    { ...offer, nextKey: undefined },
    { key: offer.key },
  ])
    expect(readOffer(value)).toBeUndefined();
});
