import { seconds } from '@holdfast/admin';
import type { AgentAction, AgentMetadata } from '@holdfast/formats';

/** Renders an agent's metadata as Markdown: its parameters, recommended timeouts and an example statement. */
export function agentMarkdown(
  agent: string,
  { shortText, longText, parameters, actions }: AgentMetadata,
): string {
  const lines = [`# ${agent}`, '', cell(longText || shortText), ''];
  if (parameters.length > 0) {
    lines.push('| parameter | meaning | default |', '|---|---|---|');
    for (const each of parameters) {
      const name = `\`${each.name}\`${each.required ? ' (required)' : ''}`;
      const choices =
        each.options.length > 0 ? ` One of ${each.options.map((one) => `\`${one}\``).join(', ')}.` : '';
      const initial = each.default === undefined || each.default === '' ? '' : `\`${cell(each.default)}\``;
      lines.push(`| ${name} | ${cell(each.longText || each.shortText)}${choices} | ${initial} |`);
    }
    lines.push('');
  }
  lines.push('| action | recommended timeout | interval |', '|---|---|---|');
  for (const { name, role, timeoutMs, intervalMs } of actions)
    lines.push(`| ${name}${role ? ` (${role})` : ''} | ${duration(timeoutMs)} | ${duration(intervalMs)} |`);
  const required = parameters.filter((each) => each.required).map(({ name }) => ` ${name}=...`);
  const example = [
    `primitive NAME ${agent}`,
    ...(required.length > 0 ? [`  params${required.join('')}`] : []),
    ...monitorsOf(actions).map((each) => `  op monitor ${each}`),
  ].join(' \\\n');
  const clone = isPromotable(actions) ? ['clone CLONE NAME meta promotable=true'] : [];
  lines.push('', '```', example, ...clone, '```', '');
  return lines.join('\n');
}

function isPromotable(actions: readonly AgentAction[]): boolean {
  return actions.some(({ name }) => name === 'promote');
}

/** Returns the recommended monitor operations. A promotable agent needs one per role, with distinct intervals. */
function monitorsOf(actions: readonly AgentAction[]): string[] {
  const advised = actions.filter(({ name }) => name === 'monitor');
  const text = ({ timeoutMs = 20_000 }: Partial<AgentAction>, intervalMs: number, role = '') =>
    `${role}interval=${seconds(intervalMs)} timeout=${seconds(timeoutMs)}`;
  const first: Partial<AgentAction> = advised.find(({ role }) => role !== 'Promoted') ?? {};
  const { intervalMs = 10_000 } = first;
  if (!isPromotable(actions)) return [text(first, intervalMs)];
  const promoted = advised.find(({ role }) => role === 'Promoted') ?? first;
  const ownMs = promoted.intervalMs ?? intervalMs;
  const otherMs = ownMs === intervalMs ? ownMs + 1000 : ownMs;
  return [text(first, intervalMs), text(promoted, otherMs, 'role=Promoted ')];
}

function duration(ms: number | undefined): string {
  return ms === undefined ? '' : seconds(ms);
}

function cell(text: string): string {
  return text.trim().replace(/\s+/g, ' ').replaceAll('|', '\\|');
}
