import type { Core } from './core.ts';
import type { Message } from './message.ts';
import { probeResult } from './receive.ts';

/**
 * Answers a node that monitors this node, although this node does not monitor it. Two nodes learn at different times
 * that they should start or stop monitoring each other, and the one that monitors must not find the other silent.
 */
export function answerUnmonitored(core: Core, to: string, link: string, message: Message): void {
  const reply = replyTo(core, message);
  if (reply) core.messages.push({ to, link, message: reply });
}

function replyTo(core: Core, message: Message): Message | undefined {
  const { incarnation } = core.options;
  if (message.type === 'probe') return { type: 'probe-reply', incarnation, echoMs: message.sentAtMs };
  if (message.type === 'probe-request') return probeResult(core, message.target);
  if (message.type !== 'heartbeat' || message.isReply) return undefined;
  const { sequence, nowMs: sentAtMs } = core;
  const { health } = core.ownHealth;
  return {
    type: 'heartbeat',
    incarnation,
    sequence,
    sentAtMs,
    echoMs: message.sentAtMs,
    health,
    isReply: true,
  };
}
