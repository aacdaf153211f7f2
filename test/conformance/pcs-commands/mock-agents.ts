import type { AgentsReport, ControlClient } from '@holdfast/client';

interface Parameter {
  readonly name: string;
  readonly required?: boolean;
  readonly unique?: boolean;
}

const OPERATIONS = [
  '<action name="start" timeout="20s"/>',
  '<action name="stop" timeout="20s"/>',
  '<action name="meta-data" timeout="5s"/>',
  '<action name="validate-all" timeout="20s"/>',
];
const MONITOR = '<action name="monitor" timeout="20s" interval="10s"/>';
const MOVING = ['migrate_from', 'migrate_to', 'reload', 'reload-agent'].map(
  (name) => `<action name="${name}" timeout="20s"/>`,
);
const STATEFUL = [
  '<action name="promote" timeout="10s"/>',
  '<action name="demote" timeout="10s"/>',
  '<action name="monitor" timeout="20s" interval="10s" role="Promoted"/>',
  '<action name="monitor" timeout="20s" interval="11s" role="Unpromoted"/>',
];
const FENCING = ['<action name="off"/>', '<action name="monitor"/>', '<action name="metadata"/>'];

/** The agents that the recordings were made with, as far as the recordings reveal them. */
const AGENTS: Readonly<
  Record<string, readonly [parameters: readonly Parameter[], actions: readonly string[]]>
> = {
  'ocf:pcsmock:minimal': [[], [...OPERATIONS, MONITOR, ...MOVING]],
  'ocf:pcsmock:params': [
    [{ name: 'mandatory', required: true }, { name: 'optional' }],
    [...OPERATIONS, MONITOR],
  ],
  'ocf:pcsmock:stateful': [[], [...OPERATIONS, ...STATEFUL]],
  'ocf:pcsmock:unique': [[{ name: 'state', unique: true }], [...OPERATIONS, MONITOR]],
  'ocf:heartbeat:Dummy': [
    [{ name: 'state', unique: true }, { name: 'fake' }],
    [...OPERATIONS, MONITOR],
  ],
  'ocf:pacemaker:remote': [
    [{ name: 'server' }, { name: 'port' }],
    [...OPERATIONS, MONITOR],
  ],
  'stonith:fence_pcsmock_minimal': [[], FENCING],
  'stonith:fence_pcsmock_unfencing': [[], [...FENCING, '<action name="on" automatic="1" on_target="1"/>']],
  'stonith:fence_pcsmock_action': [[{ name: 'action' }], FENCING],
  'stonith:fence_pcsmock_params': [
    [
      { name: 'ip', required: true },
      { name: 'username', required: true },
      ...['password', 'verbose', 'debug', 'ipaddr', 'login', 'passwd', 'ssh', 'secure'].map((name) => ({
        name,
      })),
    ],
    FENCING,
  ],
};

/** A mock control client for a cluster that has exactly the agents in `AGENTS`. */
export const MOCK_AGENTS = {
  describeAgents: async (names: readonly string[]): Promise<AgentsReport> => ({
    node: 'n1',
    missing: names.filter((each) => !Object.hasOwn(AGENTS, each)),
    installed: Object.keys(AGENTS),
    descriptions: names.flatMap((agent) => {
      const [parameters, actions] = AGENTS[agent] ?? [];
      if (!parameters || !actions) return [];
      return [{ agent, metadata: metadata(agent, parameters, actions), reads: [] }];
    }),
  }),
} as ControlClient;

function metadata(name: string, parameters: readonly Parameter[], actions: readonly string[]): string {
  const written = parameters.map(
    ({ name, required = false, unique = false }) =>
      `<parameter name="${name}" required="${Number(required)}" unique="${Number(unique)}">` +
      '<content type="string"/></parameter>',
  );
  return [
    `<?xml version="1.0"?><resource-agent name="${name}"><version>1.1</version>`,
    `<parameters>${written.join('')}</parameters><actions>${actions.join('')}</actions></resource-agent>`,
  ].join('\n');
}
