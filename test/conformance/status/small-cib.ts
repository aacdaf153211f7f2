/** Options for `smallCib`. */
export interface SmallCib {
  /** One cluster option, as `NAME=VALUE`. */
  readonly option?: string;
  /** The name of a group meta-attribute to set to false. */
  readonly groupMeta?: string;
  /** The exit code of the last monitor of the database on n1. */
  readonly monitored?: number;
}

/** Builds a two-node CIB with a group and a primitive on n1, and a promotable clone promoted on n1. */
export function smallCib({
  option = 'symmetric-cluster=true',
  groupMeta = 'notify',
  monitored,
}: SmallCib): string {
  const [name, value] = option.split('=');
  return `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
    <configuration>
      <crm_config><cluster_property_set id="o">
        <nvpair id="o-fencing" name="stonith-enabled" value="false"/>
        <nvpair id="o-option" name="${name}" value="${value}"/>
      </cluster_property_set></crm_config>
      <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
      <resources>
        <group id="site">
          <meta_attributes id="site-meta"><nvpair id="sm" name="${groupMeta}" value="false"/></meta_attributes>
          ${primitive('ip', 'Dummy')}${primitive('web', 'Dummy')}
        </group>
        ${primitive('alone', 'Dummy')}
        <clone id="db-clone">
          <meta_attributes id="db-meta"><nvpair id="dm" name="promotable" value="true"/></meta_attributes>
          ${primitive('db', 'Stateful')}
        </clone>
      </resources>
      <constraints/>
    </configuration>
    <status>
      ${node(1, ['ip', 'web', 'alone'].map((id) => started(id, 'Dummy')).join('') + database('promote', monitored))}
      ${node(2, database('start'))}
    </status>
  </cib>`;
}

function primitive(id: string, type: string): string {
  return `<primitive id="${id}" class="ocf" provider="pacemaker" type="${type}"/>`;
}

function node(id: number, histories: string): string {
  return `<node_state id="${id}" uname="n${id}" in_ccm="true" crmd="online" join="member" expected="member">
    <lrm id="${id}"><lrm_resources>${histories}</lrm_resources></lrm></node_state>`;
}

function started(id: string, type: string, operation = 'start', monitored?: number): string {
  const key = `1:1:0:11111111-2222-3333-4444-555555555555`;
  return `<lrm_resource id="${id}" class="ocf" provider="pacemaker" type="${type}">
    <lrm_rsc_op id="${id}_last_0" operation="${operation}" operation_key="${id}_${operation}_0" call-id="2" rc-code="0"
      op-status="0" interval="0" transition-key="${key}" transition-magic="0:0;${key}" last-rc-change="900"/>
    ${monitored === undefined ? '' : monitor(id, monitored)}</lrm_resource>`;
}

function monitor(id: string, code: number): string {
  const key = `2:1:8:11111111-2222-3333-4444-555555555555`;
  return `<lrm_rsc_op id="${id}_monitor_10000" operation="monitor" operation_key="${id}_monitor_10000" call-id="3"
    rc-code="${code}" op-status="0" interval="10000" transition-key="${key}" transition-magic="0:${code};${key}"
    last-rc-change="950"/>`;
}

function database(operation: string, monitored?: number): string {
  return started('db', 'Stateful', operation, monitored);
}
