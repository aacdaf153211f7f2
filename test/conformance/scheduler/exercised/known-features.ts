import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLUSTER_OPTIONS, currentOptionName, OCF, OP_STATUS, RESOURCE_META } from '@holdfast/model';

const ENGINE = join(import.meta.dirname, '../../../../packages/core/policy-engine/src');
/** The part of the model with which the policy engine reads clones and templates. */
const RESOLUTION = '../../../shared/model/src/configuration/resolution.ts';

/** Names, each with the values to count separately. An empty list counts only the name. */
type Names = Readonly<Record<string, readonly string[]>>;

const ROLES = ['Started', 'Stopped', 'Promoted', 'Unpromoted', 'Master', 'Slave'];
const ACTIONS = ['start', 'stop', 'promote', 'demote'];

/** The CIB elements and attributes that the scheduler reads, by their schema names; see `cib-features.ts`. */
const CIB_FEATURES: Readonly<Record<string, Names>> = {
  Resources: {
    'primitive class': ['ocf', 'stonith', 'systemd', 'service', 'lsb'],
    'primitive template': [],
    group: [],
    'clone > primitive': [],
    'clone > group': [],
    master: [],
    'bundle > docker': [],
    'bundle > podman': [],
    'bundle > rkt': [],
    'bundle > primitive': [],
    'docker replicas': [],
    'docker replicas-per-host': [],
    'docker promoted-max': [],
    'docker masters': [],
    'docker network': [],
    'docker options': [],
    'docker run-command': [],
    'network ip-range-start': [],
    'network control-port': [],
    'network host-interface': [],
    'network host-netmask': [],
    'network add-host': [],
    'port-mapping port': [],
    'port-mapping range': [],
    'port-mapping internal-port': [],
    'storage-mapping source-dir': [],
    'storage-mapping source-dir-root': [],
    'storage-mapping options': [],
    tag: [],
    utilization: [],
    'parameter reconnect_interval': [],
    'parameter pcmk_monitor_timeout': [],
    'rsc_defaults > meta_attributes': [],
    'op_defaults > meta_attributes': [],
  },
  Operations: {
    'op name': ['start', 'stop', 'monitor', 'promote', 'demote', 'notify', 'migrate_to', 'migrate_from'],
    'op interval': [],
    'op timeout': [],
    'op role': ROLES,
    'op on-fail': ['ignore', 'block', 'stop', 'restart', 'standby', 'fence', 'restart-container', 'demote'],
    'op enabled': ['true', 'false'],
    'op record-pending': [],
    'op start-delay': [],
    'op interval-origin': [],
    'op > instance_attributes': [],
    'op > meta_attributes': [],
  },
  Constraints: {
    'rsc_location rsc': [],
    'rsc_location rsc-pattern': [],
    'rsc_location node': [],
    'rsc_location role': ROLES,
    'rsc_location resource-discovery': ['always', 'never', 'exclusive'],
    'rsc_location > rule': [],
    'rsc_location > resource_set': [],
    'rsc_colocation rsc-role': ROLES,
    'rsc_colocation with-rsc-role': ROLES,
    'rsc_colocation node-attribute': [],
    'rsc_colocation influence': [],
    'rsc_colocation > resource_set': [],
    'rsc_order first-action': ACTIONS,
    'rsc_order then-action': ACTIONS,
    'rsc_order kind': ['Mandatory', 'Optional', 'Serialize'],
    'rsc_order score': [],
    'rsc_order symmetrical': [],
    'rsc_order require-all': [],
    'rsc_order > resource_set': [],
    'rsc_ticket rsc-role': ROLES,
    'rsc_ticket loss-policy': ['stop', 'demote', 'fence', 'freeze'],
    'rsc_ticket > resource_set': [],
    'resource_set sequential': [],
    'resource_set require-all': [],
    'resource_set ordering': ['listed'],
    'resource_set action': ACTIONS,
    'resource_set role': ROLES,
    'resource_set score': [],
    'resource_set kind': [],
    lifetime: [],
  },
  Rules: {
    'rule boolean-op': ['and', 'or'],
    'rule role': [],
    'rule score-attribute': [],
    'rule id-ref': [],
    'rule > rule': [],
    'expression operation': ['lt', 'gt', 'lte', 'gte', 'eq', 'ne', 'defined', 'not_defined'],
    'expression type': ['string', 'integer', 'number', 'version'],
    'expression value-source': ['literal', 'param', 'meta'],
    'date_expression operation': ['gt', 'lt', 'in_range', 'date_spec'],
    'duration years': [],
    'duration months': [],
    'duration weeks': [],
    'duration days': [],
    'duration hours': [],
    'duration minutes': [],
    'duration seconds': [],
    'date_spec years': [],
    'date_spec months': [],
    'date_spec monthdays': [],
    'date_spec hours': [],
    'date_spec minutes': [],
    'date_spec seconds': [],
    'date_spec yeardays': [],
    'date_spec weekyears': [],
    'date_spec weeks': [],
    'date_spec weekdays': [],
    'rsc_expression class': [],
    'rsc_expression provider': [],
    'rsc_expression type': [],
    'op_expression name': [],
    'op_expression interval': [],
  },
  'Nodes and tickets': {
    'node type': ['member', 'remote', 'ping'],
    'node score': [],
    'node_state in_ccm': ['true', 'false', 'TIME'],
    'node_state crmd': ['online', 'offline', 'TIME'],
    'node_state join': ['down', 'pending', 'member', 'banned'],
    'node_state expected': ['member', 'down'],
    'node_state node_fenced': [],
    'node_state node_in_maintenance': [],
    'node attribute standby': [],
    'node attribute maintenance': [],
    'node attribute shutdown': [],
    'node attribute terminate': [],
    'node attribute resource-discovery-enabled': [],
    'node attribute site-name': [],
    'node attribute #health-': [],
    'node attribute fail-count-': [],
    'node attribute last-failure-': [],
    'node attribute master-': [],
    'node attribute #node-unfenced': [],
    'node attribute #digests-all': [],
    'node attribute #digests-secure': [],
    'ticket_state granted': ['true', 'false'],
    'ticket_state standby': [],
  },
  Histories: {
    'lrm_rsc_op operation': [
      ...['start', 'stop', 'monitor', 'promote', 'demote', 'notify', 'migrate_to', 'migrate_from'],
      ...['reload-agent', 'cancel', 'meta-data'],
    ],
    'lrm_rsc_op rc-code': Object.values(OCF).map(String),
    'lrm_rsc_op op-status': Object.values(OP_STATUS).map(String),
    'lrm_rsc_op op-restart-digest': [],
    'lrm_rsc_op op-secure-digest': [],
    'lrm_resource container': [],
    'lrm_resource shutdown-lock': [],
  },
};

/** Attributes that the engine or the executor sets internally and that no configuration contains. */
const INTERNAL: ReadonlySet<string> = new Set([
  ...['addr', 'container', 'external-ip', 'interval', 'op_target_rc'],
  ...['notify_key_operation', 'notify_operation', 'notify_type', 'stonith_action', 'stonith-action'],
]);

/** Returns every input feature that the scheduler supports, by section. */
export function knownFeatures(): Readonly<Record<string, readonly string[]>> {
  const source = engineSource();
  const readBy = (scope: string, names: ReadonlyMap<string, unknown>): string[] =>
    [...names]
      .filter(([name]) => source.includes(`'${name}'`))
      .flatMap(([name, type]) =>
        Array.isArray(type) ? type.map((value) => `${scope} ${name}=${value}`) : [`${scope} ${name}`],
      );
  return {
    'Cluster options': readBy('option', CLUSTER_OPTIONS),
    'Meta attributes': readBy('meta', RESOURCE_META),
    ...Object.fromEntries(
      Object.entries(CIB_FEATURES).map(([section, names]) => [
        section,
        Object.entries(names).flatMap(([name, values]) =>
          values.length === 0 ? [name] : values.map((value) => `${name}=${value}`),
        ),
      ]),
    ),
  };
}

/** Returns the attribute names that the engine's source reads but `knownFeatures` does not list. */
export function unlistedNames(): string[] {
  const listed = new Set(
    Object.values(knownFeatures())
      .flat()
      .map((thing) => thing.replace(/=.*/, '').split(' ').at(-1)),
  );
  // The lookbehind excludes lookups of actions by task, which use the same syntax but read no attribute.
  const read = engineSource().matchAll(/(?<!Task\.)\b(?:get|meta|attributeIsTrue)\((?:\w+, )?'([^']+)'\)/g);
  const names = new Set([...read].map(([, name]) => currentOptionName(name as string)));
  return [...names].filter((name) => !listed.has(name) && !INTERNAL.has(name));
}

function engineSource(): string {
  return readdirSync(ENGINE, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .sort()
    .concat(RESOLUTION)
    .map((path) => readFileSync(join(ENGINE, path), 'utf8'))
    .join('\n');
}
