import { type AgentContext, parameter } from '@holdfast/agent-sdk';

const reloadable = true;

/** Parameters of `ocf:holdfast:pgbouncer`. All are reloadable, because a restart would pause the clients. */
export const PARAMETERS = {
  poolers: parameter.string({
    text: 'Addresses of the poolers',
    longText: 'Each is HOST or HOST:PORT, separated by spaces or commas. The default port is 6432.',
    required: true,
    reloadable,
  }),
  databases: parameter.string({
    text: 'Names of the databases in the poolers',
    longText: 'The entries of [databases] that lead to this primary, separated by spaces or commas.',
    required: true,
    reloadable,
  }),
  user: parameter.string({ text: 'A user in admin_users of the poolers', default: 'pgbouncer', reloadable }),
  password: parameter.string({ text: 'Password of that user', reloadable }),
  config_directory: parameter.string({
    text: 'Directory on the poolers that has a file NODE.ini for each node',
    longText:
      'A pooler is repointed by loading the file of the primary. Default: the poolers use a virtual IP.',
    reloadable,
  }),
  drain_timeout: parameter.time({
    text: 'Longest wait for open transactions before a demotion',
    default: 5000,
    reloadable,
  }),
  pause_timeout: parameter.time({
    text: 'Time after which a pause ends without a promotion',
    default: 30_000,
    reloadable,
  }),
};

export type Context = AgentContext<typeof PARAMETERS>;

export function listOf(text: string): string[] {
  return [...new Set(text.split(/[\s,;]+/).filter(Boolean))];
}
