import { describe, expect, it } from 'vitest';
import { bootstrapState, emptyState, type Message, makeNodes, voter } from '../src/index.ts';
import { World } from './support/world.ts';

function cluster(...names: string[]): World {
  const world = new World();
  const state = bootstrapState(makeNodes(names.map((name) => voter(name))));
  for (const name of names) world.add(name, state);
  return world;
}

describe('the Raft core', () => {
  it('elects one leader among three voters and commits an entry on all of them', () => {
    const world = cluster('a', 'b', 'c');
    world.advance(3000);
    const leader = world.leader();
    expect(leader).toBeDefined();
    const done = leader?.core?.propose([{ payload: 'x', bytes: 1 }], world.nowMs);
    expect(done?.ok).toBe(true);
    world.advance(50);
    for (const machine of world.machines.values()) expect(machine.applied).toEqual(['x']);
  });

  it('becomes leader immediately if it is the only voter', () => {
    const world = cluster('a');
    world.advance(1);
    expect(world.running('a').role).toBe('leader');
    expect(world.running('a').hasCommittedOwnTerm).toBe(true);
  });

  it('has no deadline in the past while it becomes the sole voter', () => {
    const world = cluster('a', 'b');
    world.advance(60_000);
    const { name } = world.machine('leader');
    const survivor = world.running(name);
    const target = name === 'a' ? 'b' : 'a';
    world.crash(world.machine(target));
    world.advance(10_000, () => survivor.role !== 'leader');
    const authority = { incarnation: 1, membersIndex: survivor.committedMembers.index, peerIncarnation: 1 };
    const confirmation = {
      target,
      targetIncarnation: 1,
      method: 'off',
      device: 'pdu',
      confirmedAt: 'now',
    } as const;
    expect(survivor.commitSoleVoter({ incarnation: 1, authority, proof: confirmation }, world.nowMs).ok).toBe(
      true,
    );
    expect(survivor.role).toBe('candidate');
    expect(survivor.nextDeadlineMs()).toBeGreaterThan(world.nowMs);
  });

  it('adds a new member as a learner and then promotes it to voter', () => {
    const world = cluster('a');
    world.advance(10);
    world.add('b', emptyState());
    const a = world.running('a');
    a.propose([{ payload: 1, bytes: 1 }], world.nowMs);
    expect(a.proposeMembershipChange({ type: 'add-learner', member: 'b' }, world.nowMs).ok).toBe(true);
    world.advance(500);
    expect(world.machine('b').applied).toEqual([1]);
    expect(a.proposeMembershipChange({ type: 'promote', member: 'b' }, world.nowMs).ok).toBe(true);
    world.advance(500);
    expect(world.running('b').committedMembers.members.voters.map(({ name }) => name)).toEqual(['a', 'b']);
  });

  it('limits the bytes in flight to each follower, so that heartbeats are not delayed', () => {
    const world = cluster('a', 'b', 'c');
    world.advance(3000);
    const leader = world.leader()?.core;
    world.advance(50);
    for (let at = 0; at < 100; at++) leader?.propose([{ payload: at, bytes: 50_000 }], world.nowMs);
    const sent = new Map<string, number>();
    const outputs = leader?.takeOutputs();
    for (const { to, message } of outputs?.messages ?? []) {
      if (message.type !== 'append') continue;
      const bytes = message.entries.reduce((sum, entry) => sum + entry.bytes, 0);
      expect(bytes).toBeLessThanOrEqual(128 * 1024);
      sent.set(to, (sent.get(to) ?? 0) + bytes);
    }
    expect(sent.size).toBe(2);
    for (const bytes of sent.values()) expect(bytes).toBeLessThan(640 * 1024);
    // The test consumed those messages, so they count as lost. Replication must still complete.
    leader?.persisted(outputs?.persist?.token ?? 0, world.nowMs);
    world.advance(3000);
    for (const machine of world.machines.values()) expect(machine.applied).toHaveLength(100);
  });

  it('does not resend large entries that heartbeats overtake, and answers each heartbeat once', () => {
    const world = cluster('a', 'b');
    world.advance(3000);
    const leader = world.running('leader');
    const follower = world.running(leader.self === 'a' ? 'b' : 'a');
    const stream: Message[] = [];
    let [heartbeats, replies] = [0, 0];
    leader.propose([{ payload: 'large', bytes: 100_000 }], world.nowMs);
    for (const endMs = world.nowMs + 3000; world.nowMs < endMs; world.nowMs += 50) {
      leader.tick(world.nowMs);
      const { messages, persist } = leader.takeOutputs();
      if (persist) leader.persisted(persist.token, world.nowMs);
      for (const { message } of messages) {
        if (message.type !== 'heartbeat') stream.push(message);
        else for (const _copy of [1, 2]) follower.receive(leader.self, message, world.nowMs);
        if (message.type === 'heartbeat') heartbeats++;
      }
      for (const { message } of follower.takeOutputs().messages) {
        replies++;
        for (const _copy of [1, 2]) leader.receive(follower.self, message, world.nowMs);
      }
    }
    expect(stream.filter((each) => each.type === 'append' && each.entries.length > 0)).toHaveLength(1);
    expect(stream.length).toBeLessThanOrEqual(heartbeats + 1);
    expect(replies).toBe(heartbeats);
    // The stream is replaced, and all that waited in it is lost.
    world.advance(500);
    for (const machine of world.machines.values()) expect(machine.applied).toEqual(['large']);
  });

  it.each(['the refusal', 'the acknowledgement'])(
    'resends an entry that has overtaken its predecessor at once, if %s arrives first',
    (first) => {
      const world = cluster('a', 'b');
      world.advance(3000);
      const leader = world.running('leader');
      const follower = world.running(leader.self === 'a' ? 'b' : 'a');
      const sentBy = (member: typeof leader) => {
        const { messages, persist } = member.takeOutputs();
        if (persist) member.persisted(persist.token, world.nowMs);
        return [...messages, ...member.takeOutputs().messages].map(({ message }) => message);
      };
      const appends = ['x', 'y'].flatMap((payload) => {
        leader.propose([{ payload, bytes: 1 }], world.nowMs);
        return sentBy(leader);
      });
      const replies = appends.toReversed().flatMap((append) => {
        follower.receive(leader.self, append, world.nowMs);
        return sentBy(follower);
      });
      expect(replies.map(({ type }) => type)).toEqual(['append-refusal', 'append-reply']);
      if (first === 'the acknowledgement') replies.reverse();
      for (const reply of replies) leader.receive(follower.self, reply, world.nowMs);
      const resent = sentBy(leader).flatMap((message) => (message.type === 'append' ? message.entries : []));
      expect(resent).toMatchObject([{ payload: 'y' }]);

      // Copies of the refusal may arrive on other links. They cause at most one further attempt.
      const refusal = replies.find(({ type }) => type === 'append-refusal')!;
      leader.receive(follower.self, refusal, world.nowMs);
      sentBy(leader);
      leader.receive(follower.self, refusal, world.nowMs);
      expect(sentBy(leader)).toEqual([]);
    },
  );
});
