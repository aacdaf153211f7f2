import { type AgentContext, parameter } from '@holdfast/agent-sdk';

/** Parameters of `ocf:holdfast:provider-address`. */
export const PARAMETERS = {
  address: parameter.string({
    text: 'The address, or its name at the provider',
    longText: 'The commands receive it as $ADDRESS.',
    required: true,
    uniqueGroup: 'address',
  }),
  assign_command: parameter.string({
    text: 'Shell command that assigns $ADDRESS to $SERVER',
    required: true,
    reloadable: true,
  }),
  query_command: parameter.string({
    text: 'Shell command that prints which server has $ADDRESS',
    longText: 'It prints one word: the id of a server, or any other word if no server has the address.',
    required: true,
    reloadable: true,
  }),
  servers: parameter.string({
    text: 'The id of each node at the provider',
    longText:
      'Pairs such as "n1=4711 n2=4712". The commands receive the id of their node as $SERVER. Default: the node names.',
    reloadable: true,
  }),
  token: parameter.string({ text: 'Credential that the commands receive as $TOKEN', reloadable: true }),
  command_timeout: parameter.time({ text: 'Timeout of one command', default: 90_000, reloadable: true }),
};

export type Context = AgentContext<typeof PARAMETERS>;
