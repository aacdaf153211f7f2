import { eventText } from '@holdfast/admin';
import type { ControlClient, HistoryEvent } from '@holdfast/client';
import { printObject, privateParameterNames, showObjects } from '@holdfast/formats';
import {
  agentsIn,
  type Configuration,
  harmlessData,
  primitivesOf,
  resourceIdOf,
  resourceParts,
  revisionedConfigurationFromJson,
  secretsToSearchFor,
  secretTest,
  textRedactor,
} from '@holdfast/model';
import type {
  ConfiguredOperation,
  ConfiguredParameter,
  OperationResult,
  ResourceDetails,
} from '../view/resource-details.ts';
import { constraintLinks } from './constraint-links.ts';

const DAY_MS = 86_400_000;
const MAX_RESULTS = 20;
/** The most resources that a history query names. A larger group is filtered here instead. */
const MAX_WORDS = 50;

/** Reads the constraints, parameters, operations and recent results of a resource. It also works without quorum. */
export async function resourceDetails(client: ControlClient, id: string): Promise<ResourceDetails> {
  const [json, status] = await Promise.all([client.localConfiguration(), client.status()]);
  const whole = revisionedConfigurationFromJson(json).configuration;
  const configuration = harmlessData(whole);
  const parts = status.resources.filter((each) => each.id === id || each.parents.includes(id));
  const isConfigured = configuration.resources.flatMap(resourceParts).some((each) => each.id === id);
  // The containers and addresses of a bundle are not configured themselves, and follow the bundle's constraints.
  const links = constraintLinks(configuration, isConfigured ? id : (parts[0]?.parents[0] ?? id));
  const sources = new Set(links.flatMap((link) => link.sources));
  const ids = new Set(parts.flatMap((each) => each.parts ?? [each]).map((each) => each.id));
  return {
    links,
    constraints: showObjects(configuration)
      .filter((each) => each.statement.kind === 'constraint' && sources.has(each.id))
      .map((each) => printObject(each)),
    parameters: await readParameters(client, whole, new Set([id, ...ids])),
    operations: operationsOf(configuration, ids),
    results: await readResults(client, ids, whole),
  };
}

async function readParameters(
  client: ControlClient,
  configuration: Configuration,
  ids: ReadonlySet<string>,
): Promise<ConfiguredParameter[] | null> {
  const parts = configuration.resources.flatMap(resourceParts).filter(({ id }) => ids.has(id));
  const report = await client.describeAgents(agentsIn([configuration])).catch(() => undefined);
  if (report === undefined) return null;
  const isSecret = secretTest([...privateParameterNames(report.descriptions ?? [])]);
  return parts.flatMap((part) => {
    const template = configuration.templates.find(({ id }) => 'template' in part && id === part.template);
    const [own = [], inherited = []] = [part.params, template?.params ?? []].map((blocks) =>
      harmlessData(blocks, isSecret).flatMap(({ idRef, rules, pairs }) =>
        (idRef === undefined ? pairs : [{ name: '$id-ref', value: idRef }]).map((pair) => ({
          resource: part.id,
          name: pair.name ?? '$id-ref',
          value: 'idRef' in pair ? `@${pair.idRef}` : (pair.value ?? ''),
          isConditional: rules.length > 0,
        })),
      ),
    );
    return [
      ...own,
      ...inherited.filter(({ name }) => !own.some((each) => each.name === name && !each.isConditional)),
    ];
  });
}

function operationsOf(
  { resources, templates }: Configuration,
  ids: ReadonlySet<string>,
): ConfiguredOperation[] {
  return resources
    .flatMap(primitivesOf)
    .filter(({ id }) => ids.has(id))
    .flatMap(({ id, template, operations }) => {
      const inherited = (templates.find((each) => each.id === template)?.operations ?? []).filter(
        (each) =>
          !operations.some(
            ({ name, attributes }) => name === each.name && attributes.role === each.attributes.role,
          ),
      );
      return [...operations, ...inherited].map(({ name, idRef, attributes }) => ({
        resource: id,
        name: name ?? idRef ?? '',
        settings: Object.entries(attributes)
          .map(([key, value]) => `${key}=${value}`)
          .join(' '),
      }));
    });
}

async function readResults(
  client: ControlClient,
  ids: ReadonlySet<string>,
  configuration: Configuration,
): Promise<OperationResult[] | null> {
  const untilMs = Date.now();
  const words = ids.size <= MAX_WORDS ? [...ids] : ['operation-ended', 'fence-run-ended'];
  const report = await client.history({ sinceMs: untilMs - DAY_MS, untilMs, words }).catch(() => undefined);
  const isOwn = ({ event, fields }: HistoryEvent): boolean =>
    (event === 'operation-ended' && ids.has(resourceIdOf(String(fields.resource)))) ||
    (event === 'fence-run-ended' && ids.has(String(fields.device)));
  // An event may have been written by an earlier version, or before a value was known to be secret.
  const redact = textRedactor(secretsToSearchFor(configuration));
  const events = report?.events.filter(isOwn).slice(-MAX_RESULTS).reverse();
  return events?.map((event) => viewResult(event, redact)) ?? null;
}

function viewResult(event: HistoryEvent, redact: (text: string) => string): OperationResult {
  const { failed, ok, output } = event.fields;
  return {
    id: event.id,
    atMs: event.atMs,
    text: redact(eventText(event)),
    failed: failed === true || ok === false,
    ...(typeof output === 'string' && output !== '' ? { output: redact(output) } : {}),
  };
}
