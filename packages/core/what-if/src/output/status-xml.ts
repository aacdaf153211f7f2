import { type XmlOutput, xml } from '@holdfast/formats';
import { formatDateText, formatScore, formatUtc, type OperationRecord, ocfCodeText } from '@holdfast/model';
import { compareNames, type NodeInstance } from '@holdfast/policy-engine';
import { historiesByNode, type ShownFailure, shownFailures, taskName } from './failure-details.ts';
import { shownAttributes } from './node-attributes.ts';
import { featureSet, nodeHealth } from './node-list.ts';
import { printedId } from './primitive-line.ts';
import { isShown } from './resource-list.ts';
import { resourceXml } from './resource-xml.ts';
import type { StatusContext } from './status-line.ts';

/** The sections of a status in XML. Each is left out by default. */
export interface StatusXmlOptions {
  readonly nodes?: boolean;
  readonly resources?: boolean;
  readonly attributes?: boolean;
  readonly history?: 'failcounts' | 'operations' | undefined;
  readonly failures?: boolean;
  /** Returns attributes that override those of a node's XML element. */
  readonly overrideNode?: (node: NodeInstance) => XmlOutput['attributes'];
}

/** Writes the sections of a cluster status, in the order of Pacemaker's schema. */
export function statusXml(context: StatusContext, show: StatusXmlOptions): XmlOutput[] {
  const { state } = context;
  const sections: XmlOutput[] = [];
  if (show.nodes) {
    const sorted = state.nodes.toSorted((a, b) => compareNames(a.name, b.name));
    const nodes = sorted.map((node) => nodeXml(node, context, show.overrideNode?.(node)));
    sections.push(xml('nodes', {}, nodes));
  }
  if (show.resources) {
    const resources = state.resources.filter(isShown).map((each) => resourceXml(each, context));
    sections.push(xml('resources', {}, resources));
  }
  const attributes = (show.attributes ? shownAttributes(state) : []).map(({ node, attributes }) => {
    const children = attributes.map((each) => xml('attribute', { ...each }));
    return xml('node', { name: node.name }, children);
  });
  if (attributes.length > 0) sections.push(xml('node_attributes', {}, attributes));
  if (show.history) {
    const nodes = historyXml(context, show.history === 'operations');
    if (nodes.length > 0 || show.history === 'failcounts') sections.push(xml('node_history', {}, nodes));
  }
  const failures = show.failures ? shownFailures(state).map(failureXml) : [];
  if (failures.length > 0) sections.push(xml('failures', {}, failures));
  return sections;
}

function nodeXml(node: NodeInstance, context: StatusContext, overrides?: XmlOutput['attributes']): XmlOutput {
  return xml('node', {
    name: node.name,
    id: context.nodeId?.(node) ?? node.id,
    online: node.online,
    standby: node.standby,
    standby_onfail: node.standbyOnFail,
    maintenance: node.maintenance,
    pending: node.pending,
    unclean: node.unclean,
    health: nodeHealth(node, context.state.options),
    feature_set: featureSet(node),
    shutdown: node.shutdown,
    expected_up: node.expectedUp,
    is_dc: node.isDc,
    resources_running: node.running.length,
    type: node.kind === 'cluster' ? 'member' : 'remote',
    id_as_resource: node.isGuest ? node.connection?.launcher?.id : undefined,
    ...overrides,
  });
}

function historyXml(
  { state, formatTime = formatDateText }: StatusContext,
  withOperations: boolean,
): XmlOutput[] {
  const operationXml = (record: OperationRecord): XmlOutput =>
    xml('operation_history', {
      call: record.callId,
      task: taskName(record),
      rc: record.rcCode,
      rc_text: ocfCodeText(record.rcCode) ?? 'unknown',
      interval: record.intervalMs > 0 ? `${record.intervalMs}ms` : undefined,
      'last-rc-change': record.lastRcChange === undefined ? undefined : formatTime(record.lastRcChange),
      'exec-time': `${record.execTimeMs ?? 0}ms`,
      'queue-time': `${record.queueTimeMs ?? 0}ms`,
    });
  return historiesByNode(state, withOperations).map(({ node, resources }) => {
    const histories = resources.map(({ resource, failCount, lastFailureSeconds, operations }) => {
      const attributes = {
        id: printedId(resource),
        orphan: resource.removed,
        'migration-threshold': resource.migrationThreshold,
        'fail-count': failCount > 0 ? formatScore(failCount) : undefined,
        'last-failure': lastFailureSeconds > 0 ? formatTime(lastFailureSeconds) : undefined,
      };
      return xml('resource_history', attributes, operations.map(operationXml));
    });
    return xml('node', { name: node.name }, histories);
  });
}

function failureXml({ record, node, exitText, statusText }: ShownFailure): XmlOutput {
  return xml('failure', {
    ...(record.operationKey === '' ? { id: record.id } : { op_key: record.operationKey }),
    node: node.name,
    exitstatus: exitText,
    exitreason: record.exitReason || 'none',
    exitcode: record.rcCode,
    call: record.callId,
    status: statusText,
    ...(record.lastRcChange !== undefined && {
      'last-rc-change': formatUtc(record.lastRcChange),
      queued: record.queueTimeMs ?? 0,
      exec: record.execTimeMs ?? 0,
      interval: record.intervalMs,
      task: record.operation,
    }),
  });
}
