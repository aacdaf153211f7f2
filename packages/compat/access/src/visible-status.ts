import { resourceIdOf } from '@holdfast/model';
import {
  type LossForecast,
  type LostService,
  type ResourceReport,
  type StatusReport,
  type StatusWarning,
  warningFields,
  warningsOf,
  withBundlesSplit,
} from '@holdfast/protocol';
import { type AccessNode, elementsIn } from './access-node.ts';
import type { EffectivePermissions } from './effective-permissions.ts';

const HIDDEN_TEXT = 'the details are hidden by the access control rules';
const HIDDEN_NAME = '(hidden)';

/**
 * Filters a status to the nodes and resources that a user may read. Fencing history, tickets, incidents and warnings
 * require read access to the status section. A reason that names a hidden object is replaced.
 */
export function visibleStatus(status: StatusReport, rights: EffectivePermissions): StatusReport {
  const view = new StatusView(status, rights);
  const { seesSection } = view;
  const { object: _, ...votes } = status.votes;
  const { recovery, ...cluster } = status.cluster;
  const { leader, answeredBy, fencing, forecast, tickets, incidents, linkQuality, readiness, transition } =
    status;
  const shown = <T>(list: readonly T[]) => list.filter((each) => seesSection && !view.mentionsHidden(each));
  return {
    ...status,
    cluster: recovery && shown([recovery]).length > 0 ? status.cluster : cluster,
    // Null would mean that there is no leader. The responding node is the host on which the user is logged in.
    leader: leader === null || leader === answeredBy || view.seesNode(leader) ? leader : HIDDEN_NAME,
    votes: seesSection ? status.votes : votes,
    nodes: status.nodes.filter(({ name }) => view.seesNode(name)),
    resources: status.resources.filter(({ id }) => view.seesResource(id)).map((each) => view.resource(each)),
    failures: status.failures
      .filter(({ resource, node }) => view.seesHistory(resource, node))
      .map((each) => (view.mentionsHidden(each.exitReason) ? { ...each, exitReason: HIDDEN_TEXT } : each)),
    fencing: {
      ...fencing,
      pending: shown(fencing.pending),
      history: shown(fencing.history),
      ...(fencing.unreached && { unreached: shown(fencing.unreached) }),
    },
    ...(transition?.resources && {
      transition: { ...transition, resources: transition.resources.filter((id) => view.seesResource(id)) },
    }),
    ...(tickets && { tickets: shown(tickets) }),
    ...(readiness && { readiness: shown(readiness) }),
    ...(incidents && { incidents: shown(incidents) }),
    ...(linkQuality && { linkQuality: linkQuality.filter(({ peer }) => view.seesNode(peer)) }),
    ...(forecast && {
      forecast: forecast.filter(({ member }) => view.seesNode(member)).map((each) => view.loss(each)),
    }),
    ...warningFields(seesSection ? warningsOf(status).flatMap((each) => view.warning(each)) : []),
  };
}

/** Decides which parts of one status report a user may read. */
class StatusView {
  readonly seesSection: boolean;
  /** The names of the nodes and the ids of the configuration elements that the user may not read. */
  readonly #hidden = new Set<string>();
  /** The readable operation histories, as `RESOURCE NODE`. */
  readonly #histories = new Set<string>();
  readonly #nodes = new Set<string>();
  readonly #resources = new Set<string>();

  constructor({ resources }: StatusReport, rights: EffectivePermissions) {
    const sees = (node: AccessNode | undefined) => node !== undefined && rights.mayRead(node);
    const sectionOf = (name: string) => rights.root.childNodes.find(({ nodeName }) => nodeName === name);
    this.seesSection = sees(sectionOf('status'));
    for (const state of sectionOf('status')?.childNodes ?? []) {
      const node = state.values.get('uname') ?? '';
      (sees(state) ? this.#nodes : this.#hidden).add(node);
      for (const each of elementsIn(state, 'lrm_resource'))
        if (sees(each)) this.#histories.add(`${each.id} ${node}`);
    }
    const configured = new Map<string | undefined, AccessNode>();
    const configuration = sectionOf('configuration');
    for (const each of configuration ? elementsIn(configuration) : []) {
      // A reference has the id of the object that it refers to, and a node's state decides whether the node is shown.
      if (each.id === undefined || /_ref$|^role$|^node$/.test(each.nodeName)) continue;
      configured.set(each.id, each);
      if (!sees(each)) this.#hidden.add(each.id);
    }
    const bundles = resources.filter(({ parts }) => parts !== undefined);
    for (const { id, parents } of [...resources, ...withBundlesSplit(bundles)]) {
      if (!sees(configured.get(resourceIdOf(id)) ?? configured.get(parents.at(-1)))) this.#hidden.add(id);
      else for (const each of [id, ...parents]) this.#resources.add(each);
    }
    // The id of a group or clone is shown with its readable members.
    for (const id of this.#resources) this.#hidden.delete(id);
  }

  seesNode(name: string): boolean {
    return this.#nodes.has(name);
  }

  seesResource(id: string): boolean {
    return this.#resources.has(id) || this.#resources.has(resourceIdOf(id));
  }

  seesHistory(resource: string, node: string): boolean {
    return this.#histories.has(`${resource} ${node}`) && !this.#hidden.has(resource);
  }

  /** Returns whether any string in the value contains the name of a hidden object as a word. */
  mentionsHidden(value: unknown): boolean {
    if (typeof value === 'object' && value !== null)
      return Object.values(value).some((each) => this.mentionsHidden(each));
    if (typeof value !== 'string') return false;
    const words = value.match(/[\p{L}\p{N}_.-]+/gu) ?? [];
    return words.some((word) => this.#hidden.has(word) || this.#hidden.has(word.replace(/\.+$/, '')));
  }

  resource({ copies, lastSeen, missing, parts, ...report }: ResourceReport): ResourceReport {
    const { awaitsTicket, promotionAwaitsTicket } = report;
    const seesOn = (node: string) => (parts ?? [report]).some(({ id }) => this.seesHistory(id, node));
    return {
      ...this.#withVisibleReason(report),
      nodes: report.nodes.filter(seesOn),
      ...(copies && { copies: copies.filter(({ node }) => seesOn(node)) }),
      ...(lastSeen && { lastSeen: lastSeen.filter(({ node }) => seesOn(node)) }),
      ...(parts && { parts: parts.map((each) => this.resource(each)) }),
      ...(missing && { missing: missing.map((each) => this.#withVisibleReason(each)) }),
      ...(awaitsTicket !== undefined && !this.seesSection && { awaitsTicket: HIDDEN_NAME }),
      ...(promotionAwaitsTicket !== undefined && !this.seesSection && { promotionAwaitsTicket: HIDDEN_NAME }),
    };
  }

  loss({ binds, stops, ...loss }: LossForecast): LossForecast {
    const nodes = (names: readonly string[]) => names.filter((name) => this.seesNode(name));
    return {
      ...loss,
      stops: stops
        .filter(({ resource }) => this.seesResource(resource))
        .map((each: LostService) => this.#withVisibleReason(each)),
      ...(binds && { binds: { left: nodes(binds.left), fenced: nodes(binds.fenced) } }),
    };
  }

  /** Drops a warning that concerns only hidden resources. Others keep their code, so that a fault is still noticed. */
  warning({ cause, ...warning }: StatusWarning): StatusWarning[] {
    const resources = warning.resources.filter((id) => this.seesResource(id));
    if (resources.length === 0 && warning.resources.length > 0) return [];
    const subjects = { resources, nodes: warning.nodes.filter((name) => this.seesNode(name)) };
    const { code, level, text } = warning;
    if (this.mentionsHidden([text, cause]))
      return [{ code, level, ...subjects, text: `${code}: ${HIDDEN_TEXT}.` }];
    return [{ ...warning, ...subjects, ...(cause !== undefined && { cause }) }];
  }

  #withVisibleReason<T extends Pick<ResourceReport, 'reasonParts'> & { readonly reason?: string | null }>(
    report: T,
  ): T {
    if (!this.mentionsHidden([report.reason, report.reasonParts])) return report;
    return {
      ...report,
      reason: HIDDEN_TEXT,
      reasonParts: report.reasonParts?.waiting ? { waiting: true } : {},
    };
  }
}
