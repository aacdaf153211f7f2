import { unitName, unitOfScript } from '@holdfast/model';
import { AgentLocator } from '../agents/agent-locator.ts';

/** Excludes patterns and templates without an instance, for which systemctl does not print exactly one result. */
const SINGLE_UNIT = /^[\w:.\\-]+(?:@[\w:.\\@-]+)?\.[a-z]+$/;

/** Returns the unit that a `systemd:` or `service:` agent stands for. */
export function unitOf(agent: string): string | undefined {
  const [, agentClass, name] = /^(systemd|service):(.+)$/.exec(agent) ?? [];
  if (name === undefined) return undefined;
  const [unit, ofScript] = [unitName(name), unitOfScript(name)];
  // The disk may be stalled, so it is read only for a name such as `web.sh`, for which the two differ.
  if (agentClass === 'systemd' || unit === ofScript) return unit;
  return new AgentLocator({ ocfRoot: '' }).lsb(name) === undefined ? unit : ofScript;
}

/** Returns the agent under which an agent's unit is guarded. An `lsb:` agent has a unit for no other purpose. */
export function guardedAgentOf(agent: string): string {
  return agent.startsWith('lsb:') ? `systemd:${unitOfScript(agent.slice('lsb:'.length))}` : agent;
}

/** Whether a full name stands for exactly one unit. */
export function isSingleUnit(name: string): boolean {
  return SINGLE_UNIT.test(name);
}
