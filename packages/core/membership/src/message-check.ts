import { codec } from '@holdfast/model';
import type { Message } from './message.ts';

const { accepts, byField, count, flag, lenient, nullable, number, oneOf, optional, string } = codec;

const incarnation = count;
const target = string(1, 255);
const health = oneOf('good', 'late', 'lossy', 'isolated');

const message = byField('type', {
  heartbeat: lenient({
    incarnation,
    sequence: count,
    sentAtMs: number,
    echoMs: number,
    health,
    unreached: optional(count),
    isReply: optional(flag),
    progress: optional(
      lenient({
        unwrittenMs: optional(number),
        uncommittedMs: optional(number),
        blockedBy: optional(target),
        yields: optional(flag),
      }),
    ),
  }),
  probe: lenient({ incarnation, sentAtMs: number }),
  'probe-reply': lenient({ incarnation, echoMs: number }),
  'probe-request': lenient({ incarnation, target }),
  'probe-result': lenient({ incarnation, target, ageMs: number, targetIncarnation: nullable(count) }),
  goodbye: lenient({ incarnation }),
} satisfies Record<Message['type'], unknown>);

/** Returns whether a value received from the network is a well-formed membership message. */
export function isMembershipMessage(value: unknown): value is Message {
  return accepts(message, value);
}
