// @module-tag system

import { afterEach, describe, expect, test } from 'vitest';
import { generateIdentity } from '../src/index.ts';
import { connectNodes, dialOrder, isConnected, pause, startNode, stopNodes, until } from './test-nodes.ts';

afterEach(stopNodes);

const joinRequest = { protocol: '/join/1', bytes: Buffer.from('q'), timeoutMs: 30_000 };

describe('admission', () => {
  test('refuses an unknown peer, logs the refusal and lets it open no stream', async () => {
    const member = await startNode('member');
    const stranger = await startNode('stranger', { listen: [] });
    stranger.transport.setPeers([member.peer]);
    await until(() => member.log.some((record) => record.event === 'peer-refused'));
    const record = member.log.find((one) => one.event === 'peer-refused');
    expect(record).toMatchObject({
      level: 'warn',
      fields: { code: 'UNKNOWN_PEER', peer: stranger.transport.peerId },
    });
    await pause(800);
    expect(stranger.transport.links().some((link) => link.connected)).toBe(false);
    expect(member.log.length).toBeLessThan(30);
    await expect(
      stranger.transport.request({ ...joinRequest, to: 'member', timeoutMs: 300 }),
    ).rejects.toMatchObject({
      reason: 'not-connected',
    });
  });

  test("refuses a peer that listens at a member's address with another identity", async () => {
    const [first, second] = await dialOrder();
    const member = await startNode('member', { identity: first });
    const impostor = await startNode('impostor', { identity: await generateIdentity() });
    impostor.transport.setPeers([member.peer]);
    member.transport.setPeers([{ ...impostor.peer, name: 'other', peerId: second.peerId }]);
    await pause(500);
    expect(member.transport.links().some((link) => link.connected)).toBe(false);
  });

  test('allows a joining node to use the join protocol and nothing else', async () => {
    const member = await startNode('member', { joinerProtocols: ['/join/1'] });
    const joiner = await startNode('joiner', { listen: [] });
    member.transport.setPeers([{ ...joiner.peer, name: 'invited', addresses: [], role: 'joiner' }]);
    joiner.transport.setPeers([member.peer]);
    const answer = await joiner.transport.request({ ...joinRequest, to: 'member' });
    expect(Buffer.from(answer).toString()).toBe('invited /join/1 q');

    await expect(
      joiner.transport.request({ ...joinRequest, to: 'member', protocol: '/other/1' }),
    ).rejects.toMatchObject({ reason: 'closed' });
    await expect(
      joiner.transport.request({ ...joinRequest, to: 'member', bytes: Buffer.alloc(100_000) }),
    ).rejects.toMatchObject({ reason: 'closed' });
    joiner.transport.send('member', Buffer.from('message'));
    for (let round = 0; round < 10; round += 1) {
      joiner.transport.publish('compliance', Buffer.from('gossip'));
      member.transport.publish('compliance', Buffer.from('secret'));
      await pause(50);
    }
    expect(member.received).toEqual([]);
    expect(member.gossip).toEqual([]);
    expect(joiner.gossip).toEqual([]);
    expect(member.transport.links()).toEqual([]);
    expect(member.transport.send('invited', Buffer.from('x'))).toBe(false);
    // The joining node can still use the join protocol after those refusals.
    await joiner.transport.request({ ...joinRequest, to: 'member' });
  });

  test('turns a joining node into a member when the peer list changes its role', async () => {
    const member = await startNode('member');
    const other = await startNode('other');
    member.transport.setPeers([{ ...other.peer, addresses: [], role: 'joiner' }]);
    other.transport.setPeers([member.peer]);
    await pause(300);
    await connectNodes(member, other);
    expect(isConnected(member)).toBe(true);
    expect(other.transport.send('member', Buffer.from('hello'))).toBe(true);
    await until(() => member.received.length === 1);
  });

  test('rejects a peer list with a malformed peer id', async () => {
    const member = await startNode('member');
    expect(() => member.transport.setPeers([{ ...member.peer, name: 'x', peerId: 'nonsense' }])).toThrow();
  });
});
